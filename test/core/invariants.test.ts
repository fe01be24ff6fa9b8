import * as fc from "fast-check";
import { expect, test } from "vitest";
import {
  canCompactLog,
  changeMembers,
  compactLog,
  electionTimeout,
  heartbeat,
  leaderTimeout,
  type Message,
  propose,
  receive,
  requestRead,
  type Server,
  type ServerOptions,
  transferLeadership,
} from "../../src/core/index.ts";
import { forgetRule } from "../../src/fuzz/moves/forgotten-rules.ts";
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

/** What the commands run on. The model of fast-check is the cluster itself, with its past. */
interface World {
  readonly cluster: Cluster;
  readonly options: Partial<ServerOptions>;
  /** The first winner of each term. */
  readonly leaders: ReadonlyMap<number, string>;
}

type Command = fc.Command<World, undefined>;

/** A command that a counterexample shows by this name. The invariants must hold after it. */
function nameCommand(
  name: string,
  act: (world: World) => void,
  check: (world: World) => boolean = () => true,
): Command {
  const run = (world: World) => {
    act(world);
    for (const server of world.cluster.servers.values()) {
      const invariants = Object.entries(invariantsOf(server, world.leaders));
      const broken = invariants.find(([, isTrue]) => !isTrue);
      if (broken) throw new Error(`the invariant of ${broken[0]} is false on ${server.id}`);
    }
    collect(world.cluster);
  };
  return { check, run, toString: () => name };
}

const anyServer = fc.constantFrom(...IDS);
const anyLink = fc.constantFrom(
  ...IDS.flatMap((from) => IDS.filter((to) => to !== from).map((to) => ({ from, to }))),
);

function atServer(name: string, act: (server: Server, world: World) => unknown) {
  return anyServer.map((id) =>
    nameCommand(`${name}(${id})`, (world) => act(serverOf(world.cluster, id), world)),
  );
}

function withPeer(name: string, act: (server: Server, peer: string) => unknown) {
  return anyLink.map(({ from, to }) =>
    nameCommand(`${name}(${from}, ${to})`, ({ cluster }) => act(serverOf(cluster, from), to)),
  );
}

/** What happens to the oldest message of a link, or to the newest. */
function onLink(name: string, { isNewest = false, arrives = true, stays = false }) {
  return anyLink.map(({ from, to }) => {
    const isOnLink = (message: Message) => message.from === from && message.to === to;
    const act = ({ cluster }: World) => {
      const { inFlight } = cluster;
      const position = isNewest ? inFlight.findLastIndex(isOnLink) : inFlight.findIndex(isOnLink);
      const message = inFlight[position] as Message;
      if (!stays) inFlight.splice(position, 1);
      if (arrives) receive(serverOf(cluster, to), message);
    };
    return nameCommand(`${name}(${from} to ${to})`, act, ({ cluster }) =>
      cluster.inFlight.some(isOnLink),
    );
  });
}

const WEIGHTED_COMMANDS: readonly (readonly [number, fc.Arbitrary<Command>])[] = [
  [4, atServer("ElectionTimeout", (server) => electionTimeout(server))],
  [160, onLink("Deliver", {})],
  [40, onLink("DeliverNewest", { isNewest: true })],
  [6, onLink("DeliverCopy", { stays: true })],
  [24, onLink("Lose", { arrives: false })],
  [12, atServer("Heartbeat", (server) => heartbeat(server))],
  [16, atServer("Propose", (server) => propose(server, ["x"]))],
  [4, atServer("Read", (server) => requestRead(server))],
  [4, atServer("Compact", compactApplied)],
  [1, atServer("Restart", ({ id }, { cluster, options }) => crashAndRestart(cluster, id, options))],
  [1, atServer("LeaderTimeout", (server) => leaderTimeout(server))],
  [1, withPeer("Transfer", (server, peer) => transferLeadership(server, peer))],
  [1, withPeer("MakeOnlyVoter", (server, peer) => changeMembers(server, { voters: [peer] }))],
  [3, atServer("MakeAllVoters", (server) => changeMembers(server, { voters: IDS }))],
];

function compactApplied(server: Server): void {
  if (canCompactLog(server, server.lastApplied)) compactLog(server, server.lastApplied, "state");
}

/** The property, for a core with these rules. It adds each action that is taken to `actions`. */
function describeProperty(options: Partial<ServerOptions>, actions = new Set<string>()) {
  const anyCommand = fc.oneof(
    ...WEIGHTED_COMMANDS.map(([weight, arbitrary]) => ({ weight, arbitrary })),
  );
  const commands = fc.commands([anyCommand], { maxCommands: 1000, size: "max" });
  return fc.property(fc.noBias(commands), (drawn) => {
    const leaders = new Map<number, string>();
    const committedAt = new Map<string, number>();
    const cluster = createCluster(IDS, {
      ...options,
      observer: ({ id, currentTerm, commitIndex }, { action, logChangedFrom }) => {
        actions.add(action);
        // A restart reads its log, and writes nothing.
        if (logChangedFrom > 0 && action !== "Restart")
          expect(logChangedFrom).toBeGreaterThan(committedAt.get(id) ?? 0);
        committedAt.set(id, Math.max(commitIndex, committedAt.get(id) ?? 0));
        if (action === "BecomeLeader" && !leaders.has(currentTerm)) leaders.set(currentTerm, id);
      },
    });
    fc.modelRun(() => ({ model: { cluster, options, leaders }, real: undefined }), drawn);
  });
}

test("under faults, the invariants beside the fields hold, and no committed entry is written again", async () => {
  const actions = new Set<string>();
  await fc.assert(describeProperty({}, actions), { seed: 1, numRuns: 60 });
  expect([...actions].sort()).toEqual([...ACTIONS].sort());
});

test("without the rule VoteIsFree, a few readable steps show a candidate that votes for its rival", async () => {
  const rules = forgetRule("VoteIsFree") ?? expect.unreachable();

  const failure = await fc.assert(describeProperty({ rules }), { seed: 1 }).catch((error) => error);

  expect(String(failure.cause)).toContain("the invariant of votedFor is false");
  const [, steps = ""] = /Counterexample: \[(.*?) \/\*/.exec(failure.message) ?? [];
  expect(steps.split(/(?<=\)),/)).toMatchInlineSnapshot(`
    [
      "ElectionTimeout(s1)",
      "ElectionTimeout(s3)",
      "Deliver(s3 to s1)",
    ]
  `);
});
