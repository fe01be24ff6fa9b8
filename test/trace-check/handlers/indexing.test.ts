/** Programs that do not give the first entry of the log index 1. */
import { expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import { raftRules } from "../../../src/core/index.ts";
import { forgetRule } from "../../../src/fuzz/moves/forgotten-rules.ts";
import { fieldsOf } from "../../../trace-check/read/files/fields.ts";
import { record } from "../record.ts";
import { byHandler } from "./by-handler.ts";

const POSITIONS = ["lastLogIndex", "prevLogIndex", "lastIncludedIndex", "snapshotIndex"];
const REACHED = ["commitIndex", "lastApplied", "leaderCommit"];

/** Rewrites each value of a trace by the name of its field. */
function rewritten(text: string, rewrite: (name: string, value: unknown) => unknown): string {
  return text.replace(/.+/g, (line) => JSON.stringify(JSON.parse(line, rewrite)));
}

/** The same calls of a program that gives the first entry index 0. */
function fromZero(text: string, names: readonly string[]): string {
  return rewritten(text, (name, value) => {
    if (name === "nextIndex" || (name === "matchIndex" && typeof value === "object")) {
      const indexes = Object.entries(fieldsOf(value)).map(([peer, index]) => [
        peer,
        Number(index) - 1,
      ]);
      return Object.fromEntries(indexes);
    }
    if (/^(prevLog|lastLog|lastIncluded)Term$/.test(name) && value === 0) return -1;
    return names.includes(name) ? Number(value) - 1 : value;
  });
}

/** The same calls of a program whose log has an entry at index 0, or at that of its snapshot. */
function withPlaceholder(text: string): string {
  const placeholder = { term: 0, command: null };
  return rewritten(text, (name, value) =>
    name === "log" ? [placeholder, ...(value as readonly unknown[])] : value,
  );
}

/** The position of the first divergence, and what it is. */
async function verdictOf(text: string): Promise<unknown> {
  const { divergences, malformed, differences } = await checkTraces({ lines: [text] });
  expect(malformed).toEqual([]);
  return divergences[0]?.because ?? differences[0] ?? null;
}

test.each([
  ["of a Raft without faults", "", 0],
  ["with snapshots", "", 60],
  ["with a wrong commit index", "CommitIndexAfter", 0],
  ["with a log that is cut too far", "LogBeforeConflict", 0],
])(
  "an execution %s gets the same verdict however its entries are numbered",
  async (_, rule, compactions) => {
    const rules = forgetRule(rule) ?? raftRules;
    let diverging = 0;
    for (const seed of [1, 2]) {
      const { text } = byHandler(record({ seed, events: 150, timeouts: 40, compactions, rules }));
      const verdict = await verdictOf(text);
      if (verdict !== null) diverging++;
      expect(await verdictOf(fromZero(text, [...POSITIONS, ...REACHED, "matchIndex"]))).toEqual(
        verdict,
      );
      expect(await verdictOf(fromZero(text, [...POSITIONS, "matchIndex"]))).toEqual(verdict);
      expect(await verdictOf(withPlaceholder(text))).toEqual(verdict);
    }
    expect(diverging > 0).toBe(rule !== "");
  },
);

test("a log that is written as a change may begin with index 0 too", async () => {
  const states = [
    { currentTerm: 1, votedFor: "n1", role: "Candidate", log: [0, []], commitIndex: -1 },
    { currentTerm: 1, role: "Leader", log: [0, [{ term: 1, command: "a" }]], commitIndex: 0 },
  ];
  const header = { format: "lockstep-raft-handlers", version: 1, servers: ["n1"] };
  const lines = [header, ...states.map((state) => ({ server: "n1", state }))];
  const text = lines.map((line) => JSON.stringify(line)).join("\n");
  expect(await verdictOf(text)).toBeNull();
  expect((await checkTraces({ name: "a", lines })).notes).toContain(
    "a: its indexes count from 0: they are one more in this report",
  );
});

test("an empty list may be null, as Go writes an empty slice", async () => {
  const { text } = byHandler(record({ seed: 1, events: 300 }));
  expect(text).toContain('"entries":[]');
  const nulls = text
    .replaceAll('"entries":[]', '"entries":null')
    .replaceAll('"log":[]', '"log":null');
  expect(await verdictOf(nulls)).toBeNull();
});

test.each([0, 1])("the placeholder at snapshotIndex %i is unread", async (snapshotIndex) => {
  const header = { format: "lockstep-raft-handlers", version: 1, servers: ["n1"] };
  const log = [{ term: 0 }, { term: 1, command: "x" }];
  const leads = { role: "Leader", currentTerm: 1 };
  const states = [
    { log: log.slice(0, 1) },
    { ...leads, log, commitIndex: 1, lastApplied: 1 },
    { ...leads, snapshotIndex, log: log.slice(snapshotIndex) },
  ];
  const lines = [header, ...states.map((state) => ({ server: "n1", state }))];
  const { passed, basis } = await checkTraces({ lines }, { engine: "compiled" });
  expect(passed).toBe(true);
  expect(basis.notCompared).toContain("placeholders");
});

const X = { term: 1, command: "x" };

test.each([
  ["keeps", [X], "passes"],
  ["loses", [], "RecoveredLog"],
])("a whole log after a change from index 0 %s its entry", async (_, log, verdict) => {
  const header = { format: "lockstep-raft-handlers", version: 1, servers: ["n1"] };
  const leads = { role: "Leader", currentTerm: 1 };
  const lines = [
    header,
    { server: "n1", state: { ...leads, log: [], commitIndex: -1 } },
    { server: "n1", state: { ...leads, log: [0, [X]], commitIndex: 0 } },
    { server: "n1", restarted: true, state: { currentTerm: 1, log, commitIndex: -1 } },
  ];
  const { divergences } = await checkTraces({ lines }, { engine: "compiled" });
  expect(divergences[0]?.property ?? "passes").toBe(verdict);
});
