/** The steps between the states of a search. States have the numbers that the queue gives them. */
import { grown, Rows } from "../numbered/rows.ts";

/** A list of integers outside JavaScript's heap. */
export class IntegerList {
  items = new Int32Array(64);
  length = 0;

  push(item: number): void {
    if (this.length === this.items.length) this.items = grown(this.items, 0);
    this.items[this.length++] = item;
  }

  at(index: number): number {
    return this.items[index] as number;
  }
}

/** A repeated edge is looked for among so many before it. One that stays only costs time. */
const RECENT_EDGES = 16;

export class StateGraph {
  /** For each explored state, its first edge. That one is its stuttering step. */
  readonly starts = new IntegerList();
  /** For each edge, the state that it leads to. */
  readonly targets = new IntegerList();
  /**
   * For each edge, its position among the successors. It is kept only under a VIEW, where the
   * successor may differ from the state that stands for it.
   */
  readonly choices: IntegerList | null;
  initialStates = 0;
  readonly #fingerprints = new Rows();
  readonly #row = [0, 0];

  constructor({ hasView }: { readonly hasView: boolean }) {
    this.choices = hasView ? new IntegerList() : null;
  }

  /** The edges that are added from now on leave the next state. */
  startState(): void {
    this.starts.push(this.targets.length);
    this.targets.push(this.starts.length - 1);
    this.choices?.push(-1);
  }

  /** Adds an edge to the state with a fingerprint. Before `startState`, it adds an initial state. */
  add(lane1: number, lane2: number, choice: number): void {
    const { starts, targets } = this;
    this.#row[0] = lane1;
    // `Fingerprints` does the same, so both find the same states new.
    this.#row[1] = lane2 || 1;
    const target = this.#fingerprints.numberOf(this.#row, 0, 2) - 1;
    if (starts.length === 0) {
      this.initialStates = this.#fingerprints.count - 1;
      return;
    }
    if (this.choices === null) {
      const first = Math.max(starts.at(starts.length - 1), targets.length - RECENT_EDGES);
      for (let edge = first; edge < targets.length; edge++) if (targets.at(edge) === target) return;
    } else this.choices.push(choice);
    targets.push(target);
  }

  /** One more than the last edge of a state. */
  findEnd(state: number): number {
    return state + 1 < this.starts.length ? this.starts.at(state + 1) : this.targets.length;
  }

  hasFingerprint(state: number, lane1: number, lane2: number): boolean {
    const { words } = this.#fingerprints;
    return words[2 * state] === lane1 && words[2 * state + 1] === (lane2 || 1);
  }
}
