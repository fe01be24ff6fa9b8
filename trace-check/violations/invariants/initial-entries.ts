/**
 * The entries that were in a log before the trace began. No request of the trace has caused them.
 */
import type { LoggedEntry, LoggedLog } from "../../read/handlers/call.ts";
import { agrees, hasNoContent } from "../../read/handlers/entries.ts";

export class InitialEntries {
  readonly #logs: LoggedLog[] = [];

  /** A server begins with this log. */
  add(log: LoggedLog): void {
    this.#logs.push(log);
  }

  /** Whether a server began with this entry at this index. */
  has(index: number, entry: LoggedEntry): boolean {
    return this.#logs.some(({ from, entries }) => {
      const initial = entries[index - from];
      if (initial === undefined || !agrees(initial, entry)) return false;
      // Without both terms, only the content can show that it is the same entry.
      if (initial.term === undefined || entry.term === undefined) return !hasNoContent(initial);
      return initial.term === entry.term;
    });
  }
}
