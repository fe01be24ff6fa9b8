/**
 * Some Rafts commit with two of four voters. Once the voters change, that is unsafe, and it writes
 * the same lines as a leader that has removed a voter in an unsent entry. So no advice may lead
 * the user to accept the second without a word about the first.
 */

import type { Note } from "../read/files/note.ts";
import { type CertifiedPart, uncertified } from "./certifying.ts";

const OR_UNSENT =
  "Only a leader that has removed a voter in an entry which no line shows may commit like this";

/**
 * The same result, with the advice where it lacks a majority, or assumes a change in its place.
 *
 * @param advice undefined if no leader commits by half
 */
export function nameHalfCommit(
  part: CertifiedPart,
  advice: string | undefined,
): { readonly part: CertifiedPart; readonly notes: readonly Note[] } {
  const { stuck, counts } = part;
  if (advice === undefined) return { part, notes: [] };

  if (stuck?.cause === "unsentChange" || stuck?.cause === "unexplainedCommit")
    return { part: uncertified(stuck, `${advice}. ${OR_UNSENT}`), notes: [] };
  const isAssumed = counts.assumptions?.some(({ name }) => name === "hiddenChange");
  return { part, notes: isAssumed ? [{ kind: "halfCommit", text: advice }] : [] };
}
