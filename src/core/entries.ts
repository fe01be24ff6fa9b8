/**
 * The entries of a log, and their container.
 *
 * An entry never changes. It keeps the term of the leader that created it, also when a later leader
 * sends it on. That is why an index and a term are enough to compare two logs (§5.3), and why logs
 * and messages may share one object.
 */

/** A term: consecutive integers from 0, each begun by an election (§5.1). */
export type Term = number;

/** A position in a log. The first entry has index 1; 0 is the position before it. */
export type Index = number;

/** A command for the state machine, in its own encoding. */
export type Command = string;

/** A log entry. The command is `null` in a leader's empty entry (§8), the spec's `NoOp`. */
export interface Entry {
  readonly term: Term;
  readonly command: Command | null;
}

/**
 * The container of a log's entries, counted from 0. It is an array, unless the host has one that
 * takes less memory.
 */
export interface Entries {
  readonly length: number;
  at(position: number): Entry | undefined;
  /** The entries from `begin` up to, but not including, `end`, as a new array. */
  slice(begin: number, end: number): Entry[];
  push(entry: Entry): void;
  /** Keeps only the first `length` entries. */
  truncate(length: number): void;
  /** Drops the first `count`. */
  dropFirst(count: number): void;
  /**
   * How many entries from `begin` on fit into `characters`; at least one. If this method is absent,
   * a request is limited only by its number of entries.
   */
  countWithin?(begin: number, end: number, characters: number): number;
}

/** Entries as plain objects. */
export class EntryArray implements Entries {
  #entries: Entry[] = [];

  get length(): number {
    return this.#entries.length;
  }

  at(position: number): Entry | undefined {
    return this.#entries[position];
  }

  slice(begin: number, end: number): Entry[] {
    return this.#entries.slice(begin, end);
  }

  push(entry: Entry): void {
    this.#entries.push(entry);
  }

  truncate(length: number): void {
    this.#entries.length = length;
  }

  dropFirst(count: number): void {
    this.#entries = this.#entries.slice(count);
  }

  countWithin(begin: number, end: number, characters: number): number {
    return countWithin(this.#entries, begin, end, characters);
  }
}

/**
 * `Entries.countWithin` of an array.
 *
 * @ensures result >= 1 && (result === 1 || result <= end - begin)
 */
export function countWithin(
  entries: readonly Entry[],
  begin: number,
  end: number,
  characters: number,
): number {
  let left = characters;
  let position = begin;
  // @invariant begin <= position && (position <= end || position === begin)
  while (position < end) {
    left -= entries[position]?.command?.length ?? 0;
    if (left < 0) break;
    position++;
  }
  return Math.max(1, position - begin);
}
