/** A follower takes entries and snapshots. */
import type { Server } from "./server.ts";
import type { Append, Install, Message } from "./types.ts";

export function answerLeader(server: Server, request: Message<Append | Install>): void {
  const { state } = server;
  const { on, bug } = server.world;
  const obeys =
    request.term >= state.term || (bug === "obeysOldLeader" && state.role === "Follower");
  // A snapshot may come from a follower, and must not depose the leader of its term.
  if (server.leads && request.type === "InstallSnapshot") return;

  let end: number | undefined;
  if (obeys) {
    server.follow(request.term);
    server.resetTimer();
    end =
      request.type === "AppendEntries"
        ? takeEntries(server, request)
        : takeSnapshot(server, request);
  }

  server.matched = Math.max(server.matched, end ?? 0);
  const success = end !== undefined;
  const matchIndex = on.cumulativeMatch ? server.matched : end;
  server.send(
    request.from,
    { type: `${request.type}Reply`, success, matchIndex, end: state.log.length },
    request,
  );

  const waitsForDisk = on.asyncWrites && state.log !== server.disk.log && bug !== "acksBeforeDisk";
  if (success && matchIndex && waitsForDisk) server.held.push(...server.call.sent.splice(-1));
}

/** @returns up to where the logs match; undefined if it rejects the request */
function takeEntries(server: Server, request: Message<Append>): number | undefined {
  const { state } = server;
  const { on, bug, random } = server.world;
  const compacted = state.snapshot.index;
  let index = request.prevLogIndex;
  server.leader = request.from;

  const conflicts = index >= compacted && server.termAt(index) !== request.prevLogTerm;
  if (index > state.log.length || (conflicts && bug !== "skipsPrevTerm")) return undefined;

  const entries = on.partialAccept
    ? request.entries.slice(0, random.between(1, 3))
    : request.entries;
  if (bug === "alwaysTruncates" && entries.length > 0)
    state.log = state.log.slice(0, Math.max(index, compacted));
  for (const entry of entries) {
    index++;
    if (index > compacted && server.termAt(index) !== entry.term)
      state.log = [...state.log.slice(0, index - 1), entry];
  }

  const known = bug === "commitsPastMatch" ? state.log.length : index;
  state.commit = Math.max(state.commit, Math.min(request.leaderCommit, known));
  return index;
}

function takeSnapshot(server: Server, { snapshot, log }: Install): number {
  const { state } = server;
  const { index } = snapshot;
  if (index <= Math.max(state.commit, state.applied)) return index;

  state.log = server.termAt(index) === log.at(-1)?.term ? [...log, ...state.log.slice(index)] : log;
  state.snapshot = snapshot;
  state.commit = index;
  state.applied = index;
  if (server.world.bug !== "snapshotNotLoaded") state.machine = snapshot.machine;
  return index;
}
