import { once } from "node:events";
import { createWriteStream, type WriteStream } from "node:fs";
import { join } from "node:path";
import { setTimeout as wait } from "node:timers/promises";
import { MAX_UNDER_WAY } from "../../store/index.ts";
import { StoreClient } from "../client/index.ts";
import { type ChaosCounts, type ChaosEvent, Injector } from "./chaos/injector.ts";
import { type MemberChangeCounts, MemberChanges } from "./chaos/member-changes.ts";
import { chaosSchedule, type ScheduledFault } from "./chaos/schedule.ts";
import { Acknowledged, findDifference, type LostWrite, readDisks } from "./disk/check-disks.ts";
import { LocalCluster } from "./local-cluster.ts";
import { runBursts } from "./workload/bursts.ts";
import {
  readAll,
  Workload,
  type WorkloadClient,
  type WorkloadOptions,
} from "./workload/clients.ts";
import { History, type HistoryVerdict } from "./workload/history.ts";

export interface ClusterOptions {
  readonly servers: number;
  readonly seconds: number;
  readonly clients: number;
  readonly seed: number;
  /** The mean pause of a client between two operations. */
  readonly pauseMilliseconds: number;
  /** The folder for all files. It must be new or empty. */
  readonly folder: string;
  /** The faults. True means those of `chaosSchedule`, together with membership changes. */
  readonly chaos: boolean | readonly ScheduledFault[];
  /** The number of commands in each burst; absent or 0 for no bursts. */
  readonly burst?: number;
  /** Another program for the servers, such as one with a planted bug. */
  readonly program?: string;
  readonly onProgress: (progress: ClusterProgress) => void;
  /** Ends the run early. The part that has run is still checked. */
  readonly signal: AbortSignal;
}

export interface ClusterProgress {
  readonly seconds: number;
  readonly answered: number;
  readonly faults: number;
  readonly up: number;
}

/** The result of a run. The caller checks the traces. */
export interface ClusterResult {
  readonly traces: readonly string[];
  readonly chaos: ChaosCounts;
  /** Null if the members did not change. */
  readonly memberChanges: MemberChangeCounts | null;
  readonly history: HistoryVerdict;
  readonly historyFile: string;
  /** Writes that were acknowledged. */
  readonly acknowledged: number;
  readonly lost: LostWrite | null;
  /**
   * The difference between the state machines, also listed in `failures`; null if there is none.
   */
  readonly difference: string | null;
  /** Failures such as a server that crashed, or a cluster that never served again. */
  readonly failures: readonly string[];
  readonly clientFailures: Readonly<Record<string, number>>;
  /** The seconds after which the signal ended the run; null if it did not. */
  readonly interruptedAfter: number | null;
  readonly seconds: number;
}

/** The files for the clients' history and for the faults, in the folder of a run. */
const HISTORY = "history.jsonl";
const CHAOS = "chaos.jsonl";

/** How long a cluster may take to serve again after the faults have ended. */
const RECOVERY_MILLISECONDS = 30_000;

/** The most servers that join in a run. Each needs links to all others. */
const MAX_JOINING_SERVERS = 12;

/** The approximate duration of a change. Half of the changes need a new server. */
const SECONDS_PER_CHANGE = 2;

/** A round of faults waits until this many changes are done for each earlier round. */
const CHANGES_PER_ROUND = 2 / 3;

/** In the last seconds of a run no change begins, and the faults are ending too. */
const QUIET_SECONDS = 2;

/** In place of RECOVERY_MILLISECONDS, for a run that has already failed. */
const RECOVERY_AFTER_FAILURE_MILLISECONDS = 3000;

/**
 * Runs a cluster of local processes with clients, injects faults, and lets it recover. Then it
 * checks the clients' history and the disks. No process is left behind.
 */
export async function runCluster(options: ClusterOptions): Promise<ClusterResult> {
  const run = new Run(options);
  try {
    return await run.toEnd();
  } finally {
    await run.close();
  }
}

class Run {
  readonly #options: ClusterOptions;
  readonly #failures: string[] = [];
  readonly #acknowledged = new Acknowledged();
  readonly #historyFile: WriteStream;
  readonly #chaosFile: WriteStream;
  readonly #history: History;
  #cluster: LocalCluster | null = null;

  constructor(options: ClusterOptions) {
    this.#options = options;
    this.#historyFile = createWriteStream(join(options.folder, HISTORY));
    this.#chaosFile = createWriteStream(join(options.folder, CHAOS));
    this.#history = new History((line) => this.#historyFile.write(line));
  }

  async toEnd(): Promise<ClusterResult> {
    const { servers, folder, program, seed, seconds, signal, chaos, burst = 0 } = this.#options;
    const changesMembers = chaos === true;
    const joiningServers = Math.ceil(seconds / SECONDS_PER_CHANGE / 2);
    const cluster = await LocalCluster.start({
      servers,
      later: changesMembers ? Math.min(MAX_JOINING_SERVERS, joiningServers) : 0,
      folder,
      clusterId: `cluster-${seed}`,
      program,
      onCrash: (reason) => this.#failures.push(reason),
    });
    this.#cluster = cluster;
    await this.#untilServing(cluster, "after the start");
    const begin = performance.now();
    const onEvent = (event: ChaosEvent): void => {
      const at = Number(((performance.now() - begin) / 1000).toFixed(3));
      this.#chaosFile.write(`${JSON.stringify({ seconds: at, ...event })}\n`);
    };
    const administrator = () => storeClient(cluster, "administrator");
    const changes = changesMembers
      ? new MemberChanges({ cluster, connect: administrator, seed, onEvent })
      : null;
    const untilRecovered = async (round: number): Promise<void> => {
      const timeout = AbortSignal.any([signal, AbortSignal.timeout(RECOVERY_MILLISECONDS)]);
      await probe(cluster, "between faults", timeout);
      await changes?.untilDone(Math.floor(round * CHANGES_PER_ROUND), timeout);
    };
    const injector = new Injector({ cluster, seed, signal, untilRecovered, onEvent });
    const clients = this.#clientsOf(cluster);
    const workload = new Workload(clients);
    const progress = setInterval(() => this.#reportProgress(cluster, injector, begin), 1000);
    workload.start();
    const pause = (length: number) => wait(length * 1000, undefined, { signal }).catch(() => {});
    const quiet = new AbortController();
    const schedule = chaos === true ? chaosSchedule(seed, servers, seconds) : chaos || [];
    // Changes and bursts go on until `quiet`: after the last fault, and not before the last
    // QUIET_SECONDS of the run.
    const faults = [injector.run(schedule), pause(Math.max(0, seconds - QUIET_SECONDS))];
    await Promise.all([
      Promise.all(faults).then(() => quiet.abort()),
      changes?.run(quiet.signal),
      burst > 0 && runBursts({ ...clients, commands: burst, seconds }, quiet.signal),
      pause(seconds),
    ]);
    clearInterval(progress);
    const interruptedAfter = signal.aborted ? (performance.now() - begin) / 1000 : null;
    injector.heal();
    const serves = await this.#untilServing(cluster, "after all faults were over");
    // Otherwise `stop` would wait until each client's request has timed out.
    if (!serves) workload.abandon();
    // Why a change of the members did not finish. Null if all did, or if nobody waited for them.
    const unfinished = serves ? ((await changes?.finish(RECOVERY_MILLISECONDS)) ?? null) : null;
    if (unfinished !== null) this.#failures.push(unfinished);
    // On a busy machine, a majority serves long before the last server has started again.
    const startsUntil = performance.now() + RECOVERY_MILLISECONDS;
    const isStarting = () => cluster.servers.some(({ isUp, isReady }) => isUp && !isReady);
    while (serves && isStarting() && performance.now() < startsUntil) await wait(50);
    await workload.stop();
    await this.#readAll(cluster, workload.keys);
    // The disks are read as a starting server reads them, so no server may still run.
    await cluster.stop();
    const { voters = [] } = changes ?? {};
    // If the members never changed, all servers are voters.
    const ids = voters.length === 0 ? cluster.everybody : voters;
    const disks = await readDisks(cluster, ids, (reason) => this.#failures.push(reason));
    const difference = findDifference(disks, this.#acknowledged.highestIndex);
    const executedAfterAll = this.#acknowledged.findRejected(disks);
    this.#failures.push(...[difference, executedAfterAll].filter((one) => one !== null));
    return {
      traces: cluster.everybody.map((id) => cluster.traceFile(id)),
      chaos: injector.counts,
      memberChanges: changes?.counts ?? null,
      history: this.#history.finish(),
      historyFile: join(folder, HISTORY),
      acknowledged: this.#acknowledged.count,
      lost: this.#acknowledged.findLost(disks),
      difference,
      failures: this.#failures,
      clientFailures: Object.fromEntries(workload.failures),
      interruptedAfter,
      seconds: (performance.now() - begin) / 1000,
    };
  }

  async close(): Promise<void> {
    await this.#cluster?.close();
    for (const file of [this.#historyFile, this.#chaosFile]) {
      file.end();
      await once(file, "finish");
    }
  }

  #clientsOf(cluster: LocalCluster): WorkloadOptions {
    return {
      ...this.#options,
      connect: (name) => connectClient(cluster, name),
      history: this.#history,
      onExecuted: (operation, index) => this.#acknowledged.add(index, operation),
      onRejected: (operation) => this.#acknowledged.reject(operation),
    };
  }

  /** Waits until the cluster answers a client. Records a failure if it does not. */
  async #untilServing(cluster: LocalCluster, when: string): Promise<boolean> {
    const hasFailed = this.#failures.length > 0;
    const milliseconds = hasFailed ? RECOVERY_AFTER_FAILURE_MILLISECONDS : RECOVERY_MILLISECONDS;
    const problem = await probe(cluster, when, AbortSignal.timeout(milliseconds));
    if (problem !== null) this.#failures.push(`the cluster does not serve ${when}: ${problem}`);
    return problem === null;
  }

  /** Reads every key once more, unless the run has already failed. */
  async #readAll(cluster: LocalCluster, keys: readonly string[]): Promise<void> {
    if (this.#failures.length > 0) return;
    const client = connectClient(cluster, "reader");
    try {
      await readAll(client, keys, this.#history);
    } catch (error) {
      this.#failures.push(`the last read failed: ${String(error)}`);
    } finally {
      client.close();
    }
  }

  #reportProgress(cluster: LocalCluster, injector: Injector, begin: number): void {
    this.#options.onProgress({
      seconds: (performance.now() - begin) / 1000,
      answered: this.#history.answered,
      faults: injector.events,
      up: cluster.servers.filter(({ isReady, isPaused }) => isReady && !isPaused).length,
    });
  }
}

/** Waits for the answer to one write, until the signal aborts. Returns the problem, or null. */
async function probe(
  cluster: LocalCluster,
  when: string,
  signal: AbortSignal,
): Promise<string | null> {
  const client = connectClient(cluster, `probe ${when}`);
  const answer = client.execute({ type: "put", key: "probe", value: when }).then(
    () => null,
    (error: unknown) => (error instanceof Error ? error.message : String(error)),
  );
  const end = (signal.aborted ? Promise.resolve() : once(signal, "abort")).then(
    () => "nobody answered",
  );
  const problem = await Promise.race([answer, end]);
  client.close();
  return problem;
}

/** How long a client retries one request: longer than any fault lasts. */
const TIMEOUT_MILLISECONDS = 20_000;

/** How long it waits for one server before it asks another. */
const ATTEMPT_MILLISECONDS = 1000;

/** A client of the cluster, built on the library's StoreClient. */
export function connectClient(cluster: LocalCluster, name: string): WorkloadClient {
  const client = storeClient(cluster, name);
  return {
    execute: (operation) => client.execute(operation),
    read: async (key) => ({ status: "done", value: await client.get(key) }),
    close: () => client.close(),
  };
}

function storeClient(cluster: LocalCluster, name: string): StoreClient {
  return new StoreClient({
    servers: cluster.addresses,
    clusterId: cluster.clusterId,
    name,
    maxUnderWay: MAX_UNDER_WAY,
    timeoutMilliseconds: TIMEOUT_MILLISECONDS,
    attemptMilliseconds: ATTEMPT_MILLISECONDS,
  });
}
