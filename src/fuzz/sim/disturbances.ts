import type { Crashes } from "./crashes.ts";
import type { EventQueue } from "./event-queue.ts";
import type { FaultCounts } from "./faults.ts";
import type { Happening } from "./happening.ts";
import type { Move } from "./moves.ts";
import type { SimulationParameters } from "./parameters.ts";
import type { Random } from "./random.ts";
import type { Timers } from "./timers.ts";
import type { Transport } from "./transport.ts";
import type { World } from "./world.ts";

/** What goes wrong, or is asked for, every now and then. */
export type Disturbance = "crash" | "partition" | "clockJump" | "change" | "handover";

export interface DisturbancesOptions {
  readonly parameters: SimulationParameters;
  readonly random: Random;
  readonly world: World;
  readonly faults: FaultCounts;
  readonly queue: EventQueue<Happening>;
  readonly transport: Transport;
  readonly timers: Timers;
  readonly crashes: Crashes;
  /** Makes a move. @returns whether it applied */
  make(move: Move): boolean;
  /** Whether a server's next step waits for a group, or for a crash. */
  holds(place: number): boolean;
  /** A server has taken a step. */
  follow(place: number, held: boolean): void;
}

/** Crashes, partitions, clocks that jump, members that change, leaders that hand over: until all heals. */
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

  happen(type: Disturbance): void {
    if (this.#isHealed) return;
    this.#plan(type);
    const { world, timers, crashes } = this.#options;
    switch (type) {
      case "crash":
        crashes.strike(this.#chooseVictim());
        break;
      case "partition":
        this.#partition();
        break;
      case "clockJump": {
        const place = this.#chooseVictim();
        if (world.hosts[place]?.server !== null) timers.jump(place);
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

  /** Leaders are hit as often as all others together: their faults are the telling ones. */
  #chooseVictim(): number {
    const { parameters, random } = this.#options;
    const leaders = this.#leaders;
    if (leaders.length > 0 && random.happens(500)) return random.pick(leaders).place;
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

  /** Some leader is asked for any other members: one voter comes or goes, or all of them. */
  #changeMembers(): void {
    const { random, world, faults, make, holds, follow } = this.#options;
    const leaders = this.#leaders;
    if (leaders.length === 0) return;
    const { place, server } = random.pick(leaders);
    const places = world.hosts.map((host) => host.place);
    const one = random.pick(places);
    const isSmall = random.happens(500);
    const voters = places.filter((each) => {
      const votes = server?.configuration.voters.includes(`s${each + 1}`) === true;
      return isSmall ? votes !== (each === one) : random.happens(500);
    });
    if (voters.length === 0) voters.push(one);
    const learners = places.filter((each) => !voters.includes(each) && random.happens(300));
    const held = holds(place);
    if (!make({ type: "change", server: place, voters, learners, held })) return;
    faults.memberChange++;
    follow(place, held);
  }

  /** Some leader is asked to hand over to any other server. */
  #handOver(): void {
    const { parameters, random, faults, make, holds, follow } = this.#options;
    const leaders = this.#leaders;
    if (leaders.length === 0) return;
    const { place } = random.pick(leaders);
    const to = random.below(parameters.servers);
    const held = holds(place);
    if (!make({ type: "handover", server: place, to, held })) return;
    faults.handover++;
    follow(place, held);
  }
}
