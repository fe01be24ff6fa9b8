/** The logs of the leaders, by the messages and by the disks. A disk also has the entries that were never sent. */
import type { LoggedConfiguration } from "../../../read/handlers/call.ts";
import type { At, MessageEvent } from "../../../read/wire/format.ts";
import type { DiskChange } from "../../../read/wire/stored.ts";
import { Findings } from "../findings.ts";
import { type LogPoint, Logs } from "../logs.ts";
import { Disk } from "./disk.ts";
import type { Step } from "./steps.ts";

interface StoredEntry extends LogPoint {
  readonly at: At;
  /** The term of the entry before it on its disk, or 0. */
  readonly before: number;
  readonly configuration: LoggedConfiguration | undefined;
}

export class StoredLogs {
  /** The rules for messages report the contradictions. */
  readonly #logs = new Logs(new Findings());

  takeRequest({ message, at }: MessageEvent): void {
    const { term: inTerm, prevLogIndex, prevLogTerm, lastIncludedIndex, entries = [] } = message;
    let index = lastIncludedIndex ?? prevLogIndex ?? 0;
    let before = index < 0 ? 0 : (message.lastIncludedTerm ?? prevLogTerm ?? 0);
    this.#logs.show(inTerm, at, index, before);
    for (const { term = 0, configuration } of entries) {
      this.#add(inTerm, { index: ++index, term, at, before, configuration }, true);
      before = term;
    }
  }

  /** Adds the stored entries. They come last, because a disk may be wrong. */
  close(servers: readonly (readonly Step[])[], start: number): Logs {
    const writes = servers.map((steps) => steps.filter((it) => it.is === "write"));
    // Otherwise the test may not log them, and a stored entry may be any change.
    const namesVoters = writes
      .flat()
      .some(({ changes }) => changes.some((it) => it.terms && it.configuration));
    for (const own of writes) {
      const disk = new Disk(start, { logsSnapshots: true });
      for (const { changes, at } of own) {
        disk.write(changes);
        for (const entry of changes.flatMap((it) => listEntries(it, at, disk)))
          if (entry.index > start) this.#add(entry.term, entry, namesVoters);
      }
    }
    this.#logs.close();
    return this.#logs;
  }

  #add(inTerm: number, stored: StoredEntry, showsVoters: boolean): void {
    const { index, term, at, before, configuration } = stored;
    const stretch = this.#logs.show(inTerm, at, index, term, before);
    const known = stretch?.entries.get(index);
    if (!showsVoters || (known && (known.entry.configuration || !configuration))) return;
    const entry = { term, configuration, command: undefined, fields: undefined };
    stretch?.entries.set(index, { entry, at, firstSent: undefined });
  }
}

function listEntries(change: DiskChange, at: At, disk: Disk): StoredEntry[] {
  const { first = 0, terms = [] } = change;
  return terms.map((term, offset) => ({
    index: first + offset,
    term,
    at,
    before: terms[offset - 1] ?? disk.termAt(first - 1) ?? 0,
    configuration: offset === terms.length - 1 ? change.configuration : undefined,
  }));
}
