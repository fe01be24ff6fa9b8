/** If two modules have the same name for something, SANY only warns, and takes the first. */
import { ParseError } from "../../tla/compiler/sany.ts";
import type { ModuleText } from "../../tla/setup/read-modules.ts";

type Modules = ReadonlyMap<string, ModuleText>;

/** SANY's warnings for EXTENDS and for INSTANCE. `first` is the place that counts. */
const CONFLICTS = [
  /(?:^(?<second>line .+)\s+Warning: )?the (?<kind>\w+) of '(?<name>.+)' conflicts with\s+its \w+ at (?<first>.+)\./gm,
  /(?:^(?<second>line .+)\s+Multiple declarations or )?definitions for symbol (?<name>.+)\.\s+This duplicates the one at (?<first>.+)\./gm,
];

const PLACE = /^line (\d+), col (\d+) to line (\d+), col \d+ of module (\w+)/;

/** A module with one of these has names that the other module does not share. */
const PRIVATE_NAMES = /\bLOCAL\b|\bMODULE\b[\s\S]*-{4}\s*MODULE\b/;

/**
 * Reads SANY's warnings. A definition that is repeated word for word is not a conflict: each name
 * in it is the same in both modules, or has a warning of its own.
 *
 * @throws ParseError if a name may have two meanings
 */
export function requireNoConflicts(warnings: string, modules: Modules): void {
  for (const { groups = {} } of CONFLICTS.flatMap((each) => [...warnings.matchAll(each)])) {
    const { kind = "definition", name, first = "", second = "" } = groups;
    // Undefined means that the text cannot be compared, so two of those are no repetition.
    const text = sharedTextAt(first, modules);
    const isRepeated = text !== undefined && text === sharedTextAt(second, modules);
    if (kind === "definition" && isRepeated) continue;
    throw new ParseError(
      `Two modules have ${name}, and only the one at ${first} would count. Rename or remove one of them.`,
    );
  }
}

/** The column and the lines of a place, unless its module may give them a meaning of its own. */
function sharedTextAt(place: string, modules: Modules): string | undefined {
  const [, firstLine, column, lastLine, module = ""] = PLACE.exec(place) ?? [];
  const text = modules.get(module)?.text;
  if (text === undefined || PRIVATE_NAMES.test(text)) return undefined;
  return [column, ...text.split("\n").slice(Number(firstLine) - 1, Number(lastLine))].join("\n");
}
