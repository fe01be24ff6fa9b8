/**
 * Writes into the other modules what follows from an edit of Raft.tla. TLC and TLAPS read those
 * modules, so they need the text. Each addition is a marked line, and the unedited spec has none.
 *
 * The lines are not trusted. They are proved and reviewed like written ones before anything is
 * certified.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { basename } from "node:path";
import { EncodingError } from "../../support/encodings.ts";
import { isAccepted, readAccepted } from "../edits/accepted.ts";
import { DERIVED_MARK, outlineModule } from "../edits/outline.ts";
import { RefusedError } from "../engine/errors.ts";
import { readModule } from "../parser/read-module.ts";
import { findFile, specFolders } from "../setup/spec-folders.ts";
import { readDeclarations } from "./declarations.ts";
import { Drafts, listDerivedModules } from "./drafts.ts";
import { deriveActions } from "./new-actions.ts";
import { deriveFields } from "./new-fields.ts";
import { deriveVariables } from "./new-variables.ts";
import { deriveTyping } from "./typing.ts";
import { type DerivedModule, requireValid } from "./validate.ts";

const TYPING = "RaftTyping";

/**
 * The modules of a folder like `spec/` whose derived lines are out of date, each with its new text.
 * If the spec cannot be read, there are none: the command reports that itself.
 *
 * @throws RefusedError if a new text is not correct TLA+
 */
export async function deriveModules(home: string): Promise<DerivedModule[]> {
  const tree = await readModule("Raft", home).catch(() => null);
  const drafts = tree && unlessInvalid(() => new Drafts(home));
  if (tree === null || drafts === null) return [];

  const declarations = readDeclarations(tree);
  if (drafts.has(TYPING) && drafts.has("RaftSnapshots"))
    deriveFields(drafts.of("RaftSnapshots"), declarations.messages, drafts.of(TYPING).text);
  deriveActions(drafts);
  deriveVariables(drafts);

  const modules = listDerivedModules(home)
    .filter((name) => drafts.has(name))
    .flatMap((name) => {
      const draft = drafts.of(name);
      const text = name === TYPING ? deriveTyping(draft.write(), declarations) : draft.write();
      const stored = readFileSync(draft.file, "utf8");
      const hasLines = [text, stored].some((each) => each.includes(DERIVED_MARK));
      return hasLines && text !== stored ? { file: draft.file, text } : [];
    });
  await requireValid(home, modules);
  return modules;
}

/**
 * Writes all those modules, or none.
 *
 * @returns their files
 * @throws RefusedError if a new text is not correct TLA+
 */
export async function renewModules(home: string): Promise<string[]> {
  const modules = await deriveModules(home);
  for (const { file, text } of modules) writeFileSync(file, text);
  return modules.map(({ file }) => file);
}

/** Whether Raft.tla is edited, or an earlier edit has left lines. This needs no parser. */
export function mayNeedRenewal(home: string): boolean {
  const folders = specFolders(home);
  const read = (module: string) => {
    const file = findFile(`${module}.tla`, folders);
    return file === undefined ? "" : readFileSync(file, "utf8").replaceAll("\r", "");
  };
  if (findFile("Raft.tla", [home]) === undefined) return false;
  if (listDerivedModules(home).some((module) => read(module).includes(DERIVED_MARK))) return true;

  const accepted = unlessInvalid(() => readAccepted(home));
  const { units } = outlineModule("Raft", read("Raft"));
  return accepted !== null && units.some((unit) => !isAccepted(unit, accepted));
}

/** The note on modules that were written. */
export function describeRenewal(files: readonly string[]): string {
  const names = files.map((file) => basename(file)).join(", ");
  return `renewed the lines with the mark ${DERIVED_MARK} in ${names}. To change such a line, remove its mark first.`;
}

function unlessInvalid<Result>(read: () => Result): Result | null {
  try {
    return read();
  } catch (error) {
    if (error instanceof RefusedError || error instanceof EncodingError) return null;
    throw error;
  }
}
