/** The fuzzer certifies each of its runs, and says how many. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { describePass, passLine } from "../../../src/cli/fuzz/certificates.ts";
import { fuzzCommand } from "../../../src/cli/fuzz/fuzz.ts";
import { certifyRun, NONE_TRIED } from "../../../src/fuzz/targets/adapter/search/certified-runs.ts";
import { runWithStreams } from "../../support/run-with-streams.ts";
import { makeTemporaryFolder } from "../../temporary.ts";

const folder = makeTemporaryFolder();

const ONE = { tried: 1, certified: 1, uncertified: [] };
const QUIET = { stdout() {}, stderr() {}, env: process.env, color: false };

async function fuzz(command: string, ...args: readonly string[]) {
  let stdout = "";
  const io = { ...QUIET, stdout: (text: string) => (stdout += text) };
  const exitCode = await runWithStreams(
    fuzzCommand,
    ["--exec", command, "--out", folder, ...args],
    io,
  );
  return { exitCode, stdout };
}

const ALONE = `node "${join(import.meta.dirname, "misbehaving.mjs")}"`;

test.each(["1", "2"])("a search with %s workers certifies each run", async (workers) => {
  const args = ["--servers=1", "--runs=12", `--workers=${workers}`];
  const { exitCode, stdout } = await fuzz(ALONE, ...args);
  expect(exitCode).toBe(0);
  expect(stdout).toMatch(/^certified 12 of 12 runs tried\nPASSED/m);
});

test("a replayed run is certified too", async () => {
  await fuzz(ALONE, "--servers=3", "--runs=1", "--harm-moves=0");
  const file = join(folder, "failure-seed-1.schedule.json");
  const allowed = await fuzz(ALONE, "--replay", file, "--allow=IsMajority");
  expect(allowed.exitCode).toBe(0);
  expect(allowed.stdout).toMatch(/certified 0 of 1 run tried\nno certificate: seed-1.ndjson:\d+: /);
  expect(allowed.stdout).toMatch(/^UNCERTIFIED {2}nothing went wrong, but an allowed rule/m);
  const junit = ["--allow=IsMajority", "--format=junit"];
  const { exitCode, stdout } = await fuzz(ALONE, "--replay", file, ...junit);
  expect([exitCode, stdout]).toEqual([0, expect.stringContaining('<skipped message="uncertified')]);
  // Without its moves, the schedule breaks no rule.
  writeFileSync(file, JSON.stringify({ ...JSON.parse(readFileSync(file, "utf8")), moves: [] }));
  expect((await fuzz(ALONE, "--replay", file)).stdout).toMatch(
    /certified 1 of 1 run tried\nPASSED/,
  );
});

test("a run that lockstep check does not pass is not certified", async () => {
  const file = join(import.meta.dirname, "../../../docs/examples/votes-twice.ndjson");
  expect(await certifyRun({ file })).toMatchObject({ certified: 0, uncertified: [{ line: 5 }] });
});

const WAS_FALSE = [{ rule: "IsMajority", count: 1, first: null }];

test.each([
  ["no run was certified", NONE_TRIED, [], 1],
  ["1 run has no certificate", { ...ONE, tried: 2 }, [], 0],
  ["1 run has no certificate", { ...ONE, tried: 2, unaccepted: 1 }, WAS_FALSE, 1],
  ["an allowed rule was false", ONE, WAS_FALSE, 0],
])("the verdict is UNCERTIFIED if %s", (why, certificates, allowed, failures) => {
  const passed = { runs: 9, certificates, allowed };
  expect(passLine(passed, "fine", QUIET)).toContain(`UNCERTIFIED  fine, but ${why}`);
  expect(describePass(passed, "fine").failures).toHaveLength(failures);
});
