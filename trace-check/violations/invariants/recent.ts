/** A map that keeps all open items, but only the most recently closed ones. */

/** At least this many closed items are kept, and at most twice as many. */
export const MAX_CLOSED = 5000;

export class Recent<Key, Item> {
  readonly #open = new Map<Key, Item>();
  #closed = new Map<Key, Item>();
  #older = new Map<Key, Item>();
  readonly #onForgotten: ((item: Item) => void) | undefined;

  constructor(onForgotten?: (item: Item) => void) {
    this.#onForgotten = onForgotten;
  }

  get size(): number {
    return this.#open.size + this.#closed.size + this.#older.size;
  }

  get(key: Key): Item | undefined {
    return this.#open.get(key) ?? this.#closed.get(key) ?? this.#older.get(key);
  }

  values(): Item[] {
    return [...this.#open.values(), ...this.#closed.values(), ...this.#older.values()];
  }

  open(key: Key, item: Item): void {
    this.delete(key);
    this.#open.set(key, item);
  }

  /**
   * Adds an item that may be forgotten. The closed items are in two generations, and the older one
   * goes as a whole.
   */
  close(key: Key, item: Item): void {
    this.delete(key);
    this.#closed.set(key, item);
    if (this.#closed.size < MAX_CLOSED) return;
    if (this.#onForgotten) for (const old of this.#older.values()) this.#onForgotten(old);
    this.#older = this.#closed;
    this.#closed = new Map();
  }

  delete(key: Key): void {
    if (this.#open.delete(key)) return;
    if (this.#closed.delete(key)) return;
    this.#older.delete(key);
  }
}

/** A set that keeps only its most recent keys. */
export class RecentSet<Key> extends Recent<Key, Key> {
  add(key: Key): void {
    this.close(key, key);
  }

  has(key: Key): boolean {
    return this.get(key) !== undefined;
  }
}
