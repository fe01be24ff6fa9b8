/**
 * The entries that lines have shown at indexes where none is logged as committed. A batch among them
 * explains several answers at one index, or several applied commands.
 *
 * To divide a list of commands into batches, the check must know each entry. A leader has all
 * committed entries. So of rivals at an index, it takes the one in the log of the latest leader.
 */
import type { Call, LoggedEntry, LoggedMessage } from "../../read/handlers/call.ts";
import { batchOf, hasNoContent } from "../../read/handlers/entries.ts";
import { mayWrap } from "../../read/handlers/wrapping.ts";
import { LOOKAHEAD } from "./applied-list.ts";

interface Offer {
  entry: LoggedEntry;
  /** The term of the entry before it. */
  previousTerm: number | undefined;
  /** The latest term whose leader is known to have it. 0 if only a state has shown it. */
  leaderTerm: number;
}

/** A command may itself be a list, and its items are then never applied. This bounds their memory. */
const MAX_ITEMS = 100_000;

export class OfferedBatches {
  /** Whether a list has had a command of a batch by itself. */
  areSplit = false;
  #end = 0;
  readonly #byIndex = new Map<number, Offer[]>();
  /** The commands of the batches, until `areSplit`. */
  readonly #items = new Set<string>();
  readonly #isLogged: (index: number) => boolean;

  /** @param isLogged whether the committed entry at an index is known */
  constructor(isLogged: (index: number) => boolean) {
    this.#isLogged = isLogged;
  }

  /** `find` has no entry above this index. */
  get end(): number {
    return this.areSplit ? this.#end : 0;
  }

  /** Takes the entries of a line, before any of them counts as committed. */
  take({ state: { log }, received, sent, applied }: Call): void {
    if (log !== undefined) this.#addAll(log.from, log.entries, undefined, 0);
    if (received !== null) this.#takeRequest(received);
    for (const message of sent) this.#takeRequest(message);
    if (this.#items.size > 0 && applied?.some(({ json }) => this.#items.has(json))) {
      this.areSplit = true;
      this.#items.clear();
    }
  }

  /** The entry that is committed at an index, if any is. Only split batches need this inference. */
  find(index: number): LoggedEntry | undefined {
    const offers = this.areSplit ? this.#byIndex.get(index) : undefined;
    return offers?.reduce((best, it) => (it.leaderTerm < best.leaderTerm ? best : it)).entry;
  }

  /** The committed entry at this index is logged now. */
  forget(index: number): void {
    this.#byIndex.delete(index);
  }

  /** Whether one entry at an index has a copy for each of these commands, or may wrap it. */
  explains(index: number, commands: readonly (string | undefined)[]): boolean {
    return (this.#byIndex.get(index) ?? []).some(({ entry }) => {
      const left = new Map<string | undefined, number>(batchOf(entry));
      const isWrapped = (json = "null") =>
        !left.has(json) && entry.command !== json && mayWrap(entry, json);
      for (const json of commands.filter((it) => !isWrapped(it)))
        left.set(json, (left.get(json) ?? 0) - 1);
      return [...left.values()].every((count) => count >= 0);
    });
  }

  #takeRequest({ type, term, prevLogIndex = 0, prevLogTerm, entries }: LoggedMessage): void {
    if (type !== "AppendEntriesRequest") return;
    if (entries !== undefined) this.#addAll(prevLogIndex + 1, entries, prevLogTerm, term);

    // An index and a term name all earlier entries too.
    let named = prevLogTerm;
    for (let index = prevLogIndex; named && index > prevLogIndex - LOOKAHEAD; index--) {
      if (this.#isLogged(index)) return;
      const offer = this.#obtain(index, { term: named });
      if (offer.leaderTerm >= term) return;
      offer.leaderTerm = term;
      named = offer.previousTerm;
    }
  }

  #addAll(
    first: number,
    entries: readonly LoggedEntry[],
    previousTerm: number | undefined,
    leaderTerm: number,
  ): void {
    for (let at = entries.length - 1; at >= 0 && !this.#isLogged(first + at); at--) {
      const entry = entries[at] as LoggedEntry;
      const offer = this.#obtain(first + at, entry);
      offer.previousTerm ??= at > 0 ? entries[at - 1]?.term : previousTerm;
      offer.leaderTerm = Math.max(offer.leaderTerm, leaderTerm);
      if (hasNoContent(offer.entry)) offer.entry = entry;
      if (offer.entry === entry) this.#noteNew(first + at, entry);
    }
  }

  #noteNew(index: number, entry: LoggedEntry): void {
    this.#end = Math.max(this.#end, index);
    const batch = this.areSplit ? undefined : batchOf(entry);
    if (batch === undefined) return;
    if (this.#items.size > MAX_ITEMS) this.#items.clear();
    for (const json of batch.keys()) this.#items.add(json);
  }

  #obtain(index: number, entry: LoggedEntry): Offer {
    const offers = this.#byIndex.get(index) ?? [];
    const known = offers.find((it) => isSameEntry(it.entry, entry));
    if (known !== undefined) return known;

    const offer = { entry, previousTerm: undefined, leaderTerm: 0 };
    this.#byIndex.set(index, [...offers, offer]);
    return offer;
  }
}

/** A request names its previous entry by the term alone. */
function isSameEntry(one: LoggedEntry, other: LoggedEntry): boolean {
  if (one.term !== other.term) return false;
  return one.command === other.command || hasNoContent(one) || hasNoContent(other);
}
