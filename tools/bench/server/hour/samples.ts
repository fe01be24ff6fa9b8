import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";

/**
 * One server's resource use at one moment. It is a row of the CSV file, with a column for each
 * field.
 */
export interface Sample {
  /** Since the load began. */
  readonly seconds: number;
  readonly server: string;
  /** The commands that were answered by then. */
  readonly executed: number;
  /** Resident memory. */
  readonly rssBytes: number;
  /** What V8 has reserved for its heap. */
  readonly heapTotalBytes: number;
  readonly externalBytes: number;
  readonly arrayBufferBytes: number;
  /** What the last full collection left, in the heap and outside it; 0 before the first. */
  readonly aliveBytes: number;
  readonly fullCollections: number;
  /** All files of its folder. */
  readonly diskBytes: number;
  /** The entries of its log that no snapshot has replaced. */
  readonly logEntries: number;
}

/** The numeric fields of a sample. */
export type Column = Exclude<keyof Sample, "server">;

/** The largest value in a column. */
export function maximum(samples: readonly Sample[], column: Column): number {
  return Math.max(...samples.map((sample) => sample[column]));
}

/** Samples a server, from its metrics and the files of its folder. */
export async function takeSample(
  at: Pick<Sample, "seconds" | "server" | "executed">,
  httpAddress: string,
  folder: string,
): Promise<Sample> {
  const response = await fetch(`http://${httpAddress}/metrics`);
  const text = await response.text();
  const metric = (name: string): number => {
    const [, value] = new RegExp(`^lockstep_${name} (\\S+)$`, "m").exec(text) ?? [];
    if (value === undefined) throw new Error(`the server has no metric lockstep_${name}`);
    return Number(value);
  };
  return {
    ...at,
    rssBytes: metric("memory_bytes"),
    heapTotalBytes: metric("heap_total_bytes"),
    externalBytes: metric("external_bytes"),
    arrayBufferBytes: metric("array_buffer_bytes"),
    aliveBytes: metric("heap_alive_bytes") + metric("external_alive_bytes"),
    fullCollections: metric("full_collections_total"),
    diskBytes: bytesUnder(folder),
    logEntries: metric("last_index") - metric("snapshot_index"),
  };
}

/** A file that is deleted meanwhile counts as empty. */
function bytesUnder(folder: string): number {
  const names = readdirSync(folder, { recursive: true, encoding: "utf8" });
  return names.reduce((sum, name) => {
    const stats = statSync(join(folder, name), { throwIfNoEntry: false });
    return sum + (stats?.isFile() === true ? stats.size : 0);
  }, 0);
}

/** How much a column grows in an hour, by a least-squares line. */
export function growthPerHour(samples: readonly Sample[], column: Column): number {
  const mean = (of: (sample: Sample) => number): number =>
    samples.reduce((sum, sample) => sum + of(sample), 0) / samples.length;
  const seconds = mean((sample) => sample.seconds);
  const middle = mean((sample) => sample[column]);
  const covariance = mean((sample) => (sample.seconds - seconds) * (sample[column] - middle));
  const variance = mean((sample) => (sample.seconds - seconds) ** 2);
  return (3600 * covariance) / variance;
}
