import type { Entry } from "../../core/index.ts";
import { type ByteReader, ByteWriter } from "./bytes.ts";

/** How a value of one type is written and read. */
export interface Field<Value> {
  write(writer: ByteWriter, value: Value): void;
  /** Throws a DecodeError. */
  read(reader: ByteReader): Value;
}

/** A term, an index, a count. */
export const integer: Field<number> = {
  write: (writer, value) => writer.integer(value),
  read: (reader) => reader.integer(),
};

export const boolean: Field<boolean> = {
  write: (writer, value) => writer.boolean(value),
  read: (reader) => reader.boolean(),
};

export const text: Field<string> = {
  write: (writer, value) => writer.text(value),
  read: (reader) => reader.text(),
};

/** Any number of values, each of at least one byte. */
export function list<Value>(field: Field<Value>): Field<readonly Value[]> {
  return {
    write: (writer, values) => {
      writer.integer(values.length);
      for (const value of values) field.write(writer, value);
    },
    read: (reader) => {
      // A wrong length cannot exhaust memory: the bytes run out first.
      const length = reader.integer();
      const values: Value[] = [];
      for (let at = 0; at < length; at++) values.push(field.read(reader));
      return values;
    },
  };
}

/**
 * An entry: twice its term, plus one if it has a command, and then the command. A leader's empty
 * entry (§8) has only the first number.
 */
export const entry: Field<Entry> = {
  write: (writer, { term, command }) => {
    writer.integer(2 * term + (command === null ? 0 : 1));
    if (command !== null) writer.text(command);
  },
  read: (reader) => {
    const header = reader.integer();
    if (header % 2 === 0) return { term: header / 2, command: null };
    return { term: (header - 1) / 2, command: reader.text() };
  },
};

/** The bytes of a longer list are not cached. */
const MAX_CACHED_BYTES = 64 * 1024;

const entryList = list(entry);

/**
 * A list of log entries. A leader writes the same list to its disk and to each follower, so the
 * bytes of the last list are cached. The cache compares the entries by identity, and keeps the
 * caller's array. So neither an entry nor that array may change after a write.
 */
class Entries implements Field<readonly Entry[]> {
  #last: readonly Entry[] = [];
  readonly #bytes = new ByteWriter();

  write(writer: ByteWriter, entries: readonly Entry[]): void {
    const last = this.#last;
    if (entries.length === 0) {
      writer.integer(0);
    } else if (entries.length === last.length && entries.every((each, at) => each === last[at])) {
      writer.bytes(this.#bytes.written());
    } else {
      const begin = writer.length;
      entryList.write(writer, entries);
      this.#cache(entries, writer.buffer.subarray(begin, writer.length));
    }
  }

  read(reader: ByteReader): readonly Entry[] {
    return entryList.read(reader);
  }

  #cache(entries: readonly Entry[], bytes: Buffer): void {
    const isCached = bytes.length <= MAX_CACHED_BYTES;
    this.#last = isCached ? entries : [];
    this.#bytes.clear();
    if (isCached) this.#bytes.bytes(bytes);
  }
}

export const entries: Field<readonly Entry[]> = new Entries();
