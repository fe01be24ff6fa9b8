import type { Index } from "../../../../core/index.ts";
import { byNumber } from "../../../../support/counted.ts";
import { COMMITTING_ACTIONS, ELECTING_ACTIONS } from "../../../../trace/protocol/index.ts";
import type { StepRecord } from "../step-record.ts";
import { type ClusterView, entryText, isSameEntry, type ServerView } from "./cluster-view.ts";

/** Checks the properties of committed entries on one step. */
export function checkCommitment(view: ClusterView, before: ServerView, after: StepRecord): void {
  // This comes first, because the checks below compare with `view.committed`, which it extends.
  if (COMMITTING_ACTIONS.includes(after.action)) recordCommit(view, before, after);
  if (after.commitIndex !== before.commitIndex) checkCommitIndex(view, before, after);
  if (after.lastApplied !== before.lastApplied) checkLastApplied(view, before, after);
  if (after.lastApplied > after.commitIndex) {
    view.verdict.fail(
      "AppliedIsCommitted",
      `${view.names[after.serverIndex]} has applied index ${after.lastApplied}, and its commitIndex is ${after.commitIndex}`,
    );
  }
  if (after.logChangedFrom > 0) checkChangedLog(view, before, after);
  if (ELECTING_ACTIONS.includes(after.action))
    checkLeaderIsComplete(view, after.serverIndex, after.currentTerm);
  if (after.lastApplied !== before.lastApplied || after.logChangedFrom > 0) {
    checkAppliedAgree(view, before, after);
  }
}

/** Records the entries that a server has just committed, and checks them. */
function recordCommit(view: ClusterView, before: ServerView, after: StepRecord): void {
  const { committed } = view;
  const log = view.logs[after.serverIndex] ?? [];
  const term = after.currentTerm;
  const lastBefore = committed.length;
  for (let index = lastBefore + 1; index <= after.commitIndex; index++) {
    const entry = log[index - 1];
    if (entry !== undefined) committed.push({ entry, term });
  }
  // An old leader may commit entries that a later leader has committed already. The history keeps
  // the lowest term. Its terms never decrease with the index, so the loop can end early.
  for (let index = Math.min(lastBefore, after.commitIndex); index > 0; index--) {
    const known = committed[index - 1];
    if (known === undefined || known.term <= term) break;
    known.term = term;
  }
  const from = before.commitIndex + 1;
  for (let index = from; index <= after.commitIndex; index++) checkOnMajority(view, index);
  // A leader of a later term may be elected already. Its election could not check these entries.
  for (let serverIndex = 0; serverIndex < view.servers.length; serverIndex++) {
    const server = view.servers[serverIndex];
    if (
      serverIndex === after.serverIndex ||
      server?.role !== "Leader" ||
      server.currentTerm <= term
    )
      continue;
    checkLeaderIsComplete(view, serverIndex, server.currentTerm);
  }
  const last = log[after.commitIndex - 1];
  if (last?.term !== term) {
    view.verdict.fail(
      "OnlyOwnTermIsCounted",
      `the leader ${view.names[after.serverIndex]} of term ${term} committed up to index ` +
        `${after.commitIndex}, which holds ${entryText(last)}`,
    );
  }
}

/**
 * Committed entries stay on a majority of the servers (§5.3). If the members change, `members.ts`
 * checks durability instead.
 */
function checkOnMajority(view: ClusterView, index: Index): void {
  if (view.firstVoters !== null) return;
  const entry = view.committed[index - 1]?.entry;
  let holders = 0;
  for (const log of view.logs) if (isSameEntry(log[index - 1], entry)) holders++;
  if (2 * holders > view.logs.length) return;
  view.verdict.fail(
    "CommittedOnMajority",
    `${entryText(entry)} is committed at index ${index}, and ${holders} of ${view.logs.length} servers ${byNumber(holders, "holds", "hold")} it`,
  );
}

/** A leader holds what was committed in earlier terms (Figure 3, Leader Completeness). */
function checkLeaderIsComplete(view: ClusterView, serverIndex: number, term: number): void {
  const { committed } = view;
  const log = view.logs[serverIndex] ?? [];
  for (let index = committed.length; index > 0; index--) {
    const known = committed[index - 1];
    if (known === undefined || known.term >= term) continue;
    // If this entry matches, so do all earlier ones. Log Matching is checked separately.
    if (isSameEntry(log[index - 1], known.entry)) return;
    view.verdict.fail(
      "LeaderCompleteness",
      `the leader ${view.names[serverIndex]} of term ${term} holds ${entryText(log[index - 1])} at ` +
        `index ${index}, where ${entryText(known.entry)} was committed in term ${known.term}`,
    );
    return;
  }
}

function checkCommitIndex(view: ClusterView, before: ServerView, after: StepRecord): void {
  const name = view.names[after.serverIndex];
  const { commitIndex } = after;
  if (commitIndex < before.commitIndex && after.action !== "Restart") {
    view.verdict.fail(
      "CommitIndexGrows",
      `the commitIndex of ${name} went from ${before.commitIndex} back to ${commitIndex}`,
    );
  }
  if (commitIndex > after.lastIndex) {
    view.verdict.fail(
      "CommitIndexWithinLog",
      `the commitIndex of ${name} is ${commitIndex}, and its log ends at ${after.lastIndex}`,
    );
  }
  checkStateMachineSafety(view, after, before.commitIndex + 1);
}

/** Every entry up to a server's commit index is the committed entry of its index (Figure 3). */
function checkStateMachineSafety(view: ClusterView, after: StepRecord, from: Index): void {
  const log = view.logs[after.serverIndex] ?? [];
  // The entries before `from` were checked in earlier steps, and this step has not changed them.
  for (let index = from; index <= after.commitIndex; index++) {
    const entry = view.committed[index - 1]?.entry;
    if (entry !== undefined && isSameEntry(log[index - 1], entry)) continue;
    const truth = entry === undefined ? "nothing is committed" : `${entryText(entry)} is committed`;
    view.verdict.fail(
      "StateMachineSafety",
      `${view.names[after.serverIndex]} takes ${entryText(log[index - 1])} at index ${index} for ` +
        `committed, where ${truth}`,
    );
  }
}

function checkLastApplied(view: ClusterView, before: ServerView, after: StepRecord): void {
  const name = view.names[after.serverIndex];
  const { lastApplied } = after;
  if (lastApplied < before.lastApplied && after.action !== "Restart") {
    view.verdict.fail(
      "LastAppliedGrows",
      `lastApplied of ${name} went from ${before.lastApplied} back to ${lastApplied}`,
    );
  }
}

/** At an index that two servers have applied, they hold the same entry (Figure 3). */
function checkAppliedAgree(view: ClusterView, before: ServerView, after: StepRecord): void {
  const log = view.logs[after.serverIndex] ?? [];
  // Only entries that this step has applied or rewritten can differ for the first time.
  // `logChangedFrom` is 0 if it has rewritten none.
  const changedFrom = after.logChangedFrom > 0 ? after.logChangedFrom : log.length + 1;
  const from = Math.min(changedFrom, before.lastApplied + 1);
  for (let serverIndex = 0; serverIndex < view.servers.length; serverIndex++) {
    if (serverIndex === after.serverIndex) continue;
    const other = view.logs[serverIndex] ?? [];
    const applied = Math.min(after.lastApplied, view.servers[serverIndex]?.lastApplied ?? 0);
    const last = Math.min(applied, log.length, other.length);
    for (let index = from; index <= last; index++) {
      if (isSameEntry(log[index - 1], other[index - 1])) continue;
      view.verdict.fail(
        "AppliedEntriesAgree",
        `at index ${index} ${view.names[after.serverIndex]} has applied ${entryText(log[index - 1])}, ` +
          `and ${view.names[serverIndex]} ${entryText(other[index - 1])}`,
      );
    }
  }
}

/** A truncation or a restart must not lose committed entries. */
function checkChangedLog(view: ClusterView, before: ServerView, after: StepRecord): void {
  const lostFrom = after.action === "Restart" ? 1 : after.logChangedFrom;
  const lostTo = Math.min(before.lastIndex, view.committed.length);
  for (let index = lostFrom; index <= lostTo; index++) checkOnMajority(view, index);
  if (after.logChangedFrom <= after.commitIndex)
    checkStateMachineSafety(view, after, after.logChangedFrom);
}
