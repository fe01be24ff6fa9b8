// Builds the page of `lockstep explore` as one self-contained file. This is plain JavaScript,
// because it is part of the build; see prepare.mjs.
// @ts-check
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { gzipSync } from "node:zlib";
import { encodeBase91 } from "./base91.mjs";
import { ROOT, reportReadFiles } from "./derived.mjs";
import { GRAMMAR_PACKAGE, PARSER_FOLDER, PARSER_IN_BROWSER } from "./parser-files.mjs";

/** The path of the built page. */
export const PAGE = join(ROOT, "dist", "src", "teach", "explorer", "page.html");

const SOURCE = join(ROOT, "src", "teach", "explorer", "page");

/** These replace Node's modules in the page, and the modules that need them. */
const WITHOUT_NODE = join(SOURCE, "without-node.ts");
const WITHOUT_FILES = join(SOURCE, "lazy", "without-files.ts");
const BYTES_IN_BROWSER = join(SOURCE, "bytes.ts");

/** The modules of the spec that the page shows. */
const MODULES = [
  "Raft",
  "Network",
  "RaftProperties",
  "RaftSnapshots",
  "RaftReads",
  "RaftMembership",
  "RaftComplete",
  "TraceOperators",
  "ForgottenRules",
  "ForgottenSnapshotRules",
  "ForgottenReadRules",
  "ForgottenMembershipRules",
];

/** The files of the manual, by their paths in the package. */
export const MANUAL = [
  "README.md",
  ...["docs", "docs/reference"].flatMap((folder) =>
    readdirSync(join(ROOT, folder))
      .filter((name) => /\.(md|svg)$/.test(name))
      .sort()
      .map((name) => `${folder}/${name}`),
  ),
  ...["README", "go", "java", "rust", "cpp", "record-etcd"].map((name) => `loggers/${name}.md`),
];

/** The book, which the page shows together with the lessons. */
export const BOOK = join(ROOT, "docs", "book");

/** The traces outside the book's folder that its commands check. */
const BOOK_TRACES = ["spec/examples/election.ndjson", "docs/examples/votes-twice.ndjson"];

/** The modules in the page's scripts. @type {string[]} */
const bundledModules = [];

/** Bundles the page. Throws if esbuild fails. */
export async function buildPage() {
  const main = await bundled("main.tsx", { inject: [WITHOUT_NODE], charset: "utf8" });
  const parts = Object.entries(await lazyParts()).map(
    ([name, text]) => `<script id="part-${name}" type="text/plain">${pack(text)}</script>`,
  );
  const start = await bundled("lazy/start.ts", {});
  mkdirSync(dirname(PAGE), { recursive: true });
  // Each replacement is a function, because `$&` and the like are special in a replacing string.
  writeFileSync(
    PAGE,
    readFileSync(join(SOURCE, "shell.html"), "utf8")
      .replace("/* style */", () => textOf(main, ".css"))
      .replace("/* start */", () => textOf(start, ".js"))
      .replace("<!-- parts -->", () => parts.join("\n"))
      .replace("<!-- main -->", () => pack(textOf(main, ".js"))),
  );
  reportReadFiles([...bundledModules, ...MANUAL]);
}

/**
 * A text as src/teach/explorer/page/lazy/unpack.ts reads it.
 * @param {string} text
 */
function pack(text) {
  return encodeBase91(gzipSync(text, { level: 9, memLevel: 7 }));
}

/** The texts that the first screen does not need. src/teach/explorer/page/lazy/load.ts unpacks them. */
async function lazyParts() {
  /** @type {(entry: string, options: import("esbuild").BuildOptions) => Promise<string>} */
  const script = async (entry, options) => textOf(await bundled(entry, options), ".js");
  // The page draws a counterexample from the figure's data, so it needs no panel of the figure.
  const book = Object.entries(readBook()).map(([path, text]) => [
    path,
    text.includes("<metadata>") ? text.replaceAll(/^<svg x=.*\n/gm, "") : text,
  ]);
  const traces = BOOK_TRACES.map((path) => [`../../${path}`, read(path)]);
  return {
    book: JSON.stringify(Object.fromEntries([...book, ...traces])),
    manual: JSON.stringify(readManual()),
    editor: await script("lazy/editor.ts", {
      globalName: "lockstepEditor",
      banner: licenceOf("node_modules/@codemirror/view/LICENSE"),
    }),
    checker: await script("lazy/checker.ts", {
      ...PARSER_IN_BROWSER,
      banner: licenceOf("node_modules/web-tree-sitter/LICENSE", `${GRAMMAR_PACKAGE}/LICENSE`),
    }),
    traces: await script("lazy/traces.ts", {
      inject: [WITHOUT_NODE, WITHOUT_FILES],
      plugins: [checkerWithoutFiles(), modulesOfPage()],
    }),
  };
}

/** @param {...string} files */
function licenceOf(...files) {
  return { js: `/*\n${files.map((file) => read(file)).join("\n")}*/` };
}

/**
 * @param {string} entry
 * @param {import("esbuild").BuildOptions} options
 */
async function bundled(entry, options) {
  const { build } = await import("esbuild");
  const { outputFiles = [], metafile } = await build({
    absWorkingDir: ROOT,
    entryPoints: [join(SOURCE, entry)],
    bundle: true,
    write: false,
    outdir: dirname(PAGE),
    format: "iife",
    target: "es2022",
    minify: true,
    jsx: "automatic",
    jsxImportSource: "preact",
    legalComments: "none",
    logLevel: "warning",
    plugins: [modulesOfPage()],
    ...options,
    metafile: true,
  });
  bundledModules.push(...Object.keys(metafile?.inputs ?? {}));
  return outputFiles;
}

/**
 * @param {readonly { path: string, text: string }[]} files
 * @param {string} ending
 */
function textOf(files, ending) {
  const file = files.find(({ path }) => path.endsWith(ending));
  if (file === undefined) throw new Error(`esbuild gave no ${ending}`);
  return file.text.trimEnd();
}

/**
 * The folder of a module, below spec/.
 * @param {string} name
 */
function folderOfModule(name) {
  if (name.startsWith("Trace")) return "traces";
  return name.startsWith("Forgotten") ? "models" : "";
}

/** `lockstep:sources`: the texts of spec and code, for src/teach/explorer/model/sources.ts. */
export function readSources() {
  /** @type {Record<string, string>} */
  const spec = {};
  for (const name of MODULES) {
    // Headings become empty lines, so that the other lines keep their numbers.
    spec[name] = read("spec", folderOfModule(name), `${name}.tla`).replaceAll(/^\(\*.*\*\)$/gm, "");
  }
  /** @type {Record<string, string>} */
  const core = {};
  for (const name of readdirSync(join(ROOT, "src", "core")).sort()) {
    const text = read("src", "core", name);
    // The page shows only functions. Of the comments between them, it needs only the tags.
    const functions = text.replaceAll(/^(?:\/\*\*| \*)(?!.*@action).*/gm, "");
    if (text.includes("@action")) core[`src/core/${name}`] = functions;
  }
  /** @type {Record<string, string>} */
  const counterexamples = {};
  for (const name of readdirSync(join(ROOT, "spec", "counterexamples")).sort()) {
    if (!name.endsWith(".ndjson")) continue;
    counterexamples[name.replace(".ndjson", "")] = read("spec", "counterexamples", name);
  }
  // These fields are for the code that the build writes.
  const { rules } = JSON.parse(read("spec/data/rules.json"), (key, value) =>
    key === "signature" || key === "without" ? undefined : value,
  );
  const { version } = JSON.parse(read("package.json"));
  return { spec, core, counterexamples, rules, version };
}

/** Every file of the book, by its path in the book's folder. */
export function readBook() {
  const paths = readdirSync(BOOK, { recursive: true, encoding: "utf8" })
    .filter((path) => /\.(md|svg|tla|cfg|ndjson)$/.test(path))
    .sort();
  return Object.fromEntries(
    paths.map((path) => [path.replaceAll("\\", "/"), readFileSync(join(BOOK, path), "utf8")]),
  );
}

/** Every file of the manual, by its path from the book's folder. */
export function readManual() {
  return Object.fromEntries(MANUAL.map((path) => [`../../${path}`, read(path)]));
}

/**
 * `lockstep:parser`: the WebAssembly that the build has compressed. The grammar's tables repeat
 * beyond gzip's window, so a second pass makes them smaller still.
 */
function readParser() {
  /** @param {string} name */
  const packed = (name) =>
    encodeBase91(gzipSync(readFileSync(join(PARSER_FOLDER, `${name}.wasm.gz`)), { level: 9 }));
  return { runtime: packed("runtime"), grammar: packed("grammar") };
}

/** `lockstep:words`: the rules, and the lines on which the definitions of the spec begin. */
function readWords() {
  const modules = readdirSync(join(ROOT, "spec"))
    .filter((name) => /^Raft\w*\.tla$/.test(name))
    .sort()
    .map((name) => [`spec/${name}`, read("spec", name).replaceAll(/^[^A-Z\n].*/gm, "")]);
  return { ...Object.fromEntries(modules), "spec/data/rules.json": read("spec/data/rules.json") };
}

/** The counterexamples repeat a few fields. So the script has each once, and joins them again. */
function writeSources() {
  const { counterexamples, ...others } = readSources();
  const fields = [...new Set(Object.values(counterexamples).flatMap((text) => text.split(",")))];
  const joined = Object.entries(counterexamples).map(([name, text]) => {
    const positions = text.split(",").map((field) => fields.indexOf(field));
    return `${JSON.stringify(name)}: [${positions}].map((position) => fields[position]).join()`;
  });
  return `const fields = ${JSON.stringify(fields)};
export default { ...${JSON.stringify(others)}, counterexamples: { ${joined} } };`;
}

/** @type {Record<string, () => import("esbuild").OnLoadResult>} */
const MADE_MODULES = {
  "lockstep:sources": () => ({ contents: writeSources(), loader: "js" }),
  "lockstep:parser": () => ({ contents: JSON.stringify(readParser()), loader: "json" }),
  "lockstep:words": () => ({ contents: JSON.stringify(readWords()), loader: "json" }),
};

/** @param {...string} path */
function read(...path) {
  return readFileSync(join(ROOT, ...path), "utf8");
}

/** @returns {import("esbuild").Plugin} */
function modulesOfPage() {
  return {
    name: "modules-of-page",
    setup(build) {
      build.onResolve({ filter: /^lockstep:(sources|parser|words)$/ }, ({ path }) => ({
        path,
        namespace: "lockstep",
      }));
      build.onLoad({ filter: /.*/, namespace: "lockstep" }, ({ path }) => MADE_MODULES[path]?.());
      // The page shares the checker's decoder. Only the access to bytes differs.
      build.onResolve({ filter: /^node:(buffer|fs)$|\/heap\.ts$/ }, () => ({ path: WITHOUT_NODE }));
      const bytesOfNode = join(ROOT, "trace-check", "read", "files", "bytes.ts");
      build.onResolve({ filter: /\/bytes\.ts$/ }, ({ resolveDir, path }) =>
        join(resolveDir, path) === bytesOfNode ? { path: BYTES_IN_BROWSER } : null,
      );
    },
  };
}

/** @returns {import("esbuild").Plugin} */
function checkerWithoutFiles() {
  return {
    name: "checker-without-files",
    setup(build) {
      const filter = /\/(folders\/list|threads|support\/environment)\.ts$/;
      build.onResolve({ filter }, () => ({ path: WITHOUT_FILES }));
    },
  };
}

if (process.argv[1] === fileURLToPath(import.meta.url)) await buildPage();
