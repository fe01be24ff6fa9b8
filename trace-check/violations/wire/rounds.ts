/**
 * How far the requests in missing lines can reach. A leader may have sent many entries ahead, and may
 * then send them again in small parts. So one request after a hole says little about those in it.
 */

import { firstPosition } from "../../../src/support/collections.ts";
import { type At, NO_INDEX } from "../../read/wire/format.ts";

/**
 * Missing lines hide no entry beyond those that a follower is sent within this many rounds. In a
 * round, the leader commits all that it had sent to that follower, and sends it a new entry.
 * @limit traces
 */
export const ROUNDS_AFTER_HOLE = 8;

/** The requests of one leader to one follower, as either end has logged them. */
export class Rounds {
  /** The request that begins each round, and the highest index up to it. */
  readonly #starts: { readonly at: At; readonly index: number }[] = [];
  #highest = NO_INDEX;

  /** @param end the highest index in any request so far, also in those before the hole */
  take(at: At, end: number, leaderCommit: number): void {
    const isNew = end > Math.max(this.#highest, leaderCommit);
    this.#highest = Math.max(this.#highest, end, leaderCommit);
    if (isNew && leaderCommit >= (this.#starts.at(-1)?.index ?? NO_INDEX))
      this.#starts.push({ at, index: end });
  }

  /** The bound of a hole that ends before this event. Infinite until enough rounds have followed. */
  findBound(after: At): number {
    const first = firstPosition(this.#starts, ({ at }) => at >= after);
    return this.#starts[first + ROUNDS_AFTER_HOLE]?.index ?? Number.POSITIVE_INFINITY;
  }

  /** Each hole up to this event has its bound. */
  get settled(): At {
    return this.#starts.at(-ROUNDS_AFTER_HOLE - 1)?.at ?? -1;
  }
}
