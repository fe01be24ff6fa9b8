/** Reads a module with SANY, the parser of TLC. It needs Java. */
import { readFileSync } from "node:fs";
import { readSpec } from "../../compiler/read.ts";
import { exportXml } from "../../compiler/sany.ts";
import type { SpecTree } from "../../compiler/tree.ts";
import type { SourceLocation } from "../../engine/errors.ts";
import { findFile, specFile, specFolders } from "../../setup/spec-folders.ts";
import type { ModelChecker } from "../check-model.ts";

/**
 * Parses a root module with SANY.
 *
 * @throws ParseError for invalid TLA+
 */
export async function parseModule(
  module: string,
  { java, jar }: ModelChecker,
  libraries = specFolders(),
): Promise<SpecTree> {
  const file = specFile(`${module}.tla`, libraries);
  return readSpec(await exportXml({ java, jar, file, libraries }), axiomsIn(libraries));
}

/** Tells whether the word AXIOM stands at a place, in a module of these folders. */
export function axiomsIn(folders: readonly string[]): (place: SourceLocation) => boolean {
  return ({ module, line, column }) => {
    const file = findFile(`${module}.tla`, folders);
    const text = file && readFileSync(file, "utf8").split(/\r\n?|\n/)[line - 1];
    // SANY counts a tab up to the next multiple of eight.
    const spaced = text?.replace(/([^\t]*)\t/g, (_, before: string) =>
      before.padEnd(before.length + 8 - (before.length % 8)),
    );
    return spaced?.startsWith("AXIOM", column - 1) ?? false;
  };
}
