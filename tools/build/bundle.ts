/** What the bundles share. */
import { readFileSync } from "node:fs";
import { basename } from "node:path";
import { type BuildOptions, build, type Plugin, transform } from "esbuild";
import { BAD_INPUT, ROOT } from "./prepare.ts";

/** Bundles in memory, by default for Node. After an error, which esbuild prints, it exits. */
export function bundle(options: BuildOptions) {
  const common: BuildOptions = { absWorkingDir: ROOT, bundle: true, platform: "node" };
  const built = build({ ...common, target: "node26", ...options, write: false, metafile: true });
  return built.catch(() => process.exit(BAD_INPUT));
}

/**
 * esbuild turns each constant of a module into a `var`, which V8 loads anew at each use. A `let` that
 * never changes is built into the machine code. That saves a tenth of a long check.
 * @param bundled not minified, so that only the top level begins a line
 */
export const restoreConstants = (bundled: string) => bundled.replace(/^var /gm, "let ");

/** A script gets this as its `require`, so each of Node's modules loads at its first use. */
export const LOAD_ON_DEMAND = `function loadOnDemand(name) {
  // The next use of a field does not pass through the proxy.
  const get = (_, key, fields) => Object.defineProperty(fields, key, { value: require(name)[key] })[key];
  return Object.create(new Proxy({}, { get }));
}`;

/** An entry in src/cli as CommonJS, and the files that it is made of. It needs `BUNDLE_URL`. */
export async function bundleScript(name: string, options: BuildOptions) {
  const define = { "import.meta.url": "BUNDLE_URL", ...options.define };
  const entryPoints = [`src/cli/${name}.ts`];
  const { outputFiles, metafile } = await bundle({
    ...options,
    entryPoints,
    format: "cjs",
    define,
  });
  const declared = restoreConstants(outputFiles[0]?.text ?? "");
  // Any other import copies the fields of its module. One that loads on demand has none to copy.
  if (declared.includes("__toESM(require(")) throw new Error("Import from Node only by name.");
  const { code } = await transform(declared, { format: "cjs", target: "node26", minify: true });
  return { code, inputs: Object.keys(metafile.inputs) };
}

/**
 * Takes each compiled specification out of a script. They are large, and a trace needs only one.
 * @param store gets the body of a function of `runtime`, and gives the code that calls it
 */
export function separateSpecs(store: (name: string, body: string) => string): Plugin {
  const separate = async ({ path }: { path: string }) => {
    const body = readFileSync(path, "utf8").replace(/^import .*|^export /gm, "");
    const { code } = await transform(body, { loader: "ts", minify: true });
    const contents = `import * as runtime from "../runtime.ts";
      let loaded;
      export const build = (...args) => (loaded ??= ${store(basename(path, ".ts"), `${code};return build`)})(...args);`;
    return { contents };
  };
  const filter = /engine[\\/]generated[\\/]\w+-\w+\.ts$/;
  return { name: "separate-specs", setup: ({ onLoad }) => onLoad({ filter }, separate) };
}
