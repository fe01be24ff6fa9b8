/** What command.costly.test.ts and its long cases share. */
import { expect } from "vitest";
import { lockstepAgain } from "../../cli/program.ts";

export async function expectPassed(seed: number, runs: number): Promise<void> {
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
