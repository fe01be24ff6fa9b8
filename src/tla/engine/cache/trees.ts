/**
 * What earlier evaluations did, as decision trees.
 *
 * A *recording* lists what one evaluation read, and what came of it. Each entry has two words. If
 * the first is positive, the entry is a *test*: that query had the value with this number. Otherwise
 * it is one of the operations below.
 *
 * Evaluation is deterministic, so two recordings of one call are the same up to the first test with
 * different values. They share that part. That test then has a table in place of its value: its
 * second word is minus the position of the table.
 */

/** The call has this value. */
export const RESULT = -1;
/** The action has generated all its states. */
export const END = -2;
/** The action with this number starts. */
export const START = -3;
/** The next state is complete. */
export const EMIT = -4;
/** This query, which is a part of an action, generates its states. */
export const PART = -5;
/** This variable has no next value any more. */
export const UNASSIGN = -6;
/** No variable has a next value any more. */
export const UNASSIGN_ALL = -7;
// The operations below are about a variable: see `operation`.
/** The variable gets this value. */
export const ASSIGN = -8;
/** The variable gets the value of this query. */
export const ASSIGN_BY_QUERY = -9;
/** The variable gets its current value with this change: see changes.ts. */
export const CHANGE = -10;
/** The same, with the change that is this query's value. */
export const CHANGE_BY_QUERY = -11;
/** Some variables keep their values: each bit stands for one, counted from the variable on. */
export const KEEP = -12;
/** The next states get the label with this number, up to the end of the part. */
export const LABEL = -13;
/** The loop with this number generates its states: see loops.ts. */
export const EACH = -14;

/** The first word of an operation on a variable. */
export function operation(kind: number, variable: number): number {
  return kind - 16 * variable;
}

export function kindOf(word: number): number {
  return -(-word & 15);
}

export function variableOf(word: number): number {
  return -word >> 4;
}

/** In place of the position of an entry: no evaluation has come this way yet. */
export const UNKNOWN = 0;

// A table has a mask for its slots, the number of taken ones, and then the slots. A slot has a value
// and the position at which it continues. If only a `RESULT` follows, it has minus that result in
// place of the position. At most three quarters of the slots are taken.
const MASK = 0;
const COUNT = 1;
const SLOTS = 2;

/** How a value continues, by the table at `table`: at a position, with a result, or `UNKNOWN`. */
export function branch(entries: Int32Array, table: number, value: number): number {
  return entries[slotOf(entries, table, value) + 1] as number;
}

function slotOf(entries: Int32Array, table: number, value: number): number {
  const mask = entries[table + MASK] as number;
  for (let index = (value ^ (value >> 5)) & mask; ; index = (index + 1) & mask) {
    const slot = table + SLOTS + 2 * index;
    const found = entries[slot];
    if (found === value || found === 0) return slot;
  }
}

export class Trees {
  /** The entries and the tables. The memory of a page is taken only when it is first written. */
  readonly entries: Int32Array;
  /** How many words of `entries` are used. */
  size = 2;
  /** Whether a recording has found no room, and was not added. */
  isFull = false;

  /** @param capacity in words */
  constructor(capacity: number) {
    this.entries = new Int32Array(capacity);
  }

  /** Forgets all trees. */
  restart(): void {
    this.size = 2;
    this.isFull = false;
  }

  /**
   * Adds the recording that is in `recording` from `from` up to `to`.
   *
   * @param root the position of the tree, or `UNKNOWN` for a new one
   * @returns the position of the tree
   */
  add(root: number, recording: readonly number[], from: number, to: number): number {
    const { entries } = this;
    let position = root;
    for (let i = from; position > UNKNOWN && entries[position] === recording[i]; i += 2) {
      const value = recording[i + 1] as number;
      const own = entries[position + 1] as number;
      if (own === value) {
        if (i + 2 === to) return root;
        position += 2;
        continue;
      }
      if ((recording[i] as number) < 0) break;
      const next = own < 0 ? branch(entries, -own, value) : UNKNOWN;
      if (next === UNKNOWN) {
        const table = this.#tableWithRoom(position);
        if (table === UNKNOWN) return root;
        const isLast = recording[i + 2] === RESULT;
        const rest = isLast ? -(recording[i + 3] as number) : this.#append(recording, i + 2, to);
        if (rest !== UNKNOWN) this.#set(table, value, rest);
        return root;
      }
      position = next;
    }
    // If there was a tree, it was recorded while other calls were cached. It gives way.
    return this.#append(recording, from, to);
  }

  #allocate(words: number): number {
    if (this.size + words > this.entries.length) {
      this.isFull = true;
      return UNKNOWN;
    }
    this.size += words;
    return this.size - words;
  }

  #append(recording: readonly number[], from: number, to: number): number {
    const position = this.#allocate(to - from);
    if (position === UNKNOWN) return UNKNOWN;
    for (let i = from; i < to; i++) this.entries[position + i - from] = recording[i] as number;
    return position;
  }

  /** The table of the test at a position, made or replaced so that one more value fits. */
  #tableWithRoom(position: number): number {
    const { entries } = this;
    const own = entries[position + 1] as number;
    const oldSlots = own < 0 ? (entries[MASK - own] as number) + 1 : 0;
    if (own < 0 && 4 * ((entries[COUNT - own] as number) + 1) <= 3 * oldSlots) return -own;
    const slots = Math.max(4, 2 * oldSlots);
    const table = this.#allocate(SLOTS + 2 * slots);
    if (table === UNKNOWN) return UNKNOWN;
    for (let at = table; at < this.size; at++) entries[at] = 0;
    entries[table + MASK] = slots - 1;
    if (own > 0) this.#set(table, own, position + 2);
    for (let i = 0, slot = SLOTS - own; i < oldSlots; i++, slot += 2)
      if (entries[slot] !== 0)
        this.#set(table, entries[slot] as number, entries[slot + 1] as number);
    entries[position + 1] = -table;
    return table;
  }

  #set(table: number, value: number, position: number): void {
    const { entries } = this;
    const slot = slotOf(entries, table, value);
    entries[slot] = value;
    entries[slot + 1] = position;
    entries[table + COUNT] = (entries[table + COUNT] as number) + 1;
  }
}
