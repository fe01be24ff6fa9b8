/** The invariant check alone, on leaders, committed entries and state machines. */
import { expect, test } from "vitest";
import { outcomeOf } from "./invariants-alone.ts";

const LOG = [null, "a", "b", "c", "d"].map((command) => ({ term: 1, command }));
const known = { server: "n3", state: { currentTerm: 1, log: LOG, commitIndex: 5 } };
const line = (state: object, applied?: readonly unknown[], more: object = {}) => ({
  server: "n1",
  state,
  applied,
  ...more,
});
const other = (state: object, applied?: readonly unknown[]) =>
  line(state, applied, { server: "n2" });
const restarted = { restarted: true };
const snapshot = (lastIncludedIndex?: number) => ({
  received: { type: "InstallSnapshotRequest", from: "n3", term: 1, lastIncludedIndex },
});
const request = (fields: object) => ({
  sent: [{ type: "AppendEntriesRequest", to: "n2", term: 1, prevLogIndex: 0, ...fields }],
});

/** Each case gives a safe run for true, and its unsafe twin for false. */
const TWINS: readonly (readonly [string, string, (isSafe: boolean) => readonly object[]])[] = [
  [
    "leaders by their roles",
    "OneLeaderPerTerm",
    (isSafe) => [
      line({ currentTerm: 1, role: "Leader" }),
      other({ currentTerm: isSafe ? 2 : 1, role: "Leader" }),
    ],
  ],
  [
    "a leader whose term an earlier line shows",
    "OneLeaderPerTerm",
    (isSafe) => [
      line({ currentTerm: 1, role: "Leader" }),
      other({ currentTerm: isSafe ? 2 : 1 }),
      other({ role: "Leader" }),
    ],
  ],
  [
    "leaders by their requests",
    "OneLeaderPerTerm",
    (isSafe) => [
      other({ currentTerm: 1, role: "Leader" }),
      line({}, undefined, request({ term: isSafe ? 2 : 1 })),
    ],
  ],
  [
    "types that only later logs show",
    "OneEntryPerIndex",
    (isSafe) =>
      [undefined, { command: "set" }, { command: isSafe ? "set" : "tuple" }].map(($types, at) => ({
        server: `n${at + 1}`,
        state: { currentTerm: 1, log: [{ term: 1, command: [1], $types }], commitIndex: 1 },
      })),
  ],
  [
    "a log that a later line commits",
    "OneEntryPerIndex",
    (isSafe) => [
      known,
      line({ currentTerm: 1, log: [{ term: 1, command: isSafe ? null : "x" }] }),
      line({ commitIndex: 1 }),
    ],
  ],
  [
    "a log that a later leader may have replaced",
    "OneEntryPerIndex",
    (isSafe) => [
      other({ currentTerm: 2, log: [{ term: 2, command: "y" }], commitIndex: 1 }),
      line({ currentTerm: 1, log: [{ term: 1, command: "x" }] }),
      line({ currentTerm: 2, commitIndex: 1, log: isSafe ? undefined : [2, []] }),
    ],
  ],
  [
    "entries that only a request shows",
    "OneEntryPerIndex",
    (isSafe) => [
      line({}, undefined, request({ entries: [{ term: 1, command: isSafe ? null : "x" }] })),
      line({ commitIndex: 1 }),
      known,
    ],
  ],
  [
    "the term of a snapshot",
    "OneEntryPerIndex",
    (isSafe) => [known, line({ snapshotIndex: 2, snapshotTerm: isSafe ? 1 : 2 })],
  ],
  [
    "an encoder that leaves out an empty command",
    "OneEntryPerIndex",
    (isSafe) => [
      known,
      line({ log: [{ term: 1 }, isSafe ? LOG[1] : { term: 1 }], commitIndex: 2 }),
    ],
  ],
  [
    "a repeated command",
    "AppliedInOrder",
    (isSafe) => [known, line({}, ["a"]), line({}, [isSafe ? "b" : "a"])],
  ],
  [
    "reordered commands",
    "AppliedInOrder",
    (isSafe) => [known, line({}, isSafe ? ["a", "b"] : ["b", "a"])],
  ],
  [
    "lastApplied that goes back",
    "AppliedInOrder",
    (isSafe) => [
      known,
      line({ lastApplied: 3 }, ["a", "b"]),
      line({ lastApplied: 2 }, [], isSafe ? snapshot(2) : {}),
      line({ lastApplied: 3 }, ["b"]),
    ],
  ],
  [
    "a snapshot without its index",
    "AppliedInOrder",
    (isSafe) => [
      known,
      line({}, ["a"]),
      line({ snapshotIndex: 4 }, [], isSafe ? snapshot() : {}),
      line({}, ["d"]),
    ],
  ],
  [
    "a state machine on disk that lost its last command",
    "AppliedInOrder",
    (isSafe) => [
      known,
      line({ lastApplied: 3 }, ["a", "b"]),
      isSafe
        ? line({ lastApplied: 4 }, ["b", "c"], restarted)
        : line({ lastApplied: 5 }, ["d"], restarted),
    ],
  ],
  [
    "the same without lastApplied",
    "AppliedInOrder",
    (isSafe) => [known, line({}, ["a", "b"]), line({}, [isSafe ? "b" : "d"], restarted)],
  ],
  [
    "the same without a log",
    "AppliedInOrder",
    (isSafe) => [
      other({}, ["a", "b", "c"]),
      line({}, ["a", "b"]),
      line({}, [isSafe ? "b" : "x"], restarted),
    ],
  ],
  [
    "a snapshot ahead of the state machine",
    "AppliedInOrder",
    (isSafe) => [
      known,
      line({ lastApplied: 2 }, ["a"]),
      line({ snapshotIndex: 3 }, []),
      ...(isSafe ? [line({ lastApplied: 3 }, ["b"])] : []),
      line({ snapshotIndex: 3 }, ["c"], restarted),
    ],
  ],
  [
    "no log and no lastApplied",
    "AppliedInOrder",
    (isSafe) => [line({}, ["a", "b"]), other({}, ["a"]), other({}, [isSafe ? "b" : "c"])],
  ],
  [
    "commands whose entries are logged after they were applied",
    "AppliedInOrder",
    (isSafe) => [line({}, ["a"]), line({}, ["b"]), known, line({}, [isSafe ? "c" : "d"])],
  ],
  [
    "lastApplied past the end of the log",
    "AppliedInOrder",
    (isSafe) => [line({ log: LOG.slice(0, 2), lastApplied: isSafe ? 2 : 3 }, ["a"])],
  ],
  [
    "a call that applies and compacts, after a restart",
    "AppliedInOrder",
    (isSafe) => [
      known,
      line({ lastApplied: 0, snapshotIndex: 0 }, [], restarted),
      other({ lastApplied: 2 }, ["a"]),
      line({ lastApplied: 2, snapshotIndex: 2 }, isSafe ? ["a"] : []),
    ],
  ],
  [
    "no log, and one command less",
    "AppliedInOrder",
    (isSafe) => [
      line({ lastApplied: 3 }, ["a", "b"]),
      other({ lastApplied: isSafe ? 2 : 3 }, ["a"]),
    ],
  ],
  [
    "no log, and a start from a snapshot",
    "AppliedInOrder",
    (isSafe) => [
      line({ lastApplied: 5 }, ["a", "b", "c"]),
      { ...other({ snapshotIndex: 3, lastApplied: 3 }), ...snapshot(3) },
      other({ lastApplied: 5 }, [isSafe ? "c" : "x"]),
    ],
  ],
  [
    "equal commands, and a restart",
    "AppliedInOrder",
    (isSafe) => [
      {
        server: "n3",
        state: { log: ["a", "a", "b"].map((command) => ({ term: 1, command })), commitIndex: 3 },
      },
      line({}, ["a"]),
      line({}, ["a"], restarted),
      line({}, [isSafe ? "b" : "c"]),
    ],
  ],
];

test.each(TWINS)("%s", (_, property, callsOf) => {
  expect([outcomeOf(callsOf(true)), outcomeOf(callsOf(false))]).toEqual([null, property]);
});
