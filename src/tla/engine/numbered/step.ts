/** The step that a search is looking at, as numbers: a state, its successors, and one of them. */
import { grown } from "./rows.ts";

export class Step {
  /** The number of variables. */
  readonly width: number;
  /** `now`, and then `after`. */
  readonly both: Int32Array;
  readonly now: Int32Array;
  readonly after: Int32Array;
  /** For each successor of `now`: its vector, and then the number of its action. */
  successors = new Int32Array(1 << 10);
  /** How much of `successors` is used. */
  end = 0;
  /** The names of the actions, by their numbers. */
  readonly actions: string[] = [];
  readonly #actionNumbers = new Map<string, number>();

  constructor(width: number) {
    this.width = width;
    this.both = new Int32Array(2 * width);
    this.now = this.both.subarray(0, width);
    this.after = this.both.subarray(width);
  }

  /** The number of an action. It gets one if it has none. */
  numberOfAction(name: string): number {
    const known = this.#actionNumbers.get(name);
    if (known !== undefined) return known;
    this.#actionNumbers.set(name, this.actions.length);
    return this.actions.push(name) - 1;
  }

  /** Adds `after` to the successors. */
  addSuccessor(action: number): void {
    const { width, after, end } = this;
    if (end + width >= this.successors.length)
      this.successors = grown(this.successors, end + width + 1);
    const { successors } = this;
    for (let i = 0; i < width; i++) successors[end + i] = after[i] as number;
    successors[end + width] = action;
    this.end = end + width + 1;
  }
}
