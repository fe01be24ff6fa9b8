/**
 * Counts the requests of clients that break no rule only because the trace shows too little. That
 * changes no verdict. If the kernel certifies the trace, the report counts them as assumed.
 */
import { Recent } from "../../kernel/recent.ts";
import type { FileLocation } from "../files/traces.ts";

/** A request is counted once, unless this many others are counted between its two doubts. */
const RECENT_IDS = 10_000;

export class Undecided {
  count = 0;
  /** The first answer to a read whose evidence may be the copy of an older reply. */
  firstGuessedRead: FileLocation | undefined;
  /** The first answer that rests on a lease. */
  firstLeaseRead: FileLocation | undefined;

  readonly #ids = new Recent<string, true>(RECENT_IDS);

  /** Counts a request once. */
  add(id: string): void {
    if (this.#ids.get(id)) return;
    this.addMore(1);
    this.#ids.set(id, true);
  }

  /** Counts requests whose ids were not kept. */
  addMore(count: number): void {
    this.count += count;
  }

  /** All of `count` requests are in doubt. They may include those that are counted already. */
  addAll(count: number): void {
    this.addMore(Math.max(0, count - this.count));
  }
}
