import { expect, it } from "vitest";
import type { SimulationParameters } from "../../../src/fuzz/moves/parameters.ts";
import { type RunResult, runExecution } from "../../../src/fuzz/targets/core/run.ts";
import { burst } from "./long-logs.setup.ts";

/** Runs it to its end. @returns the result, and the most entries that a state machine had to execute in a turn */
function runBusy(parameters: SimulationParameters): RunResult & { readonly maxBehind: number } {
  let maxBehind = 0;
  const result = runExecution({
    parameters,
    seed: 1,
    record: (move) => {
      if (move.type === "execute") maxBehind = Math.max(maxBehind, move.entries);
    },
  });
  expect(result.violation).toBe(null);
  return { ...result, maxBehind };
}

it("nothing is lost where execution is thousands of commands behind, with reads, snapshots and crashes meanwhile", () => {
  const { maxBehind, actions, faults } = runBusy(burst);
  expect(maxBehind).toBeGreaterThan(1000);
  expect(actions.ClientRequest).toBeGreaterThan(4000);
  for (const count of [actions.AnswerRead, actions.CompactLog, faults.crash]) {
    expect(count).toBeGreaterThan(1);
  }
});
