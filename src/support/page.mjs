// Builds the page of `lockstep explore` as one self-contained file. This is plain JavaScript,
// because it is part of the build; see prepare.mjs.
// @ts-check
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";

const ROOT = resolve(dirname(fileURLToPath(import.meta.url)), "../..");

/** The path of the built page. */
export const PAGE = join(ROOT, "dist", "src", "teach", "explorer", "page.html");

/** These replace Node's modules in the page, and the modules that need them. */
const WITHOUT_NODE = join(ROOT, "src", "teach", "explorer", "page", "without-node.ts");
const BYTES_IN_BROWSER = join(ROOT, "src", "teach", "explorer", "page", "bytes.ts");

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

/** The pages of the manual that lessons lead to, as files. */
export const MANUAL = ["running-a-cluster", "your-own-raft"].map((name) =>
  join(ROOT, "docs", `${name}.md`),
);

/** The book, which the page shows together with the lessons. */
export const BOOK = join(ROOT, "docs", "book");

/** Bundles the page. Throws if esbuild fails. */
export async function buildPage() {
  const { build } = await import("esbuild");
  const result = await build({
    entryPoints: [join(ROOT, "src", "teach", "explorer", "page", "main.tsx")],
    bundle: true,
    write: false,
    outdir: join(ROOT, "dist", "src", "teach", "explorer"),
    format: "iife",
    target: "es2022",
    minify: true,
    jsx: "automatic",
    jsxImportSource: "preact",
    legalComments: "none",
    logLevel: "warning",
    inject: [WITHOUT_NODE],
    plugins: [modulesOfPage()],
  });
  const script = textOf(result.outputFiles, ".js");
  const style = textOf(result.outputFiles, ".css");
  const shell = readFileSync(join(ROOT, "src", "teach", "explorer", "page", "shell.html"), "utf8");
  mkdirSync(dirname(PAGE), { recursive: true });
  writeFileSync(
    PAGE,
    shell
      .replace("/* style */", () => style)
      .replace("/* script */", () => script.replaceAll("</script", "<\\/script")),
  );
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
    if (text.includes("@action")) core[`src/core/${name}`] = text;
  }
  /** @type {Record<string, string>} */
  const counterexamples = {};
  for (const name of readdirSync(join(ROOT, "spec", "counterexamples")).sort()) {
    if (!name.endsWith(".ndjson")) continue;
    counterexamples[name.replace(".ndjson", "")] = read("spec", "counterexamples", name);
  }
  const manual = MANUAL.map((file) => readFileSync(file, "utf8"));
  const { rules } = JSON.parse(read("spec", "rules.json"));
  const { version } = JSON.parse(read("package.json"));
  return { spec, core, counterexamples, manual, rules, version };
}

/** `lockstep:book`: every file of the book, by its path in the book's folder. */
export function readBook() {
  const paths = readdirSync(BOOK, { recursive: true, encoding: "utf8" })
    .filter((path) => /\.(md|svg|tla|cfg|ndjson)$/.test(path))
    .sort();
  return Object.fromEntries(
    paths.map((path) => [path.replaceAll("\\", "/"), readFileSync(join(BOOK, path), "utf8")]),
  );
}

/** The book's figures repeat these texts hundreds of times. */
const REPEATED = [
  '</text><text x="',
  '</text><rect x="',
  '" font-weight="bold"',
  '" rx="6" fill="#eef1f8"/><text x="',
];

/** The code of `lockstep:book`. To keep the page small, a control character stands for each such text. */
function bookModule() {
  /** @param {string} text */
  const packed = (text) =>
    REPEATED.reduce((all, each, code) => all.replaceAll(each, String.fromCharCode(code)), text);
  const files = Object.entries(readBook()).map(([path, text]) => [path, packed(text)]);
  return `
    const repeated = ${JSON.stringify(REPEATED)};
    const unpacked = (text) => text.replace(/[\\0-\\x03]/g, (code) => repeated[code.charCodeAt(0)]);
    const files = ${JSON.stringify(files)};
    export default Object.fromEntries(files.map(([path, text]) => [path, unpacked(text)]));`;
}

/** @param {...string} path */
function read(...path) {
  return readFileSync(join(ROOT, ...path), "utf8");
}

/** @returns {import("esbuild").Plugin} */
function modulesOfPage() {
  return {
    name: "modules-of-page",
    setup(build) {
      build.onResolve({ filter: /^lockstep:(sources|book)$/ }, ({ path }) => ({
        path,
        namespace: "lockstep",
      }));
      build.onLoad({ filter: /.*/, namespace: "lockstep" }, ({ path }) =>
        path === "lockstep:book"
          ? { contents: bookModule(), loader: "js" }
          : { contents: JSON.stringify(readSources()), loader: "json" },
      );
      // The page shares the checker's decoder. Only the access to bytes differs.
      build.onResolve({ filter: /^node:(buffer|fs)$|\/heap\.ts$/ }, () => ({ path: WITHOUT_NODE }));
      build.onResolve({ filter: /^\.\/bytes\.ts$/ }, ({ resolveDir }) =>
        resolveDir === join(ROOT, "trace-check", "reading") ? { path: BYTES_IN_BROWSER } : null,
      );
    },
  };
}

if (process.argv[1] === fileURLToPath(import.meta.url)) await buildPage();
