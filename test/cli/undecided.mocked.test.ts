/** A history that is too large to check for linearizability never passes, in any command. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import type { CommandIo } from "../../src/cli/command.ts";
import { fuzzCommand } from "../../src/cli/fuzz/fuzz.ts";
import { runLoop } from "../../src/cli/start/loop.ts";
import { summaryText } from "../../src/cli/start/summary.ts";
import { formatSchedule } from "../../src/fuzz/moves/schedule-file.ts";
import { defaultParameters } from "../../src/fuzz/targets/core/campaign.ts";
import { recordSchedule } from "../../src/fuzz/targets/core/schedule.ts";
import { runWithStreams } from "../support/run-with-streams.ts";
import { makeTemporaryFolder } from "../temporary.ts";

/** With a budget of zero, every history is too large. */
vi.mock("../../src/fuzz/history/linearizability.ts", async (original) => {
  const history = await original<typeof import("../../src/fuzz/history/linearizability.ts")>();
  const { checkLinearizability } = history;
  return {
    ...history,
    checkLinearizability: (operations: Parameters<typeof checkLinearizability>[0]) =>
      checkLinearizability(operations, 0),
  };
});

const io: CommandIo = { stdout: () => {}, stderr: () => {}, env: {}, color: false };

const folder = makeTemporaryFolder();

async function fuzz(...args: readonly string[]) {
  let stdout = "";
  const write = (text: string) => {
    stdout += text;
  };
  const exitCode = await runWithStreams(fuzzCommand, args, { ...io, stdout: write });
  return { exitCode, stdout };
}

const NOT_EVERYTHING =
  /^UNDECIDED {2}nothing wrong was found, but some histories are too large to check$/m;

test("lockstep fuzz ends with 3, and names the seed and the key", async () => {
  const { exitCode, stdout } = await fuzz("--runs", "3", "--seed", "7");
  expect(exitCode).toBe(3);
  expect(stdout).toMatch(
    /^undecided {2}\d+ histories are too large to check for linearizability: \w+ of seed 7,/m,
  );
  expect(stdout).toMatch(NOT_EVERYTHING);
  expect(stdout).not.toContain("holds");
  const json = await fuzz("--runs", "3", "--seed", "7", "--json");
  expect(json.exitCode).toBe(3);
  const { verdict, undecided, failures } = JSON.parse(json.stdout);
  expect({ verdict, failures }).toEqual({ verdict: "undecided", failures: [] });
  expect(undecided).toContainEqual({ seed: 7, key: expect.any(String) });
});

test("also if a forgotten rule is not noticed, and with --replay", async () => {
  const unnoticed = await fuzz("--runs", "2", "--forget", "RoleUnderLeader", "--servers", "1");
  expect(unnoticed.exitCode).toBe(3);
  expect(unnoticed.stdout).toMatch(NOT_EVERYTHING);
  const parameters = defaultParameters({ sizes: [3], forgotten: null })(7);
  const file = join(folder, "run.schedule.json");
  writeFileSync(file, formatSchedule(recordSchedule(parameters, 7, null)));
  const replayed = await fuzz("--replay", file, "--out", folder);
  expect(replayed.exitCode).toBe(3);
  expect(replayed.stdout).toMatch(
    /^UNDECIDED .*; the histories of k\d(, k\d)+ are too large to check for linearizability/,
  );
});

test("a violation takes precedence over an undecided history", async () => {
  const caught = await fuzz("--forget", "IsMajority", "--servers", "3", "--out", folder);
  expect(caught.exitCode).toBe(1);
  expect(caught.stdout).toMatch(/^FAILED {2}/m);
});

test("lockstep start does not say that everything holds", async () => {
  const sizes = [3, 5];
  const quiet = { modelEngine: null, checkers: [], onStage: () => {} };
  const result = await runLoop({ runs: 20, seed: 1, sizes, ...quiet });
  expect(result.verdict).toBe("undecided");
  const text = summaryText({ result, sizes, leftOut: [], seconds: 1 }, io);
  expect(text).toMatch(/^\? seed \d+: the history of \w+ is too large to check/m);
  expect(text).toContain("UNDECIDED: nothing wrong was found");
  expect(text).not.toContain("PASSED");
});
