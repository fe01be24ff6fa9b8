/** `--for`, `--workers` and `--keep-going` on our own core and on whole servers. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { fuzzCommand } from "../../src/cli/fuzz/fuzz.ts";
import { Simulator } from "../../src/server/simulator/simulator.ts";
import type { Violation } from "../../src/server/simulator/world.ts";
import { isLong } from "../sample.ts";
import { runWithStreams } from "../support/run-with-streams.ts";
import { makeTemporaryFolder } from "../temporary.ts";
import { lockstepAgain } from "./program.ts";

const cwd = makeTemporaryFolder();

async function fuzz(...args: string[]) {
  const { exitCode, stdout } = await lockstepAgain(["fuzz", "--json", ...args], { cwd });
  return { exitCode, ...JSON.parse(stdout) };
}

test("our core keeps going, and each row replays", async () => {
  const { exitCode, runs, causes, failures } = await fuzz(
    "--forget=VoteIsFree",
    "--runs=20",
    "--keep-going",
  );
  expect([exitCode, runs]).toEqual([1, 20]);
  expect(causes[0].count).toBeGreaterThan(1);
  for (const [row, { scheduleFile }] of failures.entries())
    expect((await fuzz("--replay", scheduleFile)).property).toBe(causes[row].property);
});

test("whole servers make the same runs in workers, and end with the time", async () => {
  const servers = isLong ? ["--whole-servers"] : ["--whole-servers", "--servers=1"];
  const alone = await fuzz(...servers, "--runs=2");
  expect(alone).toMatchObject({ verdict: "holds", runs: 2 });
  expect(await fuzz(...servers, "--runs=2", "--workers=2")).toEqual(alone);
  expect((await fuzz(...servers, "--for=1ms", "--workers=1")).runs).toBe(1);
});

test("whole servers get a row for each cause, the worst first", async () => {
  const violations: readonly Violation[] = [
    { property: "ServersKeepRunning", what: "s1 throws: no entry 3" },
    { property: "ServersKeepRunning", what: "s2 throws: no entry 7" },
    { property: "ServersKeepRunning", what: "s2 throws: closed" },
    { property: "Linearizable", what: "a stale read" },
  ];
  const run = vi.spyOn(Simulator.prototype, "run").mockImplementation(async ({ seed }) => ({
    violation: violations[seed - 1] ?? null,
    isUndecided: false,
    isTraced: false,
    tasks: [],
    faults: {},
    outcomes: {},
    operations: {},
    hardCases: {},
    outside: {},
    answered: 1,
    timeline: [],
    log: [],
  }));
  onTestFinished(() => run.mockRestore());

  let stdout = "";
  const io = { stdout: (text: string) => (stdout += text), stderr() {}, env: {}, color: false };
  expect(
    await runWithStreams(
      fuzzCommand,
      ["--whole-servers", "--runs=5", "--keep-going", "--out", cwd],
      io,
    ),
  ).toBe(1);
  expect(stdout).toMatch(
    /harm +1 .*--seed 4 .*crash +2 .*--seed 1 .*crash +1 .*3 causes in 5 runs/s,
  );
  expect(existsSync(join(cwd, "whole-servers-seed-4", "servers.log"))).toBe(true);
});
