/** Traces of simulated executions under faults, on which the trace check is measured. */

import { faultFreeParameters, type SimulationParameters } from "../../src/fuzz/moves/parameters.ts";
import { executionHeader } from "../../src/fuzz/targets/core/execution-header.ts";
import { SeededRun } from "../../src/fuzz/targets/core/seeded-run.ts";
import type { TraceEvent, TraceHeader } from "../../src/trace/format.ts";

/** The size and kind of a set of similar traces. */
export interface Shape {
  readonly traces: number;
  readonly eventsEach: number;
  readonly servers: number;
  /** How long a client waits between requests. A longer wait gives shorter logs. */
  readonly thinkTime: number;
}

/** Leaders append no empty entries, so that logs stay short where clients seldom ask. */
const PARAMETERS: SimulationParameters = {
  ...faultFreeParameters,
  appendsNoOp: false,
  maxEntriesPerRequest: 3,
  delaySpread: 10,
  lossRate: 50,
  duplicateRate: 50,
  detourRate: 50,
  partitionEvery: 300,
  partitionLength: 100,
  persistDelay: 3,
  crashEvery: 500,
  downtime: 100,
  clients: 1,
  clockDrift: 100,
  electionTimeout: 60,
  heartbeatEvery: 20,
};

export function headerOf({ servers }: Shape, seed: number): TraceHeader {
  return executionHeader({ ...PARAMETERS, servers }, { seed, forgotten: null });
}

/**
 * Gives the events of one trace as they happen.
 * @returns the length of the longest log
 */
export function simulate(
  { eventsEach, servers, thinkTime }: Shape,
  seed: number,
  take: (event: TraceEvent) => void,
): number {
  let events = 0;
  let longestLog = 0;
  const trace = (event: TraceEvent): void => {
    if (events === eventsEach) return;
    events++;
    const [from, entries] = event.changed?.log ?? [1, []];
    longestLog = Math.max(longestLog, from - 1 + entries.length);
    take(event);
  };
  // The simulator stops a run that goes on far beyond its `steps`.
  const run = SeededRun.ofCore({
    parameters: { ...PARAMETERS, servers, thinkTime, steps: eventsEach },
    seed,
    trace,
  });
  while (events < eventsEach) {
    if (!run.step()) throw new Error(`seed ${seed} ended early: nothing was measured`);
  }
  return longestLog;
}
