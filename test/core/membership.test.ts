import { describe, expect, test } from "vitest";
import {
  canAnswerRead,
  canBecomeLeader,
  changeConfiguration,
  changeMembers,
  commandOf,
  configurationIn,
  createServer,
  electionTimeout,
  heartbeat,
  Log,
  propose,
  receive,
  requestRead,
  type Server,
  type ServerOptions,
  takeOutput,
  timeout,
} from "../../src/core/index.ts";
import { type Cluster, createCluster, deliver, serverOf, without } from "./cluster.ts";
import { acknowledge, leader as elected, follower, give } from "./one-server.ts";

const FIRST = ["s1", "s2", "s3"];

/** A cluster of three that s1 leads, and two servers that may join. */
function ledCluster(): Cluster {
  const cluster = createCluster(FIRST);
  const { steps } = cluster;
  const observer: ServerOptions["observer"] = (server, step) =>
    steps.push({ server: server.id, step });
  const servers = new Map(cluster.servers);
  for (const id of ["s4", "s5"]) {
    servers.set(id, createServer({ id, servers: FIRST, joins: true, observer }));
  }
  const all = { ...cluster, servers };
  electionTimeout(serverOf(all, "s1"));
  deliver(all);
  return all;
}

function votersOf(server: Server): readonly string[] {
  return server.configuration.voters;
}

function changesOf(cluster: Cluster): readonly unknown[] {
  return cluster.steps.flatMap(({ step }) => step.configuration ?? []);
}

describe("changes of the members (§6)", () => {
  // @claim MembersChange
  test("one voter joins without a joint phase, and gets the log", () => {
    const cluster = ledCluster();
    const leader = serverOf(cluster, "s1");
    propose(leader, ["a"]);
    expect(changeMembers(leader, { voters: [...FIRST, "s4"] })).toBe(3);
    deliver(cluster);
    expect(changesOf(cluster)).toHaveLength(1);
    heartbeat(leader);
    deliver(cluster);
    for (const id of [...FIRST, "s4"]) {
      expect(votersOf(serverOf(cluster, id))).toEqual([...FIRST, "s4"]);
      expect(serverOf(cluster, id).commitIndex).toBe(3);
    }
  });

  test("new voters decide together with the old ones, and then alone", () => {
    const cluster = ledCluster();
    const leader = serverOf(cluster, "s1");
    changeMembers(leader, { voters: ["s3", "s4", "s5"] });
    expect(leader.configuration.newVoters).toEqual(["s3", "s4", "s5"]);
    // A majority of the old ones alone commits nothing.
    deliver(cluster, without("s4", "s5"));
    expect(leader.commitIndex).toBe(1);
    heartbeat(leader);
    deliver(cluster);
    expect(changesOf(cluster)).toHaveLength(2);
    expect(leader.role).toBe("Follower");
    expect(votersOf(serverOf(cluster, "s4"))).toEqual(["s3", "s4", "s5"]);
  });

  test("the end of the joint phase is sent at once, also to those that have answered before", () => {
    const cluster = createCluster([...FIRST, "s4", "s5"]);
    const leader = serverOf(cluster, "s1");
    electionTimeout(leader);
    deliver(cluster);
    changeMembers(leader, { voters: FIRST });
    const begin = takeOutput(leader).messages;
    for (const id of ["s2", "s3"]) {
      expect(leader.configuration.newVoters).toEqual(FIRST);
      const peer = serverOf(cluster, id);
      for (const message of begin) receive(peer, message);
      for (const answer of takeOutput(peer).messages) receive(leader, answer);
    }
    expect(leader.configuration.newVoters).toEqual([]);
    expect(
      takeOutput(leader)
        .messages.map(({ to }) => to)
        .sort(),
    ).toEqual(["s2", "s3"]);
  });

  test("a leader that is removed leads no longer, also if its successor never hears of it", () => {
    const cluster = ledCluster();
    const leader = serverOf(cluster, "s1");
    changeMembers(leader, { voters: ["s2", "s3"] });
    deliver(cluster, ({ type }) => type !== "TimeoutNow");
    expect(leader.role).toBe("Follower");
    expect(leader.currentTerm).toBe(1);
    // Its last message has the commit index.
    for (const id of ["s2", "s3"])
      expect(serverOf(cluster, id).commitIndex).toBe(leader.commitIndex);
  });

  test("a leader changes nothing before an earlier change is committed", () => {
    const cluster = ledCluster();
    const leader = serverOf(cluster, "s1");
    expect(changeMembers(leader, { voters: ["s1", "s2"] })).not.toBeNull();
    expect(changeMembers(leader, { voters: ["s1"] })).toBeNull();
    deliver(cluster);
    expect(changeMembers(leader, { voters: ["s1"] })).not.toBeNull();
  });

  test("a new leader uses a joint phase until it has committed in its term", () => {
    const cluster = ledCluster();
    const next = serverOf(cluster, "s2");
    electionTimeout(next);
    deliver(cluster, ({ type }) => type !== "AppendEntriesRequest");
    expect(next.role).toBe("Leader");
    const alone = { voters: ["s1", "s2"], newVoters: [], learners: [] };
    expect(() => changeConfiguration(next, alone)).toThrow(/may not follow/);
    changeMembers(next, { voters: ["s1", "s2"] });
    expect(next.configuration).toEqual({ voters: FIRST, newVoters: ["s1", "s2"], learners: [] });
  });

  test("a learner is sent entries, and neither counts nor campaigns", () => {
    const cluster = ledCluster();
    const leader = serverOf(cluster, "s1");
    changeMembers(leader, { voters: FIRST, learners: ["s4"] });
    deliver(cluster);
    const learner = serverOf(cluster, "s4");
    expect(learner.log.lastIndex).toBe(2);
    takeOutput(learner);
    electionTimeout(learner);
    expect(learner.role).toBe("Follower");
    expect(takeOutput(learner).electionTimerReset).toBe(true);
    propose(leader, ["a"]);
    deliver(cluster, without("s2", "s3"));
    expect(learner.log.lastIndex).toBe(3);
    expect(leader.commitIndex).toBe(2);
  });

  test("a removed server does not disturb servers that hear the leader", () => {
    const cluster = ledCluster();
    const leader = serverOf(cluster, "s1");
    // It never learns that it was removed.
    changeMembers(leader, { voters: ["s1", "s2"] });
    deliver(cluster, without("s3"));
    electionTimeout(serverOf(cluster, "s3"));
    deliver(cluster);
    expect(leader.role).toBe("Leader");
    expect(leader.currentTerm).toBe(1);
  });

  test("a learner that hears no leader any more votes for a server that it does not know", () => {
    const cluster = ledCluster();
    changeMembers(serverOf(cluster, "s1"), { voters: FIRST, learners: ["s4"] });
    deliver(cluster);
    const learner = serverOf(cluster, "s4");
    const ask = (term: number) => {
      const log = { lastLogIndex: 9, lastLogTerm: 1 };
      receive(learner, { id: "", type: "RequestVoteRequest", from: "s5", to: "s4", term, ...log });
      return takeOutput(learner).messages;
    };
    expect(ask(2)).toEqual([]);
    electionTimeout(learner);
    expect(ask(2)).toMatchObject([{ type: "RequestVoteResponse", to: "s5", voteGranted: true }]);
  });

  test("a configuration without voters, or with a voter that is also a learner, is invalid", () => {
    const leader = serverOf(ledCluster(), "s1");
    expect(() => changeMembers(leader, { voters: [] })).toThrow("a cluster has a voter");
    const members = { voters: FIRST, learners: ["s4", "s3"] };
    expect(() => changeMembers(leader, members)).toThrow("a voter or a learner, not both");
    expect(leader.log.lastIndex).toBe(1);
  });

  test("a client's command never changes the members", () => {
    const leader = serverOf(ledCluster(), "s1");
    const command = commandOf({ voters: ["s1"], newVoters: [], learners: [] });
    expect(() => propose(leader, [command])).toThrow(RangeError);
    expect(configurationIn("put x 1")).toBeNull();
  });
});

describe("the configurations in a log", () => {
  const of = (...voters: string[]) => ({ voters, newVoters: [], learners: [] });
  const entry = (...voters: string[]) => ({ term: 1, command: commandOf(of(...voters)) });
  const latest = (log: Log) => log.configurations.at(-1)?.configuration.voters;

  test("are removed with their entries", () => {
    const log = new Log([entry("a"), { term: 1, command: "x" }, entry("a", "b")]);
    expect(latest(log)).toEqual(["a", "b"]);
    log.truncateAfter(2);
    expect(latest(log)).toEqual(["a"]);
  });

  test("stay in the snapshot that replaces their entries", () => {
    const log = new Log([entry("a"), entry("a", "b"), entry("b")]);
    log.compactTo(2);
    expect(log.snapshotConfiguration).toEqual(of("a", "b"));
    log.truncateAfter(2);
    expect(latest(log)).toEqual(["a", "b"]);
    log.replaceBySnapshot(9, 2, of("c"));
    expect(latest(log)).toEqual(["c"]);
  });
});

test("a change of addresses alone is a change, which a single voter commits at once", () => {
  const server = elected({ servers: ["s1"] });
  const members = { voters: ["s1"], addresses: { s1: "here:1" }, left: ["s0"] };
  expect(changeMembers(server, { voters: ["s1"] })).toBeNull();
  expect(changeMembers(server, members)).toBe(2);
  expect(server).toMatchObject({ commitIndex: 2, configuration: members });
  expect(changeMembers(server, members)).toBeNull();
});

test("a leader that is left alone commits the end of the joint phase at once", () => {
  const server = elected();
  changeMembers(server, { voters: ["s1"] });
  acknowledge(server, 2);
  expect(server.commitIndex).toBe(3);
});

test("only a leader changes the members, and one change at a time", () => {
  const joint = { voters: ["s1", "s2", "s3"], newVoters: ["s1"], learners: [] };
  expect(changeMembers(follower(), { voters: ["s1"] })).toBeNull();
  expect(() => changeConfiguration(follower(), joint)).toThrow("one at a time");
  const server = elected();
  changeConfiguration(server, joint);
  expect(() => changeConfiguration(server, { ...joint, voters: ["s1"], newVoters: [] })).toThrow(
    expect.objectContaining({ name: "ActionNotEnabled" }),
  );
});

test("a read is confirmed in one round, by voters and not by learners", () => {
  const server = elected();
  acknowledge(server, 1);
  changeMembers(server, { voters: ["s1", "s2", "s3"], learners: ["s4"] });
  const read = requestRead(server);
  give(server, { type: "ConfirmLeadershipResponse", round: 1, from: "s4" });
  expect(server.output.answeredReads).toEqual([]);
  give(server, { type: "ConfirmLeadershipResponse", round: 1 });
  expect(server.output.answeredReads).toEqual([read]);
  expect(read && canAnswerRead(server, read)).toBe(false);
});

test("a server that joins does not count its own vote", () => {
  const server = follower({ servers: ["s2"], joins: true });
  timeout(server);
  expect(canBecomeLeader(server)).toBe(false);
});
