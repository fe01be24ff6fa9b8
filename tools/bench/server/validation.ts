import { rm } from "node:fs/promises";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { counted } from "../../../src/support/counted.ts";
import { type Bench, type Benchmark, type Figure, figure } from "../benchmark.ts";
import { medianOf, repeat } from "../measuring.ts";
import { buildLoad, drive, type Load } from "./cluster/drive.ts";
import { pauseFollowers } from "./cluster/pause-followers.ts";
import { lockstepPeer } from "./cluster/peers.ts";
import { copyExecution, measureValidation, type Validation } from "./cluster/validation.ts";

const CLIENTS = 64;
const SHORT_SECONDS = 4;
const LONG_SECONDS = 60;

/** What one run measured. */
interface Measured {
  readonly short: Validation;
  /** With repeated compaction of logs, and snapshots that are sent. */
  readonly long: Validation;
  /** As many copies of the long one as there are cores, together. */
  readonly together: Validation;
}

/**
 * Whether checking keeps up with a cluster of three processes with fsync under 64 clients. It
 * compares the rate of checking events with the rate of producing them: for a short and a long
 * execution on one thread, and for several executions on all cores. The check runs after the
 * cluster has stopped.
 */
export const validationBenchmark: Pick<Benchmark, "measure"> = {
  async measure(bench) {
    const load = await buildLoad(bench);
    return figuresOf(await repeat(bench, `${CLIENTS} clients`, () => measureOnce(bench, load)));
  },
};

async function measureOnce(bench: Bench, load: Load): Promise<Measured> {
  const { folder, seconds = LONG_SECONDS, progress } = bench;
  const common = { peer: lockstepPeer({ isTraced: true }), load, clients: CLIENTS };
  const cores = availableParallelism();
  const { inspected: short } = await drive(
    bench,
    { ...common, seconds: SHORT_SECONDS },
    (traces, underLoad) => measureValidation(traces, { seconds: underLoad }),
  );
  progress(`short, ${text(short)}`);
  const disturbed = { ...common, seconds, disturb: pauseFollowers };
  const { inspected } = await drive(bench, disturbed, async (traces, underLoad) => {
    const long = await measureValidation(traces, { seconds: underLoad });
    progress(`long, ${text(long)}`);
    const copies = join(folder, "copies");
    await copyExecution(traces, copies, cores);
    const parallel = { seconds: underLoad, executions: cores, workers: cores };
    const together = await measureValidation(copies, parallel);
    await rm(copies, { recursive: true });
    return { long, together };
  });
  progress(`${counted(cores, "execution")} at once, ${text(inspected.together)}`);
  return { short, ...inspected };
}

function text(of: Validation): string {
  return (
    `${of.events} events: ${Math.round(of.producedPerSecond)} a second produced, ` +
    `${Math.round(of.checkedPerSecond)} checked, ${Math.round(of.checkedPerCpuSecond)} a second of CPU`
  );
}

function figuresOf(runs: readonly Measured[]): readonly Figure[] {
  const median = (what: string, unit: string, value: (run: Measured) => number): Figure =>
    figure(what, medianOf(runs.map(value)), unit);
  const ratio = (what: string, value: (run: Measured) => number): Figure =>
    figure(what, medianOf(runs.map(value)), "times", { least: 1 });
  const unit = "events a second";
  const cores = availableParallelism();
  return [
    median("short, produced", unit, ({ short }) => short.producedPerSecond),
    median("short, checked on one thread", unit, ({ short }) => short.checkedPerSecond),
    ratio(
      "short, checked / produced",
      ({ short }) => short.checkedPerSecond / short.producedPerSecond,
    ),
    median("long, events", "", ({ long }) => long.events),
    median("long, logs compacted", "times", ({ long }) => long.actions.CompactLog),
    median("long, snapshots sent and taken in", "", ({ long }) => {
      return long.actions.HandleInstallSnapshotRequest;
    }),
    median("long, produced", unit, ({ long }) => long.producedPerSecond),
    median("long, checked on one thread", unit, ({ long }) => long.checkedPerSecond),
    ratio("long, checked / produced", ({ long }) => long.checkedPerSecond / long.producedPerSecond),
    median(`${cores} of the long at once, checked on ${cores} cores`, unit, ({ together }) => {
      return together.checkedPerSecond;
    }),
    ratio(`${cores} of the long at once, checked / produced by one`, ({ together, long }) => {
      return together.checkedPerSecond / long.producedPerSecond;
    }),
    median("a second of CPU, long / short", "times", ({ long, short }) => {
      return long.checkedPerCpuSecond / short.checkedPerCpuSecond;
    }),
  ];
}
