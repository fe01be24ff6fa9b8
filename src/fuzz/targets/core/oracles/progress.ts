import { ELECTING_ACTIONS } from "../../../../trace/protocol/index.ts";
import type { StepRecord } from "../step-record.ts";
import { type ClusterView, isSameEntry, type ServerView } from "./cluster-view.ts";

/** Checks on one step that a leader's matchIndex and nextIndex are right (Figure 2). */
export function checkProgress(view: ClusterView, before: ServerView, after: StepRecord): void {
  const size = view.names.length;
  if (ELECTING_ACTIONS.includes(after.action)) {
    // `view.matchIndex` is a flat table, with one row of `size` peers for each leader.
    view.matchIndex.fill(0, after.serverIndex * size, (after.serverIndex + 1) * size);
  } else if (after.peer >= 0) {
    checkPeer(view, after);
  }
  // An append cannot make a matchIndex false. Only removed or replaced entries can.
  const isCut = after.logChangedFrom > 0 && after.logChangedFrom <= before.lastIndex;
  if (isCut || after.currentTerm !== before.currentTerm) checkLeadersOf(view, after);
}

function checkPeer(view: ClusterView, after: StepRecord): void {
  const { serverIndex, peer, nextIndex, matchIndex } = after;
  const cell = serverIndex * view.names.length + peer;
  const matchBefore = view.matchIndex[cell] ?? 0;
  const whose = `of the leader ${view.names[serverIndex]} for ${view.names[peer]}`;
  view.matchIndex[cell] = matchIndex;
  if (matchIndex < matchBefore) {
    view.verdict.fail(
      "MatchIndexGrows",
      `matchIndex ${whose} went from ${matchBefore} back to ${matchIndex}`,
    );
  }
  if (nextIndex <= matchIndex || nextIndex > after.lastIndex + 1) {
    view.verdict.fail(
      "NextIndexAboveMatchIndex",
      `nextIndex ${whose} is ${nextIndex}, matchIndex ${matchIndex}, and its log ends at ${after.lastIndex}`,
    );
  }
  if (matchIndex === matchBefore) return;
  const server = view.servers[peer];
  // A peer in a later term may have replaced the entries that it once acknowledged.
  if (server?.currentTerm === after.currentTerm) checkMatch(view, serverIndex, peer, matchIndex);
}

/**
 * After a follower's term or log has changed, the matchIndex of the leader of its term must still
 * be true.
 */
function checkLeadersOf(view: ClusterView, after: StepRecord): void {
  for (let serverIndex = 0; serverIndex < view.servers.length; serverIndex++) {
    const leader = view.servers[serverIndex];
    if (serverIndex === after.serverIndex || leader === undefined || leader.role !== "Leader")
      continue;
    // The matchIndex of a replaced leader may rightly be out of date.
    if (leader.currentTerm !== after.currentTerm) continue;
    const match = view.matchIndex[serverIndex * view.names.length + after.serverIndex] ?? 0;
    checkMatch(view, serverIndex, after.serverIndex, match);
  }
}

/** An entry that a leader counts on a server is there (Figure 2, matchIndex). */
function checkMatch(view: ClusterView, leader: number, peer: number, match: number): void {
  if (match === 0) return;
  const entry = view.logs[leader]?.[match - 1];
  if (entry !== undefined && isSameEntry(view.logs[peer]?.[match - 1], entry)) return;
  view.verdict.fail(
    "MatchIndexIsTrue",
    `matchIndex of the leader ${view.names[leader]} for ${view.names[peer]} is ${match}, ` +
      `where their logs differ`,
  );
}
