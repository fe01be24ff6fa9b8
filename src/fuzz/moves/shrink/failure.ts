/** What the shrinker needs of a failure, in our own core or in another Raft. */

import type { Plan } from "../planner.ts";
import type { Schedule } from "../schedule.ts";
import type { Made, Script } from "./script.ts";

/** One run that was made to see whether it fails. */
export interface Trial {
  /** Repeats the run. It has only the moves that were made. */
  readonly schedule: Schedule;
  readonly records: readonly Made[];
  /** Whether it fails in the same way as the failure. That is taken for the same bug. */
  readonly failsAlike: boolean;
  /** Whether progress is checked after the moves. */
  readonly waitsForProgress: boolean;
  /** Whether the run has gone on after the move that fails. */
  readonly hasLaterMoves?: boolean;
  /** False if it failed only because progress had less time than usual. */
  readonly isCertain: boolean;
  /** About the CPU time, in tenths of a millisecond. It is counted, so a seed gives one result. */
  readonly cost: number;
}

/** How much time progress gets in a trial. A short time saves much work, but may fail by chance. */
export const PATIENCES = ["little", "some", "full"] as const;
export type Patience = (typeof PATIENCES)[number];

/** A failed run, and the means to make others that may fail alike. */
export interface Failure {
  readonly found: Trial;
  /** A smaller cluster could fail for another reason. */
  readonly minServers: number;
  /** Whether the seed of a schedule chooses settings of the Raft. */
  readonly hasSettings: boolean;
  /** True ends the shrinking, with the best run so far. */
  isOutOfTime?(): boolean;
  /** Runs a script in place of the moves of a schedule. */
  play(schedule: Schedule, script: Script, patience: Patience): Promise<Trial>;
  /** Makes a new run with random faults. */
  explore(plan: Plan, patience: Patience): Promise<Trial>;
}
