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
  const { verdict, why } = await findVerdict([{ lines }]);
  return verdict === "FAILED" ? why : verdict;
}

test.each<[string, string, Edit]>([
  ["change-sent-later", "IsOneVoterApart", replace(9, '["n1","n2"]', '["n1"]')],
  ["commit-in-a-later-call", "IsMajority", remove(9)],
  ["leader-crashes-before-it-sends", "ClaimsOwnLog", remove(4)],
  ["noop-sent-later", "RefusedStaysOut", replace(6, "null", '"x=1"')],
  ["restart-after-answer", "RecoveredLog", replace(8, "true", 'true,"state":{"log":[]}')],
  ["unsent-entry", "NO VERDICT", replace(8, '"lastLogTerm":1', '"lastLogTerm":2')],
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
  ["skip-without-a-list", "applied", (lines) => lines.with(9, { ...lines[9], applied: ["x+1"] })],
])("%s fails by %s, and its twin is certified", async (name, rule, edit) => {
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
