/**
 * Notices if two lines show one entry with different fields. The judges compare only the fields
 * that both have, and may have judged an entry before a line showed all of it.
 */
import type { LoggedEntry } from "../handlers/call.ts";
import { namedIndexOf } from "../handlers/entries.ts";
import { type EntryTypes, haveSameTypes } from "../handlers/entry-types.ts";
import type { Indexing } from "../handlers/indexing.ts";
import { isUnambiguousEntry } from "../handlers/plain-spelling.ts";

export class EntryShapes {
  /** Whether an entry had fields in one line that it lacked in another. */
  areUneven = false;
  /** Whether an entry had `$types` in one line, and others or none in another. */
  haveUnevenTypes = false;
  /** Whether any entry has `$types`. */
  hasTypes = false;
  /** Whether an entry lacks the plain spelling. */
  hasOtherSpelling = false;
  /** Whether an entry has a field `index` that is not its position. */
  hasOtherIndex = false;
  readonly #indexing: Indexing;
  /** By term and index. Nearly all entries have the same few shapes. */
  readonly #shapes = new Map<number | undefined, string[]>();
  /** By term and index, the types of the entries that had some when they were first shown. */
  readonly #types = new Map<string, EntryTypes>();
  readonly #interned = new Map<string, string>();

  constructor(indexing: Indexing) {
    this.#indexing = indexing;
  }

  /**
   * Compares the fields of these entries with those that earlier lines showed, committed or not.
   * @param from the index of the first
   */
  take(from: number, entries: readonly LoggedEntry[]): void {
    for (let offset = 0; offset < entries.length; offset++) {
      const entry = entries[offset] as LoggedEntry;
      this.hasTypes ||= entry.types !== undefined;
      // The index in the program's own numbering, as an entry's field `index` has it.
      const position = from + offset - this.#indexing.shift;
      this.hasOtherSpelling ||= !isUnambiguousEntry(entry, position);
      if (entry.fields?.has("index")) this.hasOtherIndex ||= namedIndexOf(entry) !== position;
      const shapes = this.#ofTerm(entry.term);
      const shape = this.#shapeOf(entry);
      const known = shapes[from + offset];
      if (this.hasTypes) this.#compareTypes(entry, from + offset, known === undefined);
      if (known === undefined) shapes[from + offset] = shape;
      else if (known !== shape) this.areUneven = true;
    }
  }

  /**
   * Remembers the types of an entry that is shown first, and compares those of a later line with
   * them.
   */
  #compareTypes({ term, types }: LoggedEntry, index: number, isFirst: boolean): void {
    const key = `${term} ${index}`;
    if (!isFirst) this.haveUnevenTypes ||= !haveSameTypes(this.#types.get(key), types);
    else if (types !== undefined) this.#types.set(key, types);
  }

  /** The shapes of a term's entries, by index. */
  #ofTerm(term: number | undefined): string[] {
    const shapes = this.#shapes.get(term) ?? [];
    if (shapes.length === 0) this.#shapes.set(term, shapes);
    return shapes;
  }

  /**
   * A text that names the fields of an entry, without their values. Equal texts share one string.
   */
  #shapeOf({ command = "null", fields, names, configuration }: LoggedEntry): string {
    // Many encoders leave out a command that is null.
    const commandPart = command === "null" ? "" : "command";
    if ((fields ?? configuration ?? names) === undefined) return commandPart;
    const keys = [...(fields?.keys() ?? [])].sort();
    const shape = JSON.stringify([commandPart, configuration !== undefined, keys, names]);
    if (!this.#interned.has(shape)) this.#interned.set(shape, shape);
    return this.#interned.get(shape) ?? shape;
  }
}
