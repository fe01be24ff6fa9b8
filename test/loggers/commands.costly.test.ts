import { spawnSync } from "node:child_process";
import { cpSync, readdirSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { describe, expect, test } from "vitest";
import { lockstepAgain } from "../cli/program.ts";
import { makeTemporaryFolder } from "../temporary.ts";

const folder = makeTemporaryFolder();

/** The exit codes that a trace may get, by the first word of its name. */
const EXIT_CODES: Readonly<Record<string, readonly number[]>> = {
  passes: [0],
  fails: [1],
  rejected: [2],
  caught: [1, 2],
};

/** Runs a program of cases/commands, which has assertions of its own, and checks its traces. */
async function expectVerdicts(program: string, script: string, atLeast: number): Promise<void> {
  const home = join(folder, script);
  for (const source of ["cases/commands", "../../loggers"])
    cpSync(resolve(import.meta.dirname, source), home, { recursive: true });
  const args = program === "go" ? ["run", "-trimpath", script] : [script];
  if (program === "go") {
    cpSync(join(home, "rafttrace.go"), join(home, "rafttrace/rafttrace.go"));
    writeFileSync(join(home, "go.mod"), "module example.test/run\n\ngo 1.27\n");
  }
  const { status, stderr } = spawnSync(program, args, { cwd: home, encoding: "utf8" });
  expect(status, stderr).toBe(0);
  const traces = readdirSync(home).filter((file) => file.endsWith(".ndjson"));
  expect(traces.length).toBeGreaterThanOrEqual(atLeast);
  for (const trace of traces) {
    const file = join(home, trace);
    const { exitCode, stdout } = await lockstepAgain(["check", "--engine", "compiled", file]);
    expect.soft(EXIT_CODES[trace.split("-")[0] ?? ""], `${trace}: ${stdout}`).toContain(exitCode);
  }
}

describe.for([
  ["Python", "python3", "py"],
  ["JavaScript", process.execPath, "mjs"],
] as const)("the logger for %s", ([, program, ending]) => {
  const define = test.runIf(spawnSync(program, ["--version"]).status === 0);

  define("logs no two different commands alike", () =>
    expectVerdicts(program, `pairs.${ending}`, 60),
  );

  define("shows a changed log, and accepts what a wire format makes of a command", () =>
    expectVerdicts(program, `logs.${ending}`, 19),
  );
});

test.runIf(spawnSync("go", ["version"]).status === 0)(
  "the logger for Go logs an empty value as gob decodes it",
  () => expectVerdicts("go", "empty.go", 10),
);
