import { describe, expect, test } from "vitest";
import { makeTemporaryFolder } from "../temporary.ts";
import { MAIN, runProgram } from "./program.ts";

const folder = makeTemporaryFolder();

describe("lockstep fuzz", () => {
  test("checks every trace with TLC on request", async () => {
    const args = ["fuzz", "--engine", "both", "--runs", "3", "--servers", "3,5", "--json"];
    const { exitCode, stdout } = await runProgram(process.execPath, [MAIN, ...args], {
      cwd: folder,
    });
    expect(exitCode).toBe(0);
    const { runs, events, checked } = JSON.parse(stdout);
    expect(runs).toBe(3);
    expect(checked).toEqual({ traces: 3, events });
  });
});
