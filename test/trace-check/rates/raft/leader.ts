/** A leader appends, replicates, commits, and changes the voters. */
import type { Server } from "./server.ts";
import type { Ack, Entry, Message, Request } from "./types.ts";

export function lead(server: Server): void {
  const { state, world } = server;
  state.role = "Leader";
  server.preVotes = null;
  server.hasNews = true;
  for (const peer of world.names)
    server.progress.set(peer, {
      next: state.log.length + 1,
      match: 0,
      confirmed: 0,
      heardAt: world.now,
    });
  if (world.on.noop) append(server, []);
}

export function append(
  server: Server,
  requests: readonly Request[],
  voters?: readonly string[],
): void {
  const { state, world } = server;
  const entry = { term: state.term, time: world.now, requests, voters };
  state.log = [...state.log, entry];
  server.hasNews = true;

  const index = state.log.length;
  for (const request of requests) {
    if (world.bug === "answersOnAppend") server.answer(request, index);
    else server.writes.push({ request, entry, index });
  }
}

export function broadcast(server: Server): void {
  server.hasNews = false;
  server.heartbeatAt = server.world.now + 5;
  for (const peer of server.peers) replicate(server, peer);
}

/** Each names only an entry that its peer has acknowledged. */
export function sendHeartbeats(server: Server): void {
  const { snapshot, commit } = server.state;
  for (const peer of server.peers) {
    const { match } = server.progressOf(peer);
    const previous = match >= snapshot.index ? match : 0;
    sendEntries(server, peer, previous, [], Math.min(previous, commit));
  }
}

export function sendSnapshot(server: Server, peer: string): void {
  const { snapshot } = server.state;
  const log = server.state.log.slice(0, snapshot.index);
  if (snapshot.index > 0)
    server.send(peer, { type: "InstallSnapshot", snapshot, log, voters: server.findVoters(log) });
}

function replicate(server: Server, peer: string): void {
  const { on, random } = server.world;
  const { log, snapshot, commit } = server.state;
  const progress = server.progressOf(peer);
  const previous = Math.min(progress.next - 1, log.length);

  if (previous < snapshot.index) {
    const helper = on.snapshotByFollower ? random.pick(server.world.names) : peer;
    if (helper === peer || helper === server.name) sendSnapshot(server, peer);
    else server.send(helper, { type: "Delegate", peer });
    return;
  }

  const entries = log.slice(previous, previous + (on.smallMessages ? 1 : 8));
  sendEntries(server, peer, previous, entries, commit);
  if (on.pipelining) progress.next = previous + entries.length + 1;
}

function sendEntries(
  server: Server,
  peer: string,
  prevLogIndex: number,
  entries: readonly Entry[],
  leaderCommit: number,
): void {
  server.send(peer, {
    type: "AppendEntries",
    prevLogIndex,
    prevLogTerm: server.termAt(prevLogIndex),
    entries,
    leaderCommit,
  });
}

export function countAck(
  server: Server,
  { from, answers, success, matchIndex = 0, end }: Message<Ack>,
): void {
  const { state, world } = server;
  if (!server.leads || answers?.term !== state.term) return;

  const progress = server.progressOf(from);
  const { next } = progress;
  progress.heardAt = world.now;
  progress.confirmed = Math.max(progress.confirmed, answers.id);
  if (success) {
    progress.match = Math.max(
      progress.match,
      world.bug === "matchIsOwnEnd" ? state.log.length : matchIndex,
    );
    progress.next = Math.max(next, matchIndex + 1);
  } else if (answers.type === "AppendEntries") {
    progress.next = Math.max(1, Math.min(next, answers.prevLogIndex - 1, end + 1));
  }

  if (progress.next === next || progress.next > state.log.length) return;
  if (world.on.sendThread) server.hasNews = true;
  else replicate(server, from);
}

export function advanceCommit(server: Server): void {
  const { state, world } = server;
  const extra = Number(world.bug === "smallQuorum") + Number(world.on.evenQuorum === true);
  server.progressOf(server.name).match = server.disk.log.length;

  for (let index = state.log.length; index > state.commit; index--) {
    const mayCount = server.termAt(index) === state.term || world.bug === "commitsOldTerm";
    if (mayCount && server.hasMajority((it) => server.progressOf(it).match >= index, extra))
      state.commit = index;
  }
}

/** Whether it has committed in its term, and no change of the voters is under way. */
export function isSettled(server: Server): boolean {
  const { log, commit, term } = server.state;
  return server.termAt(commit) === term && !log.slice(commit).some((it) => it.voters);
}

export function changeVoters(server: Server): void {
  const { names, random, bug } = server.world;
  const voters = new Set(server.voters);
  for (let left = bug === "swapsVoters" ? 3 : 1; left > 0; left--) {
    const name = random.pick(names);
    if (!voters.delete(name)) voters.add(name);
  }
  if (voters.size > 1) append(server, [], [...voters].sort());
}
