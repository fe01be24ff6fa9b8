/** The step that builds the page of `lockstep explore`, as one self-contained file. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join, posix } from "node:path";
import { gzipSync } from "node:zlib";
import type { BuildOptions, OnLoadResult, OutputFile, Plugin } from "esbuild";
import { isManualPage } from "../../src/teach/explorer/page/book/manual-pages.ts";
import { GRAMMAR_PACKAGE, locatePacked, WASM_FILES } from "../../src/tla/parser/wasm-files.ts";
import { bundle } from "./bundle.ts";
import { finish, listSources, ROOT, read } from "./prepare.ts";

export const PAGE_PATH = "dist/src/teach/explorer/page.html";
export const PAGE = join(ROOT, PAGE_PATH);

const SOURCE = join(ROOT, "src", "teach", "explorer", "page");

/** These replace Node's modules in the page, and the modules that need them. */
const WITHOUT_NODE = join(SOURCE, "without-node.ts");
const WITHOUT_FILES = join(SOURCE, "lazy", "without-files.ts");
const BYTES_IN_BROWSER = join(SOURCE, "bytes.ts");

/** The modules of the spec that the page shows, by their folders in spec/. */
const MODULES = {
  "": "Raft Network RaftProperties RaftSnapshots RaftReads RaftMembership RaftComplete",
  traces: "TraceOperators",
  models: "ForgottenRules ForgottenSnapshotRules ForgottenReadRules ForgottenMembershipRules",
};

/** The book, which the page shows together with the lessons. */
export const BOOK = join(ROOT, "docs", "book");

/** The files of the manual, by their paths in the package. */
export const MANUAL = listManual();

/** The pages that links lead to from the README and the book, and the pictures that they show. */
function listManual(): readonly string[] {
  const chapters = readdirSync(BOOK).filter((name) => name.endsWith(".md"));
  const found = new Set(["README.md", ...chapters.map((name) => `docs/book/${name}`)]);
  // This loop also visits what it adds.
  for (const page of found) {
    const links = page.endsWith(".md") ? read(page).matchAll(/\]\(([^)#\s]+)/g) : [];
    for (const [, target = ""] of links) {
      const path = posix.join(posix.dirname(page), target);
      // The tests report a link to a missing file.
      if ((isManualPage(path) || path.endsWith(".svg")) && existsSync(join(ROOT, path)))
        found.add(path);
    }
  }
  return [...found].filter((path) => !path.startsWith("docs/book/")).sort();
}

/** The traces outside the book's folder that its commands check. */
const BOOK_TRACES = ["spec/examples/election.ndjson", "docs/examples/votes-twice.ndjson"];

async function buildPage(): Promise<string> {
  const main = await bundled("main.tsx", { inject: [WITHOUT_NODE], charset: "utf8" });
  const parts = Object.entries(await lazyParts()).map(
    ([name, text]) => `<script id="part-${name}" type="text/plain">${pack(text)}</script>`,
  );
  const start = await bundled("lazy/start.ts", {});
  // Each replacement is a function, because `$&` and the like are special in a replacing string.
  return readFileSync(join(SOURCE, "shell.html"), "utf8")
    .replace("/* style */", () => textOf(main, ".css"))
    .replace("/* start */", () => textOf(start, ".js"))
    .replace("<!-- parts -->", () => parts.join("\n"))
    .replace("<!-- main -->", () => pack(textOf(main, ".js")));
}

/** As src/teach/explorer/page/lazy/unpack.ts reads it. */
const pack = (content: string | Buffer) => gzipSync(content, { level: 9 }).toString("base64");

/** The texts that the first screen does not need. src/teach/explorer/page/lazy/load.ts unpacks them. */
async function lazyParts() {
  const script = async (entry: string, options: BuildOptions) =>
    textOf(await bundled(entry, options), ".js");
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
      // Only Node reaches these imports of the parser.
      external: ["fs/promises", "module"],
      define: { "import.meta.url": '""' },
      banner: licenceOf("node_modules/web-tree-sitter/LICENSE", `${GRAMMAR_PACKAGE}/LICENSE`),
    }),
    traces: await script("lazy/traces.ts", {
      inject: [WITHOUT_NODE, WITHOUT_FILES],
      plugins: [checkerWithoutFiles, modulesOfPage],
    }),
  };
}

function licenceOf(...files: string[]) {
  return { js: `/*\n${files.map((file) => read(file)).join("\n")}*/` };
}

async function bundled(entry: string, options: BuildOptions) {
  const { outputFiles } = await bundle({
    entryPoints: [join(SOURCE, entry)],
    outdir: "dist",
    platform: "browser",
    target: "es2022",
    minify: true,
    jsx: "automatic",
    jsxImportSource: "preact",
    legalComments: "none",
    plugins: [modulesOfPage],
    ...options,
  });
  return outputFiles;
}

function textOf(files: readonly OutputFile[], ending: string): string {
  const file = files.find(({ path }) => path.endsWith(ending));
  if (file === undefined) throw new Error(`esbuild gave no ${ending}`);
  return file.text.trimEnd();
}

/** `lockstep:sources`: the texts of spec and code, for src/teach/explorer/model/sources.ts. */
export function readSources() {
  const spec: Record<string, string> = {};
  for (const [folder, names] of Object.entries(MODULES)) {
    // Headings become empty lines, so that the other lines keep their numbers.
    for (const name of names.split(" "))
      spec[name] = read("spec", folder, `${name}.tla`).replaceAll(/^\(\*.*\*\)$/gm, "");
  }
  const core: Record<string, string> = {};
  for (const name of readdirSync(join(ROOT, "src", "core")).sort()) {
    const text = read("src", "core", name);
    // The page shows only functions. Of the comments between them, it needs only the tags.
    const functions = text.replaceAll(/^(?:\/\*\*| \*)(?!.*@action).*/gm, "");
    if (text.includes("@action")) core[`src/core/${name}`] = functions;
  }
  const counterexamples: Record<string, string> = {};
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

/** The parser's WebAssembly. So the package needs no grammar, which is large and has a script. */
export function packParser(): Record<string, Buffer> {
  // The grammar's tables repeat beyond gzip's window. With this level, a second pass gains the most.
  const compress = (path: string) =>
    gzipSync(readFileSync(join(ROOT, path)), { level: 4, memLevel: 9 });
  const files = Object.entries(WASM_FILES).map(([name, path]) => [
    locatePacked(name),
    compress(path),
  ]);
  const licence = Buffer.from(read(GRAMMAR_PACKAGE, "LICENSE"));
  return Object.fromEntries([...files, ["dist/src/tla/parser/grammar.LICENSE", licence]]);
}

/** `lockstep:parser`: those files, compressed again. */
function readParser() {
  const files = packParser();
  const packed = (name: string) => pack(files[locatePacked(name)] ?? "");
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

const MADE_MODULES: Record<string, () => OnLoadResult> = {
  "lockstep:sources": () => ({ contents: writeSources(), loader: "js" }),
  "lockstep:parser": () => ({ contents: JSON.stringify(readParser()), loader: "json" }),
  "lockstep:words": () => ({ contents: JSON.stringify(readWords()), loader: "json" }),
};

const modulesOfPage: Plugin = {
  name: "modules-of-page",
  setup({ onLoad, onResolve }) {
    onResolve({ filter: /^lockstep:/ }, ({ path }) => ({ path, namespace: "lockstep" }));
    onLoad({ filter: /.*/, namespace: "lockstep" }, ({ path }) => MADE_MODULES[path]?.());
    // The page shares the checker's decoder. Only the access to bytes differs.
    onResolve({ filter: /^node:(buffer|fs)$|\/heap\.ts$/ }, () => ({ path: WITHOUT_NODE }));
    const bytesOfNode = join(ROOT, "trace-check", "read", "files", "bytes.ts");
    onResolve({ filter: /\/bytes\.ts$/ }, ({ resolveDir, path }) =>
      join(resolveDir, path) === bytesOfNode ? { path: BYTES_IN_BROWSER } : null,
    );
  },
};

const checkerWithoutFiles: Plugin = {
  name: "checker-without-files",
  setup({ onResolve }) {
    const filter = /\/(folders\/list|threads|support\/environment)\.ts$/;
    onResolve({ filter }, () => ({ path: WITHOUT_FILES }));
  },
};

if (import.meta.main) finish("page", listSources(), { [PAGE_PATH]: await buildPage() });
