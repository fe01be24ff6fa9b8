/**
 * The states seen: fingerprints of 64 bits in an open-addressed table.
 *
 * One thread adds to it, and others may read it at the same time without a lock. A slot is written
 * only once. So a reader can miss a fingerprint that is being added, but cannot find a wrong one.
 */

/** The most words that can be addressed with a mask of 31 bits. */
const MAX_WORDS = 2 ** 31;

export class Fingerprints {
  /** Both lanes of each fingerprint. A second lane of 0 marks an empty slot. */
  slots: Int32Array;
  #count = 0;

  /** @param slots those of another thread, to read them */
  constructor(slots: Int32Array = new Int32Array(1 << 12)) {
    this.slots = slots;
  }

  get count(): number {
    return this.#count;
  }

  /** Moves the table to memory that other threads can read. */
  share(): void {
    const shared = new Int32Array(new SharedArrayBuffer(this.slots.byteLength));
    shared.set(this.slots);
    this.slots = shared;
  }

  has(lane1: number, lane2: number): boolean {
    const { slots } = this;
    const slot = find(slots, lane1, lane2 || 1);
    return slots[slot] === lane1 && slots[slot + 1] === (lane2 || 1);
  }

  /**
   * Adds a fingerprint. Returns false if it was there.
   *
   * @throws RangeError if there is no memory for a larger table
   */
  add(lane1: number, lane2: number): boolean {
    const { slots } = this;
    const slot = find(slots, lane1, lane2 || 1);
    if (slots[slot + 1] !== 0) return false;
    slots[slot] = lane1;
    slots[slot + 1] = lane2 || 1;
    // At most two thirds of the slots are taken, so that `find` soon meets an empty one.
    if (3 * ++this.#count > slots.length) this.#grow();
    return true;
  }

  #grow(): void {
    const old = this.slots;
    if (old.length >= MAX_WORDS) throw new RangeError("Array buffer allocation failed");
    const bytes = 2 * old.byteLength;
    const slots = new Int32Array(
      old.buffer instanceof ArrayBuffer ? new ArrayBuffer(bytes) : new SharedArrayBuffer(bytes),
    );
    for (let at = 0; at < old.length; at += 2) {
      if (old[at + 1] === 0) continue;
      const slot = find(slots, old[at] as number, old[at + 1] as number);
      slots[slot] = old[at] as number;
      slots[slot + 1] = old[at + 1] as number;
    }
    this.slots = slots;
  }
}

/** The slot that has a fingerprint, or else the empty one in which it belongs. */
function find(slots: Int32Array, lane1: number, lane2: number): number {
  const mask = slots.length - 2;
  for (let slot = ((lane1 ^ lane2) << 1) & mask; ; slot = (slot + 2) & mask) {
    const second = slots[slot + 1];
    if (second === 0 || (second === lane2 && slots[slot] === lane1)) return slot;
  }
}
