/** Reads the source text of conjuncts from the modules in a folder. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { SourceLocation } from "../../src/tla/engine/errors.ts";

const COMMENT = /\\\*.*$|\(\*.*?\*\)/g;

/**
 * Returns a function that gives the text of a conjunct as one line. The text runs from its start to
 * the end of that line, and continues while the lines below are indented at least as far.
 */
export function conjunctTexts(folder: string): (place: SourceLocation) => string {
  const modules = new Map<string, readonly string[]>();
  return ({ module, line, column }) => {
    const file = join(folder, `${module}.tla`);
    const lines = modules.getOrInsertComputed(module, () => readFileSync(file, "utf8").split("\n"));
    return textFrom(lines, line, column);
  };
}

/** `line` and `column` are counted from 1. */
export function textFrom(lines: readonly string[], line: number, column: number): string {
  const first = (lines[line - 1] ?? "").slice(column - 1);
  const taken = [first];
  for (const below of lines.slice(line)) {
    const text = below.replaceAll(COMMENT, "");
    if (text.trim() === "" || text.search(/\S/) < column - 1) break;
    taken.push(text);
  }
  return taken
    .map((each) => each.replaceAll(COMMENT, "").trim())
    .filter((each) => each !== "")
    .join(" ");
}
