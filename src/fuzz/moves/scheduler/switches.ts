/**
 * Which kinds of faults the scheduler may choose. It has no time, so it needs no intervals. But a
 * schedule file stores the parameters of runs in virtual time, and only this file converts them.
 */

import type { SimulationParameters } from "../parameters.ts";

export interface FaultSwitches {
  readonly hasCrashes: boolean;
  readonly hasPartitions: boolean;
  readonly hasTransfers: boolean;
  readonly hasMemberChanges: boolean;
}

/** The switches as a schedule stores them: 0 is off, and any other interval is on. */
export type StoredSwitches = Pick<
  SimulationParameters,
  "crashEvery" | "partitionEvery" | "handoverEvery" | "changeEvery"
>;

/** The switches in the parameters of a schedule. */
export function switchesIn(stored: StoredSwitches): FaultSwitches {
  return {
    hasCrashes: stored.crashEvery > 0,
    hasPartitions: stored.partitionEvery > 0,
    hasTransfers: stored.handoverEvery > 0,
    hasMemberChanges: stored.changeEvery > 0,
  };
}

/** The parameters that store these switches. */
export function storedSwitches(switches: FaultSwitches): StoredSwitches {
  return {
    crashEvery: Number(switches.hasCrashes),
    partitionEvery: Number(switches.hasPartitions),
    handoverEvery: Number(switches.hasTransfers),
    changeEvery: Number(switches.hasMemberChanges),
  };
}
