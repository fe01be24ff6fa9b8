/** The entries that the lines of a trace have shown so far, in logs and in requests. */

import type { DecodedWireLine } from "../kernel/read/decode.ts";
import { toList } from "../kernel/read/json.ts";
import type { Call, LoggedEntry } from "../read/handlers/call.ts";
import { batchOf, entryJson } from "../read/handlers/entries.ts";
import { readEntry } from "../read/handlers/read-entry.ts";

/** The first entries settle the numbering. Of later ones only the commands are kept. */
const MAX_KEPT_INDEX = 400;

export class ShownEntries {
  /** By index, and then by JSON. */
  readonly first = new Map<number, Map<string, LoggedEntry>>();
  /** The commands inside batches, and those that are an entry by themselves. */
  readonly parts = new Set<string>();
  readonly wholes = new Set<string | undefined>();
  /** The servers that some configuration makes the only voter. */
  readonly soleVoters = new Set<string>();
  /** By server. Only its own lines have a sure order. */
  readonly #indexes = new Map<string, Set<number>>();

  /** Whether some index from `first` to `last` has no entry: in any line, or in those of one server. */
  lacksAny(first: number, last: number, server?: string): boolean {
    const all = server === undefined ? [...this.#indexes.values()] : [this.#indexes.get(server)];
    for (let index = first; index <= last; index++)
      if (!all.some((shown) => shown?.has(index))) return true;
    return false;
  }

  takeCall({ server, state: { log }, received, sent }: Call): void {
    if (log) this.#add(server, log.from, log.entries);
    for (const message of [received, ...sent])
      if (message?.entries) this.#add(server, (message.prevLogIndex ?? 0) + 1, message.entries);
  }

  /** A wire trace has no lists to divide, so it needs only the first entries. */
  takeWireLine({ server, sent }: DecodedWireLine): void {
    for (const { type, prevLogIndex = 0, entries = [] } of toList(sent))
      if (type === "AppendEntriesRequest" && prevLogIndex < MAX_KEPT_INDEX)
        this.#add(server, prevLogIndex + 1, entries.slice(0, MAX_KEPT_INDEX).map(readEntry));
  }

  #add(server: string, from: number, entries: readonly LoggedEntry[]): void {
    const indexes = this.#indexes.getOrInsertComputed(server, () => new Set());
    for (const [offset, entry] of entries.entries()) {
      const index = from + offset;
      indexes.add(index);
      this.wholes.add(entry.command);
      for (const [voter, other] of [
        entry.configuration?.voters ?? [],
        entry.configuration?.newVoters ?? [],
      ])
        if (voter !== undefined && other === undefined) this.soleVoters.add(voter);
      for (const json of batchOf(entry)?.keys() ?? []) this.parts.add(json);
      if (index <= MAX_KEPT_INDEX)
        this.first.getOrInsertComputed(index, () => new Map()).set(entryJson(entry), entry);
    }
  }
}
