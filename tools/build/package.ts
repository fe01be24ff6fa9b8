/** The step that makes `dist`: the modules, two scripts, the types and the single file. */
import { globSync, mkdtempDisposableSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join, posix, relative, sep } from "node:path";
import { brotliCompressSync, constants } from "node:zlib";
import { transform } from "esbuild";
import { PROGRAMS } from "../../src/support/programs.ts";
import { locateStamp } from "../../src/support/stamps.ts";
import { bundle, bundleScript, LOAD_ON_DEMAND, restoreConstants, separateSpecs } from "./bundle.ts";
import { PAGE_PATH, packParser } from "./page.ts";
import { finish, listSources, type Outputs, ROOT, read, run } from "./prepare.ts";
import { buildSingleFile } from "./single-file.ts";

const { exports } = JSON.parse(read("package.json"));
const TYPES = Object.values<{ types?: string }>(exports).flatMap(({ types }) => types ?? []);
const LIBRARIES = TYPES.map((path) => path.replace(/^\.\/dist\/|\.d(?=\.)/g, ""));
const locate = (file: string) => relative(ROOT, file).replaceAll(sep, "/");

/** The entries share their chunks, so no class and no state exists twice. */
async function buildModules(): Promise<Outputs> {
  const { outputFiles } = await bundle({
    entryPoints: [...LIBRARIES.filter((path) => path.endsWith(".ts")), ...PROGRAMS],
    outbase: ".",
    outdir: "dist",
    chunkNames: "chunks/[name]-[hash]",
    splitting: true,
    format: "esm",
    packages: "external",
  });
  const minified = outputFiles.map(async ({ path, text }) => {
    // Beside an `eval`, esbuild keeps the names of the top level. Stack traces and classes need them.
    const pinned = `${restoreConstants(text)}eval();`;
    const { code } = await transform(pinned, { minify: true, lineLimit: 500 });
    return [locate(path), code.replace(/[,;]?\s*eval\(\);\s*$/, "\n")];
  });
  return Object.fromEntries(await Promise.all(minified));
}

/** One script starts sooner than many chunks, and V8 calls its functions faster. */
async function buildScript(command: "check" | "model"): Promise<Outputs> {
  const outputs: Outputs = {};
  const specs = separateSpecs((name, body) => {
    outputs[`dist/specs/${name}.cjs`] = `"use strict";exports.load = (runtime) => {${body}};\n`;
    return `require("./specs/${name}.cjs").load(runtime)`;
  });
  const { code } = await bundleScript(`only-${command}`, {
    packages: "external",
    // main.ts does not give `model --accept` to the script.
    external: ["*.cjs", "./src/cli/model/accept.ts"],
    define: { IS_BUNDLE_OF_CHECK: command === "check" ? "true" : "undefined" },
    plugins: [specs],
  });
  // src/cli/main.ts has V8 compile the whole script of `check` at once. That must not hold for what it loads.
  const script = `"use strict";
require("node:v8").setFlagsFromString("--lazy");
const BUNDLE_URL = require("node:url").pathToFileURL(__filename).href;
${LOAD_ON_DEMAND}
(function (require) {
${code}})(loadOnDemand);
`;
  outputs[`dist/${command}.cjs`] = command === "check" ? script : packScript(script);
  return outputs;
}

/** It keeps the package small. To unpack it takes milliseconds, and a search takes seconds. */
function packScript(script: string): string {
  const params = { [constants.BROTLI_PARAM_QUALITY]: 7 };
  const packed = `Buffer.from("${brotliCompressSync(script, { params }).toString("base64")}", "base64")`;
  return `module._compile(require("node:zlib").brotliDecompressSync(${packed}).toString(), __filename);\n`;
}

/** Only the declarations that an export reaches. The chaos test has its types in comments. */
function buildTypes(): Outputs {
  using scratch = mkdtempDisposableSync(join(ROOT, "dist", ".types-"));
  const settings = {
    extends: "../../tsconfig.json",
    include: LIBRARIES.map((path) => `../../${path.replace(/mts$/, "mjs")}`),
    compilerOptions: { outDir: "dist", allowJs: true, emitDeclarationOnly: true, noCheck: true },
  };
  writeFileSync(join(scratch.path, "tsconfig.json"), JSON.stringify(settings));
  const tsc = ["node_modules/typescript/bin/tsc", "-p", scratch.path];
  if (!run(process.execPath, tsc)) throw new Error("tsc cannot write the declarations");

  const outputs: Outputs = {};
  const reached = new Set(TYPES.map(posix.normalize));
  // The loop also visits the files that it adds.
  for (const path of reached) {
    outputs[path] = read(locate(scratch.path), path);
    for (const [, module] of outputs[path].matchAll(/(?:from |import[ (])"(\.[^"]*)\.(m?)[jt]s"/g))
      reached.add(posix.join(path, "..", `${module}.d.${path.endsWith("mts") ? "m" : ""}ts`));
  }
  return outputs;
}

const sources = listSources();
const data = { ...packParser(), [PAGE_PATH]: read(PAGE_PATH) };
const bundles = [buildModules(), buildScript("check"), buildScript("model")];
const [singleFile, ...built] = await Promise.all([buildSingleFile(data), ...bundles]);
const outputs = Object.assign(buildTypes(), data, ...built, { "dist/lockstep.mjs": singleFile });

// Without a stamp, no command takes a half-written build for a current one.
rmSync(join(ROOT, locateStamp("package")), { force: true });
finish("package", sources, outputs);
const patterns = ["dist/**/*.{js,cjs,mjs,ts,map}", "dist/.{code,npmignore}"];
for (const path of globSync(patterns, { cwd: ROOT }))
  if (!(path.replaceAll(sep, "/") in outputs)) rmSync(path, { recursive: true, force: true });

// npm links the programs of the packages that it installs, but not the clone's own.
rmSync("node_modules/.bin/lockstep", { force: true });
if (process.platform !== "win32")
  symlinkSync("../../bin/lockstep.mjs", "node_modules/.bin/lockstep");
