import type { FuzzSignal } from "./signal.ts";

/** The end of the time for some work. A part of that work can get a share of the time. */
export class Deadline {
  /** Whether any work was cut short by it, or by one of its shares. */
  wasReached = false;
  readonly #end: number;
  readonly #signal: FuzzSignal | undefined;
  #whole: Deadline | null = null;

  /** @param signal ends the time early */
  constructor(milliseconds = Number.POSITIVE_INFINITY, signal?: FuzzSignal) {
    this.#end = performance.now() + milliseconds;
    this.#signal = signal;
  }

  /** Whether the signal has ended it. */
  get isAborted(): boolean {
    return this.#signal?.aborted === true;
  }

  get millisecondsLeft(): number {
    return this.isAborted ? 0 : Math.max(0, this.#end - performance.now());
  }

  /** Ask only while there is work left, since true also sets `wasReached`. */
  isOver(): boolean {
    if (this.millisecondsLeft > 0) return false;
    for (let each: Deadline | null = this; each !== null; each = each.#whole)
      each.wasReached = true;
    return true;
  }

  /** A share of the time that is left. What it does not use stays for later shares. */
  share(fraction: number): Deadline {
    return this.within(fraction * this.millisecondsLeft);
  }

  /** The same, but at most this long. */
  within(milliseconds: number): Deadline {
    const part = new Deadline(Math.min(milliseconds, this.millisecondsLeft), this.#signal);
    part.#whole = this;
    return part;
  }
}
