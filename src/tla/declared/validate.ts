/** Parses the modules with their derived lines, before any of them is written. */
import { basename } from "node:path";
import { fileOfModule } from "../../trace/protocol/index.ts";
import { DERIVED_MARK } from "../edits/outline.ts";
import { RefusedError } from "../engine/errors.ts";
import { parserInNode, textsIn } from "../parser/in-node.ts";
import {
  lineOf,
  MistakeError,
  mistakeText,
  UnknownNameError,
  UnreadError,
} from "../parser/mistake.ts";
import { type ModuleTexts, resolveSpec } from "../parser/modules.ts";
import { specFolders } from "../setup/spec-folders.ts";
import { dropDerivedLines } from "./draft.ts";

export interface DerivedModule {
  readonly file: string;
  readonly text: string;
}

/** A module has a mistake of its own. A command that does not use this module can go on. */
export class WrittenMistakeError extends RefusedError {}

/**
 * @param home a folder like `spec/`
 * @throws RefusedError if a new text is not correct TLA+. It names the lines that the user must add.
 */
export async function requireValid(home: string, modules: readonly DerivedModule[]): Promise<void> {
  const stored = textsIn(specFolders(home));
  const texts = new Map(modules.map(({ file, text }) => [basename(file, ".tla"), text]));
  const derived: ModuleTexts = (module) => texts.get(module) ?? stored(module);
  const written: ModuleTexts = (module) => {
    const text = stored(module);
    return text === undefined || !texts.has(module) ? text : dropDerivedLines(text);
  };

  for (const module of texts.keys()) {
    const mistake = await findMistake(module, derived);
    // The build writes a generated module after these. Until then it may name what an edit has removed.
    if (mistake === null || isGenerated(mistake.place.module)) continue;

    const text = derived(mistake.place.module) ?? "";
    const own = await findMistake(module, written);
    const mayBeDerived = own?.message !== mistake.message && text.includes(DERIVED_MARK);
    if (own !== null && !(mayBeDerived && lacksDerivedName(own, written, modules)))
      throw new WrittenMistakeError(describeOwnMistake(own, written, stored));
    throw new RefusedError(describeMissingLines(mistake, text));
  }
}

function isGenerated(module: string): boolean {
  return fileOfModule(module).startsWith("spec/generated/");
}

/** A written text may use a name that a derived line defines. Any other mistake in it is its own. */
function lacksDerivedName(
  mistake: MistakeError,
  written: ModuleTexts,
  modules: readonly DerivedModule[],
): boolean {
  if (!(mistake instanceof UnknownNameError)) return false;
  const { module, line, column } = mistake.place;
  const [name] = /^\w+/.exec(lineOf(written(module) ?? "", line).slice(column - 1)) ?? [];
  const added = modules.flatMap(({ text }) => text.split("\n"));
  return added.some((it) => it.includes(DERIVED_MARK) && it.split(/\W+/).includes(`${name}`));
}

async function findMistake(module: string, texts: ModuleTexts): Promise<MistakeError | null> {
  try {
    resolveSpec(await parserInNode(), module, texts);
    return null;
  } catch (error) {
    if (error instanceof MistakeError) return error;
    // Its syntax is right, and only SANY can say more.
    if (error instanceof UnreadError) return null;
    throw error;
  }
}

function describeOwnMistake(mistake: MistakeError, written: ModuleTexts, stored: ModuleTexts) {
  const { module } = mistake.place;
  const text = written(module) ?? "";
  return [
    `No derived line was written, because ${module}.tla is not correct TLA+. Correct it first.`,
    mistakeText(mistake, text),
    ...(text === stored(module) ? [] : ["The number of the line does not count derived lines."]),
  ].join("\n");
}

function describeMissingLines({ place, message }: MistakeError, text: string): string {
  const lines = text.split(/\r?\n/);
  const listed = lines.flatMap((line, at) => {
    if (!line.includes(DERIVED_MARK)) return [];
    const before = lines.slice(0, at).filter((it) => !it.includes(DERIVED_MARK));
    const owner = lines.slice(0, at + 1).findLast((it) => /^\w.*==/.test(it));
    const [added = ""] = line.split(DERIVED_MARK);
    return `  ${added.trim()}\n    in ${/^\w*/.exec(owner ?? "")}, after: ${before.at(-1)?.trim()}`;
  });
  return [
    `No file was changed: ${place.module}.tla would not be correct TLA+ with the lines that follow from Raft.tla. ${message}`,
    `Add ${listed.length === 1 ? "this line" : "these lines"} yourself, in a form that fits your text:`,
    ...listed,
  ].join("\n");
}
