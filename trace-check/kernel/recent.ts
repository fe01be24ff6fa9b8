/**
 * Whether a later line may need the message that a step has sent. A message without a step has the
 * negated number of its send. The kernel does not trust the answer.
 */
export type IsNeeded = (step: number) => boolean;

/** A map that forgets what was not set for a whole period. Each call of `forget` ends a period. */
export class Recent<Key, Item> {
  #young = new Map<Key, Item>();
  #old = new Map<Key, Item>();

  readonly #capacity: number;

  /** @param capacity a period also ends once it has set this many keys */
  constructor(capacity = Number.POSITIVE_INFINITY) {
    this.#capacity = capacity;
  }

  get(key: Key): Item | undefined {
    return this.#young.get(key) ?? this.#old.get(key);
  }

  set(key: Key, item: Item): void {
    if (this.#young.set(key, item).size >= this.#capacity) this.forget(() => false);
  }

  [Symbol.iterator](): Iterator<[Key, Item]> {
    return new Map([...this.#old, ...this.#young]).entries();
  }

  /** @param keeps is called for each item that would be forgotten */
  forget(keeps: (item: Item, key: Key) => boolean): void {
    const young = this.#young;
    this.#old.forEach((item, key) => {
      if (!young.has(key) && keeps(item, key)) young.set(key, item);
    });
    this.#old = young;
    this.#young = new Map();
  }
}
