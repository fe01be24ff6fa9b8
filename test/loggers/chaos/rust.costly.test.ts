/** The client of the chaos test in Rust, with the small Raft of the folder `rust`. */
import { readdirSync, readFileSync } from "node:fs";
import { devNull } from "node:os";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { has } from "../wire/folder.ts";
import { compileCases } from "./cases-program.ts";
import { expectEcho, WITH_ECHO } from "./echo.ts";

describe.skipIf(!has("rustc"))("Rust", () => {
  const loggers = ["raft_chaos.rs", "raft_trace.rs"];
  // Without symbols, it is hardest to tell another test's panic from one of the Raft.
  const compile = "rustc --edition 2024 -C strip=symbols --test cases.rs -o cases";
  const runCase = compileCases("rust", loggers, compile);

  test.for(["unordered", "ordered", "together", "asks_first"])(
    "a correct Raft is green: %s",
    (name) => {
      const { status, output } = runCase(`--exact ${name}`);
      expect(status, output).toBe(0);
      expect(output).toMatch(/PASSED: 3 traces.*[1-9]\d* acknowledged commands.*[1-9]\d* states/s);
      expect(output.includes("the links are ordered")).toBe(name === "ordered");
    },
  );

  test("another test of the process may panic", () => {
    const { status, output } = runCase("neighbours --test-threads 2");
    expect(status, output).toBe(0);
    expect(output).toContain("2 passed");
  });

  test.for([
    ["answers_early", /KeepsAnswer.*LOCKSTEP_SEEDS=\d+ /s],
    ["wrong_option", /offers is \["tea"\]/],
  ] as const)("%s is red", ([name, report]) => {
    const { status, output } = runCase(`--exact ${name}`, { LOCKSTEP_SEEDS: "1-48" });
    expect([status, output]).toEqual([101, expect.stringMatching(report)]);
  });

  test("a program that only exits with 0 gives no pass", () => {
    const { status, output } = runCase("--exact unordered", { LOCKSTEP: devNull });
    expect([status, output]).toEqual([101, expect.stringContaining("must be the lockstep.mjs")]);
  });

  test("passes on the voters, notes, writes, unknown outcomes and errors", () =>
    expectEcho(runCase("--exact echo", WITH_ECHO)));

  test("a step that blocks ends the process with the report", () => {
    const { status, output } = runCase("--exact blocks", { LOCKSTEP_STEP_SECONDS: "1" });
    expect([status, output]).toEqual([101, expect.stringContaining("was blocked (StepEnds)")]);
  });

  test("the trace has the last line of each killed process", () => {
    const { folder, output } = runCase("--exact processes", { LOCKSTEP_SEEDS: "1" });
    const traces = join(folder, "traces", readdirSync(join(folder, "traces"))[0] ?? "");
    const count = (file: string, word: string) =>
      readFileSync(join(traces, file), "utf8").split(word).length - 1;

    expect(output).not.toContain("had an error");
    expect(count("seed-1.ndjson", '"sent"')).toBe(count("seed-1.steps", " start "));
    expect(count("seed-1.ndjson", '"restarted"')).toBe(count("seed-1.steps", " start ") - 3);
  });

  test.for(["caught_in_play", "in_thread_of_several_runs", "in_process", "reported_after_its_run"])(
    "a planted crash is red: %s",
    (name) => {
      const { status, output } = runCase(`--exact planted::${name}`);
      expect([status, output]).toEqual([
        101,
        expect.stringMatching(/planted crash.*had an error/s),
      ]);
    },
  );
});
