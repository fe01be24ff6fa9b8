/** The client of the chaos test in Go. The folder go/ has the tests that this file runs. */
import { readdirSync, readFileSync, utimesSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { describe, expect, test } from "vitest";
import { makeTemporaryFolder } from "../../temporary.ts";
import { has, newFolder, run, withLoggers } from "../wire/folder.ts";
import { expectEcho, WITH_ECHO } from "./echo.ts";

const home = makeTemporaryFolder();

let program: string | undefined;

/** Linking takes seconds, so all tests share one program. */
function build(): string {
  const path = join(home, "cases.test");
  const source = withLoggers("../chaos/go", "module cases\n\ngo 1.27\n");
  const { status, output } = run(`go test -c -trimpath -o ${path} .`, source);
  expect(status, output).toBe(0);
  return path;
}

function runTest(name: string, env: NodeJS.ProcessEnv = {}) {
  program ??= build();
  return run(`${program} -test.v -test.run ^${name}$`, newFolder(), env);
}

describe.runIf(has("go", "version"))("the chaos test in Go", () => {
  test("passes a correct Raft, whose runs play together in virtual time", () => {
    const { status, output } = runTest("TestRaft");
    expect(status, output).toBe(0);
    expect(output).toMatch(/PASSED: \d+ traces, certified/);
    expect(output).toMatch(/clients saw [1-9]\S* acknowledged commands, 0 reads, [1-9]\S* states/);
  });

  test.for([
    // Goroutines do not repeat a run, so any of these may show first.
    ["second vote", "VoteIsFree|OneLeaderPerTerm|voteForRival"],
    ["wrong refusal", "RefusedNeverRuns"],
    ["early answer", "KeepsAnswer|OneHistory|StateShowsCommands"],
    ["wrong state", "OneHistory"],
  ])("fails a Raft with the bug: %s", ([PLANT, rule]) => {
    // The test ends at its first red run.
    const { status, output } = runTest("TestRaft", { PLANT, LOCKSTEP_SEEDS: "1-300" });
    expect(output).toMatch(new RegExp(`^(FAILED|to do) .*\\((${rule})\\)`, "m"));
    // With two leaders, a log may be shorter than this Raft expects. Go ends with 2 after a panic.
    expect(status).toBe(/^panic: runtime error/m.test(output) ? 2 : 1);
  });

  test("gives blocking calls and writes each fault of the plan", () => {
    const { status, output } = runTest("TestCallsFollowThePlan");
    expect(output).toContain("--- PASS: TestCallsFollowThePlan");
    expect(status).toBe(0);
  });

  test("lets a Raft reply by callback, and ends each of its calls once", () => {
    const { status, output } = runTest("TestRepliesByCallback");
    expect(status, output).toBe(0);
    expect(output).toContain("--- PASS: TestRepliesByCallback");
  });

  test("names a panic in a goroutine, and goes on behind it once that name is expected", () => {
    program ??= build();
    const folder = newFolder();
    const play = (known: string) => {
      writeFileSync(join(folder, "known.txt"), known);
      return run(`${program} -test.v -test.run ^TestKnownPanic$`, folder, {
        LOCKSTEP_SEEDS: "1-3",
      });
    };
    const first = play("");
    const [name = ""] = /error_panic_the_known_bug\w*/.exec(first.output) ?? [];
    expect([first.status, name]).toEqual([2, expect.stringContaining("_in_")]);
    expect(first.output).not.toContain("plays the seed 3");
    const trace = /\S+seed-2\.ndjson/.exec(first.output)?.[0] ?? "";
    expect(readFileSync(resolve(folder, trace), "utf8")).toMatch(/the last words.*NoError/s);

    const { status, output } = play(`* ${name} # it is planted`);
    expect(status, output).toBe(0);
    expect(output).toMatch(/plays the seed 2.*plays the seed 3.*--- PASS: TestKnownPanic/s);
  });

  test("is never answered from Go's cache", () => {
    const source = withLoggers("../chaos/go", "module cases\n\ngo 1.27\n");
    // Go stores no result of a test that has read a new file, which would hide the bug.
    for (const file of readdirSync(source, { recursive: true, encoding: "utf8" }))
      utimesSync(join(source, file), 0, 0);
    const runTwice = (name: string) => {
      const command = `go test -trimpath -vet=off -run ^${name}$ .`;
      const env = { LOCKSTEP_SEEDS: "1" };
      expect(run(command, source, env).status).toBe(0);
      return run(command, source, env).output;
    };
    expect(runTwice("NoSuchTest")).toContain("(cached)");
    expect(runTwice("TestRaft")).toMatch(/^ok\s+cases\s+[\d.]+s/);
  });

  test("passes on the voters, notes, writes, unknown outcomes and errors", () =>
    expectEcho(runTest("TestEcho", WITH_ECHO)));

  test("logs what a stopped server applies, until its restart", () => {
    const traces = newFolder();
    const { output } = runTest("TestAppliesWhileItStops", { LOCKSTEP_TRACES: traces });
    const [folder = ""] = readdirSync(traces);
    const trace = readFileSync(join(traces, folder, "seed-1.ndjson"), "utf8");
    expect(trace).toContain("before the restart");
    expect(trace).not.toContain("after the restart");
    expect(output).not.toContain("had an error");
  });

  test("checks servers in other processes, which it kills", () => {
    // A busy machine may starve the run, so only the verdict of its trace is certain.
    const { output } = runTest("TestProcesses");
    expect(output).toMatch(/^PASSED: \d traces?, certified/m);
    expect(output).toMatch(/^seen: 3 servers .* restarts/m);
    expect(output).not.toContain("had an error");
  });

  test("fails if a process ends by itself", () => {
    const { status, output } = runTest("TestProcesses", { PLANT: "process" });
    expect(output).toMatch(/n\d had an error.*The process has ended before its step "stop"/s);
    expect(status).toBe(1);
  });

  test("fails if LOCKSTEP names a program that does nothing", () => {
    const LOCKSTEP = join(newFolder(), "empty.mjs");
    writeFileSync(LOCKSTEP, "");
    const { status, output } = runTest("TestRaft", { LOCKSTEP });
    expect(output).toContain("The chaos test got no run");
    expect(status).toBe(1);
  });

  test.for([
    ["TestWithoutLinks", "set Links to Ordered or Unordered"],
    ["TestUnknownOffer", 'offers is ["dance"]'],
    ["TestTakesNoStep", "has not taken all steps"],
  ] as const)("fails %s", ([name, text]) => {
    expect(runTest(name)).toMatchObject({ status: 1, output: expect.stringContaining(text) });
  });
});
