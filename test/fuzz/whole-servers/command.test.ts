import { expect, test } from "vitest";
import { lockstepAgain } from "../../cli/program.ts";
import { nightly } from "../../nightly.ts";

async function expectPassed(seed: number, runs: number): Promise<void> {
  const args = ["fuzz", "--whole-servers", "--seed", `${seed}`, "--runs", `${runs}`, "--json"];
  const { exitCode, stdout } = await lockstepAgain(args);
  const summary = JSON.parse(stdout);
  expect(summary).toMatchObject({ verdict: "holds", runs, failure: null });
  expect(summary.answered).toBeGreaterThan(20 * runs);
  expect(summary.checkedEvents).toBeGreaterThan(0);
  const faults = Object.keys(summary.faults);
  expect(faults.filter((fault) => fault.startsWith("damage"))).not.toEqual([]);
  for (const hardCase of ["a restart takes steps back", "an entry changes the members"]) {
    expect(summary.hardCases[hardCase]).toBeGreaterThan(0);
  }
  expect(exitCode).toBe(0);
}

test("a few runs of whole servers pass, and their traces are checked", () => expectPassed(6, 3));

/** A part takes about ten minutes on one core. Its runs have consecutive seeds. */
const RUNS_PER_PART = 500;
const PARTS = [0, 1, 2, 3].map((part) => [part * RUNS_PER_PART + 1, (part + 1) * RUNS_PER_PART]);

nightly.each(PARTS)("whole servers hold with the seeds %i to %i", { timeout: 3_600_000 }, (first) =>
  expectPassed(first, RUNS_PER_PART),
);
