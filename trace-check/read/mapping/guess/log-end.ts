/**
 * A rejection may have the end of its sender's log, which can show a lost entry. A conflict hint
 * has the same form, and would fail a correct run. So only the user can say which it is.
 */
import type { Census, Group } from "../census.ts";
import { isNumber } from "../values.ts";
import { hasField, listCandidates, listOpenObjects } from "./candidates.ts";
import { isStated } from "./fields.ts";
import { type Guess, makeGuess } from "./guess.ts";

const FIELD = "lastLogIndex";
const OTHER_MEANINGS =
  /\b(term|commit|conflict|hint|next|first|prev|time\w*|ms|port|seq|round|code|id)\b/;

/** The unknown numbers in the rejections of a group that may be the end of a log. */
export function listLogEnds(group: Group, census: Census): readonly Guess[] {
  if (group.kind !== "AppendEntriesResponse" || isStated(FIELD, group, census)) return [];
  const rejections = group.sightings.filter(({ read }) => read.success !== true);
  if (rejections.some((it) => hasField(it, FIELD))) return [];

  return listCandidates(FIELD, listOpenObjects(rejections)).flatMap(({ path, words, values }) => {
    const fits = values.every(([value]) => isNumber(value)) && !OTHER_MEANINGS.test(words);
    // A field that is always 0 may be one that only an acknowledgement sets.
    const example = values.find(([value]) => Number(value) > 0)?.[0];
    return fits && example ? makeGuess(`${group.prefix}${FIELD}=${path}`, example, "none") : [];
  });
}
