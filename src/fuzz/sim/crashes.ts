import type { EventQueue } from "./event-queue.ts";
import type { FaultCounts } from "./faults.ts";
import type { Happening } from "./happening.ts";
import type { Move } from "./moves.ts";
import type { SimulationParameters } from "./parameters.ts";
import type { Random } from "./random.ts";
import type { World } from "./world.ts";

export interface CrashesOptions {
  readonly parameters: SimulationParameters;
  readonly random: Random;
  readonly world: World;
  readonly faults: FaultCounts;
  readonly queue: EventQueue<Happening>;
  /** Makes a move. @returns whether it applied */
  make(move: Move): boolean;
  onCrash(place: number): void;
  onRestart(place: number): void;
}

/** Servers that are killed, between two steps or in the middle of one, and start again from their disks. */
export class Crashes {
  readonly #options: CrashesOptions;
  /** Servers that are about to crash in the middle of their next step. */
  readonly #isDoomed: boolean[];
  /** Servers that are down for good. */
  readonly #staysDown: boolean[];
  #isHealed = false;

  constructor(options: CrashesOptions) {
    this.#options = options;
    this.#isDoomed = options.world.hosts.map(() => false);
    this.#staysDown = options.world.hosts.map(() => false);
  }

  isDoomed(place: number): boolean {
    return this.#isDoomed[place] === true;
  }

  /** Kills a server, now or in its next step. */
  strike(place: number): void {
    if (this.#options.random.happens(500)) this.#isDoomed[place] = true;
    else this.crash(place);
  }

  /** Kills a server now; any number of its steps that are not persisted yet reaches the disk. */
  crash(place: number): void {
    const { random, world } = this.#options;
    this.#kill(place, random.below((world.hosts[place]?.pending.length ?? 0) + 1));
  }

  restart(place: number): void {
    const { world, make, faults, onRestart } = this.#options;
    const isDown = world.hosts[place]?.server === null;
    if (!isDown || this.#staysDown[place] === true) return;
    if (!make({ type: "restart", server: place })) return;
    faults.restart++;
    onRestart(place);
  }

  /** From now on all servers are up but a minority that stays down. */
  heal(): void {
    const { parameters, random, world } = this.#options;
    this.#isHealed = true;
    this.#isDoomed.fill(false);
    const { servers, downForGood } = parameters;
    const first = random.below(servers);
    for (const { place, pending } of world.hosts) {
      const staysDown = (place - first + servers) % servers < downForGood;
      this.#staysDown[place] = staysDown;
      if (staysDown) this.#kill(place, pending.length);
      else this.restart(place);
    }
  }

  #kill(place: number, survive: number): void {
    const { parameters, random, world, queue, make, onCrash } = this.#options;
    const pending = world.hosts[place]?.pending.length ?? 0;
    this.#isDoomed[place] = false;
    if (!make({ type: "crash", server: place, survive })) return;
    this.#count(pending, survive);
    onCrash(place);
    if (this.#isHealed) return;
    queue.schedule(1 + random.below(2 * parameters.downtime), { type: "restart", place });
  }

  #count(pending: number, survive: number): void {
    const { faults } = this.#options;
    faults.crash++;
    if (pending === 0) return;
    if (survive === 0) faults.crashBeforePersisting++;
    else if (survive < pending) faults.crashWhilePersisting++;
    else faults.crashBeforeSending++;
  }
}
