/** Measures a node's election timeout, while no message arrives. */
import type { Packet } from "./network.ts";
import type { Timers } from "./timers.ts";

const ENOUGH_GAPS = 3;
/** Messages that are closer than this belong to one election. */
const LEAST_MILLISECONDS = 20;
export const MEASURING_SECONDS = 30;

/** The timeout is the time between two elections of one node. Some begin their first one at once. */
export class TimeoutMeter {
  readonly #timers: Timers;
  readonly #lastElection = new Map<string, { readonly at: number; readonly term: number }>();
  readonly #gaps: number[] = [];
  #firstAt: number | null = null;

  constructor(timers: Timers) {
    this.#timers = timers;
  }

  see({ from, sentAt: at, gist }: Packet): void {
    this.#firstAt ??= at;
    const last = this.#lastElection.get(from);
    // A candidate may ask again in its term. A pre-vote has no term of its own.
    const term = gist?.term ?? Number.NaN;
    if (last && (term === last.term || at - last.at < LEAST_MILLISECONDS)) return;
    if (last) this.#gaps.push(at - last.at);
    this.#lastElection.set(from, { at, term });
  }

  /**
   * The median time between two elections of a node, in milliseconds. If no node has campaigned
   * twice, it is the time until the first message. Null if no node has sent anything.
   */
  async measure(): Promise<number | null> {
    const timers = this.#timers;
    const began = timers.now;
    while (this.#gaps.length < ENOUGH_GAPS && timers.now - began < 1000 * MEASURING_SECONDS)
      await timers.sleep(LEAST_MILLISECONDS);
    if (this.#firstAt === null) return null;
    const median = this.#gaps.sort((one, other) => one - other)[Math.floor(this.#gaps.length / 2)];
    return Math.round(Math.max(LEAST_MILLISECONDS, median ?? this.#firstAt - began));
  }
}
