// Makes dist/check.cjs: `lockstep check` as one script, for a clone and for the package. Node needs
// longer to load its hundreds of modules than the command needs for a short trace.
// @ts-check
import { readFileSync, renameSync, writeFileSync } from "node:fs";
import { join, relative, sep } from "node:path";
import { build } from "esbuild";
import { PRODUCTS, ROOT, reportReadFiles } from "./derived.mjs";

/**
 * The modules that ask for their own address. Each gets that of its file in dist, so it finds the
 * package and its threads as it does there. The build fails if one is missing here.
 */
const WITH_OWN_ADDRESS = /[\\/](environment|up-to-date|threads|quoted|program)\.ts$/;

/** @type {import("esbuild").Plugin} */
const adaptModules = {
  name: "adapt-modules",
  setup({ onLoad }) {
    onLoad({ filter: WITH_OWN_ADDRESS }, ({ path }) => {
      const built = relative(ROOT, path).replaceAll(sep, "/").replace(/ts$/, "js");
      const source = readFileSync(path, "utf8");
      return {
        contents: source.replaceAll("import.meta.url", `locateInDist("${built}")`),
        loader: "ts",
      };
    });
  },
};

const { outputFiles, metafile } = await build({
  absWorkingDir: ROOT,
  entryPoints: ["src/cli/only-check.ts"],
  bundle: true,
  write: false,
  metafile: true,
  platform: "node",
  target: "node20.19",
  format: "cjs",
  packages: "external",
  // The names stay, for stack traces and profiles.
  minifyWhitespace: true,
  lineLimit: 500,
  logLevel: "warning",
  logOverride: { "empty-import-meta": "error" },
  plugins: [adaptModules],
});

const code = outputFiles[0]?.text ?? "";
// Any other import copies the fields of its module. A module that loads on demand has none to copy.
if (code.includes("__toESM(")) throw new Error("Import from Node and from packages only by name.");

const text = `// Made by tools/build/bundle-check.mjs.
"use strict";
const locateInDist = (path) => new URL(path, require("node:url").pathToFileURL(__filename)).href;

function loadOnDemand(name) {
  let loaded;
  const get = (_, key) => {
    const value = (loaded ??= require(name))[key];
    // The next use does not pass through the proxy.
    Object.defineProperty(fields, key, { value });
    return value;
  };
  const fields = Object.create(new Proxy({}, { get }));
  return fields;
}

(function (require) {
${code}})(loadOnDemand);
`;

// A test may be running the old file.
const file = join(ROOT, PRODUCTS["check command"].output);
writeFileSync(`${file}.${process.pid}`, text);
renameSync(`${file}.${process.pid}`, file);
reportReadFiles(Object.keys(metafile.inputs));
