import { expect, it } from "vitest";
import {
  faultFreeParameters,
  type SimulationParameters,
} from "../../../src/fuzz/sim/parameters.ts";
import { type RunResult, runExecution } from "../../../src/fuzz/sim/run.ts";
import { nightly } from "../../nightly.ts";

/** So many clients that a leader commits thousands of commands before the state machine's next turn. */
const burst: SimulationParameters = {
  ...faultFreeParameters,
  steps: 5000,
  clients: 1500,
  keys: 1500,
  maxSessions: 1500,
  thinkTime: 0,
  patience: 2000,
  proposalDelay: 10,
  maxEntriesPerRequest: 500,
  executionDelay: 300,
  compactEvery: 100,
  readRate: 500,
  crashEvery: 1000,
  downtime: 200,
};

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

// The test above covers the same with a shorter log.
nightly("logs pass the index 65,536", { timeout: 900_000 }, () => {
  let committed = 0;
  const { violation } = runExecution({
    parameters: { ...burst, clients: 40, keys: 40, steps: 500_000 },
    seed: 1,
    trace: ({ changed }) => {
      committed = Math.max(committed, changed?.commitIndex ?? 0);
    },
  });
  expect(violation).toBe(null);
  expect(committed).toBeGreaterThan(2 ** 16);
});
