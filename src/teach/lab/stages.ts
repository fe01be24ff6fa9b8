/**
 * The stages of the lab. Every move is checked, so a scenario states only the progress that it
 * expects.
 */
import type { SimulationParameters } from "../../fuzz/moves/parameters.ts";
import { CLIENT_NUMBERS } from "./clients.ts";
import { ELECTIONS } from "./scenarios/elections.ts";
import { FIGURE_8 } from "./scenarios/figure-8.ts";
import { KEY_VALUE } from "./scenarios/key-value.ts";
import { READS } from "./scenarios/reads.ts";
import { REPLICATION } from "./scenarios/replication.ts";
import { RESTARTS } from "./scenarios/restarts.ts";
import { SNAPSHOT_EDGES } from "./scenarios/snapshot-edges.ts";
import { SNAPSHOTS } from "./scenarios/snapshots.ts";
import type { Scenario } from "./script.ts";

export interface Stage {
  readonly name: string;
  /** The title of a lesson of the explorer. */
  readonly lesson: string;
  readonly scenarios: readonly Scenario[];
  /** Its random runs, unless the user asks for another number. Later stages try its rules again. */
  readonly runs: number;
  /** What is fixed in its random runs. */
  readonly parameters: Partial<SimulationParameters>;
  /** What its clients send besides or instead of plain commands. */
  readonly clients?: "key-value" | "reads";
}

const NO_CRASHES = { crashEvery: 0, downForGood: 0, compactEvery: 0 };

/** The stages of a folder that names none. Its skeleton has no files for the later stages. */
export const RAFT_STAGES: readonly Stage[] = [
  {
    name: "elections",
    lesson: "An election",
    scenarios: ELECTIONS,
    runs: 10,
    parameters: { ...NO_CRASHES, clients: 0, steps: 150 },
  },
  {
    name: "replication",
    lesson: "Replication and commitment",
    scenarios: REPLICATION,
    runs: 20,
    parameters: NO_CRASHES,
  },
  {
    name: "restarts",
    lesson: "A restart that must remember its vote",
    scenarios: RESTARTS,
    runs: 15,
    parameters: { compactEvery: 0 },
  },
  {
    name: "figure-8",
    lesson: "Figure 8, with the rule",
    scenarios: FIGURE_8,
    runs: 15,
    parameters: { compactEvery: 0 },
  },
  {
    name: "snapshots",
    lesson: "Snapshots",
    scenarios: [...SNAPSHOTS, ...SNAPSHOT_EDGES],
    runs: 30,
    parameters: {},
  },
];

export const STAGES: readonly Stage[] = [
  ...RAFT_STAGES,
  {
    name: "key-value",
    lesson: "A retry that is executed once",
    scenarios: KEY_VALUE,
    runs: 20,
    parameters: { clients: CLIENT_NUMBERS },
    clients: "key-value",
  },
  {
    name: "reads",
    lesson: "Reads that are never stale",
    scenarios: READS,
    runs: 20,
    parameters: {},
    clients: "reads",
  },
];
