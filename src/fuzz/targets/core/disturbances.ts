import type { Random } from "../../../support/random.ts";
import type { FaultCounts } from "../../moves/faults.ts";
import type { Move } from "../../moves/move.ts";
import type { SimulationParameters } from "../../moves/parameters.ts";
import type { Crashes } from "./crashes.ts";
import type { EventQueue } from "./event-queue.ts";
import type { ScheduledEvent } from "./scheduled-event.ts";
import type { Timers } from "./timers.ts";
import type { Transport } from "./transport.ts";
import type { World } from "./world.ts";

/** A fault or an operator's request that recurs at random intervals. */
export type Disturbance = "crash" | "partition" | "clockJump" | "change" | "handover";

export interface DisturbancesOptions {
  readonly parameters: SimulationParameters;
  readonly random: Random;
  readonly world: World;
  readonly faults: FaultCounts;
  readonly queue: EventQueue<ScheduledEvent>;
  readonly transport: Transport;
  readonly timers: Timers;
  readonly crashes: Crashes;
  /** Makes a move. @returns whether it applied */
  makeMove(move: Move): boolean;
  /** Whether a server's next step waits for a group, or for a crash. */
  holdsSteps(serverIndex: number): boolean;
  /** Call it after a server has taken a step. */
  afterStep(serverIndex: number, held: boolean): void;
}

/**
 * Schedules crashes, partitions, clock jumps, changes of members and transfers, until the faults
 * heal.
 */
export class Disturbances {
  readonly #options: DisturbancesOptions;
  readonly #every: Readonly<Record<Disturbance, number>>;
  #isHealed = false;

  constructor(options: DisturbancesOptions) {
    this.#options = options;
    const { parameters } = options;
    this.#every = {
      crash: parameters.crashEvery,
      partition: parameters.servers > 1 ? parameters.partitionEvery : 0,
      clockJump: parameters.clockJumpEvery,
      change: parameters.changeEvery,
      handover: parameters.servers > 1 ? parameters.handoverEvery : 0,
    };
    for (const type of ["crash", "partition", "clockJump", "change", "handover"] as const) {
      this.#plan(type);
    }
  }

  heal(): void {
    this.#isHealed = true;
  }

  trigger(type: Disturbance): void {
    if (this.#isHealed) return;
    this.#plan(type);
    const { world, timers, crashes } = this.#options;
    switch (type) {
      case "crash":
        crashes.crashNowOrInNextStep(this.#chooseVictim());
        break;
      case "partition":
        this.#partition();
        break;
      case "clockJump": {
        const serverIndex = this.#chooseVictim();
        if (world.hosts[serverIndex]?.server !== null) timers.jump(serverIndex);
        break;
      }
      case "change":
        this.#changeMembers();
        break;
      case "handover":
        this.#handOver();
        break;
    }
  }

  #plan(type: Disturbance): void {
    const { random, queue } = this.#options;
    const every = this.#every[type];
    if (every > 0) queue.schedule(1 + random.below(2 * every), { type });
  }

  /** Half of the faults hit a leader, because those faults reveal the most. */
  #chooseVictim(): number {
    const { parameters, random } = this.#options;
    const leaders = this.#leaders;
    if (leaders.length > 0 && random.happens(500)) return random.pick(leaders).serverIndex;
    return random.below(parameters.servers);
  }

  get #leaders() {
    return this.#options.world.hosts.filter((host) => host.server?.role === "Leader");
  }

  #partition(): void {
    const { parameters, random, queue, transport } = this.#options;
    transport.partition(this.#chooseVictim());
    queue.schedule(1 + random.below(2 * parameters.partitionLength), { type: "healPartition" });
  }

  /** Asks a random leader to change the members: by one voter, or to a random set. */
  #changeMembers(): void {
    const { random, world, faults, makeMove, holdsSteps, afterStep } = this.#options;
    const leaders = this.#leaders;
    if (leaders.length === 0) return;
    const { serverIndex, server } = random.pick(leaders);
    const allServers = world.hosts.map((host) => host.serverIndex);
    const toggled = random.pick(allServers);
    const togglesOne = random.happens(500);
    const voters = allServers.filter((each) => {
      const votes = server?.configuration.voters.includes(`s${each + 1}`) === true;
      return togglesOne ? votes !== (each === toggled) : random.happens(500);
    });
    // The core requires at least one voter.
    if (voters.length === 0) voters.push(toggled);
    const learners = allServers.filter((each) => !voters.includes(each) && random.happens(300));
    const held = holdsSteps(serverIndex);
    if (!makeMove({ type: "change", server: serverIndex, voters, learners, held })) return;
    faults.memberChange++;
    afterStep(serverIndex, held);
  }

  /** Asks a random leader to hand over to a random server. */
  #handOver(): void {
    const { parameters, random, faults, makeMove, holdsSteps, afterStep } = this.#options;
    const leaders = this.#leaders;
    if (leaders.length === 0) return;
    const { serverIndex } = random.pick(leaders);
    const to = random.below(parameters.servers);
    const held = holdsSteps(serverIndex);
    if (!makeMove({ type: "handover", server: serverIndex, to, held })) return;
    faults.handover++;
    afterStep(serverIndex, held);
  }
}
