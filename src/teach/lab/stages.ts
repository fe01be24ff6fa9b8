/** The stages of the lab. The judge checks every move, so a scenario states only the progress that it expects. */
import type { SimulationParameters } from "../../fuzz/sim/parameters.ts";
import type { Scenario, Script } from "./script.ts";

export interface Stage {
  readonly name: string;
  /** The id of a lesson of the explorer. */
  readonly lesson: string;
  readonly scenarios: readonly Scenario[];
  /** What is fixed in its random runs. */
  readonly parameters: Partial<SimulationParameters>;
}

const ELECTIONS: readonly Scenario[] = [
  {
    name: "a follower becomes a candidate",
    play: async (s) => {
      await s.move("timeout", "s1");
      s.expect(
        s.state("s1").role === "Candidate" && s.world.takeSent().length >= 2,
        "s1 did not begin an election. Write {onElectionTimeout} first: raise the term, become a candidate, vote for yourself, and send a RequestVoteRequest to each peer (§5.2).",
      );
    },
  },
  { name: "a majority elects a leader", play: (s) => s.elect("s1", "s2") },
  {
    name: "heartbeats reset the election timer",
    play: async (s) => {
      await s.elect("s1", "s2");
      s.world.timerReset.fill(false);
      await s.move("heartbeat", "s1");
      await s.exchange(["s1", "s3"]);
      s.expect(
        s.world.timerReset[2] === true,
        "s3 did not reset its election timer. {onHeartbeatTimeout} must send an AppendEntriesRequest to each peer, and {onAppendEntries} must call {resetElectionTimer} (§5.2).",
      );
    },
  },
  {
    name: "a split vote ends in the next term",
    servers: 4,
    play: async (s) => {
      await s.campaign("s1", "s2");
      await s.deliver(s.delivered);
      await s.campaign("s3", "s1", "s2", "s4");
      await s.elect("s1", "s2", "s3");
    },
  },
  {
    name: "a leader steps down at a larger term",
    play: async (s) => {
      await s.elect("s1", "s2");
      await s.elect("s2", "s3");
      await s.move("heartbeat", "s1");
      await s.exchange(["s1", "s3"]);
      s.expect(
        s.state("s1").role === "Follower",
        "s1 still leads an old term. {onAppendEntries} must refuse it with the current term, and {onAppendEntriesResponse} must adopt that term (§5.1).",
      );
    },
  },
];

/** s1 leads, and has committed commands with s2. s3 has heard nothing. */
async function leaveOneBehind(s: Script, commands: number): Promise<void> {
  await s.elect("s1", "s2");
  for (let count = 0; count < commands; count++) await s.commit("s1", "s2");
}

const REPLICATION: readonly Scenario[] = [
  { name: "a command is committed and applied", play: (s) => leaveOneBehind(s, 1) },
  {
    name: "a follower that is behind loses the election, and catches up",
    play: async (s) => {
      await leaveOneBehind(s, 2);
      await s.campaign("s3", "s2");
      await s.campaign("s3", "s2");
      await s.elect("s2", "s3");
      await s.commit("s2", "s3");
    },
  },
  {
    name: "late messages remove nothing",
    play: async (s) => {
      await leaveOneBehind(s, 2);
      await s.deliver(s.delivered);
      await s.commit("s1", "s2", "s3");
    },
  },
  {
    name: "the entries of a replaced leader are overwritten",
    play: async (s) => {
      await s.elect("s1", "s2");
      for (let count = 0; count < 3; count++) await s.propose("s1");
      await s.elect("s2", "s3");
      await s.commit("s2", "s3");
      await s.elect("s3", "s2");
      await s.commit("s3", "s1");
    },
  },
];

const RESTARTS: readonly Scenario[] = [
  {
    name: "a vote survives a restart",
    play: async (s) => {
      await s.elect("s1", "s2");
      s.expect(
        s.world.hosts[1]?.disk !== null,
        "s2 has voted, but saved nothing. Call {save} whenever term, vote or log change, and read them in {onRestart} (Figure 2).",
      );
      await s.move("restart", "s2");
      await s.campaign("s3", "s2");
    },
  },
  {
    name: "committed entries survive a restart of all servers",
    play: async (s) => {
      await leaveOneBehind(s, 2);
      for (const server of ["s1", "s2", "s3"]) await s.move("restart", server);
      await s.elect("s2", "s3");
      await s.commit("s2", "s1", "s3");
    },
  },
];

/** Figure 8 (a) to (c): a majority has an entry of an old term, and s5 has a newer one at that index. */
async function figure8(s: Script): Promise<void> {
  await s.elect("s1", "s2", "s3");
  await s.propose("s1");
  await s.replicate("s1", "s2");
  await s.elect("s5", "s3", "s4");
  await s.propose("s5");
  await s.move("restart", "s1");
  await s.elect("s1", "s2", "s3");
  await s.move("heartbeat", "s1");
  await s.replicate("s1", "s2", "s3");
  await s.move("restart", "s5");
}

const FIGURE_8: readonly Scenario[] = [
  {
    name: "an entry of an old term is not committed by counting",
    servers: 5,
    play: async (s) => {
      await figure8(s);
      await s.campaign("s5", "s3", "s4");
      // s5 cannot win if leaders begin with an empty entry.
      if (await s.campaign("s5", "s3", "s4")) await s.commit("s5", "s1", "s2");
    },
  },
  {
    name: "an entry of the current term commits those before it",
    servers: 5,
    play: async (s) => {
      await figure8(s);
      await s.commit("s1", "s2", "s3");
      await s.campaign("s5", "s3", "s4");
      await s.campaign("s5", "s3", "s4");
    },
  },
];

async function catchUpBySnapshot(s: Script): Promise<void> {
  await leaveOneBehind(s, 2);
  await s.snapshot("s1");
  await s.commit("s1", "s3");
}

const SNAPSHOTS: readonly Scenario[] = [
  {
    name: "a server restarts from its snapshot",
    play: async (s) => {
      await leaveOneBehind(s, 2);
      await s.snapshot("s2");
      await s.move("restart", "s2");
      await s.commit("s1", "s2");
    },
  },
  { name: "a follower catches up by a snapshot", play: catchUpBySnapshot },
  {
    name: "a late snapshot removes nothing",
    play: async (s) => {
      await catchUpBySnapshot(s);
      await s.snapshot("s3");
      await s.deliver(s.delivered.filter(({ to }) => to === "s3"));
      await s.elect("s3", "s2");
      await s.commit("s3", "s1", "s2");
    },
  },
];

const NO_CRASHES = { crashEvery: 0, downForGood: 0, compactEvery: 0 };
/** Leaders change often, and get few commands. */
const SHORT_TERMS = {
  crashEvery: 120,
  downtime: 20,
  electionTimeout: 50,
  heartbeatEvery: 20,
  patience: 100,
  compactEvery: 0,
};

export const STAGES: readonly Stage[] = [
  {
    name: "elections",
    lesson: "election",
    scenarios: ELECTIONS,
    parameters: { ...NO_CRASHES, clients: 0, steps: 150 },
  },
  { name: "replication", lesson: "replication", scenarios: REPLICATION, parameters: NO_CRASHES },
  { name: "restarts", lesson: "restart", scenarios: RESTARTS, parameters: { compactEvery: 0 } },
  { name: "figure-8", lesson: "figure-8", scenarios: FIGURE_8, parameters: SHORT_TERMS },
  { name: "snapshots", lesson: "snapshots", scenarios: SNAPSHOTS, parameters: {} },
];
