/** The schedules that reached something new. Later runs begin with a part of one. */
import type { Random } from "../../support/random.ts";

/** Features are hashed into this many slots. Two that share a slot count as one. */
export const SLOTS = 1 << 18;

/** The features of one run. */
export interface Reached {
  readonly slots: readonly number[];
  /** For each slot: after how many moves the run first reached it. */
  readonly after: readonly number[];
}

/** A full corpus keeps this share of its entries, so that it is seldom sorted. */
const KEPT_SHARE = 0.9;

/** A run that was the first to reach some features. */
interface Entry<Schedule> extends Reached {
  readonly schedule: Schedule;
}

const MAX_ENTRIES = 1000;
/** A run begins with at most this many moves of another. */
const MAX_PREFIX = 600;
/** A prefix may end fewer than this many moves before its feature. */
const MAX_STEPS_BACK = 10;
const MAX_COUNT = 0xffff;
/** The best of so many random features is chosen. */
const TOURNAMENT = 6;
/** What a run costs besides its prefix, in moves. */
const COST_OF_A_RUN = 100;

/** A schedule is any input with a list of moves, whose beginning is an input too. */
export class Corpus<Schedule extends { readonly moves: readonly unknown[] }> {
  readonly #counts = new Uint16Array(SLOTS);
  #entries: Entry<Schedule>[] = [];
  runs = 0;
  /** How many different features the runs have reached. */
  features = 0;

  get schedules(): readonly Schedule[] {
    return this.#entries.map(({ schedule }) => schedule);
  }

  /** Counts the features of a run, and keeps its moves up to the last new feature. */
  add(schedule: Schedule, reached: Reached): void {
    const counts = this.#counts;
    const slots: number[] = [];
    const after: number[] = [];
    this.runs++;
    reached.slots.forEach((slot, index) => {
      const count = counts[slot] ?? 0;
      const moves = reached.after[index] ?? 0;
      if (count < MAX_COUNT) counts[slot] = count + 1;
      // An entry keeps only the features that no run has reached before.
      if (count > 0) return;
      this.features++;
      if (moves > MAX_PREFIX) return;
      slots.push(slot);
      after.push(moves);
    });
    if (slots.length === 0) return;
    // Features are listed in the order in which the run reached them, so the last needs most moves.
    const moves = schedule.moves.slice(0, after.at(-1));
    this.#entries.push({ schedule: { ...schedule, moves }, slots, after });
    if (this.#entries.length > MAX_ENTRIES) this.#dropCommonest();
  }

  /** The moves that lead to a rare feature; null while the corpus is empty. */
  pick(random: Random): Schedule | null {
    let best: Schedule | null = null;
    let bestCost = Number.POSITIVE_INFINITY;
    for (let round = 0; round < TOURNAMENT && this.#entries.length > 0; round++) {
      const entry = random.pick(this.#entries);
      const index = random.below(entry.slots.length);
      const cost = this.#costOf(entry, index);
      if (cost >= bestCost) continue;
      bestCost = cost;
      // Going back a little lets the last moves come in another order.
      const back = random.happens(500) ? random.below(MAX_STEPS_BACK) : 0;
      const length = (entry.after[index] ?? 0) - back;
      best = { ...entry.schedule, moves: entry.schedule.moves.slice(0, Math.max(1, length)) };
    }
    return best;
  }

  /** Low for a feature that few runs reached, and that few moves lead to. */
  #costOf({ slots, after }: Reached, index: number): number {
    return (this.#counts[slots[index] ?? 0] ?? 0) * (COST_OF_A_RUN + (after[index] ?? 0));
  }

  /** Keeps the entries with the rarest features. */
  #dropCommonest(): void {
    const ranked = this.#entries.map((entry) => {
      const costs = entry.slots.map((_, index) => this.#costOf(entry, index));
      return { entry, cost: costs.reduce((least, cost) => Math.min(least, cost)) };
    });
    ranked.sort((one, other) => one.cost - other.cost);
    this.#entries = ranked.slice(0, KEPT_SHARE * MAX_ENTRIES).map(({ entry }) => entry);
  }
}
