/**
 * What later lines show of the entries from before a handler trace. A list of applied commands has
 * no indexes, so the search needs their contents to place it.
 */
import { type Fields, isObject } from "../../kernel/read/json.ts";
import type { Entry } from "../../kernel/read/read-entry.ts";
import type { Line } from "../../kernel/read/read-line.ts";
import { MAX_ASSUMED_ENTRIES } from "./plan.ts";

export class OldEntries {
  /** By index and term. A log may have other fields than a message, and its form comes first. */
  readonly #inLogs = new Map<string, Fields>();
  readonly #elsewhere = new Map<string, Fields>();
  /** By server. */
  readonly #lastApplied = new Map<number, number | undefined>();

  add({
    server,
    received,
    sent,
    state: { log, lastApplied },
    applied = [],
    isRestart,
  }: Line): void {
    if (log !== undefined) keep(this.#inLogs, log.from, log.entries);
    for (const { index = 0, entries = [] } of [...received, ...sent])
      keep(this.#elsewhere, index + 1, entries);

    // A list that skips no entry has its indexes.
    const before = this.#lastApplied.get(server);
    this.#lastApplied.set(server, lastApplied);
    if (isRestart || before === undefined || before + applied.length !== lastApplied) return;
    const entries = applied.map(({ value }) => ({
      raw: isObject(value) && "command" in value ? value : {},
    }));
    keep(this.#elsewhere, before + 1, entries);
  }

  /** The entry as a line logs it, or else only its term. */
  find(index: number, term: number): Fields {
    const key = `${index} ${term}`;
    const entry = this.#inLogs.get(key) ?? this.#elsewhere.get(key) ?? { term };
    return entry.index === undefined ? entry : { ...entry, index };
  }
}

function keep(
  known: Map<string, Fields>,
  first: number,
  entries: readonly Pick<Entry, "raw">[],
): void {
  for (const [offset, { raw }] of entries.entries()) {
    const key = `${first + offset} ${raw.term}`;
    // A witness has only the term.
    const hasMore = Object.keys(raw).length > Object.keys(known.get(key) ?? {}).length;
    if (hasMore && first + offset <= MAX_ASSUMED_ENTRIES) known.set(key, raw);
  }
}
