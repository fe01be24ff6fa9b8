import { type Bench, sized } from "../../benchmark.ts";
import { runForResult } from "../../measuring.ts";
import { buildGoProgram } from "./peer-programs.ts";
import type { Peer } from "./peers.ts";
import { Cluster } from "./processes.ts";

/** What the load measured. */
export interface LoadResult {
  readonly perSecond: number;
  readonly p50Milliseconds: number;
  readonly p99Milliseconds: number;
}

/** Puts a cluster under load. The warm-up comes first, and is not counted. */
export type Load = (
  cluster: Cluster,
  extent: { readonly clients: number; readonly seconds: number; readonly warmup?: number },
) => Promise<LoadResult>;

/** Builds the program of the load. */
export async function buildLoad({ folder, progress }: Bench): Promise<Load> {
  progress("building the load (Go)");
  const program = await buildGoProgram("load", folder);
  return async ({ peer, servers }, { clients, seconds, warmup = 0 }) => {
    const addresses = Object.values(servers).join(",");
    const args = ["-peer", peer.load, "-addresses", addresses, "-clients", `${clients}`];
    const times = ["-warmup", `${warmup}s`, "-length", `${seconds}s`];
    const result = await runForResult<LoadResult>(program, [...args, ...times]);
    progress(
      `${peer.name}: ${Math.round(result.perSecond)} commits a second, ` +
        `p50 ${result.p50Milliseconds} ms, p99 ${result.p99Milliseconds} ms`,
    );
    return result;
  };
}

interface DriveOptions {
  readonly peer: Peer;
  readonly load: Load;
  readonly clients: number;
  readonly seconds: number;
  /** Disturbs the cluster while it is under load. The benchmark waits for it to finish. */
  readonly disturb?: (cluster: Cluster, seconds: number) => Promise<void>;
}

/**
 * Node compiles code while it runs it. On two cores, with 256 clients, three servers made 23,000
 * commits in the first second under load, 26,000 in the third and 31,000 in the seventh. The Go
 * programs get the same warm-up.
 */
const WARMUP_SECONDS = 6;

/**
 * Starts a fresh cluster, measures it under the load, and stops it.
 *
 * @param inspect examines the cluster's folder, given the seconds under load
 * @returns what the load measured, and the result of `inspect`
 * @throws EnvironmentError if the folder is in memory
 */
export async function drive<Inspected>(
  bench: Bench,
  { peer, load, clients, seconds, disturb }: DriveOptions,
  inspect: (folder: string, seconds: number) => Promise<Inspected>,
): Promise<LoadResult & { readonly inspected: Inspected }> {
  const cluster = await Cluster.of(peer, bench);
  // Each server warns of the others while they start and stop.
  cluster.stderr = "onFailure";
  cluster.startAll();
  const warmup = sized(bench, WARMUP_SECONDS);
  const secondsUnderLoad = warmup + seconds;
  const [result] = await Promise.all([
    load(cluster, { clients, seconds, warmup }),
    disturb?.(cluster, secondsUnderLoad),
  ]);
  await cluster.stop("SIGTERM");
  const inspected = await inspect(cluster.folder, secondsUnderLoad);
  await cluster.close();
  return { ...result, inspected };
}
