import { setTimeout as wait } from "node:timers/promises";
import { Random } from "../../../support/random.ts";
import { losePower } from "../disk/lose-power.ts";
import type { LocalCluster } from "../local-cluster.ts";
import type { Condition } from "../network/network.ts";
import type { ServerProcess } from "../processes/server-process.ts";
import {
  type DiskFault,
  type Fault,
  roundOf,
  type ScheduledFault,
  type Target,
} from "./schedule.ts";

export interface InjectorOptions {
  readonly seed: number;
  readonly cluster: LocalCluster;
  /** Ends all faults early. */
  readonly signal: AbortSignal;
  /** Resolves when the cluster has recovered from the faults so far. `round` is the next round. */
  untilRecovered(round: number): Promise<void>;
  /** Called for each fault when it begins and when it ends. */
  onEvent(event: ChaosEvent): void;
}

/** The beginning or the end of a fault. */
export interface ChaosEvent {
  readonly what: string;
  readonly servers: readonly string[];
  readonly detail?: string;
}

/** How often each fault was injected. */
export interface ChaosCounts {
  kills: number;
  /** The kills that also lost unflushed data. */
  powerLosses: number;
  /** The bytes that these power losses erased. */
  bytesLost: number;
  pauses: number;
  partitions: number;
  oneWayPartitions: number;
  delays: number;
  cuts: number;
  diskFailures: number;
}

/** The counts before the first fault. */
export function noChaos(): ChaosCounts {
  return {
    kills: 0,
    powerLosses: 0,
    bytesLost: 0,
    pauses: 0,
    partitions: 0,
    oneWayPartitions: 0,
    delays: 0,
    cuts: 0,
    diskFailures: 0,
  };
}

type Disturbance = Extract<Fault, { readonly kind: "partition" | "oneWay" | "delay" }>;

/** Injects faults into a running cluster, and ends them. */
export class Injector {
  readonly counts = noChaos();
  readonly #options: InjectorOptions;
  readonly #random: Random;
  /** The network conditions of each current fault. */
  readonly #conditions = new Set<readonly Condition[]>();
  /** Servers that are down by a fault which will start them again. */
  readonly #down = new Set<ServerProcess>();

  constructor(options: InjectorOptions) {
    this.#options = options;
    this.#random = new Random(options.seed ^ 0x5eed);
  }

  /**
   * Runs the schedule, and resolves when the last fault is over. Each round waits until the cluster
   * has recovered from the previous one. So a slow machine gets the same faults at the same
   * intervals, only later.
   */
  async run(schedule: readonly ScheduledFault[]): Promise<void> {
    let begin = performance.now();
    let round = 0;
    const running: Promise<void>[] = [];
    for (const scheduled of schedule) {
      if (roundOf(scheduled) > round) {
        round = roundOf(scheduled);
        await this.#options.untilRecovered(round);
      }
      const delay = begin + scheduled.at - performance.now();
      // A late fault moves all later ones by as much.
      if (delay < 0) begin -= delay;
      await this.#wait(Math.max(0, delay));
      if (this.#options.signal.aborted) break;
      running.push(this.#inject(scheduled));
    }
    await Promise.all(running);
  }

  /** Ends all faults: all servers run, and the network delivers everything. */
  heal(): void {
    this.#conditions.clear();
    this.#options.cluster.network.set([]);
    for (const server of this.#options.cluster.servers) {
      server.resume();
      server.start();
    }
  }

  #wait(milliseconds: number): Promise<void> {
    return wait(milliseconds, undefined, { signal: this.#options.signal }).catch(() => {});
  }

  async #inject({ fault, milliseconds }: ScheduledFault): Promise<void> {
    switch (fault.kind) {
      case "kill":
      case "powerLoss":
        return await this.#crash(this.#serversOf(fault.targets), fault.kind, milliseconds);
      case "pause":
        return await this.#pause(this.#serverOf(fault.target), milliseconds);
      case "partition":
      case "oneWay":
      case "delay":
        return await this.#disturb(fault, milliseconds);
      case "cut":
        return this.#cut(this.#serverOf(fault.target));
      case "disk":
        return await this.#failDisk(this.#serverOf(fault.target), fault.failure, milliseconds);
    }
  }

  async #crash(
    targets: readonly ServerProcess[],
    kind: "kill" | "powerLoss",
    milliseconds: number,
  ): Promise<void> {
    const affected = targets.filter((server) => server.isUp && !this.#down.has(server));
    if (affected.length === 0) return;
    // Marked before the first `await`, so that no other crash or disk fault takes these servers.
    for (const server of affected) this.#down.add(server);
    await Promise.all(affected.map((server) => server.kill()));
    this.counts.kills += affected.length;
    let detail = "kill -9";
    if (kind === "powerLoss") {
      this.counts.powerLosses += affected.length;
      // `losePower` rewrites the files, so the processes must have ended.
      const lost = affected.map(({ id }) =>
        losePower(this.#options.cluster.notesFolder(id), this.#random),
      );
      const bytes = lost.reduce((sum, one) => sum + one, 0);
      this.counts.bytesLost += bytes;
      detail = `kill -9 and loss of power, ${bytes} bytes lost`;
    }
    this.#report("crash", affected, detail);
    await this.#wait(milliseconds);
    for (const server of affected) {
      this.#down.delete(server);
      server.start();
    }
    this.#report("start", affected);
  }

  async #pause(server: ServerProcess, milliseconds: number): Promise<void> {
    if (!server.isUp || server.isPaused) return;
    server.pause();
    this.counts.pauses++;
    this.#report("pause", [server]);
    await this.#wait(milliseconds);
    server.resume();
    this.#report("resume", [server]);
  }

  async #disturb(fault: Disturbance, milliseconds: number): Promise<void> {
    const affected = this.#serversOf(fault.kind === "partition" ? fault.side : [fault.target]);
    const conditions = this.#conditionsOf(fault, affected);
    this.#conditions.add(conditions);
    this.#imposeConditions();
    const detail = this.#countDisturbance(fault);
    this.#report(fault.kind, affected, detail);
    await this.#wait(milliseconds);
    // `heal` may have ended it already.
    if (!this.#conditions.delete(conditions)) return;
    this.#imposeConditions();
    this.#report(`${fault.kind} over`, affected);
  }

  #countDisturbance(fault: Disturbance) {
    switch (fault.kind) {
      case "partition":
        this.counts.partitions++;
        return "nothing passes between them and the others";
      case "oneWay":
        this.counts.oneWayPartitions++;
        return fault.direction === "deaf" ? "nothing reaches it" : "nothing of it reaches others";
      case "delay":
        this.counts.delays++;
        return `${fault.by} ms each way`;
    }
  }

  #conditionsOf(fault: Disturbance, affected: readonly ServerProcess[]): readonly Condition[] {
    const side = affected.map(({ id }) => id);
    const others = this.#options.cluster.network.servers.filter((id) => !side.includes(id));
    const pairs = side.flatMap((one) => others.map((other) => [one, other] as const));
    const isHeld = fault.kind !== "delay";
    const delayMilliseconds = fault.kind === "delay" ? fault.by : 0;
    const out = pairs.map(([from, to]) => ({ from, to, isHeld, delayMilliseconds }));
    const back = pairs.map(([to, from]) => ({ from, to, isHeld, delayMilliseconds }));
    if (fault.kind !== "oneWay") return [...out, ...back];
    return fault.direction === "mute" ? out : back;
  }

  #imposeConditions(): void {
    this.#options.cluster.network.set([...this.#conditions.values()].flat());
  }

  #cut(server: ServerProcess): void {
    const { network } = this.#options.cluster;
    for (const other of network.servers) {
      if (other !== server.id) network.cut(server.id, other);
    }
    this.counts.cuts++;
    this.#report("cut", [server], "its connections were ended");
  }

  /** Afterwards the server is killed, unless it has ended, and restarts with a good disk. */
  async #failDisk(server: ServerProcess, fault: DiskFault, milliseconds: number): Promise<void> {
    if (!server.isUp || !server.isReady || this.#down.has(server)) return;
    // "fsyncThenStart" has three phases: a failing disk, a good one, and the downtime after a power
    // loss.
    const part = fault === "fsyncThenStart" ? milliseconds / 3 : milliseconds;
    this.#down.add(server);
    server.failDisk(fault === "full" ? "full" : "fsync");
    this.counts.diskFailures++;
    this.#report("disk", [server], fault === "full" ? "it is full" : "its fsync fails");
    await this.#wait(part);
    await server.kill();
    // The data of the failed fsync is lost (the "fsyncgate" of 2018).
    if (fault === "fsyncThenPowerLoss") {
      losePower(this.#options.cluster.notesFolder(server.id), this.#random);
    }
    this.#down.delete(server);
    server.start();
    this.#report("start", [server], "with a good disk");
    if (fault !== "fsyncThenStart") return;
    for (let waited = 0; waited < 2000 && !server.isReady; waited += 20) await this.#wait(20);
    await this.#wait(part);
    await this.#crash([server], "powerLoss", part);
  }

  #serversOf(targets: readonly Target[]): readonly ServerProcess[] {
    return [...new Set(targets.map((target) => this.#serverOf(target)))];
  }

  /** Resolves a target. "leader" is the running leader of the highest term, or else any that runs. */
  #serverOf(target: Target): ServerProcess {
    const servers = this.#options.cluster.servers;
    const named = typeof target === "number" ? servers[target] : leaderOf(servers);
    const running = servers.filter((server) => !this.#down.has(server));
    return named ?? this.#random.pick(running.length > 0 ? running : servers);
  }

  /** The number of faults that were injected. */
  get events(): number {
    const { kills, pauses, partitions, oneWayPartitions, delays, cuts, diskFailures } = this.counts;
    return kills + pauses + partitions + oneWayPartitions + delays + cuts + diskFailures;
  }

  #report(what: string, servers: readonly ServerProcess[], detail?: string): void {
    const ids = servers.map(({ id }) => id);
    this.#options.onEvent({ what, servers: ids, ...(detail === undefined ? {} : { detail }) });
  }
}

function leaderOf(servers: readonly ServerProcess[]): ServerProcess | undefined {
  const leaders = servers.filter(({ leadsTerm }) => leadsTerm !== null);
  return leaders.sort((a, b) => (b.leadsTerm ?? 0) - (a.leadsTerm ?? 0))[0];
}
