/** Rows of integers, each stored once and numbered from 1. Nothing in them is an object. */

/** Mixes the bits of a number. No two numbers give the same result. */
export function mix(bits: number): number {
  let mixed = Math.imul(bits ^ (bits >>> 16), 0x21f0aaad);
  mixed = Math.imul(mixed ^ (mixed >>> 15), 0x735a2d97);
  return mixed ^ (mixed >>> 15);
}

/** A copy of an array with room for at least `length` numbers. */
export function grown(array: Int32Array, length: number): Int32Array<ArrayBuffer> {
  const larger = new Int32Array(Math.max(length, 2 * array.length));
  larger.set(array);
  return larger;
}

/** Row n is in `words`, from `starts[n]` up to `starts[n + 1]`. */
export interface RowList {
  readonly words: Int32Array;
  readonly starts: Int32Array;
}

export class Rows implements RowList {
  // They start small. V8 drops the optimised code that uses a field when that field first changes.
  words = new Int32Array(16);
  starts = new Int32Array(16);
  /** The number that the next row gets. */
  count = 1;
  /** Pairs of a hash and the number of a row, or 0. At most half are taken. */
  #slots = new Int32Array(16);

  /** How many words the rows have together. */
  get size(): number {
    return this.starts[this.count] as number;
  }

  /** The number of the row that is in `row` from `from` up to `to`. It is added if it is new. */
  numberOf(row: readonly number[], from: number, to: number): number {
    let hash = 0;
    for (let i = from; i < to; i++) {
      hash = Math.imul(hash ^ (row[i] as number), 0x2c1b3c6d);
      hash ^= hash >>> 15;
    }
    const slots = this.#slots;
    const mask = slots.length - 2;
    for (let slot = (hash << 1) & mask; ; slot = (slot + 2) & mask) {
      const number = slots[slot + 1] as number;
      if (number === 0) return this.#add(row, from, to, hash, slot);
      // The hash only finds the candidates. Two different rows never share a number.
      if (slots[slot] === hash && this.#isRow(number, row, from, to)) return number;
    }
  }

  #isRow(number: number, row: readonly number[], from: number, to: number): boolean {
    const { words, starts } = this;
    let at = starts[number] as number;
    if ((starts[number + 1] as number) - at !== to - from) return false;
    for (let i = from; i < to; i++) if (words[at++] !== row[i]) return false;
    return true;
  }

  #add(row: readonly number[], from: number, to: number, hash: number, slot: number): number {
    let end = this.size;
    if (end + to - from > this.words.length) this.words = grown(this.words, end + to - from);
    if (this.count + 2 > this.starts.length) this.starts = grown(this.starts, 0);
    const { words } = this;
    for (let i = from; i < to; i++) words[end++] = row[i] as number;
    const number = this.count++;
    this.starts[this.count] = end;
    this.#slots[slot] = hash;
    this.#slots[slot + 1] = number;
    if (4 * number > this.#slots.length) this.#growSlots();
    return number;
  }

  #growSlots(): void {
    const old = this.#slots;
    const slots = new Int32Array(2 * old.length);
    const mask = slots.length - 2;
    for (let at = 0; at < old.length; at += 2) {
      if (old[at + 1] === 0) continue;
      let slot = ((old[at] as number) << 1) & mask;
      while (slots[slot + 1] !== 0) slot = (slot + 2) & mask;
      slots[slot] = old[at] as number;
      slots[slot + 1] = old[at + 1] as number;
    }
    this.#slots = slots;
  }
}
