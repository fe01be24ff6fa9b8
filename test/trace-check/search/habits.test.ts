/** Ordinary habits of logging are certified. With the same habit, an unsafe twin fails. */

import { expect, test } from "vitest";
import { checkPaths, createFileEngine, textReport } from "../../../trace-check/index.ts";
import { checkTraces } from "../assuming.ts";
import { type Line, randomFrom } from "../damage/correct-runs.ts";
import {
  acknowledge,
  append,
  committed,
  election,
  filesOf,
  HEADER,
  LOG,
  leading,
  reportOn,
  standingOf,
  vote,
} from "../handlers/lines.ts";
import { fileOf, toSource } from "../kernel/run.ts";
import { record } from "../record.ts";
import { asWire, callsOfSteps } from "../wire/as-wire.ts";

const n1 = (fields: Line) => ({ server: "n1", ...fields });
const n2 = (fields: Line) => ({ server: "n2", ...fields });
const elected = [...election(["n2"]), n1({ received: vote("n2"), state: { role: "Leader" } })];
const numbered = (seq: number) => ({ client: 7, seq, op: "incr" });

/** n1 and n2 have committed these entries. */
function commitEntries(log: readonly Line[], asked: readonly Line[] = []): Line[] {
  const [request, reply] = [append("n2", 0, log), acknowledge("n2", log.length)];
  const heartbeat = append("n2", log.length, [], log.length);
  return [
    ...elected,
    n1({ asked, sent: [request], state: { log } }),
    n2({ received: request, sent: [reply], state: { log } }),
    n1({ received: reply, sent: [heartbeat], state: { commitIndex: log.length } }),
    n2({ received: heartbeat, state: { commitIndex: log.length } }),
  ];
}

const commit = (...commands: unknown[]) =>
  commitEntries(commands.map((command) => ({ term: 1, command })));

const SNAPSHOT = {
  type: "InstallSnapshotRequest",
  from: "n1",
  to: "n3",
  term: 1,
  lastIncludedIndex: 3,
  lastIncludedTerm: 1,
};
const withVoters = (...voters: string[]) => ({ ...SNAPSHOT, configuration: { voters } });
const installs = (received: Line, state: Line = {}) => ({
  server: "n3",
  received,
  state: { log: [], snapshotIndex: 3, commitIndex: 3, ...state },
});

type Habit = readonly [name: string, rule: string, write: (isSafe: boolean) => readonly Line[]];

const HABITS: readonly Habit[] = [
  [
    "a heartbeat without `entries` comes before the first entries",
    "LogMatching",
    (isSafe) => {
      const heartbeat = { ...append("n2", 0, []), entries: undefined };
      return [
        ...elected,
        n1({ sent: [heartbeat], state: { log: LOG } }),
        n2({ received: heartbeat, state: { log: isSafe ? [] : LOG } }),
        n1({ sent: [append("n2", 0, LOG)] }),
      ];
    },
  ],
  [
    "a handler returns its reply, and does not log it",
    "received",
    (isSafe) =>
      committed.map((line: Line, at) => {
        if (line.server !== "n2") return line;
        return at === 1 || isSafe
          ? { ...line, sent: [] }
          : { ...line, sent: [], state: { log: [] } };
      }),
  ],
  [
    "only the receiver of a reply logs its matchIndex and an id",
    "received",
    (isSafe) => [
      ...leading.slice(0, -1),
      { ...leading.at(-1), sent: [{ ...acknowledge("n2"), success: isSafe }] },
      n1({ received: { ...acknowledge("n2", 3), id: 5 }, state: { commitIndex: 3 } }),
    ],
  ],
  [
    "the commands of a batch are listed one by one",
    "applied",
    (isSafe) => [
      ...commit(["a", "b"], ["c"], "d"),
      n1({ applied: isSafe ? ["a", "b", "c", "d"] : ["a", "c", "d"], state: { lastApplied: 3 } }),
    ],
  ],
  [
    "a table of sessions drops a retry",
    "applied",
    (isSafe) => [
      ...commit(numbered(1), numbered(isSafe ? 1 : 2), numbered(3)),
      n1({ applied: [numbered(1), numbered(3)], state: { lastApplied: 3 } }),
      n2({ applied: [numbered(1)], state: { lastApplied: 1 } }),
      n2({ applied: [], state: { lastApplied: 2 } }),
    ],
  ],
  [
    "a list comes after its lastApplied",
    "applied",
    (isSafe) => [
      ...commit("a", "b", "c"),
      n1({ applied: [], state: { lastApplied: 3 } }),
      n1({ applied: ["a"], state: { lastApplied: 3 } }),
      n1({ applied: isSafe ? ["b", "c"] : ["c"] }),
      n2({ state: { lastApplied: 2 } }),
      n2({ applied: ["a", "b"] }),
    ],
  ],
  [
    "a list comes before its lastApplied",
    "applied",
    (isSafe) => [
      ...commit("a", "b"),
      n1({ applied: ["a"], state: { lastApplied: 0 } }),
      n1({ applied: [], state: { lastApplied: 1 } }),
      n1({ applied: [isSafe ? "b" : "a"], state: { lastApplied: 1 } }),
    ],
  ],
  [
    "entries have only their terms, and lists have the commands",
    "applied",
    (isSafe) => [
      ...commit(undefined, undefined),
      n1({ applied: ["a", "b"], state: { lastApplied: 2 } }),
      n2({ applied: ["a", isSafe ? "b" : "c"], state: { lastApplied: 2 } }),
    ],
  ],
  [
    "a retry with a new id gets the entry of its first attempt",
    "AcknowledgedIsCommitted",
    (isSafe) => {
      const command = isSafe ? numbered(1) : "incr";
      return [
        ...commitEntries([{ term: 1, command }], [{ id: 1, command }]),
        n1({ answered: [{ id: 1, index: 1 }] }),
        n1({ asked: [{ id: 2, command }], answered: [{ id: 2, index: 1 }] }),
      ];
    },
  ],
  [
    "a snapshot is sent with its voters",
    "sent",
    (isSafe) => [
      ...committed,
      n1({ sent: [isSafe ? withVoters("n3", "n1", "n2") : withVoters("n1", "n2")] }),
    ],
  ],
  [
    "a snapshot is received with its voters",
    "received",
    (isSafe) => [
      ...committed,
      n1({ sent: [SNAPSHOT] }),
      installs(isSafe ? withVoters("n1", "n2", "n3") : withVoters("n1")),
    ],
  ],
  [
    "a state machine logs its digest after a snapshot",
    "OneStatePerIndex",
    (isSafe) => [
      ...committed,
      n1({ sent: [SNAPSHOT], state: { lastApplied: 3, stateDigest: { x: 3 } } }),
      installs(SNAPSHOT, { lastApplied: 3, stateDigest: isSafe ? { x: 3 } : {} }),
    ],
  ],
];

test.each(HABITS)("%s", async (_, rule, write) => {
  expect(await reportOn(write(true))).toMatchObject({
    certified: true,
    uncertified: [],
    divergences: [],
    malformed: [],
  });
  expect(standingOf(await reportOn(write(false)))).toBe(rule);
});

test("a wire trace is certified if the file of any one server ends early", async () => {
  const trace = record({ seed: 3, servers: 3, events: 400, timeouts: 10, crashes: 5 });
  const files = filesOf(asWire(callsOfSteps([trace.header, ...trace.events]), randomFrom(3)));
  for (const cut of files) {
    const report = await checkTraces(
      files.map((it) => (it === cut ? { ...it, lines: it.lines.slice(0, -30) } : it)),
    );
    expect(report).toMatchObject({ certified: true, uncertified: [] });
    expect(report.unread.map(({ kind }) => kind)).toContain(
      "sends after the last line of their server",
    );
  }
});

test("a note that many files share is printed once", async () => {
  const lines = [HEADER, ...leading, n1({ mood: 1, state: { commitIndex: 3 } })];
  const sources = [..."abcd"].map((name) => toSource(fileOf(name, lines)));
  const text = textReport(await checkPaths(sources, { engine: createFileEngine(1) }));
  expect(text.match(/.*mood/g)).toEqual([expect.stringContaining("(and 3 more traces)")]);
});
