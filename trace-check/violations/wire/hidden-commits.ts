/** How much leaders may have committed in lines that are missing. */
import { NO_INDEX } from "../../read/wire/format.ts";
import { byKey, firstPosition } from "./collections.ts";
import type { Facts } from "./facts.ts";

/**
 * Gives a function for the highest index that may be committed unseen by the end of a term. A later
 * leader has all committed entries, so they end before the first of its own.
 */
export function boundHiddenCommits({ servers, leaders, logs }: Facts): (term: number) => number {
  const all = [...servers.values()];
  if (!all.some(({ missing }) => missing.isAny)) return () => NO_INDEX;

  const isHidden = (term: number) =>
    leaders.get(term)?.server.missing.hides(term) ?? all.some(({ missing }) => missing.hides(term));
  const hidden = [...new Set([...leaders.keys(), ...logs.stretches.keys()])]
    .filter(isHidden)
    .sort((a, b) => a - b);

  let lowest = Number.POSITIVE_INFINITY;
  const ends = byKey(logs.stretches)
    .reverse()
    .map(([term, { low }]) => {
      lowest = Math.min(lowest, low - 1);
      return { term, end: lowest };
    })
    .reverse();

  return (term) => {
    const last = hidden[firstPosition(hidden, (it) => it > term) - 1] ?? 0;
    return ends[firstPosition(ends, (it) => it.term > last)]?.end ?? Number.POSITIVE_INFINITY;
  };
}
