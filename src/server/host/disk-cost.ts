/**
 * The time that a command loses to this server's disk. It waits for the rest of the write that it
 * finds, and then for its own. So a few long writes count, even among many quick ones.
 */
import { performance } from "node:perf_hooks";
import type { Entry } from "../../core/index.ts";
import type { DiskClock, WaitedTime } from "../storage/disk-clock.ts";
import type { PeerReport } from "../transport/transport.ts";

/** One span finds a slow disk within seconds. The other finds one that stalls now and then. */
export const SPANS = ["recent", "lasting"] as const;
export type Span = (typeof SPANS)[number];

/** A span has so many slots of time. Noise seldom fills most slots of one server, and none of others. */
const SLOTS = 16;
const MOST_SLOTS = 12;
const MANY_SLOTS = 8;
const MAX_AGE_MILLISECONDS = 300_000;

/** A leader writes in one batch what its followers get in several requests. */
const CHARACTERS_PER_FLUSH = 256 * 1024;

const SLOWER = { times: 4, byMilliseconds: 5 } as const;

/** Whether one cost is so far above another that a different leader would help. */
export function isFarSlower(cost: number, other: number): boolean {
  return cost >= SLOWER.times * other && cost >= other + SLOWER.byMilliseconds;
}

/** `whole` also has what a busy thread or a large batch explains. Any leader would have those. */
interface Times extends WaitedTime {
  readonly whole: number;
}

/** Times each batch of the log. */
export class DiskCost {
  readonly #clock: DiskClock;
  readonly #slots = {
    recent: new Slots({ milliseconds: 500, fewestForReport: 4 }),
    lasting: new Slots({ milliseconds: 8000, fewestForReport: MOST_SLOTS }),
  };
  /** Since when the clock tells the pool from the disk. Before, each wait counted for the disk. */
  #watchedSince = Infinity;
  #batch = { beganAt: 0, flushes: 1, before: { disk: 0, pool: 0 } };

  constructor(clock: DiskClock) {
    this.#clock = clock;
  }

  /** A batch begins. */
  begin(entries: readonly Entry[]): void {
    let characters = 0;
    for (const { command } of entries) characters += command?.length ?? 0;
    const flushes = Math.max(1, characters / CHARACTERS_PER_FLUSH);
    this.#batch = { beganAt: performance.now(), flushes, before: this.#clock.read() };
    // A storage of the user's may not use the server's files.
    this.#clock.visitPool();
  }

  /** That batch is durable. */
  end(): void {
    const { beganAt, flushes, before } = this.#batch;
    const now = performance.now();
    const { disk, pool } = this.#clock.read();
    const times = {
      disk: (disk - before.disk) / flushes,
      pool: pool - before.pool,
      whole: now - beganAt,
    };

    for (const span of SPANS) this.#slots[span].add(times, now);
  }

  /** The cost of disk and pool together that half of the slots have reached. */
  findSuspected(span: Span): number {
    const pool = this.#slots[span].list("pool");
    const costs = this.#slots[span].list("disk").map((disk, at) => disk + (pool[at] ?? 0));
    return sortDown(costs)[MANY_SLOTS - 1] ?? 0;
  }

  /** Begins or ends to tell the pool from the disk. That makes each write slower. */
  watchPool(isWatched: boolean): void {
    if (isWatched === this.#clock.watchesPool) return;
    this.#clock.watchesPool = isWatched;
    this.#watchedSince = isWatched ? performance.now() : Infinity;
  }

  /**
   * The cost that most slots have reached, and the latest one too. It is 0 if there were too few,
   * or if the pool was not watched through the latest one.
   */
  findUsual(span: Span, cause: keyof WaitedTime): number {
    if (this.#slots[span].latestBeganAt < this.#watchedSince) return 0;
    const costs = this.#slots[span].list(cause);
    return Math.min(costs.at(-1) ?? 0, sortDown(costs)[MOST_SLOTS - 1] ?? 0);
  }

  /** The disk's mean cost, for the operator. */
  findMean(span: Span): number {
    const costs = this.#slots[span].list("disk").slice(-MOST_SLOTS);
    return costs.reduce((sum, cost) => sum + cost / costs.length, 0);
  }

  /** For the peers. */
  get report(): PeerReport["diskCosts"] {
    return { recent: this.#slots.recent.usualMaximum, lasting: this.#slots.lasting.usualMaximum };
  }
}

interface SlotsOptions {
  /** A slot ends with the first batch after this time. So an idle time fills none. */
  readonly milliseconds: number;
  readonly fewestForReport: number;
}

class Slots {
  readonly #options: SlotsOptions;
  /** The oldest first. */
  readonly #ended: (Times & { readonly at: number })[] = [];
  #beganAt = performance.now();
  readonly #disk = new Writes();
  readonly #pool = new Writes();
  readonly #whole = new Writes();

  constructor(options: SlotsOptions) {
    this.#options = options;
  }

  add({ disk, pool, whole }: Times, now: number): void {
    this.#disk.add(disk);
    this.#pool.add(pool);
    this.#whole.add(whole);

    const length = now - this.#beganAt;
    if (length < this.#options.milliseconds) return;
    this.#beganAt = now;
    this.#ended.push({
      at: now,
      disk: this.#disk.takeCost(length),
      pool: this.#pool.takeCost(length),
      whole: this.#whole.takeCost(length),
    });
    if (this.#ended.length > SLOTS) this.#ended.shift();
  }

  get latestBeganAt(): number {
    return this.#ended.at(-2)?.at ?? -Infinity;
  }

  /** The cost that only one slot has exceeded; null if there were too few. */
  get usualMaximum(): number | null {
    const costs = this.list("whole");
    return costs.length < this.#options.fewestForReport ? null : (sortDown(costs)[1] ?? null);
  }

  list(cause: keyof Times): readonly number[] {
    const oldest = performance.now() - MAX_AGE_MILLISECONDS;
    return this.#ended.filter(({ at }) => at >= oldest).map((slot) => slot[cause]);
  }
}

/** The times of the writes in one slot. */
class Writes {
  #count = 0;
  #sum = 0;
  #squares = 0;

  add(milliseconds: number): void {
    this.#count++;
    this.#sum += milliseconds;
    this.#squares += milliseconds ** 2;
  }

  /** The mean wait of a command that comes at any moment of the slot. Empties the slot. */
  takeCost(slotMilliseconds: number): number {
    const ownWrite = this.#sum / this.#count;
    // A write of t ms is met with the chance t / slot, and half of it is left on average.
    const restOfOther = this.#squares / (2 * slotMilliseconds);
    this.#count = 0;
    this.#sum = 0;
    this.#squares = 0;
    return ownWrite + restOfOther;
  }
}

function sortDown(costs: readonly number[]): readonly number[] {
  return costs.toSorted((one, other) => other - one);
}
