/**
 * The batches that lines have shown at indexes where no entry is logged as committed. An answer shows
 * only that its entry contains its command. So several answers at one index may be of such a batch,
 * and so may several applied commands.
 */
import type { AppliedValue, Call, LoggedEntry } from "../../read/handlers/call.ts";
import { batchOf } from "../../read/handlers/entries.ts";

export class OfferedBatches {
  /** No batch has had a higher index. */
  end = 0;
  /** By index: the first batch, and each other entry since. */
  readonly #byIndex = new Map<number, LoggedEntry[]>();
  readonly #isLogged: (index: number) => boolean;

  /** @param isLogged whether the committed entry at an index is known */
  constructor(isLogged: (index: number) => boolean) {
    this.#isLogged = isLogged;
  }

  /** Takes the entries of a line. */
  take({ state: { log }, received, sent }: Call): void {
    if (log !== undefined) this.#addAll(log.from, log.entries);
    if (received?.entries) this.#addAll((received.prevLogIndex ?? 0) + 1, received.entries);
    for (const { prevLogIndex = 0, entries } of sent)
      if (entries) this.#addAll(prevLogIndex + 1, entries);
  }

  /** The batch at an index, if no other entry has followed it there, and a list has all its commands. */
  findApplied(index: number, applied: readonly AppliedValue[]): LoggedEntry | undefined {
    const [only, rival] = this.#byIndex.get(index) ?? [];
    if (only === undefined || rival !== undefined) return undefined;
    const listed = new Set(applied.map(({ json }) => json));
    return [...(batchOf(only)?.keys() ?? [])].every((it) => listed.has(it)) ? only : undefined;
  }

  /** The committed entry at this index is logged now. */
  forget(index: number): void {
    this.#byIndex.delete(index);
  }

  /** Whether one batch at an index has a copy for each of these commands. */
  explains(index: number, commands: readonly (string | undefined)[]): boolean {
    return (this.#byIndex.get(index) ?? []).some((entry) => {
      const left = new Map<string | undefined, number>(batchOf(entry));
      for (const json of commands) left.set(json, (left.get(json) ?? 0) - 1);
      return [...left.values()].every((count) => count >= 0);
    });
  }

  #addAll(first: number, entries: readonly LoggedEntry[]): void {
    for (let at = entries.length - 1; at >= 0 && !this.#isLogged(first + at); at--)
      this.#add(first + at, entries[at] as LoggedEntry);
  }

  #add(index: number, entry: LoggedEntry): void {
    if (!entry.command?.startsWith("[") && !this.#byIndex.has(index)) return;
    this.end = Math.max(this.end, index);
    const known = this.#byIndex.get(index) ?? [];
    if (known.every(({ command }) => command !== entry.command))
      this.#byIndex.set(index, [...known, entry]);
  }
}
