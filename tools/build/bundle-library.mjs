// Makes dist/check-library.mjs, which is `lockstep-raft/check`, from the built program. Node needs
// longer to load its hundreds of modules than it needs for a short trace.
// @ts-check
import { readFileSync, renameSync, writeFileSync } from "node:fs";
import { basename, join, posix, relative, resolve, sep } from "node:path";
import { build, transformSync } from "esbuild";
import { restoreConstants } from "./constants.mjs";
import { PRODUCTS, ROOT } from "./derived.mjs";

const { output } = PRODUCTS.library;

/** @satisfies {import("esbuild").BuildOptions} */
const SETTINGS = {
  absWorkingDir: ROOT,
  bundle: true,
  write: false,
  metafile: true,
  platform: "node",
  target: "node26",
  format: "esm",
  packages: "external",
  logLevel: "warning",
};

/** @param {string} file */
const locateFromDist = (file) => `./${relative(join(ROOT, "dist"), file).replaceAll(sep, "/")}`;

/** The modules that the package's other entries load. */
async function listSharedModules() {
  const { exports } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
  const entryPoints = Object.values(exports)
    .flatMap((entry) => entry.default ?? [])
    .filter((file) => posix.normalize(file) !== output);
  const { metafile } = await build({ ...SETTINGS, entryPoints, outdir: "dist" });
  return new Set(Object.keys(metafile.inputs).map((path) => join(ROOT, path)));
}

const shared = await listSharedModules();

/** @type {import("esbuild").Plugin} */
const adaptModules = {
  name: "adapt-modules",
  setup({ onLoad, onResolve }) {
    // A copy would have classes and state of its own, so `instanceof` would fail between two entries.
    onResolve({ filter: /^\./ }, ({ path, resolveDir }) => {
      const file = resolve(resolveDir, path);
      return shared.has(file) ? { path: locateFromDist(file), external: true } : null;
    });
    // Each module keeps the address of its file, so it finds the package as it does there.
    onLoad({ filter: /\.js$/ }, ({ path }) => {
      const address = `locateInDist("${locateFromDist(path)}")`;
      return { contents: readFileSync(path, "utf8").replaceAll("import.meta.url", address) };
    });
  },
};

const { outputFiles } = await build({
  ...SETTINGS,
  entryPoints: ["dist/src/check.js"],
  define: { OWN_BUNDLE: JSON.stringify(`../../${basename(output)}`) },
  plugins: [adaptModules],
});

// The names stay, for stack traces and profiles.
const declared = restoreConstants(outputFiles[0]?.text ?? "");
const { code } = transformSync(declared, { minifyWhitespace: true, lineLimit: 500 });

// A user's bundle in CommonJS has no address. And some bundlers would copy each file that
// `new URL(…, import.meta.url)` names.
const text = `// Made by tools/build/bundle-library.mjs.
const OWN_ADDRESS = import.meta.url;
const locateInDist = (path) => OWN_ADDRESS && new URL(path, OWN_ADDRESS).href;
${code}`;

// A test may be running the old file.
const file = join(ROOT, output);
writeFileSync(`${file}.${process.pid}`, text);
renameSync(`${file}.${process.pid}`, file);
