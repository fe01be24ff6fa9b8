// The step of the build that compiles the spec. The program imports the result, so the compiler
// runs from a bundle of its sources. It needs no Java.
// @ts-check
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { setFlagsFromString } from "node:v8";
import { build } from "esbuild";
import { BAD_INPUT, fail, say } from "./build-tools.mjs";
import { ROOT, reportReadFiles } from "./derived.mjs";

const outfile = join(ROOT, "dist", ".compiler.mjs");
const specFolder = join(ROOT, "spec");

const { metafile } = await build({
  absWorkingDir: ROOT,
  stdin: {
    contents: `export * from "./tools/spec-generator/targets.ts";
      export * from "./src/tla/declared/derive.ts";
      export * from "./src/tla/parser/read-module.ts";`,
    resolveDir: ROOT,
  },
  outfile,
  bundle: true,
  metafile: true,
  platform: "node",
  format: "esm",
  packages: "external",
  logLevel: "warning",
  // esbuild has printed the error.
}).catch(() => process.exit(BAD_INPUT));

/** @type {typeof import("../spec-generator/targets.ts") & typeof import("../../src/tla/declared/derive.ts") & typeof import("../../src/tla/parser/read-module.ts")} */
const compiler = await import(pathToFileURL(outfile).href);
const { compileSpecs, isFaultOfSpec, listSpecSources, readModule } = compiler;

// The work is done before V8's optimised code would pay off.
setFlagsFromString("--no-wasm-dynamic-tiering");
setFlagsFromString("--no-wasm-tier-up");
setFlagsFromString("--max-inlined-bytecode-size-cumulative=0");
setFlagsFromString("--semi-space-growth-factor=16");

/** @param {unknown} error @returns {never} */
function stop(error) {
  if (isFaultOfSpec(error)) fail(BAD_INPUT, error.message);
  throw error;
}

const renewed = await compiler.renewModules(specFolder).catch(stop);
if (renewed.length > 0) say(compiler.describeRenewal(renewed));

const generated = await compileSpecs({ specFolder, parse: readModule }).catch(stop);

for (const { file, text } of generated) {
  const path = join(ROOT, file);
  if (existsSync(path) && readFileSync(path, "utf8") === text) continue;
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}

// The generated files count too, so that a changed or deleted one is written again.
const outputs = generated.map(({ file }) => file);
const sources = [...Object.keys(metafile.inputs), ...listSpecSources(specFolder)];
reportReadFiles([...sources, ...outputs], renewed);
