/**
 * Counts the requests of clients that break no rule only because the trace shows too little. A
 * trace with such a request is not certified. The count may be too high, but not too low.
 */
import type { FileLocation } from "../files/traces.ts";

/** A request is counted once, unless this many others are counted between its two doubts. */
const RECENT_IDS = 10_000;

export class Undecided {
  count = 0;
  /** The line that is being checked. Null after the last one. */
  line: FileLocation | null = null;
  /** The line that raised the first doubt. Null if there is none, or if the end raised it. */
  first: FileLocation | null = null;
  #ids = new Set<string>();
  #olderIds = new Set<string>();

  /** Counts a request once. The ids are in two generations, to bound the memory. */
  add(id: string): void {
    if (this.#ids.has(id) || this.#olderIds.has(id)) return;
    this.addMore(1);
    if (this.#ids.add(id).size < RECENT_IDS) return;
    this.#olderIds = this.#ids;
    this.#ids = new Set();
  }

  /** Counts requests whose ids were not kept. */
  addMore(count: number): void {
    if (count > 0) this.first ??= this.line;
    this.count += count;
  }

  /** All of `count` requests are in doubt. They may include those that are counted already. */
  addAll(count: number): void {
    this.addMore(Math.max(0, count - this.count));
  }
}
