/** `--format` and `--report` of `fuzz` on our own Raft. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { CommandIo } from "../../src/cli/command.ts";
import { renderReport } from "../../src/cli/fuzz/formats.ts";
import { makeOwnResult, type OwnParts } from "../../src/cli/fuzz/own-reports.ts";
import { withScratchFolder } from "../../src/support/scratch.ts";
import { lockstep } from "./program.ts";

test.each(["--servers=3", "--whole-servers"])("a pass with %s is one in each report", (kind) =>
  withScratchFolder("lockstep-test-", async (cwd) => {
    const args = ["fuzz", "--runs=1", kind, "--report=junit=-", "--report=json=r.json"];
    const { exitCode, stdout } = await lockstep(args, { cwd });
    expect([exitCode, stdout]).toEqual([0, expect.stringContaining('tests="1" failures="0"')]);
    expect(JSON.parse(readFileSync(join(cwd, "r.json"), "utf8")).verdict).toBe("holds");
  }),
);

test("a failure and its replay point to the wrong step, and no report replaces the schedule", () =>
  withScratchFolder("lockstep-test-", async (cwd) => {
    const fuzz = (...args: string[]) => lockstep(["fuzz", ...args], { cwd });
    const found = await fuzz("--forget=VoteIsFree", "--json", "--report=junit=r.xml");
    const [{ scheduleFile, firstWrongStep }] = JSON.parse(found.stdout).failures;
    expect(readFileSync(join(cwd, "r.xml"), "utf8")).toContain('failures="1"');
    const clash = await fuzz("--replay", scheduleFile, `--report=json=${scheduleFile}`);
    const replayed = await fuzz("--replay", scheduleFile, "--format=github");
    expect([found.exitCode, clash.exitCode, replayed.exitCode]).toEqual([1, 2, 1]);
    expect(replayed.stdout).toMatch(new RegExp(`^::error file=.*,line=${firstWrongStep.line},`));
  }));

test("an undecided run is no pass in JUnit", () => {
  const runs: OwnParts = {
    verdict: "undecided",
    runs: 1,
    violation: null,
    document: {},
    textOf: () => "",
  };
  const io = { color: false } as CommandIo;
  expect(renderReport("junit", makeOwnResult(runs, io), io)).toContain('failures="1"');
});

test.each([
  ["--forget=LogIsUpToDate --runs=1 --servers=1 --format=github", 0, /^NOT CAUGHT: 1 run$/m],
  ["--replay=missing.json --format=json", 2, /^\{\s*"error"/],
  ["--report=junit=- --report json=-", 2, /only one report/],
  ["--exec=true --timeout=500ms", 2, /a whole number of seconds/],
])("fuzz %s", async (line, code, output) => {
  const { exitCode, stdout, stderr } = await lockstep(["fuzz", ...line.split(" ")]);
  expect([exitCode, stdout + stderr]).toEqual([code, expect.stringMatching(output)]);
});
