/** The step that a search is looking at, as numbers: a state, its successors, and one of them. */
import { grown } from "./rows.ts";

/** Names, each with a number. */
export class Names {
  readonly list: string[] = [];
  readonly #numbers = new Map<string, number>();

  /** The number of a name. It gets one if it has none. */
  numberOf(name: string): number {
    const known = this.#numbers.get(name);
    if (known !== undefined) return known;
    this.#numbers.set(name, this.list.length);
    return this.list.push(name) - 1;
  }
}

export class Step {
  /** The number of variables. */
  readonly width: number;
  /** `now`, and then `after`. */
  readonly both: Int32Array;
  readonly now: Int32Array;
  readonly after: Int32Array;
  /** For each successor of `now`: its vector, and then the numbers of its action and its label. */
  successors = new Int32Array(1 << 10);
  /** How much of `successors` is used. */
  end = 0;
  readonly actions = new Names();
  readonly labels = new Names();

  constructor(width: number) {
    this.width = width;
    this.both = new Int32Array(2 * width);
    this.now = this.both.subarray(0, width);
    this.after = this.both.subarray(width);
  }

  /** Adds `after` to the successors. */
  addSuccessor(action: number, label: number): void {
    const { width, after, end } = this;
    if (end + width + 1 >= this.successors.length)
      this.successors = grown(this.successors, end + width + 2);
    const { successors } = this;
    for (let i = 0; i < width; i++) successors[end + i] = after[i] as number;
    successors[end + width] = action;
    successors[end + width + 1] = label;
    this.end = end + width + 2;
  }
}
