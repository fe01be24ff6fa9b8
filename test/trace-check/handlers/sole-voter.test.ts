import { expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import { verdictOf } from "./lines.ts";

test.each([
  ["Leader", "passes"],
  ["Follower", "TakesCommands"],
  [undefined, "Log `role`"],
])("a sole voter that appends with the role %s: %s", async (role, verdict) => {
  const header = { format: "lockstep-raft-handlers", version: 1, servers: ["n1"] };
  const state = { currentTerm: 1, role, log: [{ term: 1, command: "x" }] };
  const lines = [header, { server: "n1", state }];
  expect(verdictOf(await checkTraces({ lines }, { engine: "compiled" }))).toContain(verdict);
});

const X = { id: 1, command: "x" };
const Y = { id: 2, command: "y" };
const COMMITTED = { commitIndex: 1, lastApplied: 1 };
const END = { lastLogIndex: 1, lastLogTerm: 1 };
const BATCH = { asked: [X, Y], answered: [1, 2].map((id) => ({ id, index: 1 })) };
const withLog = (command: unknown) => ({ ...COMMITTED, log: [{ term: 1, command }] });
const COMPACTS = [
  { applied: ["x"], state: withLog("x") },
  { state: { snapshotIndex: 1, snapshotTerm: 1, log: [] } },
];
const indexed = (command: unknown) => ({ index: 2, command });
const appliesBatch = (applied: unknown[]) => [
  { applied: ["w"], state: withLog("w") },
  {
    applied,
    state: { commitIndex: 2, lastApplied: 2, log: [2, [{ term: 1, command: ["x", "y"] }]] },
  },
];
const NEXT = [{ term: 1, command: "y" }];

test.each([
  ["commits without its log", [{ state: COMMITTED }], "does not log `log`"],
  ["applies without its log", [{ applied: ["x"] }], "does not log `log`"],
  ["commits up to its end", [{ state: { ...COMMITTED, ...END } }], "passes"],
  ["commits behind its end", [{ state: { ...withLog("x"), commitIndex: 2 } }], "IsCommitted"],
  ["applies two commands as one entry", [{ applied: ["x", "y"], state: COMMITTED }], "is a batch"],
  ["answers two at one index", [{ ...BATCH, state: { ...COMMITTED, ...END } }], "is a batch"],
  ["shows that batch", [{ ...BATCH, state: withLog(["x", "y"]) }], "passes"],
  ["shows one of them", [{ ...BATCH, state: withLog("x") }], "AnswerHoldsCommand"],
  [
    "answers a later request at an old index",
    [
      { asked: [X], answered: [{ id: 1, index: 1 }], state: { ...COMMITTED, ...END } },
      { asked: [Y], answered: [{ id: 2, index: 1 }] },
    ],
    "AcknowledgedIsCommitted",
  ],
  [
    "applies two without lastApplied",
    [{ applied: ["x", "y"], state: { ...END, commitIndex: 1 } }],
    "is a batch",
  ],
  [
    "serves a stale read after a batch",
    [
      { ...BATCH, applied: ["x", "y"], state: { ...COMMITTED, ...END } },
      { asked: [{ id: 3, read: true }], answered: [{ id: 3, index: 0 }] },
    ],
    "ReadsAreFresh",
  ],
  ["leaves out its snapshot", [...COMPACTS, { state: { log: NEXT } }], "Write snapshotIndex"],
  [
    "leaves out a snapshot that has not changed its empty log",
    [
      { state: { ...COMMITTED, ...END, snapshotIndex: 1, snapshotTerm: 1 } },
      { state: { log: NEXT, commitIndex: 2 } },
    ],
    "Write snapshotIndex",
  ],
  ["lists a batch with its index", appliesBatch([indexed(["x", "y"])]), "passes"],
  ["lists each command with it", appliesBatch(["x", "y"].map(indexed)), "commands alone"],
  ["lists other commands with it", appliesBatch(["u", "v"].map(indexed)), /^applied$/],
  ["repeats its snapshot", [...COMPACTS, { state: { log: NEXT, snapshotIndex: 1 } }], "passes"],
  [
    "leaves out its snapshot, and applies a wrong command",
    [
      ...COMPACTS,
      { state: { log: NEXT } },
      { applied: ["z"], state: { commitIndex: 2, lastApplied: 2 } },
    ],
    "AppliedInOrder",
  ],
  [
    "loses its snapshot in a restart",
    [...COMPACTS, { restarted: true, state: { role: "Follower", log: [] } }],
    "RecoveredLog",
  ],
])("a sole leader that %s", async (_, calls, verdict) => {
  const header = {
    format: "lockstep-raft-handlers",
    version: 1,
    servers: ["n1", "n2"],
    voters: ["n1"],
    firstIndex: 1,
  };
  const election = { state: { currentTerm: 1, votedFor: "n1", role: "Leader" } };
  const lines = [header, ...[election, ...calls].map((it) => ({ server: "n1", ...it }))];
  expect(verdictOf(await checkTraces({ lines }, { engine: "compiled" }))).toMatch(verdict);
});
