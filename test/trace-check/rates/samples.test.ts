/** The shortest form of each kind of run that the generator has found hard, and its twin. */
import { join } from "node:path";
import { expect, test } from "vitest";
import type { Line } from "../damage/correct-runs.ts";
import { linesOf } from "../handlers/lines.ts";
import { findVerdict } from "./verdict.ts";

type Edit = (lines: Line[]) => Line[];

/** In the lines from this number on. */
const replace =
  (from: number, old: string, text: string): Edit =>
  (lines) =>
    lines.map((line, position) =>
      position + 1 < from ? line : JSON.parse(JSON.stringify(line).replaceAll(old, text)),
    );
const remove =
  (number: number): Edit =>
  (lines) =>
    lines.toSpliced(number - 1, 1);
const ASK = { type: "RequestVote", to: "a", term: 2, lastLogIndex: 0, lastLogTerm: 0 };

async function check(name: string, edit: Edit = (lines) => lines): Promise<string> {
  const lines = edit(linesOf(join(import.meta.dirname, "samples", `${name}.ndjson`)));
  const { verdict, why, rulesAtStake = [] } = await findVerdict([{ lines }]);
  return verdict === "FAILED" ? why : [verdict, ...rulesAtStake].join(": ");
}

test.each<[string, string, Edit]>([
  ["change-sent-later", "IsOneVoterApart", replace(9, '["n1","n2"]', '["n1"]')],
  ["commit-in-a-later-call", "IsMajority", remove(9)],
  ["leader-crashes-before-it-sends", "ClaimsOwnLog", remove(4)],
  ["noop-sent-later", "NO VERDICT: RefusedStaysOut", replace(6, "null", '"x=1"')],
  ["restart-after-answer", "AcknowledgedIsKept", replace(8, "true", 'true,"state":{"log":[]}')],
  ["unsent-entry", "NO VERDICT: ClaimsOwnLog", replace(8, '"lastLogTerm":1', '"lastLogTerm":2')],
  ["read-without-ids", "LeaderIsConfirmed", remove(11)],
  [
    "candidate-takes-snapshot",
    "IsCandidate",
    (lines) => lines.with(8, { ...lines[8], sent: [ASK] }),
  ],
])("%s is certified, and its twin is not: %s", async (name, verdict, edit) => {
  expect(await check(name)).toBe("PASSED");
  expect(await check(name, edit)).toBe(verdict);
});

test.each<[string, string, Edit]>([
  ["all-skip-a-command", "AppliedInOrder", replace(11, '3,"command":"x+2"', '2,"command":"x+1"')],
  ["digest-at-zero", "OneStatePerIndex", replace(8, "x=1", "x=0")],
  [
    "skip-without-a-list",
    "NO VERDICT",
    (lines) => lines.with(9, { ...lines[9], applied: ["x+1"] }),
  ],
])("%s gives %s, and its twin is certified", async (name, rule, edit) => {
  expect(await check(name)).toBe(rule);
  expect(await check(name, edit)).toBe("PASSED");
});

test("digests at index 0 accuse no program that never sets lastApplied", async () => {
  expect(await check("digest-at-zero", replace(2, '"lastApplied":1', '"lastApplied":0'))).toBe(
    "PASSED",
  );
});

test("a repeated command with an id may be a retry that all servers drop", async () => {
  expect(await check("all-skip-a-command", replace(2, '"x+1"', '{"uuid":"7","add":1}'))).toBe(
    "UNCERTIFIED",
  );
});

test("a leader may commit with a change of the voters that it sends only later", async () => {
  const append = (index: number, entry: object) => ({
    type: "AppendEntries",
    from: "n1",
    to: "n3",
    term: 1,
    prevLogIndex: index - 1,
    prevLogTerm: Math.min(1, index - 1),
    entries: [{ term: 1, ...entry }],
    leaderCommit: 0,
  });
  const replicate = (to: string, index: number) => {
    const request = { ...append(index, { command: `c${index}` }), to };
    const reply = {
      type: "AppendEntriesReply",
      from: to,
      to: "n1",
      term: 1,
      success: true,
      matchIndex: index,
    };
    return [
      { server: "n1", sent: [request] },
      { server: to, received: request, sent: [reply] },
      { server: "n1", received: reply },
    ];
  };
  const withChange =
    (voters: string[]): Edit =>
    ([header, ...calls]) => [
      { ...header, voters: ["n1", "n2"] },
      ...calls.slice(0, 3),
      ...replicate("n2", 1),
      ...replicate("n3", 1),
      ...replicate("n3", 2),
      { server: "n1", applied: ["c1", "c2"] },
      { server: "n1", sent: [append(3, { command: null, configuration: { voters } })] },
    ];

  expect(await check("unsent-entry", withChange(["n1", "n2", "n3"]))).toBe("PASSED");
  expect(await check("unsent-entry", withChange(["n1", "n2"]))).toBe("NO VERDICT: MayApply");
});

test("a restarted state machine may resume at an entry that no line shows as committed yet", async () => {
  const file = join(import.meta.dirname, "samples/resumes-at-an-unknown-entry.ndjson.gz");
  const lines: Line[] = linesOf(file);
  expect(await findVerdict([{ lines }])).toMatchObject({ verdict: "PASSED" });

  // The second list after that restart loses a command in its middle.
  const second = lines[142] as Line;
  const skipping = lines.with(142, { ...second, applied: second.applied.toSpliced(2, 1) });
  expect(await findVerdict([{ lines: skipping }])).toMatchObject({ verdict: "FAILED" });
});
