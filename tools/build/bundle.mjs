// Makes dist/lockstep.mjs: the commands that check other people's Rafts, in one file that needs
// only Node. This is plain JavaScript, because it is part of the build; see prepare.mjs.
// @ts-check
import { createHash } from "node:crypto";
import { readdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { basename, join, relative, resolve, sep } from "node:path";
import { gzipSync } from "node:zlib";
import { build, transform } from "esbuild";
import { restoreConstants } from "./constants.mjs";
import { ROOT, readStamp, reportReadFiles } from "./derived.mjs";
import { GRAMMAR_PACKAGE } from "./parser-files.mjs";

/** The bundled commands, and their modules in src/cli. */
const COMMANDS = {
  check: "check/check.ts",
  verify: "verify.ts",
  fuzz: "fuzz/fuzz.ts",
  lab: "lab/lab.ts",
  explore: "explore/explore.ts",
  model: "model/model.ts",
  "trace-logger": "trace-logger.ts",
  adapter: "adapter.ts",
  "chaos-plan": "chaos/chaos-plan.ts",
};

/** The files that those commands read: folders, and the names in them. */
const PACKED = {
  "": /^package\.json$/,
  spec: /\.(tla|cfg|json)$/,
  "spec/extensions": /\.tla$/,
  "spec/checker": /\.tla$/,
  "spec/data": /\.json$/,
  "spec/traces": /\.(tla|cfg)$/,
  "spec/generated": /\.(tla|cfg)$/,
  "spec/models": /\.(tla|cfg|json)$/,
  "spec/models/forgotten": /\.(tla|cfg)$/,
  "src/tla/compiler": /\.java$/,
  "dist/src/tla/parser": /\.wasm\.gz$/,
  "src/fuzz/labrpc": /\.go$/,
  "src/tla/setup": /\.java$/,
  "trace-check/search/tlc": /\.java$/,
  "dist/src/teach/explorer": /^page\.html$/,
  loggers: /^[^.]/,
  adapters: /./,
  ...Object.fromEntries(namesIn("lab", "isDirectory").map((name) => [`lab/${name}`, /./])),
};

/**
 * @param {string} folder
 * @param {"isFile" | "isDirectory"} kind
 */
function namesIn(folder, kind) {
  const entries = readdirSync(join(ROOT, folder), { withFileTypes: true });
  return entries.flatMap((entry) => (entry[kind]() ? entry.name : [])).sort();
}

/** @param {string | Buffer} content */
function packed(content) {
  return gzipSync(content).toString("base64");
}

/** @returns {import("../../src/support/single-file.ts").SingleFile} */
function singleFile() {
  /** @type {Record<string, string>} */
  const files = {};
  const hash = createHash("sha256");
  for (const [folder, pattern] of Object.entries(PACKED)) {
    for (const name of namesIn(folder, "isFile").filter((each) => pattern.test(each))) {
      const path = folder === "" ? name : `${folder}/${name}`;
      const bytes = readFileSync(join(ROOT, path));
      files[path] = packed(bytes);
      hash.update(`${path} ${bytes.length}\n`).update(bytes);
    }
  }
  return { commands: Object.keys(COMMANDS), files, digest: hash.digest("hex").slice(0, 16) };
}

/** The parts of the file that are compiled only when they are needed. @type {Record<string, string>} */
const parts = {};

/**
 * Leaves out what the single file does not run.
 * @type {import("esbuild").Plugin}
 */
const leaveOut = {
  name: "leave-out",
  setup({ onResolve }) {
    const cli = join(ROOT, "src", "cli");
    onResolve({ filter: /^\./ }, ({ kind, importer, path, resolveDir }) => {
      if (kind !== "dynamic-import") return null;
      const module = relative(cli, resolve(resolveDir, path)).replaceAll(sep, "/");
      const isOtherCommand =
        importer === join(cli, "commands.ts") && !Object.values(COMMANDS).includes(module);
      const isOtherOption = [
        "fuzz/whole-servers.ts",
        "../fuzz/targets/whole-servers/target.ts",
        "model/accept.ts",
      ].includes(module);
      return isOtherCommand || isOtherOption ? { external: true } : null;
    });
  },
};

/**
 * Makes each compiled specification a part of its own. They are large, and a trace needs only one.
 * @type {import("esbuild").Plugin}
 */
const separateSpecs = {
  name: "separate-specs",
  setup({ onLoad }) {
    onLoad({ filter: /engine[\\/]generated[\\/]\w+-\w+\.ts$/ }, async ({ path }) => {
      const name = basename(path, ".ts");
      // `runPart` runs the body of a function, which can have no import and no export.
      const body = readFileSync(path, "utf8").replace(/^import .*|^export /gm, "");
      const options = /** @type {const} */ ({ loader: "ts", minify: true });
      parts[name] ??= packed(`${(await transform(body, options)).code};return build`);
      const contents = `import * as runtime from "../runtime.ts";
        let loaded;
        export const build = (...args) => (loaded ??= runPart("${name}", { runtime }))(...args);`;
      return { contents };
    });
  },
};

/** Those of src/support/on-demand.ts. */
const ON_DEMAND = ["adm-zip", "jsonc-parser"];

/**
 * Makes a package a part of its own.
 * @param {string} name
 * @returns the files that it is made of
 */
async function separatePackage(name) {
  const { outputFiles, metafile } = await build({
    absWorkingDir: ROOT,
    entryPoints: [name],
    bundle: true,
    write: false,
    metafile: true,
    platform: "node",
    mainFields: ["module", "main"],
    minify: true,
  });
  parts[name] = packed(`const module = {};${outputFiles[0]?.text};return module.exports`);
  return Object.keys(metafile.inputs);
}

/** @type {import("esbuild").Plugin} */
const loadPackagesFromParts = {
  name: "load-packages-from-parts",
  setup({ onLoad }) {
    onLoad({ filter: /support[\\/]on-demand\.ts$/ }, ({ path }) => ({
      contents: readFileSync(path, "utf8").replace(
        "createRequire(import.meta.url)(name)",
        "runPart(name, { require: createRequire(import.meta.url) })",
      ),
      loader: "ts",
    }));
  },
};

/**
 * Tree-sitter calls `import("module")`, which code from `runPart` cannot do.
 * @type {import("esbuild").Plugin}
 */
const staticImports = {
  name: "static-imports",
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^module$/ }, ({ path }) => ({ path, namespace: "static" }));
    onLoad({ filter: /./, namespace: "static" }, () => ({
      contents: `import { createRequire as create } from "node:module";
        export const createRequire = (url) => create(url);`,
    }));
  },
};

/**
 * The code of a program, and the files that it is made of.
 * @param {string} name its entry in src/cli
 */
async function program(name) {
  const { outputFiles, metafile } = await build({
    absWorkingDir: ROOT,
    entryPoints: [`src/cli/${name}.ts`],
    bundle: true,
    write: false,
    metafile: true,
    platform: "node",
    target: "node26",
    format: "cjs",
    define: { "import.meta.url": "BUNDLE_URL" },
    logLevel: "warning",
    plugins: [leaveOut, separateSpecs, loadPackagesFromParts, staticImports],
  });
  const declared = restoreConstants(outputFiles[0]?.text ?? "");
  const { code } = await transform(declared, { format: "cjs", target: "node26", minify: true });
  // Any other import copies the fields of its module. A module that loads on demand has none to
  // copy.
  if (/=\w+\(require\(/.test(code)) throw new Error("Import from Node's modules only by name.");
  return { code, inputs: Object.keys(metafile.inputs) };
}

/**
 * The licence of a package. Some packages only name it.
 * @param {string} folder
 */
function readLicence(folder) {
  const file = namesIn(folder, "isFile").find((name) => /^LICENSE(\.md)?$/.test(name));
  if (file !== undefined) return readFileSync(join(ROOT, folder, file), "utf8");
  const { license, author } = JSON.parse(readFileSync(join(ROOT, folder, "package.json"), "utf8"));
  return `By ${author}, under the ${license} licence.\n`;
}

const check = await program("only-check");
const { code, inputs } = await program("single-file");
parts.all = packed(code);
for (const name of ON_DEMAND) inputs.push(...(await separatePackage(name)));

const { version, engines } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
const dependencies = inputs.flatMap(
  (input) => /^.*node_modules\/(@[^/]+\/)?[^/]+/.exec(input)?.[0] ?? [],
);
const licences = [...new Set([...dependencies, GRAMMAR_PACKAGE])].map(
  (folder) => `It includes ${basename(folder)}:\n\n${readLicence(folder)}`,
);

const bundled = singleFile();
const text = `#!/usr/bin/env node
/*
Lockstep ${version} in one file. Run: node lockstep.mjs --help
tools/build/bundle.mjs of Lockstep makes this file. Its data and most commands are gzip in base64.

${[readFileSync(join(ROOT, "LICENSE"), "utf8"), ...licences].join("\n")}*/
import { createRequire } from "node:module";

const BUNDLED = ${JSON.stringify(bundled, null, 2)};
const PARTS = ${JSON.stringify(parts, Object.keys(parts).sort(), 2)};

const require = createRequire(import.meta.url);
const { gunzipSync } = require("node:zlib");
if (Number.parseInt(process.versions.node, 10) < ${engines.node.replace(">=", "")}) {
  console.error("lockstep: Node " + process.versions.node + " is too old: use Node ${engines.node.replace(">=", "")} or newer.");
  process.exit(3);
}

// A short check spends most of its time on starting. So code is compiled only when it is needed,
// and each of Node's modules loads at its first use.
function runPart(name, names) {
  const code = gunzipSync(Buffer.from(PARTS[name], "base64")).toString();
  return require("node:vm").compileFunction(code, Object.keys(names))(...Object.values(names));
}

function onDemand(name) {
  let module;
  return new Proxy({}, { get: (_, key) => (module ??= require(name))[key] });
}

// In the dist folder of a clone, this file is built again if a source has changed.
function renewInClone() {
  if (!import.meta.url.endsWith("/dist/lockstep.mjs")) return false;
  const build = new URL("../src/support/renew.mjs", import.meta.url);
  return require("node:fs").existsSync(build) && require("../src/support/renew.mjs").renew("single file");
}

const BUNDLE_URL = import.meta.url;
if (renewInClone()) import(BUNDLE_URL + "?renewed");
else if (process.argv[2] !== "check" || process.argv.some((it) => /^(--help|-h)$/.test(it)))
  runPart("all", { require: onDemand, runPart, BUNDLED, BUNDLE_URL });
else (function (require, module) {
${check.code}module.exports.runCheck();
})(onDemand, {});
`;

// A test may be running the old file.
const file = join(ROOT, "dist", "lockstep.mjs");
writeFileSync(`${file}.${process.pid}`, text, { mode: 0o755 });
renameSync(`${file}.${process.pid}`, file);

const sourcesOfPage = Object.keys(readStamp("page") ?? {});
reportReadFiles([...check.inputs, ...inputs, ...Object.keys(bundled.files), ...sourcesOfPage]);
