/** Chooses the tries for a shorter run. It plays nothing itself, so the same results give the same tries. */
import { Random } from "../../support/random.ts";
import { type Item, isFault, renameServers, type Shape, type Tape } from "../plan/tape.ts";

/** A run that is red by the wanted cause. */
export interface Found {
  /** Up to its red line. */
  readonly tape: Tape;
  /** Its lines up to there. Those of a stall's calm phases do not count. */
  readonly lines: number;
}

/** A tape to play, or a new seed for a cluster of this shape. A whole replay has its calm phases. */
export type Try = { readonly tape: Tape; readonly isWhole?: true } | { readonly shape: Shape };

/** Each try gets its result back. Undefined if it was green, or red by another cause. */
export type Tries<Result = void> = Generator<Try, Result, Found | undefined>;

/** How many other seeds come before the edits. A short red seed is a better start than a long one. */
const FIRST_SEEDS = 16;
/** The fewest last items that a try keeps, and how many tries each such length gets. */
const [SHORTEST_END, TIMINGS] = [12, 8];
/** The search ends after so many tries without a gain. */
const PATIENCE = 150;
/** A few more waits let the red line come a little later. */
const PADDING: readonly Item[] = Array.from({ length: 12 }, () => ({ kind: "wait" }));

/** Most bugs need none of some of these kinds. */
const KINDS = [
  "inspect",
  "read",
  "fates",
  "write",
  "release",
  "favour",
  "compact",
  "transfer",
  "propose",
];

/** Which items of a stretch a try leaves out. */
const FILTERS: readonly ((item: Item) => boolean)[] = [
  () => true,
  ({ kind }) => kind === "wait",
  (item) =>
    item.kind !== "wait" && item.kind !== "start" && (item.kind !== "leads" || isFault(item)),
];

export function countFaults({ items }: Tape): number {
  return items.filter(isFault).length;
}

/** A fault costs a reader more than a line. */
export function weigh({ tape, lines }: Found): number {
  return lines + 5 * countFaults(tape) + tape.items.length / 4;
}

/** The tape with some waits at its end, unless the calm phases follow. */
export function pad(tape: Tape): Tape {
  return tape.items.at(-1)?.kind === "calm"
    ? tape
    : { ...tape, items: [...tape.items, ...PADDING] };
}

export class Edits {
  best: Found;
  readonly #random = new Random(1);
  #misses = 0;

  constructor(first: Found) {
    this.best = first;
  }

  /** Tries other seeds, each up to the best length so far. */
  *seeds(count = Infinity): Tries {
    for (let turn = 0; turn < count && this.#misses < PATIENCE; turn++) {
      const { count: servers, voters } = this.best.tape;
      const isSmaller = turn % 2 === 0 && servers > 3 && voters === servers;
      this.#take(yield { shape: isSmaller ? { count: 3, voters: 3 } : { count: servers, voters } });
    }
  }

  /** For a test whose runs repeat: removes faults, steps and servers. */
  *all(): Tries {
    yield* this.#try(this.best.tape.items.filter(({ kind }) => kind === "calm"));
    yield* this.#keepEnds();
    yield* this.seeds(FIRST_SEEDS);
    for (let round = 0; this.#misses < PATIENCE; round++) {
      for (const kind of round < 2 ? KINDS : [])
        yield* this.#try(this.best.tape.items.filter((it) => it.kind !== kind));
      yield* this.#dropServers(round);
      for (let size = this.best.tape.items.length >> 1; size >= 1; size >>= 1) {
        // Small parts of a long tape must wait, because they gain least.
        if (24 * (round + 1) * size < this.best.tape.items.length) break;
        for (const filter of FILTERS) yield* this.#dropStretches(size, filter, round);
      }
      yield* this.seeds(2);
    }
  }

  /** Many bugs need only the last faults. Such tries are short, so each gets several timings. */
  *#keepEnds(): Tries {
    const { items } = this.best.tape;
    const all = items.filter(({ kind }) => kind !== "inspect");
    for (let size = SHORTEST_END; 2 * size < all.length; size *= 2)
      for (let turn = 0; turn < TIMINGS; turn++) {
        const from = all.length - size - this.#random.below(size);
        const cut = all.slice(0, from).findLast(({ kind }) => kind === "cut");
        // The end may need a leader with entries, or a cluster that has none yet.
        const opening = turn % 2 === 0 ? [] : [...PADDING, ...(cut ? [cut] : [])];
        const chance = 1 + this.#random.below(1e6);
        if (yield* this.#try([...opening, ...all.slice(from)], { chance })) return;
      }
  }

  *#dropServers(round: number): Tries {
    for (let gone = this.best.tape.count - 1; gone >= 0; gone--) {
      const { count, voters, items } = this.best.tape;
      if (count <= 3 || voters < count || gone >= count) continue;
      const rename = (it: number) => (it === gone ? undefined : it - Number(it > gone));
      const rest = items.flatMap((item) => renameServers(item, rename) ?? []);
      yield* this.#try(rest, { count: count - 1, voters: count - 1, ...this.#vary(round) });
    }
  }

  *#dropStretches(size: number, isDropped: (item: Item) => boolean, round: number): Tries {
    let from = round === 0 ? 0 : -this.#random.below(size);
    while (from < this.best.tape.items.length && this.#misses < PATIENCE) {
      const isKept = (item: Item, at: number) => at < from || at >= from + size || !isDropped(item);
      if (!(yield* this.#try(this.best.tape.items.filter(isKept), this.#vary(round)))) from += size;
    }
  }

  /** After the first round, half of the tries give the Raft other timeouts. */
  #vary(round: number): Partial<Tape> {
    return round > 0 && this.#random.happens(500) ? { chance: 1 + this.#random.below(1e6) } : {};
  }

  /** @returns whether it has gained */
  *#try(items: readonly Item[], more: Partial<Tape> = {}): Tries<boolean> {
    const { tape } = this.best;
    if (items.length === tape.items.length) return false;
    // An edit may have removed a first start.
    const count = more.count ?? tape.count;
    const starts = Array.from({ length: count }, (_, server): Item => ({ kind: "start", server }));
    return this.#take(yield { tape: pad({ ...tape, ...more, items: [...starts, ...items] }) });
  }

  #take(found: Found | undefined): boolean {
    const isBetter = found !== undefined && weigh(found) < weigh(this.best);
    this.#misses = isBetter ? 0 : this.#misses + 1;
    if (isBetter) this.best = found;
    return isBetter;
  }
}
