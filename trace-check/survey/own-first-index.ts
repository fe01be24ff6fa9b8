/**
 * A header may have a `first_index` that means something else, such as the first index of a store.
 * The empty logs then contradict it, or the headers contradict each other.
 */
import { escapeName } from "../kernel/read/notation.ts";
import type { Execution } from "../read/execution.ts";
import { fieldsOf } from "../read/files/fields.ts";
import type { Note } from "../read/files/note.ts";
import type { Section } from "../read/files/sections.ts";
import type { Work } from "../read/files/work.ts";
import { normalizeName } from "../read/lenient/spelling.ts";
import { surveyLines } from "./lines.ts";

interface OwnField {
  /** The settings that ignore it. A certificate has them, so `verify` reads the trace alike. */
  readonly read: readonly string[];
  readonly note: Note;
}

/** Null unless the trace contradicts the `firstIndex` of its header. */
export function* findOwnFirstIndex(
  logged: readonly Section[],
  canonical: Execution,
): Work<OwnField | null> {
  const declared = new Set(
    canonical.sections.map(({ header }) => fieldsOf(header.value).firstIndex),
  );
  if (!declared.has(0) && !declared.has(1)) return null;
  const headersDiffer = declared.size > 1;
  if (!headersDiffer && !(yield* surveyLines(canonical)).numbering.contradictsHeader) return null;

  const keys = new Set(logged.flatMap(({ header }) => Object.keys(fieldsOf(header.value))));
  const names = [...keys].filter((key) => normalizeName(key) === "firstindex");
  if (names.length === 0) return null;
  const reason = headersDiffer ? "it differs between the files" : "the empty logs contradict it";
  return {
    read: names.map((name) => `header.ignore=${escapeName(name)}`),
    note: {
      kind: "ignoredFirstIndex",
      place: `${logged[0]?.file}`,
      text: `the header's ${names[0]} is ignored, because ${reason}`,
    },
  };
}
