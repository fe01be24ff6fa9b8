// Makes dist/check.cjs or dist/model.cjs: one command as one script, for a clone and for the package.
// Node needs longer to load its hundreds of modules than it needs for a short trace or a small model.
// @ts-check
import { readFileSync, renameSync, writeFileSync } from "node:fs";
import { join, relative, sep } from "node:path";
import { build, transformSync } from "esbuild";
import { restoreConstants } from "./constants.mjs";
import { PRODUCTS, ROOT, reportReadFiles } from "./derived.mjs";

/**
 * The modules that ask for their own address. Each gets that of its file in dist, so it finds the
 * package and its threads as it does there. The build fails if one is missing here.
 */
const WITH_OWN_ADDRESS = /[\\/](environment|on-demand|up-to-date|threads|quoted|program)\.ts$/;

/** @type {import("esbuild").Plugin} */
const adaptModules = {
  name: "adapt-modules",
  setup({ onLoad, onResolve }) {
    // main.ts does not give `model --accept` to the bundle. With it, each module would load on demand.
    onResolve({ filter: /^\.\/accept\.ts$/ }, ({ kind }) =>
      kind === "dynamic-import" ? { path: "./src/cli/model/accept.js", external: true } : null,
    );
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

const command = process.argv[2] === "model" ? "model" : "check";

const { outputFiles, metafile } = await build({
  absWorkingDir: ROOT,
  entryPoints: [`src/cli/only-${command}.ts`],
  bundle: true,
  write: false,
  metafile: true,
  platform: "node",
  target: "node26",
  format: "cjs",
  packages: "external",
  logLevel: "warning",
  logOverride: { "empty-import-meta": "error" },
  define: { OWN_BUNDLE: JSON.stringify(`../../${command}.cjs`) },
  plugins: [adaptModules],
});

const declared = restoreConstants(outputFiles[0]?.text ?? "");
// The names stay, for stack traces and profiles.
const { code } = transformSync(declared, { minifyWhitespace: true, lineLimit: 500 });
// Any other import copies the fields of its module. A module that loads on demand has none to copy.
if (code.includes("__toESM(")) throw new Error("Import from Node and from packages only by name.");
// src/support/cached-script.ts runs it as a script, which cannot import.
if (command === "check" && /\bimport\(/.test(code)) throw new Error("check must not use import().");

const text = `// Made by tools/build/bundle-command.mjs.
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
const file = join(ROOT, PRODUCTS[`${command} command`].output);
writeFileSync(`${file}.${process.pid}`, text);
renameSync(`${file}.${process.pid}`, file);
reportReadFiles(Object.keys(metafile.inputs));
