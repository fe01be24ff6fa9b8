/** Measures a node's election timeout, while no message arrives. */
import type { Packet } from "./network.ts";
import type { Timers } from "./timers.ts";

const ENOUGH_GAPS = 3;
/** Messages that are closer than this belong to one election. */
const LEAST_MILLISECONDS = 20;
/** If a timer is so late, Lockstep was held up. It then reads several elections at once. */
const STALL_MILLISECONDS = 200;
export const MEASURING_SECONDS = 30;

/** The timeout is the time between two elections of one node. Some begin their first one at once. */
export class TimeoutMeter {
  readonly #timers: Timers;
  readonly #lastElection = new Map<string, { readonly at: number; readonly term: number }>();
  readonly #gaps: number[] = [];
  /** The gaps that end just after a stall. They count only if there are no others. */
  readonly #doubtfulGaps: number[] = [];
  #doubtsUntil = 0;
  #firstAt: number | null = null;
  #isDone = false;

  constructor(timers: Timers) {
    this.#timers = timers;
    this.#watchForStalls();
  }

  /** To read what has piled up may take as long as the stall itself. */
  #watchForStalls(): void {
    const timers = this.#timers;
    const due = timers.now + LEAST_MILLISECONDS;
    timers.after(LEAST_MILLISECONDS, () => {
      const lateness = timers.now - due;
      if (lateness > STALL_MILLISECONDS)
        this.#doubtsUntil = Math.max(this.#doubtsUntil, timers.now + lateness);
      if (!this.#isDone) this.#watchForStalls();
    });
  }

  see({ from, sentAt: at, gist }: Packet): void {
    this.#firstAt ??= at;
    const last = this.#lastElection.get(from);
    // A candidate may ask again in its term. A pre-vote has no term of its own.
    const term = gist?.term ?? Number.NaN;
    if (last && (term === last.term || at - last.at < LEAST_MILLISECONDS)) return;
    const gaps = this.#timers.now < this.#doubtsUntil ? this.#doubtfulGaps : this.#gaps;
    if (last) gaps.push(at - last.at);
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
    this.#isDone = true;
    if (this.#firstAt === null) return null;
    const gaps = this.#gaps.length > 0 ? this.#gaps : this.#doubtfulGaps;
    const median = gaps.sort((one, other) => one - other)[Math.floor(gaps.length / 2)];
    return Math.round(Math.max(LEAST_MILLISECONDS, median ?? this.#firstAt - began));
  }
}
