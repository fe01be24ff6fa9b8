import * as fc from "fast-check";
import { expect, test } from "vitest";
import {
  canCompactLog,
  changeMembers,
  compactLog,
  electionTimeout,
  heartbeat,
  leaderTimeout,
  propose,
  receive,
  requestRead,
  type Server,
  transferLeadership,
} from "../../src/core/index.ts";
import { ACTIONS } from "../../src/trace/protocol/index.ts";
import { type Cluster, collect, crashAndRestart, createCluster, serverOf } from "./cluster.ts";

const IDS = ["s1", "s2", "s3"];

/** What the comments on the fields of `Server` say about one state, by field. */
function invariantsOf(server: Server, leaders: ReadonlyMap<number, string>) {
  const { log, role, peers, currentTerm, commitIndex, lastApplied, snapshotIndex } = server;
  const leads = role === "Leader";
  const entries = log.slice(snapshotIndex + 1, log.lastIndex);
  const match = (peer: string) => server.matchIndex.get(peer) ?? Number.NaN;
  const next = (peer: string) => server.nextIndex.get(peer) ?? Number.NaN;
  return {
    currentTerm: log.lastTerm <= currentTerm,
    votedFor: role === "Follower" || server.votedFor === server.id,
    log: entries.every(({ term }, position) => log.termAt(snapshotIndex + position) <= term),
    role: !leads || leaders.get(currentTerm) === server.id,
    commitIndex: commitIndex <= log.lastIndex,
    lastApplied: lastApplied <= commitIndex,
    votesGranted:
      role === "Candidate" ? server.votesGranted.has(server.id) : server.votesGranted.size === 0,
    snapshotIndex: snapshotIndex === log.snapshotIndex && snapshotIndex <= lastApplied,
    snapshotData: (server.snapshotData === null) === (snapshotIndex === 0),
    round: leads || server.round === 0,
    reads: server.reads.every(
      (read) => leads && read.round <= server.round + 1 && read.index <= commitIndex,
    ),
    nextIndex: peers.every((peer) =>
      leads ? match(peer) < next(peer) && next(peer) <= log.lastIndex + 1 : next(peer) === 1,
    ),
    matchIndex: leads || peers.every((peer) => match(peer) === 0),
    confirmedRound: [...server.confirmedRound.values()].every((round) => round <= server.round),
    wentBack: [...server.wentBack].every((peer) => server.probing.has(peer)),
    heard: leads || server.heard.size === 0,
    knownLeader: server.knownLeader === null || server.knownLeader === leaders.get(currentTerm),
    successor: leads || server.successor === null,
    sentBefore: server.sentBefore === server.output.messages.length,
    logChangedFrom: server.logChangedFrom === 0,
  };
}

function move(cluster: Cluster, kind: number, pick: number): void {
  const server = serverOf(cluster, `s${1 + (pick % IDS.length)}`);
  const other = `s${1 + (Math.floor(pick / IDS.length) % IDS.length)}`;
  const isRare = pick % 4 === 0;
  if (kind === 0 && isRare) crashAndRestart(cluster, server.id);
  else if (kind === 1 && isRare) leaderTimeout(server);
  else if (kind === 2 && isRare) transferLeadership(server, other);
  else if (kind === 3) changeMembers(server, { voters: isRare ? [other] : IDS });
  else if (kind === 4) electionTimeout(server);
  else if (kind === 5) requestRead(server);
  else if (kind === 6 && canCompactLog(server, server.lastApplied)) {
    compactLog(server, server.lastApplied, "state");
  } else if (kind < 10) heartbeat(server);
  else if (kind < 14) propose(server, ["x"]);
  else {
    const position = pick % Math.max(1, cluster.inFlight.length);
    const message = cluster.inFlight[position];
    if (message === undefined) return;
    // Below 18 the message is lost, and on 18 it may arrive again.
    if (kind !== 18) cluster.inFlight.splice(position, 1);
    if (kind >= 18) receive(serverOf(cluster, message.to), message);
  }
}

test("under faults, the invariants beside the fields hold, and no committed entry is written again", async () => {
  const actions = new Set<string>();
  const moves = fc.array(fc.tuple(fc.nat(49), fc.nat(999)), { minLength: 400, maxLength: 400 });
  const holds = fc.property(fc.noBias(moves), (drawn) => {
    const leaders = new Map<number, string>();
    const committedAt = new Map<string, number>();
    const cluster = createCluster(IDS, {
      observer: ({ id, currentTerm, commitIndex }, { action, logChangedFrom }) => {
        actions.add(action);
        // A restart reads its log, and writes nothing.
        if (logChangedFrom > 0 && action !== "Restart")
          expect(logChangedFrom).toBeGreaterThan(committedAt.get(id) ?? 0);
        committedAt.set(id, Math.max(commitIndex, committedAt.get(id) ?? 0));
        if (action === "BecomeLeader" && !leaders.has(currentTerm)) leaders.set(currentTerm, id);
      },
    });
    for (const [kind, pick] of drawn) {
      move(cluster, kind, pick);
      for (const server of cluster.servers.values()) {
        const broken = Object.entries(invariantsOf(server, leaders)).find(([, isTrue]) => !isTrue);
        if (broken) throw new Error(`the invariant of ${broken[0]} is false on ${server.id}`);
      }
      collect(cluster);
    }
  });
  await fc.assert(holds, { seed: 1, numRuns: 60, endOnFailure: true });
  expect([...actions].sort()).toEqual([...ACTIONS].sort());
});
