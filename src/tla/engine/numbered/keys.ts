/** Searches the sorted rows of domains and sets. It builds no domain and no set. */
import { compare } from "../compare.ts";
import { NONE, type Numbering } from "./numbering.ts";

/** How many comparisons are remembered. */
const REMEMBERED = 1 << 14;

export class Keys {
  readonly #numbering: Numbering;
  /** Triples of two values and their order. A new one replaces that in its slot. */
  readonly #orders = new Int32Array(3 * REMEMBERED);

  constructor(numbering: Numbering) {
    this.#numbering = numbering;
  }

  /** Call it when the numbering has restarted. */
  restart(): void {
    this.#orders.fill(NONE);
  }

  /** `find` of ../compare.ts, for the row of a domain or a set. It throws where that does. */
  find(row: number, key: number): number {
    const { words, starts } = this.#numbering.rows;
    const first = (starts[row] as number) + 1;
    let low = 0;
    let high = (starts[row + 1] as number) - first - 1;
    while (low <= high) {
      const middle = (low + high) >> 1;
      const order = this.#compare(words[first + middle] as number, key);
      if (order === 0) return middle;
      if (order < 0) low = middle + 1;
      else high = middle - 1;
    }
    return -1 - low;
  }

  /**
   * Whether `find` answers `key \in row` as the set itself would. For a simple value, and for an empty
   * interval, a set has rules of its own about what it cannot compare.
   */
  canSearch(row: number, key: number): boolean {
    const { words, starts } = this.#numbering.rows;
    const isEmpty = starts[row + 1] === (starts[row] as number) + 1;
    return !isEmpty && (words[starts[key] as number] as number) > 0;
  }

  #compare(a: number, b: number): number {
    if (a === b) return 0;
    const orders = this.#orders;
    const hash = Math.imul(Math.imul(a, 0x2c1b3c6d) + b, 0x297a2d39);
    const slot = 3 * ((hash >>> 16) & (REMEMBERED - 1));
    if (orders[slot] !== a || orders[slot + 1] !== b) {
      const order = compare(this.#numbering.valueOf(a), this.#numbering.valueOf(b));
      orders[slot] = a;
      orders[slot + 1] = b;
      orders[slot + 2] = Math.sign(order);
    }
    return orders[slot + 2] as number;
  }
}
