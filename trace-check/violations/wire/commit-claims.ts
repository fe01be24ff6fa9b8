/**
 * What a leader has called committed, and what that is evidence for.
 *
 * Suppose that n1 sends `leaderCommit` 2 in term 1, and no follower has acknowledged entry 2. The
 * check has then *refuted* that claim, and n1 fails by IsCommitted. If n2 commits and applies another
 * entry 2 in term 2, n2 is right. So a refuted claim accuses no other server.
 */
import type { At } from "../../read/wire/format.ts";
import type { Claim, Facts, Tenure, WireServer } from "./facts.ts";

/**
 * The highest index that a server has called committed in a term, in its own lines or in others'.
 *
 * @param isDropped whether a claim in its own lines does not count. Its receipts then do not either.
 */
export function highestClaim(
  { numbering }: Facts,
  { commits, heardCommit, heardSnapshot }: Tenure,
  isDropped: (at: At) => boolean = () => false,
): Claim | undefined {
  // A leaderCommit may be a length, so it is shifted. The index of a snapshot is exact.
  const shift = (claim: (Claim & { readonly isSnapshot?: boolean }) | undefined) =>
    claim && { index: claim.index + (claim.isSnapshot ? 0 : numbering.commitShift), at: claim.at };
  const sent = shift(commits.at(-1));
  const highest = [shift(heardCommit), heardSnapshot].reduce(
    (best, each) => (each && (best === undefined || each.index > best.index) ? each : best),
    sent,
  );
  if (sent === undefined || highest !== sent) return highest;
  return shift(commits.findLast(({ at }) => !isDropped(at)));
}

/**
 * `Believed` of spec/checker/Wire.tla: the highest entry of its log that the leader has taken for committed,
 * rightly or not. Its loss is harm. A server that has gone on to a later term may have read the
 * index there. So its claim is about the old log only if acknowledgements back it.
 */
export function highestBelief(facts: Facts, tenure: Tenure): Claim | undefined {
  return highestClaim(facts, tenure, (at) => tenure.strayed.has(at));
}

/** `Standing` of spec/checker/Wire.tla: the highest belief that is not refuted, and so accuses others. */
export function highestStandingClaim(facts: Facts, tenure: Tenure): Claim | undefined {
  return highestClaim(facts, tenure, (at) => tenure.strayed.has(at) || tenure.refuted.has(at));
}

/** A term after `term` in which the server has led or followed before that event. */
export function findLaterTerm({ tenures }: WireServer, term: number, at: At): number | undefined {
  let later: number | undefined;
  for (const [its, { led, heard }] of tenures)
    if (its > term && (led ?? heard ?? at) < at) later = its;
  return later;
}
