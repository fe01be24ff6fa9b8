/** The client of the chaos test in C++, with the small Raft of the folder `cpp`. */
import { devNull } from "node:os";
import { describe, expect, test } from "vitest";
import { has } from "../wire/folder.ts";
import { compileCases } from "./cases-program.ts";
import { expectEcho, WITH_ECHO } from "./echo.ts";

describe.skipIf(!has("g++"))("C++", () => {
  const compile = "g++ -std=c++23 -Wall -Wextra -Werror -pthread cases.cpp -o cases";
  const runCase = compileCases("cpp", ["raft_chaos.hpp"], compile);

  test.for(["unordered", "ordered", "together", "processes"])(
    "a correct Raft is green: %s",
    (name) => {
      const { status, output } = runCase(name);
      expect(status, output).toBe(0);
      expect(output).toMatch(/PASSED: 3 traces.*[1-9]\d* acknowledged commands, [1-9]\d* reads/s);
      expect(output.includes("the links are ordered")).toBe(name === "ordered");
    },
  );

  test.for([
    ["forgets-its-vote", /VoteIsFree.*LOCKSTEP_SEEDS=\d+ /s],
    ["reads-locally", /ReadIsFresh/],
    ["process-exits", /n\d had an error.*The process has ended before its step "stop"/s],
    ["reports", /planted crash.*had an error/s],
    ["wrong-option", /offers is \["tea"\]/],
  ] as const)("%s is red", ([name, report]) => {
    const { status, output } = runCase(name, { LOCKSTEP_SEEDS: "1-48" });
    expect([status, output]).toEqual([1, expect.stringMatching(report)]);
  });

  test("a program that only exits with 0 gives no pass", () => {
    const { status, output } = runCase("unordered", { LOCKSTEP: devNull });
    expect([status, output]).toEqual([1, expect.stringContaining("must be the lockstep.mjs")]);
  });

  test("passes on the voters, notes, writes, unknown outcomes and errors", () =>
    expectEcho(runCase("echo", WITH_ECHO)));

  test("a step that blocks ends the process with the report", () => {
    const { status, output } = runCase("blocks", { LOCKSTEP_STEP_SECONDS: "1" });
    expect([status, output]).toEqual([1, expect.stringContaining("was blocked (StepEnds)")]);
  });

  test("a call may fail, be late or be repeated, and gets only its own reply", () => {
    const { output } = runCase("calls", { LOCKSTEP_SEEDS: "1-12" });
    const words = ["answered", "failed", "late", "repeated", "a foreign reply"];
    const lines = output.split("\n");
    expect(words.filter((word) => lines.includes(word))).toEqual(words.slice(0, -1));
  });

  test.for([
    ["ordered-async-calls", ["answered", "failed", "all ended"]],
    ["async-calls", ["answered", "failed", "all ended", "overtaken"]],
  ] as const)("a server may reply by callback, and each call ends once: %s", ([name, seen]) => {
    const lines = runCase(name).output.split("\n");
    const words = ["answered", "failed", "all ended", "overtaken", "a foreign reply", "miscounted"];
    expect(words.filter((word) => lines.includes(word))).toEqual(seen);
  });
});
