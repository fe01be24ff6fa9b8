/**
 * Log replication (§5.3): why two logs that share an entry share all entries before it.
 *
 * A term has one leader, and a leader only appends. So an index and a term name one entry for ever.
 * Each request names the entry before the ones that it brings, and a follower accepts it only if it
 * has that entry. By induction, the two logs are then equal up to the request's end
 * (`LogMatching`).
 *
 * The request shows nothing about the entries after its end. They may be left from an old leader,
 * or come from a later request that arrived first. So the follower does not acknowledge or commit
 * them, and erases them only on a conflict. A lost, repeated or late request then does no harm.
 *
 * The leader keeps what a follower has acknowledged in `matchIndex`, and safety rests on that. Most
 * of the code after `learnProgress` only chooses `nextIndex`. A wrong choice costs a rejection.
 */

import { configurationIn, isSameConfiguration } from "./configuration.ts";
import type { Command, Index } from "./entries.ts";
import { type Progress, progressOf } from "./progress.ts";
import { ActionNotEnabled, completeStep, type Server, writeLog } from "./server.ts";
import { adoptTerm, hearLeader, underLeader } from "./term.ts";
import type {
  AppendEntriesRefusal,
  AppendEntriesRequest,
  AppendEntriesResponse,
  ServerId,
} from "./types.ts";

/**
 * The leader appends a client's command.
 *
 * @action ClientRequest §5.3
 * @claim LogMatchingCommand
 * @returns the index of the new entry
 * @throws ActionNotEnabled on a server that is not the leader
 * @throws RangeError for a command that would change the members
 * @requires !HasMembers(command) || RepeatsMembers(server, command)
 * @ensures result === server.log.lastIndex
 */
export function clientRequest(server: Server, command: Command): Index {
  if (!server.rules.takesCommands(server)) {
    throw new ActionNotEnabled("ClientRequest", server, "only a leader takes commands");
  }
  const configuration = configurationIn(command);
  if (configuration !== null && !isSameConfiguration(configuration, server.configuration)) {
    throw new RangeError("a client's command must not change the members: call changeMembers");
  }
  writeLog(server, server.log.lastIndex, [{ term: server.currentTerm, command }]);
  completeStep(server, "ClientRequest", { command });
  return server.log.lastIndex;
}

/**
 * The leader begins its term with an empty entry. Once that entry is committed, the leader knows
 * which older entries are committed.
 *
 * @action AppendNoOp §8
 * @throws ActionNotEnabled on a server that is not the leader, or has an entry of its term
 */
export function appendNoOp(server: Server): void {
  if (server.role !== "Leader" || server.log.lastTerm === server.currentTerm) {
    throw new ActionNotEnabled("AppendNoOp", server, "it begins the term of a leader");
  }
  writeLog(server, server.log.lastIndex, [{ term: server.currentTerm, command: null }]);
  completeStep(server, "AppendNoOp", {});
}

/**
 * The leader sends a peer the `count` entries after prevLogIndex; with none it is a heartbeat.
 * nextIndex increases at once, so that requests are pipelined. After a rejection it stays: if it
 * moved with each heartbeat, a leader with slow answers might never find where the logs agree.
 *
 * @action SendAppendEntries §5.3
 * @throws ActionNotEnabled on a server that is not the leader, or has compacted those entries
 * @requires server.matchIndex.has(peer)
 * @requires count >= 0 && prevLogIndex + count <= server.log.lastIndex
 */
export function sendAppendEntries(
  server: Server,
  peer: ServerId,
  prevLogIndex: Index,
  count: number,
): void {
  if (server.role !== "Leader") {
    throw new ActionNotEnabled("SendAppendEntries", server, "only a leader sends entries");
  }
  if (prevLogIndex < server.snapshotIndex) {
    const { snapshotIndex } = server;
    throw new ActionNotEnabled(
      "SendAppendEntries",
      server,
      `it sends those after ${snapshotIndex}`,
    );
  }
  server.output.messages.push({
    id: "",
    type: "AppendEntriesRequest",
    from: server.id,
    to: peer,
    term: server.currentTerm,
    prevLogIndex,
    prevLogTerm: server.log.termAt(prevLogIndex),
    entries: server.log.slice(prevLogIndex + 1, prevLogIndex + count),
    leaderCommit: server.commitIndex,
  });
  if (count > 0) {
    const { matchIndex: match, nextIndex, wentBack, requestsInFlight } = progressOf(server, peer);
    server.requestsInFlight.set(peer, requestsInFlight + 1);
    const wanted = wentBack ? nextIndex : Math.max(nextIndex, prevLogIndex + count + 1);
    server.nextIndex.set(peer, server.rules.nextIndexChoices(match, server.log.lastIndex, wanted));
  }
  completeStep(server, "SendAppendEntries", {});
}

/** Whether the server may handle the request. A leader may not handle one of its own term. */
export function canHandleAppendEntriesRequest(
  server: Server,
  message: AppendEntriesRequest,
): boolean {
  return server.rules.mayBeOverwritten(server, message);
}

/**
 * Handles entries or a heartbeat, and answers.
 *
 * @action HandleAppendEntriesRequest §5.3
 * @claim LeaderAppendOnly LogMatchingPrefix ConsistencyCheck
 * @throws ActionNotEnabled on the leader of the message's term
 */
export function handleAppendEntriesRequest(server: Server, message: AppendEntriesRequest): void {
  const { rules } = server;
  if (!canHandleAppendEntriesRequest(server, message)) {
    throw new ActionNotEnabled("HandleAppendEntriesRequest", server, "it leads the term itself");
  }
  const after = underLeader(server, message);
  const matches =
    !after.isStale &&
    rules.previousEntryExists(server, message) &&
    rules.previousTermMatches(server, message);

  if (matches) appendFromLeader(server, message);
  // A rejection says where the log ends.
  // Only if `AcknowledgedIndex` is forgotten: an acknowledgement reads this too.
  const lastLogIndex = server.log.lastIndex;
  hearLeader(server, message, after);
  const { from: leader, prevLogIndex } = message;
  server.output.messages.push(
    matches
      ? {
          id: "",
          type: "AppendEntriesResponse",
          from: server.id,
          to: leader,
          term: after.term,
          success: true,
          matchIndex: rules.acknowledgedIndex(message, lastLogIndex),
        }
      : {
          id: "",
          type: "AppendEntriesResponse",
          from: server.id,
          to: leader,
          term: after.term,
          success: false,
          prevLogIndex,
          lastLogIndex,
        },
  );
  completeStep(server, "HandleAppendEntriesRequest", { received: message });
}

/** Writes the entries of a matching request into the log, and follows the leader's commit index. */
function appendFromLeader(server: Server, message: AppendEntriesRequest): void {
  const { rules } = server;
  const kept = rules.entriesAgree(server, message)
    ? server.log.lastIndex
    : rules.logBeforeConflict(server, message);
  // Only if `PreviousEntryExists` is forgotten: `kept` is less than prevLogIndex.
  writeLog(server, kept, message.entries.slice(Math.max(0, kept - message.prevLogIndex)));
  // Only if `CommitIndexWithin` is forgotten: the rule reads the end of the log.
  const within = rules.commitIndexWithin(message, server.log.lastIndex);
  server.commitIndex = rules.commitIndexAfter(server, within);
}

/**
 * The leader learns which entries a follower has, or that it must go further back.
 *
 * @action HandleAppendEntriesResponse §5.3
 * @claim LogsAreBroughtToAgree
 * @requires server.matchIndex.has(message.from)
 */
export function handleAppendEntriesResponse(server: Server, message: AppendEntriesResponse): void {
  const { rules } = server;
  if (rules.termIsLarger(server, message)) {
    adoptTerm(server, message);
  } else if (server.role === "Leader" && rules.responseIsOfThisTerm(server, message)) {
    learnProgress(server, message);
  }
  completeStep(server, "HandleAppendEntriesResponse", { received: message });
}

/** An acknowledgement raises matchIndex, which commits count. A rejection only moves nextIndex. */
function learnProgress(server: Server, message: AppendEntriesResponse): void {
  const { rules } = server;
  const peer = message.from;
  const progress = progressOf(server, peer);
  const { matchIndex: match, nextIndex: next } = progress;
  const acknowledged = acknowledgedBy(server, message);
  const matchAfter = acknowledged === null ? match : rules.matchIndexAfter(match, acknowledged);
  const isLate = isLateAnswer(message, progress);
  const wanted =
    message.success || isLate ? next : nextIndexAfterRefusal(message, server.snapshotIndex);
  if (!isLate) noteAnswer(server, message, progress);
  server.matchIndex.set(peer, matchAfter);
  server.nextIndex.set(peer, rules.nextIndexChoices(matchAfter, server.log.lastIndex, wanted));
}

/** Updates the flags that decide whether the leader pipelines its requests or probes. */
function noteAnswer(server: Server, message: AppendEntriesResponse, progress: Progress): void {
  const peer = message.from;
  if (message.success) {
    server.probing.delete(peer);
    server.wentBack.delete(peer);
    server.requestsInFlight.set(peer, Math.max(0, progress.requestsInFlight - 1));
  } else {
    server.probing.add(peer);
    server.wentBack.add(peer);
    server.requestsInFlight.set(peer, 0);
  }
}

/**
 * Whether an answer is for an earlier request than the leader waits for. Acting on it would send
 * entries twice, and cause more late answers. While the leader probes, an acknowledgement must cover
 * the probe. A rejection is late if the leader has gone back from there already, or has learned
 * since that the follower's log is longer.
 */
function isLateAnswer(message: AppendEntriesResponse, progress: Progress): boolean {
  const { matchIndex: match, nextIndex: next, isProbed, wentBack } = progress;
  if (!message.success) return message.prevLogIndex >= next || message.lastLogIndex < match;
  return isProbed && message.matchIndex < (wentBack ? next : next - 1);
}

/** The index that a response acknowledges; null for a rejection. */
function acknowledgedBy(server: Server, message: AppendEntriesResponse): Index | null {
  if (!server.rules.isAcknowledgement(message)) return null;
  // Only if `IsAcknowledgement` is forgotten: a rejection gets here, and prevLogIndex counts.
  return message.success ? message.matchIndex : message.prevLogIndex;
}

/**
 * The next index to try after a follower has rejected prevLogIndex. §5.3 lets the leader skip.
 *
 * If the follower's log is shorter, the leader tries the index after its end. If its entries
 * conflict, the leader doubles the distance from that end each time. So a long conflicting tail
 * costs only a logarithmic number of rejections. The last index of the snapshot is never skipped:
 * if the logs agree there, the snapshot need not be sent.
 */
function nextIndexAfterRefusal(message: AppendEntriesRefusal, snapshotIndex: Index): Index {
  const { prevLogIndex, lastLogIndex } = message;
  if (lastLogIndex < prevLogIndex) return lastLogIndex + 1;
  const back = Math.max(1, prevLogIndex - (lastLogIndex - prevLogIndex));
  return prevLogIndex > snapshotIndex ? Math.max(back, snapshotIndex + 1) : back;
}
