/**
 * All logs of a run form a tree, because an index and a term name one entry and all before it. So a
 * log is just its last entry.
 */
import type { Voters } from "../../kernel/read/read-entry.ts";
import { listSets } from "../../violations/wire/quorums.ts";

export interface Configuration extends Voters {
  /** The index of the entry that introduced it. */
  readonly index: number;
  readonly previous: Configuration | undefined;
}

export class Entry {
  readonly index: number;
  readonly term: number;
  /** The empty log has the index 0, and is its own parent. */
  readonly parent: Entry;
  /** The latest configuration up to here. */
  configuration: Configuration;
  /** The voters that a message shows in it, or that it must have for the run to make sense. */
  voters: Voters | undefined;
  /** Whether a message carries it. The entries from before the trace count as logged. */
  isLogged = true;
  /** Whether no other server than its leader can have it: it is neither logged nor committed. */
  isPrivate = false;
  /** For the first private entry of a term: the servers that its leader has asked for votes later. */
  asked: Voters | undefined;
  /** An ancestor. The distances are those of a skew-binary list, so any is a few jumps away. */
  readonly #jump: Entry;

  /** @param before the entry before it, or the first voters for the empty log */
  constructor(before: Entry | Configuration, term: number) {
    this.term = term;
    this.voters = undefined;
    this.asked = undefined;
    if (before instanceof Entry) {
      const jump = before.#jump;
      const areEqual = before.index - jump.index === jump.index - jump.#jump.index;
      this.index = before.index + 1;
      this.parent = before;
      this.configuration = before.configuration;
      this.#jump = areEqual ? jump.#jump : before;
    } else {
      this.index = 0;
      this.parent = this;
      this.configuration = before;
      this.#jump = this;
    }
  }

  /** This log, cut to at most so many entries. */
  upTo(index: number): Entry {
    let entry: Entry = this;
    while (entry.index > index) entry = entry.#jump.index >= index ? entry.#jump : entry.parent;
    return entry;
  }

  /** The entries of this log that follow one of its entries, in their order. */
  after({ index }: Entry): readonly Entry[] {
    const entries: Entry[] = [];
    for (let entry: Entry = this; entry.index > index; entry = entry.parent) entries.push(entry);
    return entries.reverse();
  }

  /** Whether it is private, and the entry before it is no private one of its term. */
  get isFirstPrivate(): boolean {
    return this.isPrivate && !(this.parent.isPrivate && this.parent.term === this.term);
  }

  has(entry: Entry): boolean {
    return this.upTo(entry.index) === entry;
  }

  /** The longest log with which both begin. */
  sharedWith(other: Entry): Entry {
    let own = this.upTo(other.index);
    let theirs = other.upTo(this.index);
    while (own !== theirs) {
      const mayJump = own.#jump !== theirs.#jump;
      own = mayJump ? own.#jump : own.parent;
      theirs = mayJump ? theirs.#jump : theirs.parent;
    }
    return own;
  }

  /** Gives it these voters. It is a change only if the entry before it has others. */
  configure(voters: Voters | undefined): void {
    const previous = this.parent.configuration;
    if (voters === undefined || areSame(voters, previous)) this.configuration = previous;
    else this.configuration = { ...voters, index: this.index, previous };
  }
}

export function areSame(one: Voters, other: Voters): boolean {
  return listSets(one).join(" ") === listSets(other).join(" ");
}

/** One term of one leader. */
export interface Leadership {
  readonly term: number;
  readonly leader: number;
  /** Its log when it was elected. */
  readonly base: Entry;
  /** Its log with all its entries that any message names. */
  last: Entry;
}
