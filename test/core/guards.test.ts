import { expect, test } from "vitest";
import {
  type Action,
  ActionNotEnabled,
  advanceCommitIndex,
  answerRead,
  appendNoOp,
  apply,
  becomeLeader,
  changeConfiguration,
  clientRequest,
  compactLog,
  confirmLeadership,
  electionTimeout,
  handleAppendEntriesRequest,
  handleConfirmLeadershipRequest,
  handleInstallSnapshotRequest,
  handleTimeoutNow,
  heartbeat,
  leaderTimeout,
  readRequest,
  type Server,
  sendAppendEntries,
  sendInstallSnapshot,
  sendTimeoutNow,
  stepDown,
  timeout,
} from "../../src/core/index.ts";
import { createCluster, deliver, serverOf } from "./cluster.ts";

type Act = (server: Server) => unknown;

const HEADER = { id: "", from: "s2", to: "s1", term: 1 };

/** The actions that a follower with an empty log cannot take. */
const NOT_FOR_FOLLOWERS = {
  BecomeLeader: becomeLeader,
  ClientRequest: (server) => clientRequest(server, "a"),
  AppendNoOp: appendNoOp,
  SendAppendEntries: (server) => sendAppendEntries(server, "s2", 0, 0),
  AdvanceCommitIndex: (server) => advanceCommitIndex(server, 0),
  Apply: (server) => apply(server, 0),
  CompactLog: (server) => compactLog(server, 0, ""),
  SendInstallSnapshot: (server) => sendInstallSnapshot(server, "s2"),
  ReadRequest: readRequest,
  ConfirmLeadership: confirmLeadership,
  AnswerRead: (server) => answerRead(server, { round: 0, index: 0 }),
  SendTimeoutNow: (server) => sendTimeoutNow(server, "s2"),
  StepDown: stepDown,
  ChangeConfiguration: (server) => changeConfiguration(server, server.configuration),
} satisfies Partial<Record<Action, Act>>;

/** The actions that a leader cannot take after its first entry, without a snapshot. */
const NOT_FOR_LEADERS = {
  Timeout: timeout,
  AppendNoOp: appendNoOp,
  SendInstallSnapshot: (server) => sendInstallSnapshot(server, "s2"),
  HandleTimeoutNow: (server) => handleTimeoutNow(server, { ...HEADER, type: "TimeoutNow" }),
  HandleAppendEntriesRequest: (server) => {
    const log = { prevLogIndex: 0, prevLogTerm: 0, entries: [], leaderCommit: 0 };
    handleAppendEntriesRequest(server, { ...HEADER, type: "AppendEntriesRequest", ...log });
  },
  HandleInstallSnapshotRequest: (server) => {
    const snapshot = { lastIncludedIndex: 9, lastIncludedTerm: 1, data: "" };
    handleInstallSnapshotRequest(server, {
      ...HEADER,
      type: "InstallSnapshotRequest",
      ...snapshot,
    });
  },
  HandleConfirmLeadershipRequest: (server) => {
    handleConfirmLeadershipRequest(server, {
      ...HEADER,
      type: "ConfirmLeadershipRequest",
      round: 1,
    });
  },
} satisfies Partial<Record<Action, Act>>;

/** The mutable state of a server. */
function stateOf({ rules, log, ...server }: Server): unknown {
  const fields = Object.entries(server).filter(([, value]) => typeof value !== "function");
  return structuredClone([...fields, log.slice(1, log.lastIndex)]);
}

test("a timer of another role changes nothing", () => {
  const cluster = createCluster(["s1", "s2", "s3"]);
  electionTimeout(serverOf(cluster, "s1"));
  deliver(cluster);
  const [leader, follower] = [serverOf(cluster, "s1"), serverOf(cluster, "s2")];
  const before = [stateOf(leader), stateOf(follower)];
  electionTimeout(leader);
  heartbeat(follower);
  leaderTimeout(follower);
  expect([stateOf(leader), stateOf(follower)]).toEqual(before);
});

const ALL = [
  ...Object.entries(NOT_FOR_FOLLOWERS).map(([action, act]) => ["follower", action, act] as const),
  ...Object.entries(NOT_FOR_LEADERS).map(([action, act]) => ["leader", action, act] as const),
];

test.each(ALL)("on a %s %s is not enabled, and changes nothing", (role, action, act) => {
  const cluster = createCluster(["s1", "s2", "s3"]);
  const server = serverOf(cluster, "s1");
  if (role === "leader") {
    electionTimeout(server);
    deliver(cluster);
  }
  const before = stateOf(server);
  const taking = () => act(server);
  expect(taking).toThrow(ActionNotEnabled);
  expect(taking).toThrow(`${action} is not possible on s1`);
  expect(stateOf(server)).toEqual(before);
});
