import type { Random } from "../../../support/random.ts";
import type { FaultCounts } from "../../moves/faults.ts";
import type { Move } from "../../moves/move.ts";
import type { SimulationParameters } from "../../moves/parameters.ts";
import type { EventQueue } from "./event-queue.ts";
import type { ScheduledEvent } from "./scheduled-event.ts";
import type { World } from "./world.ts";

export interface CrashesOptions {
  readonly parameters: SimulationParameters;
  readonly random: Random;
  readonly world: World;
  readonly faults: FaultCounts;
  readonly queue: EventQueue<ScheduledEvent>;
  /** Makes a move. @returns whether it applied */
  makeMove(move: Move): boolean;
  onCrash(serverIndex: number): void;
  onRestart(serverIndex: number): void;
}

/** Kills servers, between two steps or in the middle of one, and restarts them from their disks. */
export class Crashes {
  readonly #options: CrashesOptions;
  /** Servers that are about to crash in the middle of their next step. */
  readonly #crashesInNextStep: boolean[];
  /** Servers that are down for good. */
  readonly #staysDown: boolean[];
  #isHealed = false;

  constructor(options: CrashesOptions) {
    this.#options = options;
    this.#crashesInNextStep = options.world.hosts.map(() => false);
    this.#staysDown = options.world.hosts.map(() => false);
  }

  crashesInNextStep(serverIndex: number): boolean {
    return this.#crashesInNextStep[serverIndex] === true;
  }

  /** Kills a server, now or in its next step. */
  crashNowOrInNextStep(serverIndex: number): void {
    if (this.#options.random.happens(500)) this.#crashesInNextStep[serverIndex] = true;
    else this.crash(serverIndex);
  }

  /** Kills a server now. A random prefix of its pending steps still reaches the disk. */
  crash(serverIndex: number): void {
    const { random, world } = this.#options;
    this.#kill(serverIndex, random.below((world.hosts[serverIndex]?.pending.length ?? 0) + 1));
  }

  restart(serverIndex: number): void {
    const { world, makeMove, faults, onRestart } = this.#options;
    const isDown = world.hosts[serverIndex]?.server === null;
    if (!isDown || this.#staysDown[serverIndex] === true) return;
    if (!makeMove({ type: "restart", server: serverIndex })) return;
    faults.restart++;
    onRestart(serverIndex);
  }

  /** From now on all servers are up, except a minority that stays down. */
  heal(): void {
    const { parameters, random, world } = this.#options;
    this.#isHealed = true;
    this.#crashesInNextStep.fill(false);
    const { servers, downForGood } = parameters;
    const first = random.below(servers);
    for (const { serverIndex, pending } of world.hosts) {
      // These are `downForGood` servers in a row, from `first` on.
      const staysDown = (serverIndex - first + servers) % servers < downForGood;
      this.#staysDown[serverIndex] = staysDown;
      if (staysDown) this.#kill(serverIndex, pending.length);
      else this.restart(serverIndex);
    }
  }

  /**
   * Crashes a server, and plans its restart. The first `survive` of its pending steps reach the
   * disk.
   */
  #kill(serverIndex: number, survive: number): void {
    const { parameters, random, world, queue, makeMove, onCrash } = this.#options;
    const pending = world.hosts[serverIndex]?.pending.length ?? 0;
    this.#crashesInNextStep[serverIndex] = false;
    if (!makeMove({ type: "crash", server: serverIndex, survive })) return;
    this.#count(pending, survive);
    onCrash(serverIndex);
    if (this.#isHealed) return;
    queue.schedule(1 + random.below(2 * parameters.downtime), { type: "restart", serverIndex });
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
