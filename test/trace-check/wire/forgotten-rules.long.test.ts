/** Measures the tables of docs/reference/wire-results.md. With UPDATE_README=1, it writes them. */
import { readFileSync, writeFileSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { type Bug, measureOnWire } from "../../mutants/wire-results.ts";
import type { WireResult } from "../../mutants/wire-trial.ts";
import { Workshop } from "../../mutants/workshop.ts";
import { isSoak } from "../../sample.ts";
import { matchRows, NEVER_RED, PAGE, TABLES } from "./forgotten-rules.setup.ts";

const OF_CORRECT_CORE = /\d+ runs of the correct core, \d+/;

function writeRow({ name, does }: Bug, { acted, otherLines, causes }: WireResult): string {
  const count = (cause: string) => causes.filter((it) => it === cause).length;
  const [mostOften] = causes.toSorted((a, b) => count(b) - count(a));
  const seenAs = mostOften === undefined ? NEVER_RED.get(name) : `\`${mostOften}\``;
  return `| \`${name}\` | ${does} | ${acted} | ${otherLines} | ${causes.length} | ${seenAs} |\n`;
}

test("each bug acts, and is red unless no line can show it", { timeout: 3_600_000 }, async () => {
  const workshop = new Workshop();
  onTestFinished(() => workshop.remove());
  const names = Object.values(TABLES).flatMap((bugs) => bugs.map(({ name }) => name));
  const { correct, results } = await measureOnWire(workshop, names);
  const find = (name: string) => results.get(name) as WireResult;

  const stored = readFileSync(PAGE, "utf8");
  let page = stored.replace(
    OF_CORRECT_CORE,
    `${correct.acted} runs of the correct core, ${correct.undecided}`,
  );
  for (const [title, bugs] of Object.entries(TABLES))
    page = page.replace(matchRows(title), bugs.map((it) => writeRow(it, find(it.name))).join(""));
  if (process.env.UPDATE_README === "1") writeFileSync(PAGE, page);
  // Any change of the simulator changes the counts.
  else if (isSoak) expect.soft(stored, "to write it anew, set UPDATE_README=1").toBe(page);

  expect.soft(correct.causes, "the correct core").toEqual([]);
  expect.soft(correct.undecided).toBeLessThan(correct.acted / 10);
  expect
    .soft(
      names.filter((name) => find(name).acted === 0),
      "never acts",
    )
    .toEqual([]);
  const neverRed = names.filter((name) => find(name).causes.length === 0);
  expect(neverRed.sort(), "never red").toEqual([...NEVER_RED.keys()].sort());
});
