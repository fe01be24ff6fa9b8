/** Ends a search before the system or Node ends the process, which would leave no word of it. */
import { totalmem } from "node:os";
import { EnvironmentError } from "../../../support/environment-error.ts";
import { isHeapFull } from "../../../support/heap.ts";
import type { Progress } from "../../engine/search.ts";

const MEGABYTE = 2 ** 20;

/** The share of the machine's memory that a search may take. */
const SHARE = 0.85;

/** For a moment, the table of fingerprints needs so many more bytes for each state, when it grows. */
const BYTES_TO_GROW = 24;

/** To ask the system takes as long as a hundred states do. */
const MILLISECONDS_A_CHECK = 50;

/** Watches the memory of one search. */
export class MemoryWatch {
  readonly #limit: number;
  readonly #hasLiveness: boolean;
  #nextCheck = 0;
  #last: Progress = { distinctStates: 0, generatedStates: 0, depth: 0, queue: 0 };

  /** @param megabytes the most that the process may take. By default, most of the machine's. */
  constructor(megabytes?: number, { hasLiveness = false } = {}) {
    this.#hasLiveness = hasLiveness;
    const ofMachine = Math.min(totalmem(), process.constrainedMemory() || Infinity);
    this.#limit = megabytes === undefined ? SHARE * ofMachine : megabytes * MEGABYTE;
  }

  /** @throws EnvironmentError if too little memory is left */
  check(progress: Progress): void {
    this.#last = progress;
    const now = performance.now();
    if (now < this.#nextCheck) return;
    this.#nextCheck = now + MILLISECONDS_A_CHECK;
    if (process.memoryUsage.rss() + BYTES_TO_GROW * progress.distinctStates > this.#limit)
      throw this.#error(`It may take ${Math.round(this.#limit / MEGABYTE)} MB: see --memory.`);
    if (isHeapFull())
      throw this.#error("Node's heap is full: set NODE_OPTIONS=--max-old-space-size=MEGABYTES.");
  }

  /** The error to report in place of one that the search has thrown. */
  explained(error: unknown): unknown {
    const isAllocation =
      error instanceof RangeError && /allocation|typed array/.test(error.message);
    return isAllocation ? this.#error("The system gives it no more.") : error;
  }

  #error(cause: string): EnvironmentError {
    const { distinctStates, queue, depth } = this.#last;
    const [found, open] = [distinctStates, queue].map((count) => count.toLocaleString("en-US"));
    return new EnvironmentError(
      `The search has no verdict, because its memory ran out. ${cause} It had reached depth ${depth} ` +
        `with ${found} distinct states, of which ${open} were not explored yet. ` +
        (this.#hasLiveness
          ? "Liveness keeps all states and steps, and was not checked to the end. "
          : "") +
        "Nothing was violated so far. Make the model smaller, or use --engine tlc, which keeps states on disk.",
    );
  }
}
