/**
 * A rejection may have the end of its sender's log, which can show a lost entry. A conflict hint
 * has the same form, and would fail a correct run. So only the user can say which it is.
 */
import type { Census, Group, Sighting } from "../census.ts";
import { isNumber } from "../values.ts";
import { hasField, listCandidates, listOpenObjects } from "./candidates.ts";
import { isStated } from "./fields.ts";
import { type Guess, makeGuess } from "./guess.ts";

const FIELD = "lastLogIndex";
const OTHER_MEANINGS =
  /\b(term|commit|conflict|hint|next|first|prev|time\w*|ms|port|seq|round|code|id)\b/;

/** An entry that the proposal has as a comment, so that the file works without an answer. */
export interface OfferedEntry {
  readonly text: string;
  /** When it is right, as a clause. */
  readonly condition: string;
}

const AS_LENGTH = [
  ["", "the length of the log, and its first element has index 1"],
  ["-1", "the length of the log, and its first element has index 0, as a placeholder has"],
] as const;
const AS_INDEX = [
  ["", "the index of the last entry"],
  ["-1", "the index after the last entry"],
] as const;

/** The hints that a known spelling ignores, and what each may mean. */
const HINTS = [
  [/^(x|conflict)_?len$/i, AS_LENGTH],
  [/^conflict_?index$/i, AS_INDEX],
] as const;

/** The rejections of a group, unless they show the end of the log already. */
function listSilentRejections(group: Group, census: Census): readonly Sighting[] {
  if (group.kind !== "AppendEntriesResponse" || isStated(FIELD, group, census)) return [];
  const rejections = group.sightings.filter(({ read }) => read.success !== true);
  return rejections.some((it) => hasField(it, FIELD)) ? [] : rejections;
}

/** The entries that would read a known hint of a group as the end of a log. */
export function offerHints(group: Group, census: Census): readonly OfferedEntry[] {
  const keys = listSilentRejections(group, census).flatMap(({ logged, unknown }) =>
    Object.keys(logged).filter((key) => isNumber(logged[key]) && !unknown.has(key)),
  );
  return [...new Set(keys)].flatMap((key) =>
    (HINTS.find(([name]) => name.test(key))?.[1] ?? []).map(([offset, meaning]) => ({
      text: `${group.prefix}${FIELD}=${key}${offset}`,
      condition: `${key} is ${meaning}`,
    })),
  );
}

/** The unknown numbers in the rejections of a group that may be the end of a log. */
export function listLogEnds(group: Group, census: Census): readonly Guess[] {
  const rejections = listSilentRejections(group, census);
  const isInAck = (path: string) =>
    listOpenObjects(group.sightings).some(
      ([{ read }, it]) => read.success === true && it.has(path),
    );

  return listCandidates(FIELD, listOpenObjects(rejections)).flatMap(({ path, words, values }) => {
    const fits = values.every(([value]) => isNumber(value)) && !OTHER_MEANINGS.test(words);
    const positive = values.find(([value]) => Number(value) > 0);
    // A 0 may show an empty log, unless an acknowledgement has the field too. Then it is a default.
    if (!fits || (positive === undefined && isInAck(path))) return [];
    return makeGuess(`${group.prefix}${FIELD}=${path}`, (positive ?? values[0])?.[0], "none");
  });
}
