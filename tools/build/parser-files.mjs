// The WebAssembly of the TLA+ parser. The build copies it, so that an installed Lockstep does not
// need the grammar's package, which is large and has an install script.
// @ts-check
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { ROOT } from "./derived.mjs";

/** The package that the grammar comes from. */
export const GRAMMAR_PACKAGE = "node_modules/@tlaplus/tree-sitter-tlaplus";

const SOURCES = {
  runtime: "node_modules/web-tree-sitter/web-tree-sitter.wasm",
  grammar: `${GRAMMAR_PACKAGE}/tree-sitter-tlaplus.wasm`,
};

/** The folder that gets `runtime.wasm.gz` and `grammar.wasm.gz`. */
export const PARSER_FOLDER = join(ROOT, "dist", "src", "tla", "parser");

/** Whether `writeParserFiles` has written its last file. */
export function hasParserFiles() {
  return existsSync(join(PARSER_FOLDER, "grammar.LICENSE"));
}

/** Writes both files, and the licence of the grammar. */
export function writeParserFiles() {
  mkdirSync(PARSER_FOLDER, { recursive: true });
  for (const [name, source] of Object.entries(SOURCES)) {
    // The page compresses these bytes again. With this level, that second pass gains the most.
    const bytes = gzipSync(
      readFileSync(join(ROOT, source)),
      name === "grammar" ? { level: 4, memLevel: 9 } : { level: 9 },
    );
    writeFileSync(join(PARSER_FOLDER, `${name}.wasm.gz`), bytes);
  }
  const licence = readFileSync(join(ROOT, GRAMMAR_PACKAGE, "LICENSE"));
  writeFileSync(join(PARSER_FOLDER, "grammar.LICENSE"), licence);
}

/** What esbuild needs to bundle the parser for a browser. Only Node reaches these imports. */
export const PARSER_IN_BROWSER = {
  external: ["fs/promises", "module"],
  define: { "import.meta.url": '""' },
};
