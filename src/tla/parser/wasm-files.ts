/** Where the parser's WebAssembly is. */

export const GRAMMAR_PACKAGE = "node_modules/@tlaplus/tree-sitter-tlaplus";

/** In a clone. */
export const WASM_FILES = {
  runtime: "node_modules/web-tree-sitter/web-tree-sitter.wasm",
  grammar: `${GRAMMAR_PACKAGE}/tree-sitter-tlaplus.wasm`,
};

/** In the package and in the single file, where it is compressed. */
export const locatePacked = (name: string) => `dist/src/tla/parser/${name}.wasm.gz`;
