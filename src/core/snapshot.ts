/**
 * Snapshots (§7): why a server may delete the beginning of its log.
 *
 * Only applied entries go into a snapshot. They are committed, so every later leader has the same
 * ones, and no conflict can erase them. A follower therefore need not compare them: they match. It
 * keeps the index and term of the last one, for the check of the entry after it.
 *
 * A snapshot from the leader may arrive late or twice, so it must undo nothing. The follower
 * ignores one that does not go beyond its commit index. If its log has the snapshot's last entry,
 * it keeps the log: it may have acknowledged later entries, and the leader counts on them.
 * Otherwise no entry of its log from that index on can be committed, and the snapshot replaces the
 * log.
 */

import type { Configuration } from "./configuration.ts";
import type { Index } from "./entries.ts";
import { progressOf } from "./progress.ts";
import { ActionNotEnabled, completeStep, followConfiguration, type Server } from "./server.ts";
import { hearLeader, underLeader } from "./term.ts";
import type { InstallSnapshotRequest, ServerId, Snapshot, SnapshotData } from "./types.ts";

/** Whether the entries up to `index` may be compacted now. */
export function canCompactLog(server: Server, index: Index): boolean {
  return (
    index > server.snapshotIndex &&
    index <= server.log.lastIndex &&
    server.rules.mayCompact(server, index)
  );
}

/**
 * Replaces the entries up to `index` by a snapshot of the state machine. If the host has already
 * made the snapshot durable, it has nothing left to persist.
 *
 * @param data the state machine's state once `index` was applied, and nothing after it
 * @action CompactLog §7
 * @claim LogIsCompacted
 * @throws ActionNotEnabled if `index` is not applied, or is in a snapshot already
 * @ensures server.snapshotData === data
 */
export function compactLog(server: Server, index: Index, data: SnapshotData): void {
  if (!canCompactLog(server, index)) {
    throw new ActionNotEnabled("CompactLog", server, `index ${index} may not be compacted`);
  }
  server.log.compactTo(index);
  keepSnapshot(server, data);
  completeStep(server, "CompactLog", { index });
}

/** Makes the snapshot the server's own, and asks the host to persist it. */
function keepSnapshot(server: Server, data: SnapshotData): void {
  const { log, output } = server;
  server.snapshotIndex = log.snapshotIndex;
  server.snapshotData = data;
  output.snapshot = {
    lastIncludedIndex: log.snapshotIndex,
    lastIncludedTerm: log.snapshotTerm,
    data,
    ...withConfiguration(log.snapshotConfiguration),
  };
  if (output.logChangedFrom > 0) {
    output.logChangedFrom = Math.max(output.logChangedFrom, log.snapshotIndex + 1);
  }
}

/** A snapshot has no configuration field until the members have changed. */
function withConfiguration(configuration: Configuration | null): Pick<Snapshot, "configuration"> {
  return configuration === null ? {} : { configuration };
}

/**
 * The leader sends a peer its snapshot instead of compacted entries. The peer gets nothing else
 * until it answers.
 *
 * @action SendInstallSnapshot §7
 * @claim SnapshotBringsUpToDate
 * @throws ActionNotEnabled on a server that is not the leader, or has no snapshot
 * @requires server.matchIndex.has(peer)
 */
export function sendInstallSnapshot(server: Server, peer: ServerId): void {
  const { log, snapshotData: data } = server;
  if (server.role !== "Leader" || data === null) {
    throw new ActionNotEnabled("SendInstallSnapshot", server, "a leader sends the snapshot it has");
  }
  server.output.messages.push({
    id: "",
    type: "InstallSnapshotRequest",
    from: server.id,
    to: peer,
    term: server.currentTerm,
    lastIncludedIndex: log.snapshotIndex,
    lastIncludedTerm: log.snapshotTerm,
    data,
    ...withConfiguration(log.snapshotConfiguration),
  });
  const { matchIndex: match, requestsInFlight } = progressOf(server, peer);
  const next = server.rules.nextIndexChoices(match, log.lastIndex, log.snapshotIndex + 1);
  server.nextIndex.set(peer, next);
  server.probing.add(peer);
  server.wentBack.delete(peer);
  server.requestsInFlight.set(peer, requestsInFlight + 1);
  completeStep(server, "SendInstallSnapshot", {});
}

/**
 * Handles a snapshot, and answers. If the log has all entries of the snapshot, they are now known
 * to be committed. Otherwise the snapshot replaces the log, and the host restores its state machine
 * from it.
 *
 * @action HandleInstallSnapshotRequest §7
 * @claim SnapshotBringsUpToDate SnapshotKeepsWhatFollows
 * @throws ActionNotEnabled on the leader of the message's term
 * @ensures server.snapshotIndex === old.snapshotIndex || server.snapshotData === message.data
 */
export function handleInstallSnapshotRequest(
  server: Server,
  message: InstallSnapshotRequest,
): void {
  const { rules } = server;
  if (!rules.mayBeOverwritten(server, message)) {
    throw new ActionNotEnabled("HandleInstallSnapshotRequest", server, "it leads the term itself");
  }
  const after = underLeader(server, message);

  if (!after.isStale && rules.snapshotIsNews(server, message)) takeInSnapshot(server, message);
  const lastLogIndex = server.log.lastIndex;
  hearLeader(server, message, after);
  const { from: leader, lastIncludedIndex } = message;
  const header = {
    id: "",
    type: "AppendEntriesResponse",
    from: server.id,
    to: leader,
    term: after.term,
  } as const;
  server.output.messages.push(
    after.isStale
      ? { ...header, success: false, prevLogIndex: lastIncludedIndex, lastLogIndex }
      : { ...header, success: true, matchIndex: lastIncludedIndex },
  );
  completeStep(server, "HandleInstallSnapshotRequest", { received: message });
}

/** Commits the snapshot's entries. If the log does not have them, the snapshot replaces it. */
function takeInSnapshot(server: Server, message: InstallSnapshotRequest): void {
  const { lastIncludedIndex, lastIncludedTerm, data, configuration } = message;
  const matches = server.rules.snapshotMatchesLog(server, message);
  server.commitIndex = lastIncludedIndex;
  if (matches) return;
  server.log.replaceBySnapshot(lastIncludedIndex, lastIncludedTerm, configuration);
  followConfiguration(server);
  server.lastApplied = lastIncludedIndex;
  server.logChangedFrom = lastIncludedIndex + 1;
  const { output } = server;
  output.logChangedFrom = lastIncludedIndex + 1;
  output.snapshotInstalled = true;
  output.appliedFrom = 0;
  keepSnapshot(server, data);
}
