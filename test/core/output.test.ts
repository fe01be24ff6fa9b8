/** What the core reports to its host, beyond the variables of the specification. */
import { describe, expect, test } from "vitest";
import {
  compactLog,
  createServer,
  electionTimeout,
  hasOutput,
  heartbeat,
  type Output,
  propose,
  requestRead,
  takeOutput,
} from "../../src/core/index.ts";
import {
  acknowledge,
  type Body,
  entries,
  follower,
  give,
  HEARTBEAT,
  leader,
  sentTo,
  snapshotUpTo,
  VOTE_REQUEST,
} from "./one-server.ts";

const READ = { round: 1, index: 1 };
const SNAPSHOT = { type: "InstallSnapshotRequest", ...snapshotUpTo(5) } as const;
const CONFIRM = { type: "ConfirmLeadershipRequest", round: 1 } as const;
const CONFIRMED = { type: "ConfirmLeadershipResponse", round: 1 } as const;

test.each<Partial<Output>>([
  { voteChanged: true },
  { snapshot: snapshotUpTo(1) },
  { logChangedFrom: 1 },
  { messages: [{ id: "", type: "TimeoutNow", from: "s1", to: "s2", term: 1 }] },
  { appliedFrom: 1 },
  { answeredReads: [READ] },
  { droppedReads: [READ] },
  { electionTimerReset: true },
])("the host has work to do with %j alone, until it takes it", (part) => {
  const server = follower();
  Object.assign(server.output, part);
  expect(hasOutput(server)).toBe(true);
  takeOutput(server);
  expect(hasOutput(server)).toBe(false);
});

describe("the election timer is reset (§5.2)", () => {
  test("for a vote that is granted, and not for one that is rejected", () => {
    const server = follower();
    give(server, VOTE_REQUEST);
    expect(takeOutput(server).electionTimerReset).toBe(true);
    give(server, { ...VOTE_REQUEST, from: "s3" });
    expect(takeOutput(server).electionTimerReset).toBe(false);
  });

  test("when an election begins, and when it is won", () => {
    const server = follower();
    electionTimeout(server);
    expect(takeOutput(server).electionTimerReset).toBe(true);
    give(server, { type: "RequestVoteResponse", voteGranted: true });
    expect(takeOutput(server).electionTimerReset).toBe(true);
  });
});

describe("what is to be persisted", () => {
  test("is nothing after a heartbeat", () => {
    const server = follower();
    give(server, HEARTBEAT);
    expect(server.output).toMatchObject({ voteChanged: false, logChangedFrom: 0, snapshot: null });
  });

  test("begins at the lowest index that one of several steps has changed", () => {
    const server = follower({}, { log: entries(2) });
    give(server, { ...HEARTBEAT, prevLogIndex: 2, prevLogTerm: 1, entries: entries(1) });
    give(server, { ...HEARTBEAT, term: 2, entries: [{ term: 2, command: "new" }] });
    expect(server.output.logChangedFrom).toBe(1);
  });

  test("is the snapshot alone after a compaction, also of the whole log", () => {
    const server = leader({ servers: ["s1"] });
    compactLog(server, 1, "state");
    expect(server.output).toMatchObject({ logChangedFrom: 0, snapshot: { lastIncludedIndex: 1 } });
  });
});

describe("what is to be applied", () => {
  test("begins with the first of several steps", () => {
    const server = leader({ servers: ["s1"] });
    propose(server, ["a"]);
    propose(server, ["b"]);
    expect([server.output.appliedFrom, server.lastApplied]).toEqual([2, 3]);
  });

  test("is nothing once a snapshot has replaced the log", () => {
    const server = follower();
    give(server, { ...HEARTBEAT, entries: entries(2), leaderCommit: 2 });
    give(server, SNAPSHOT);
    expect(server.output).toMatchObject({ appliedFrom: 0, logChangedFrom: 6 });
  });

  test("comes in parts with heartbeats, and a confirmed read comes with the last part", () => {
    const server = leader({ maxEntriesPerApply: 2 }, { log: entries(3) });
    acknowledge(server, 4);
    const read = requestRead(server);
    takeOutput(server);
    give(server, CONFIRMED);
    expect(server.output.answeredReads).toEqual([]);
    expect(sentTo(server)).toEqual([]);
    heartbeat(server);
    expect(server.output).toMatchObject({ appliedFrom: 3, answeredReads: [read] });
  });
});

describe("receive reports that it", () => {
  test.each<Body>([
    VOTE_REQUEST,
    HEARTBEAT,
    SNAPSHOT,
    CONFIRM,
    CONFIRMED,
    { type: "RequestVoteResponse", voteGranted: true },
    { type: "AppendEntriesResponse", success: true, matchIndex: 0 },
    { type: "TimeoutNow" },
  ])("handled a $type", (body) => {
    expect(give(follower(), body)).toBe(true);
  });

  test.each<Body>([HEARTBEAT, SNAPSHOT, CONFIRM])("dropped a $type of a second leader", (body) => {
    expect(give(leader(), body)).toBe(false);
  });

  test("dropped an answer of a server that was never asked", () => {
    const server = leader();
    expect(acknowledge(server, 1, "s9")).toBe(false);
    expect(server.commitIndex).toBe(0);
  });

  test("dropped a non-member's RequestVote, also after a late request of a member", () => {
    const server = follower();
    give(server, HEARTBEAT);
    give(server, { ...VOTE_REQUEST, from: "s3" });
    expect(give(server, { ...VOTE_REQUEST, from: "s9", term: 7 })).toBe(false);
  });

  test("dropped a TimeoutNow for a server without a vote", () => {
    expect(give(follower({ servers: ["s2"], joins: true }), { type: "TimeoutNow" })).toBe(false);
  });
});

test("a confirmation of a later term ends the leadership, and its reads are dropped", () => {
  const server = leader();
  acknowledge(server, 1);
  const read = requestRead(server);
  give(server, { ...CONFIRMED, term: 3 });
  expect(server).toMatchObject({
    role: "Follower",
    currentTerm: 3,
    output: { droppedReads: [read] },
  });
});

test("a restart gives the observer the whole log after the snapshot", () => {
  const from: number[] = [];
  follower(
    { observer: (_, step) => from.push(step.logChangedFrom) },
    { snapshot: snapshotUpTo(5) },
  );
  expect(from).toEqual([6]);
});

test("a server must be in its cluster, or join it", () => {
  expect(() => createServer({ id: "s1", servers: ["s2"] })).toThrow("is not of the cluster s2");
  expect(() => createServer({ id: "s1", servers: ["s1"], joins: true })).toThrow("already");
});
