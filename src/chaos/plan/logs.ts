/** The entries that the leaders of a run have sent. An index and a term name one entry. */
import type { Members, Message } from "./message.ts";

interface SentEntry {
  readonly index: number;
  /** How many entries had been sent before this one was first sent. */
  readonly serial: number;
  readonly members: Members | undefined;
  readonly previous: SentEntry | undefined;
}

export class Logs {
  /** The highest commit index that the newest leader has sent. */
  commit = 0;
  /** Some Rafts carry the commit index in a message of their own. */
  showsCommit = false;
  /** How many entries that change the members have been sent. */
  changes = 0;
  readonly #entries = new Map<string, SentEntry>();
  /** The last entry that the newest leader has named, and that leader's term. */
  #end: SentEntry | undefined;
  #term = 0;

  /** How many different entries have been sent. */
  get size(): number {
    return this.#entries.size;
  }

  /** The index of the last entry that the newest leader has named. */
  get lastIndex(): number {
    return this.#end?.index ?? 0;
  }

  /** Takes a request with entries, when its leader sends it. */
  add({ term: leaderTerm, index: before, indexTerm, entries, commit }: Message): void {
    let last = this.#entries.get(`${before} ${indexTerm}`);
    for (const [offset, { term, members }] of entries.entries()) {
      const index = before + 1 + offset;
      const known = this.#entries.get(`${index} ${term}`);
      last = known ?? { index, serial: this.size, members, previous: last };
      if (known !== undefined) continue;
      this.#entries.set(`${index} ${term}`, last);
      if (members !== undefined) this.changes++;
    }

    if (leaderTerm < this.#term) return;
    const isNewLeader = leaderTerm > this.#term;
    if (last !== undefined && (isNewLeader || last.index > this.lastIndex)) this.#end = last;
    this.commit = isNewLeader ? commit : Math.max(this.commit, commit);
    this.showsCommit ||= commit > 0;
    this.#term = leaderTerm;
  }

  /** How many entries of the newest leader, up to an index, were first sent after `size` others. */
  countFresh(upTo: number, size: number): number {
    let count = 0;
    for (let entry = this.#end; entry !== undefined && entry.serial >= size; entry = entry.previous)
      if (entry.index <= upTo) count++;
    return count;
  }

  /** The latest configuration in the log of the newest leader. */
  findConfiguration(): { readonly index: number; readonly members: Members } | undefined {
    for (let entry = this.#end; entry !== undefined; entry = entry.previous)
      if (entry.members !== undefined) return { index: entry.index, members: entry.members };
    return undefined;
  }
}
