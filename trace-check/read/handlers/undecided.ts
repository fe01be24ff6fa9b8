/**
 * Counts the requests of clients that break no rule only because the trace shows too little. A
 * trace with such a request is not certified. The kernel may reject further requests.
 */
import { Recent } from "../../kernel/recent.ts";
import type { FileLocation } from "../files/traces.ts";

/** A request is counted once, unless this many others are counted between its two doubts. */
const RECENT_IDS = 10_000;

export class Undecided {
  count = 0;
  /** The line that is being checked. Null after the last one. */
  line: FileLocation | null = null;
  /** The line that raised the first doubt. Null if there is none, or if the end raised it. */
  first: FileLocation | null = null;
  readonly #ids = new Recent<string, true>(RECENT_IDS);

  /** Counts a request once. */
  add(id: string): void {
    if (this.#ids.get(id)) return;
    this.addMore(1);
    this.#ids.set(id, true);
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
