/** When a leader sends what. The spec allows any choice, so trace checks cannot find these bugs. */
import { describe, expect, test } from "vitest";
import {
  changeMembers,
  electionTimeout,
  heartbeat,
  propose,
  sendAppendEntries,
  sendInstallSnapshot,
  stepDown,
  takeOutput,
} from "../../src/core/index.ts";
import {
  acknowledge,
  entries,
  follower,
  give,
  leader,
  rejectEntries,
  sentTo,
  snapshotUpTo,
} from "./one-server.ts";

const SMALL = { maxEntriesPerRequest: 1, maxRequestsInFlight: 3 };

describe("a peer whose log agrees", () => {
  test("gets one more request for each answer", () => {
    const server = leader(SMALL);
    propose(server, [..."abcdefg"]);
    expect(sentTo(server)).toEqual([]);
    acknowledge(server, 1);
    expect(sentTo(server)).toEqual(["1+1", "2+1", "3+1"]);
    acknowledge(server, 2);
    expect(sentTo(server)).toEqual(["4+1"]);
  });

  test("gets entries at once after a heartbeat that it has not answered", () => {
    const server = leader({ maxRequestsInFlight: 1 });
    acknowledge(server, 1);
    heartbeat(server);
    propose(server, ["a"]);
    expect(sentTo(server)).toEqual(["1+0", "1+1"]);
  });

  test("gets one request at a time after it has rejected one", () => {
    const server = leader(SMALL);
    acknowledge(server, 1);
    propose(server, [..."abcd"]);
    takeOutput(server);
    rejectEntries(server, 2, 1);
    expect(sentTo(server)).toEqual(["1+1"]);
  });

  test("gets nothing again for a rejection from before its acknowledgement", () => {
    const server = leader(SMALL, { log: entries(3) });
    acknowledge(server, 4);
    propose(server, ["a"]);
    takeOutput(server);
    rejectEntries(server, 3, 2);
    expect(sentTo(server)).toEqual([]);
  });

  test("is probed again by the same leader in a later term", () => {
    const server = leader(SMALL);
    acknowledge(server, 1);
    propose(server, ["a"]);
    stepDown(server);
    electionTimeout(server);
    takeOutput(server);
    give(server, { type: "RequestVoteResponse", voteGranted: true });
    propose(server, ["b"]);
    expect(sentTo(server)).toEqual(["2+1"]);
  });
});

describe("a peer that is probed", () => {
  test("gets the entries from the end of its log", () => {
    const server = leader(SMALL, { log: entries(9) });
    rejectEntries(server, 9, 4);
    expect(sentTo(server)).toEqual(["4+1"]);
  });

  test("gets nothing for an answer to a request other than the current one", () => {
    const server = leader(SMALL, { log: entries(9) });
    rejectEntries(server, 9, 4);
    takeOutput(server);
    rejectEntries(server, 6, 4);
    acknowledge(server, 4);
    expect(sentTo(server)).toEqual([]);
    acknowledge(server, 5);
    expect(sentTo(server)).toEqual(["5+1", "6+1", "7+1"]);
  });

  test("gets the same probe at each heartbeat, with one entry", () => {
    const server = leader({ maxEntriesPerRequest: 3 }, { log: entries(9) });
    rejectEntries(server, 9, 4);
    heartbeat(server);
    heartbeat(server);
    expect(sentTo(server)).toEqual(["4+3", "4+1", "4+1"]);
  });

  test("gets the snapshot only after it has rejected the first entry after it", () => {
    const server = leader(SMALL, { snapshot: snapshotUpTo(5), log: entries(2) });
    rejectEntries(server, 7, 20);
    expect(sentTo(server)).toEqual(["5+1"]);
    rejectEntries(server, 5, 20);
    propose(server, ["a"]);
    expect(sentTo(server)).toEqual(["InstallSnapshotRequest"]);
    acknowledge(server, 5);
    expect(sentTo(server)).toEqual(["5+1", "6+1", "7+1"]);
    expect(() => sendAppendEntries(server, "s2", 4, 1)).toThrow("it sends those after 5");
  });

  test("gets no heartbeat beside a snapshot", () => {
    const server = leader(SMALL, { snapshot: snapshotUpTo(5) });
    server.getsSnapshot = () => true;
    rejectEntries(server, 5, 0);
    server.getsSnapshot = () => false;
    heartbeat(server);
    expect(sentTo(server)).toEqual(["InstallSnapshotRequest"]);
  });
});

test("no entries follow a snapshot until it is answered", () => {
  const server = leader(SMALL, { snapshot: snapshotUpTo(5) });
  acknowledge(server, 6);
  sendInstallSnapshot(server, "s2");
  propose(server, ["a"]);
  expect(sentTo(server)).toEqual(["InstallSnapshotRequest"]);
});

test("a new member is probed from where the leader's log ended at its election", () => {
  const server = leader(SMALL, { log: entries(3) });
  acknowledge(server, 4);
  changeMembers(server, { voters: ["s1", "s2", "s3"], learners: ["s4"] });
  expect(sentTo(server, "s4")).toEqual(["3+1"]);
  expect(server.confirmedRound.get("s4")).toBe(0);
});

test("a non-leader has the initial indexes of the spec, also for a new member", () => {
  const configuration = { voters: ["s1", "s2", "s3"], newVoters: [], learners: ["s4"] };
  const server = follower({}, { snapshot: { ...snapshotUpTo(5), configuration } });
  expect(Object.fromEntries(server.nextIndex)).toEqual({ s2: 1, s3: 1, s4: 1 });
  expect(Object.fromEntries(server.matchIndex)).toEqual({ s2: 0, s3: 0, s4: 0 });
});

test("nextIndex stays within the log if a host asks to send more entries than exist", () => {
  const server = leader();
  sendAppendEntries(server, "s2", 0, 5);
  expect(server.nextIndex.get("s2")).toBe(2);
});
