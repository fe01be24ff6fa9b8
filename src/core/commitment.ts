/**
 * Commitment (§5.3): when an entry can no longer be lost, and so may be applied.
 *
 * Committing entries from previous terms (§5.4.2) needs more than a majority. Voters compare the
 * terms of last entries. So a candidate without an old entry may have a later last term, win, and
 * overwrite it (Figure 8). Therefore a leader counts copies only of an entry of its own term.
 *
 * Safety argument (§5.4.3): take the first later leader without such an entry. A voter had it. The
 * winner's log was at least as up to date: it was as long in the same last term, or it ended with
 * an entry of a leader in between, who had the entry. Either way `LogMatching` puts the entry into
 * its log. So there is no such leader. The entries before a committed one are committed with it.
 *
 * All servers apply only committed entries, in order, so they all agree (`StateMachineSafety`).
 */

import type { Index } from "./entries.ts";
import { ActionNotEnabled, areEnough, completeStep, type Server } from "./server.ts";

/**
 * The highest index that the leader may commit now; 0 if there is none.
 *
 * @claim SlowMinority
 */
export function committableIndex(server: Server): Index {
  if (server.role !== "Leader") return 0;
  // The number of copies changes only at a matchIndex and at the end of the log.
  let highest = isCommittable(server, server.log.lastIndex) ? server.log.lastIndex : 0;
  // @invariant highest === 0 || isCommittable(server, highest)
  for (const match of server.matchIndex.values()) {
    if (match > highest && isCommittable(server, match)) highest = match;
  }
  return highest;
}

/** Whether a majority has the entry, and it is of this term. Figure 8 needs both. */
function isCommittable(server: Server, index: Index): boolean {
  return (
    index > server.commitIndex &&
    index <= server.log.lastIndex &&
    areEnough(server, server.rules.holdersOf, index) &&
    server.rules.entryIsOfThisTerm(server, index)
  );
}

/**
 * A majority has the entry at `index`, so the leader commits it and all before it.
 *
 * @action AdvanceCommitIndex §5.3 §5.4.2
 * @claim OnlyOwnTermIsCounted
 * @throws ActionNotEnabled if the entry may not be committed by counting
 */
export function advanceCommitIndex(server: Server, index: Index): void {
  if (server.role !== "Leader" || !isCommittable(server, index)) {
    throw new ActionNotEnabled("AdvanceCommitIndex", server, `index ${index} may not be committed`);
  }
  server.commitIndex = index;
  completeStep(server, "AdvanceCommitIndex", { index });
}

/**
 * The highest index that may be applied now; lastApplied if there is none.
 *
 * @claim CommittedIsExecuted
 */
export function applicableIndex(server: Server): Index {
  // Only if `MayApply` is forgotten: the end of the log may be applied before it is committed.
  if (
    server.commitIndex < server.log.lastIndex &&
    server.rules.mayApply(server, server.log.lastIndex)
  ) {
    return server.log.lastIndex;
  }
  // Only if a rule such as `MayApply` is forgotten: lastApplied is the larger one.
  return Math.max(server.lastApplied, server.commitIndex);
}

/**
 * Applies entries, in the order of the log, up to `index`. The host gives them to the
 * state machine when it takes the output.
 *
 * @action Apply §5.3
 * @claim StateMachineSafety
 * @throws ActionNotEnabled if `index` is not committed or is applied already
 */
export function apply(server: Server, index: Index): void {
  if (index <= server.lastApplied || !server.rules.mayApply(server, index)) {
    throw new ActionNotEnabled("Apply", server, `index ${index} may not be applied`);
  }
  const { output } = server;
  if (output.appliedFrom === 0) output.appliedFrom = server.lastApplied + 1;
  server.lastApplied = index;
  completeStep(server, "Apply", { index });
}
