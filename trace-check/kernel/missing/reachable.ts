/**
 * IsStart says only that a start is safe. It allows a leader without votes, and a commit that no
 * quorum has made. An assumed start must also be one that a run reaches.
 *
 * This run reaches it, if the four conditions below hold. The voters that have left the old terms
 * elect a leader for each of them, in rising order. Each leader writes its entries. Nobody
 * acknowledges an uncommitted one, so a voter may drop it for an election, and recover it afterwards.
 * The leader of the last committed entry commits it, with the voters that store it.
 */
import type { Start } from "../certificate.ts";
import type { Header } from "../read/header.ts";
import { countElectors, type Spec } from "../spec.ts";
import { entriesIn } from "../start.ts";

/** New servers may begin with entries of this term, such as a first configuration. Nobody has led it. */
export const FOUNDING_TERM = 1;

/** @param spec in its first state */
export function isReachable(start: Start, header: Header, spec: Spec): boolean {
  const servers = start.log.map((_, at) => at + 1);
  const voters = [...new Set(start.voters)];
  const electors = countElectors(voters.length, header.commitQuorum);
  const holders = header.commitQuorum || electors;

  const index = entriesIn(start.committed);
  const [term = 0] = start.committed.findLast(([, count]) => count > 0) ?? [];
  const lacksCommitted = (it: number) =>
    spec.lastIndex(it) < index || spec.termAt(it, index) !== term;
  const findLastTerm = (it: number) => spec.termAt(it, spec.lastIndex(it));
  const lastTerm = Math.max(term, ...servers.map(findLastTerm));

  // The votes and acknowledgements of the first term are then steps.
  const isBeforeElection = start.leader === 0 && lastTerm < start.firstTerm;
  // A voter that is still in an old term would have to show its vote.
  const areTermsOver =
    lastTerm <= FOUNDING_TERM ||
    voters.filter((it) => spec.of("currentTerm", it) > lastTerm).length >= electors;
  const isStored = voters.filter((it) => !lacksCommitted(it)).length >= holders;
  // Figure 8 of the paper: each later leader has had the committed entries.
  const hasNoRival = servers.every((it) => findLastTerm(it) <= term || !lacksCommitted(it));
  return isBeforeElection && areTermsOver && isStored && hasNoRival;
}
