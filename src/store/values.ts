/** A key with its value. */
export type Pair = readonly [key: string, value: string];

/** About what a key costs in a Map, with the headers of its two texts. */
export const PAIR_BYTES = 100;

/** A text that is not Latin-1 takes two bytes for each character. */
export const CHARACTER_BYTES = 2;

/** The most memory that a key with this value takes; 0 without a value. */
export function measurePair(key: string, value: string | null): number {
  return value === null ? 0 : PAIR_BYTES + CHARACTER_BYTES * (key.length + value.length);
}

/** The store's values. It also keeps the old values that unfinished snapshots still need. */
export class Values {
  /** The sum of `measurePair` over all keys. */
  bytes = 0;
  #values = new Map<string, string>();
  /** Weak, because a snapshot may be abandoned before its first value is read. */
  #frozen: readonly WeakRef<Frozen>[] = [];

  get(key: string): string | null {
    return this.#values.get(key) ?? null;
  }

  /** @param value null removes the key */
  set(key: string, value: string | null): void {
    if (this.#frozen.length > 0) this.#noteChange(key);
    this.bytes += measurePair(key, value) - measurePair(key, this.get(key));
    if (value === null) this.#values.delete(key);
    else this.#values.set(key, value);
  }

  /** Replaces all. */
  restore(values: Map<string, string>): void {
    // Unfinished snapshots keep reading the old map, which no longer changes.
    this.#frozen = [];
    this.#values = values;
    this.bytes = 0;
    for (const [key, value] of values) this.bytes += measurePair(key, value);
  }

  list(): readonly Pair[] {
    return [...this.#values];
  }

  /**
   * A view of the current values that later changes do not affect (copy on write). Only the old
   * values of changed keys are copied. A few of those keys may appear twice.
   */
  freeze(): Iterable<Pair> {
    const frozen = new Frozen(this.#values);
    const isOpen = (one: WeakRef<Frozen>): boolean => one.deref()?.isOpen === true;
    this.#frozen = [...this.#frozen.filter(isOpen), new WeakRef(frozen)];
    return frozen.pairs();
  }

  #noteChange(key: string): void {
    for (const frozen of this.#frozen) frozen.deref()?.noteChange(key, this.get(key));
  }
}

class Frozen {
  /** Whether the snapshot is still being read. */
  isOpen = true;
  readonly #values: ReadonlyMap<string, string>;
  /** The old values of the keys that have changed; null for a key that did not exist. */
  readonly #before = new Map<string, string | null>();

  constructor(values: ReadonlyMap<string, string>) {
    this.#values = values;
  }

  noteChange(key: string, value: string | null): void {
    if (this.isOpen && !this.#before.has(key)) this.#before.set(key, value);
  }

  /**
   * First the keys that have not changed, and then the old values of the others. A key that changes
   * after it was yielded comes again, with the same value.
   */
  *pairs(): Generator<Pair> {
    try {
      for (const pair of this.#values) if (!this.#before.has(pair[0])) yield pair;
    } finally {
      // The live map has been read, so later changes need no copy.
      this.isOpen = false;
    }
    for (const [key, value] of this.#before) if (value !== null) yield [key, value];
  }
}
