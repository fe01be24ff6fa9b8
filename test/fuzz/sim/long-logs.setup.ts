import {
  faultFreeParameters,
  type SimulationParameters,
} from "../../../src/fuzz/moves/parameters.ts";

/** So many clients that a leader commits thousands of commands before the state machine's next turn. */
export const burst: SimulationParameters = {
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
