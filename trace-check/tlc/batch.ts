import type { PreparedTrace } from "./prepare.ts";

/** Traces that one run of an engine takes together. */
export interface Batch extends Cluster {
  /** The places of the traces in what the batches were made of. */
  readonly places: readonly number[];
  readonly traces: readonly PreparedTrace[];
}

/** What one run may hold at most; a single trace that is larger has a run of its own. */
export interface BatchLimits {
  readonly events: number;
  readonly bytes: number;
}

/**
 * Groups traces by their clusters, and cuts the groups to the limits: what a run needs of memory is
 * bounded by the batch and not by the number of traces.
 */
export function batches(traces: readonly PreparedTrace[], limits: BatchLimits): readonly Batch[] {
  const parts: (Cluster & { places: number[]; traces: PreparedTrace[] })[] = [];
  let events = 0;
  let bytes = 0;
  for (const [place, trace] of [...traces.entries()].sort(([, a], [, b]) => byCluster(a, b))) {
    events += trace.events.length;
    bytes += trace.bytes;
    const isFull = events > limits.events || bytes > limits.bytes;
    let part = parts.at(-1);
    if (part === undefined || isFull || byCluster(part, trace) !== 0) {
      const { clusterSize, membersChange } = trace;
      part = { clusterSize, membersChange, places: [], traces: [] };
      parts.push(part);
      events = trace.events.length;
      bytes = trace.bytes;
    }
    part.places.push(place);
    part.traces.push(trace);
  }
  return parts;
}

/** What a run has one of: TLC's constants. */
type Cluster = Pick<PreparedTrace, "clusterSize" | "membersChange">;

function byCluster(a: Cluster, b: Cluster): number {
  return a.clusterSize - b.clusterSize || Number(a.membersChange) - Number(b.membersChange);
}
