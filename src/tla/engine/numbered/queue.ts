/**
 * The states that were found, numbered from 0 in that order. A state's vector is kept only until it
 * is explored. Afterwards there is only a link: its parent, and which of its successors it is.
 */

/** States are stored, and given to other threads, in batches of so many. */
export const BATCH = 512;

/** In place of the number of a state: an initial state has none before it. */
export const NO_STATE = -1;

export class Queue {
  /** How many states were added. */
  count = 0;
  /** The vectors of each batch, one after the other. Null once they are explored. */
  readonly batches: (Int32Array | null)[] = [];
  readonly #links: Int32Array[] = [];
  readonly #width: number;

  /** @param width the number of variables */
  constructor(width: number) {
    this.#width = width;
  }

  /**
   * Adds the state whose vector begins at `at`.
   *
   * @param choice its position among the successors of its parent, or among the initial states
   */
  add(vectors: Int32Array, at: number, parent: number, choice: number): void {
    const width = this.#width;
    const index = this.count % BATCH;
    if (index === 0) {
      this.batches.push(new Int32Array(BATCH * width));
      this.#links.push(new Int32Array(2 * BATCH));
    }
    const batch = this.batches[this.batches.length - 1] as Int32Array;
    const links = this.#links[this.#links.length - 1] as Int32Array;
    for (let i = 0; i < width; i++) batch[index * width + i] = vectors[at + i] as number;
    links[2 * index] = parent;
    links[2 * index + 1] = choice;
    this.count++;
  }

  /** The vectors that a batch has so far. Changing them changes the batch. */
  vectorsOf(batch: number): Int32Array {
    const size = Math.min(BATCH, this.count - batch * BATCH);
    return (this.batches[batch] as Int32Array).subarray(0, size * this.#width);
  }

  /** The choices that lead to a state, from that of an initial state on. */
  choicesTo(state: number): number[] {
    const choices: number[] = [];
    for (let at = state; at !== NO_STATE;) {
      const links = this.#links[Math.floor(at / BATCH)] as Int32Array;
      choices.push(links[2 * (at % BATCH) + 1] as number);
      at = links[2 * (at % BATCH)] as number;
    }
    return choices.reverse();
  }
}
