/** The usual output of the commands fits a terminal of 80 columns, and counters come on request. */
import { symlinkSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { runLoop } from "../../src/cli/start/loop.ts";
import { summaryText } from "../../src/cli/start/summary.ts";
import { nameAfterWords } from "../../src/fuzz/moves/report.ts";
import { ROOT } from "../docs/documents.ts";
import { makeTemporaryFolder } from "../temporary.ts";
import { lockstepAgain } from "./program.ts";

const COLUMNS = 80;
const COMMAND = /npx lockstep /;

const cwd = makeTemporaryFolder();
for (const name of ["docs", "spec"]) symlinkSync(join(ROOT, name), join(cwd, name));

async function printLines(...args: string[]): Promise<string[]> {
  const env = { ...process.env, NO_COLOR: "1", LOCKSTEP_COLUMNS: `${COLUMNS}` };
  const { stdout } = await lockstepAgain(args, { cwd, env });
  return stdout.trimEnd().split("\n");
}

const listTooWide = (lines: readonly string[]) =>
  lines.filter((line) => line.length > COLUMNS && !COMMAND.test(line));

const STALL = [
  "--exec=node docs/examples/raft.mjs stays-candidate",
  "--replay=docs/examples/stays-candidate.schedule.json",
];

test.each([
  [["fuzz", "--list-rules"], /^VoteIsFree \(safety/m],
  [["fuzz", ...STALL], /^FAILED {2}without faults, .*\(LeaderIsFollowed\)$/ms],
  [["model", "--list"], /^Smoke /m],
  [["bench", "--list"], /^core /m],
  [["replay", "spec/counterexamples/Figure8.ndjson"], /^untested .*Restart.*^PASSED/ms],
])("%j fits", async (args, expected) => {
  const lines = await printLines(...args);

  expect(lines.join("\n")).toMatch(expected);
  expect(listTooWide(lines)).toEqual([]);
});

test("a pass of fuzz names the faults that it lacks, and counts the others on request", async () => {
  const brief = await printLines("fuzz", "--runs=1");
  const verbose = await printLines("fuzz", "--runs=1", "--verbose");

  expect(brief.join("\n")).toMatch(/^faults +all but .*handover/ms);
  expect(brief.join("\n")).not.toMatch(/messageLost \d/);
  expect(verbose.join("\n")).toMatch(/messageLost \d/);
  for (const lines of [brief, verbose]) {
    expect(lines.at(-1)).toMatch(/^PASSED/);
    expect(listTooWide(lines)).toEqual([]);
  }
});

test("the table of npm start needs no break, and has its counters on request", async () => {
  const sizes = [3];
  const quiet = { modelEngine: null, checkers: [], onStage: () => {} };
  const result = await runLoop({ ...quiet, runs: 1, seed: 1, sizes });
  const complete = { ...result, verdict: "holds", faultsNotSeen: [], actionsNotTaken: [] } as const;
  const summary = { result: complete, sizes, leftOut: [], seconds: 1 };
  const io = { stdout: () => {}, stderr: () => {}, env: {}, color: false };

  const brief = summaryText(summary, io).trim().split("\n");
  const verbose = summaryText({ ...summary, isVerbose: true }, io);

  expect(brief[0]).toMatch(/^✓ the implementation/);
  expect(brief.filter((line) => line.length > COLUMNS)).toEqual([]);
  expect(verbose).toMatch(/message lost +\d+.*Timeout +\d+.*the 12 basic actions/s);
});

test.each([
  ["s1 voted twice.", "s1 voted twice (Rule)"],
  ["s1 threw:\n  at raft.js:5", "s1 threw (Rule):\n  at raft.js:5"],
  ["s1 printed a, b...", "s1 printed a, b... (Rule)"],
])("the name of a rule follows the words %j", (explanation, expected) => {
  expect(nameAfterWords({ property: "Rule", explanation })).toBe(expected);
});
