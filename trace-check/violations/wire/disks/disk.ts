/** What a server's disk holds, by its lines `stored`: `Written` of spec/extensions/PowerLoss.tla. */
import type { DiskChange } from "../../../read/wire/stored.ts";
import type { LogPoint } from "../logs.ts";

/** By index: the term of the entry before a write, or undefined if there was none. */
export type Replaced = ReadonlyMap<number, number | undefined>;

export class Disk {
  term = 0;
  /** "" is no vote. */
  vote = "";
  /** Undefined unless the store keeps the term of the vote apart. */
  voteTerm: number | undefined;
  /** A snapshot, or the start of all servers, has the entries up to here. */
  base: LogPoint;
  /** The highest index of an entry, or that of the base. */
  last: number;
  /** The first of some entries that continue another log than the one before them. */
  oldTail: { readonly index: number; readonly followsSnapshot: boolean } | undefined;
  /** By index: the term of each entry behind the base. */
  readonly #terms = new Map<number, number>();
  readonly #logsSnapshots: boolean;

  /** @param start the index of the last entry that all servers begin with */
  constructor(start: number, { logsSnapshots }: { logsSnapshots: boolean }) {
    this.base = { index: start, term: 0 };
    this.last = start;
    this.#logsSnapshots = logsSnapshots;
  }

  termAt(index: number): number | undefined {
    return index === this.base.index ? this.base.term : this.#terms.get(index);
  }

  /** The vote that a restart would find for a term. */
  voteIn(term: number): string {
    return (this.voteTerm ?? this.term) === term ? this.vote : "";
  }

  get hasGap(): boolean {
    return this.#terms.size < this.last - this.base.index;
  }

  /** Takes one atomic write, and returns the entries that it has touched. */
  write(changes: readonly DiskChange[]): Replaced {
    const replaced = new Map<number, number | undefined>();
    for (const change of changes) {
      const { term = this.term, vote = this.vote, voteTerm = this.voteTerm } = change;
      Object.assign(this, { term, vote, voteTerm });
      if (change.snapshot !== undefined) this.#takeSnapshot(change.snapshot, change.snapshotTerm);
      if ((change.deleteFrom ?? change.deleteTo) !== undefined) this.#delete(change, replaced);
      this.#append(change, replaced);
    }
    this.#followTail(replaced);
    return replaced;
  }

  /** A snapshot has the entries up to this index. */
  cover(index: number, term = 0): void {
    if (index <= this.base.index) return;
    for (const each of this.#listBetween(this.base.index + 1, index)) this.#terms.delete(each);
    this.base = { index, term };
    this.last = Math.max(this.last, index);
  }

  #takeSnapshot(index: number, term = 0): void {
    const hasConflict = index > this.base.index && (this.termAt(index) ?? term) !== term;
    this.cover(index, term);
    if (hasConflict) this.oldTail = { index: index + 1, followsSnapshot: true };
  }

  #delete({ deleteFrom, deleteTo }: DiskChange, replaced: Map<number, number | undefined>): void {
    const from = Math.max(deleteFrom ?? 0, this.base.index + 1);
    // Without lines for snapshots, a deletion from the front stands for one.
    const isFromFront = deleteTo !== undefined && from === this.base.index + 1;
    if (isFromFront && !this.#logsSnapshots) this.cover(deleteTo);
    const to = Math.min(deleteTo ?? this.last, this.last);
    for (const index of this.#listBetween(from, to)) {
      replaced.getOrInsert(index, this.#terms.get(index));
      this.#terms.delete(index);
    }
    if (to < this.last || from > to) return;
    this.last = Math.max(from - 1, this.base.index);
    if (this.termAt(this.last) === undefined)
      this.last = this.#terms.keys().reduce((a, b) => Math.max(a, b), this.base.index);
  }

  #append({ first = 0, terms = [] }: DiskChange, replaced: Map<number, number | undefined>): void {
    for (const [offset, term] of terms.entries()) {
      const index = first + offset;
      if (index <= this.base.index) continue;
      replaced.getOrInsert(index, this.#terms.get(index));
      this.#terms.set(index, term);
      this.last = Math.max(this.last, index);
    }
  }

  /** An entry that has overwritten one of another term does not lead to the untouched one behind it. */
  #followTail(replaced: Replaced): void {
    const isUntouched = (index: number) =>
      index > this.base.index && this.#terms.has(index) && !replaced.has(index);
    if (this.oldTail && !isUntouched(this.oldTail.index)) this.oldTail = undefined;
    for (const [index, old] of replaced) {
      const isOverwritten = old !== undefined && (this.termAt(index) ?? old) !== old;
      if (isOverwritten && isUntouched(index + 1))
        this.oldTail = { index: index + 1, followsSnapshot: false };
    }
  }

  /** The indexes that have an entry. A range may be far larger than the log. */
  #listBetween(from: number, to: number): number[] {
    if (to - from >= this.#terms.size)
      return [...this.#terms.keys()].filter((index) => from <= index && index <= to);
    const all = Array.from({ length: Math.max(0, to - from + 1) }, (_, offset) => from + offset);
    return all.filter((index) => this.#terms.has(index));
  }
}
