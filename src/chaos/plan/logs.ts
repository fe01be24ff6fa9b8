/** The entries that the leaders of a run have sent. An index and a term name one entry. */
import type { Entry, Members, Message } from "./message.ts";

interface SentEntry {
  readonly index: number;
  readonly term: number;
  /** How many entries had been sent before this one was first sent. */
  readonly serial: number;
  readonly members: Members | undefined;
  /** A new leader may send the entry before it only later. */
  readonly previousTerm: number;
}

export interface Configuration {
  readonly index: number;
  readonly members: Members;
}

export class Logs {
  /** The highest commit index that the newest leader has sent. */
  commit = 0;
  /** The highest index that any line has shown as committed. */
  everCommitted = 0;
  /** Some Rafts carry the commit index in a message of their own. */
  showsCommit = false;
  readonly #entries = new Map<string, SentEntry>();
  readonly #configurations: (SentEntry & Configuration)[] = [];
  /** Those that the last leader to show it does not have. */
  readonly #replaced = new Set<SentEntry>();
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

  /** Takes a request with entries, when its leader sends it. @returns those that are sent for the first time */
  add({ term: leaderTerm, index: before, indexTerm, entries, commit }: Message): readonly Entry[] {
    const fresh = entries.filter(
      ({ term }, at) => !this.#entries.has(`${before + 1 + at} ${term}`),
    );
    let last = this.#entries.get(`${before} ${indexTerm}`);
    for (const [offset, { term, members }] of entries.entries()) {
      const index = before + 1 + offset;
      const previousTerm = last?.term ?? indexTerm;
      const known = this.#entries.get(`${index} ${term}`);
      last = known ?? { index, term, serial: this.size, members, previousTerm };
      if (known !== undefined) continue;
      this.#entries.set(`${index} ${term}`, last);
      if (members !== undefined) this.#configurations.push({ ...last, members });
    }

    this.everCommitted = Math.max(this.everCommitted, commit);
    if (leaderTerm < this.#term) return fresh;
    this.#compare(before, indexTerm);
    for (const [offset, { term }] of entries.entries()) this.#compare(before + 1 + offset, term);
    const isNewLeader = leaderTerm > this.#term;
    if (last !== undefined && (isNewLeader || last.index > this.lastIndex)) this.#end = last;
    this.commit = isNewLeader ? commit : Math.max(this.commit, commit);
    this.showsCommit ||= commit > 0;
    this.#term = leaderTerm;
    return fresh;
  }

  /** Takes a snapshot. A sole voter may have compacted a change before it has sent it. */
  addSnapshot({ index, indexTerm: term, members }: Message): void {
    this.everCommitted = Math.max(this.everCommitted, index);
    if (
      members === undefined ||
      this.#configurations.some((it) => it.index === index && it.term === term)
    )
      return;
    const known = this.findConfiguration(index)?.members;
    if (JSON.stringify(known) !== JSON.stringify(members))
      this.#configurations.push({ index, term, members, serial: -1, previousTerm: 0 });
  }

  /** How many entries of the newest leader, up to an index, were first sent after `size` others. */
  countFresh(upTo: number, size: number): number {
    return this.#listBackwards().filter(({ index, serial }) => index <= upTo && serial >= size)
      .length;
  }

  /** The latest configuration in the log of the newest leader, up to an index. */
  findConfiguration(upTo = Infinity): Configuration | undefined {
    if (this.#configurations.length === 0) return undefined;
    const known = this.#listBackwards();
    const { index, members } = known.find((it) => it.members && it.index <= upTo) ?? {};
    if (index !== undefined && members !== undefined) return { index, members };

    // No request has shown what comes before. The newest configuration there is the likeliest.
    const { index: first = Infinity, term = Infinity } = known.at(-1) ?? {};
    const earlier = this.#configurations.filter(
      (it) => it.index < first && it.index <= upTo && it.term <= term && !this.#replaced.has(it),
    );
    return earlier.sort((one, other) => one.term - other.term || one.index - other.index).at(-1);
  }

  /** Takes one entry of the newest leader. The terms of a log never fall, so it speaks of others too. */
  #compare(index: number, term: number): void {
    for (const it of this.#configurations) {
      if (index >= it.index && term === it.term) this.#replaced.delete(it);
      else if (index === it.index || (index > it.index ? term < it.term : term > it.term))
        this.#replaced.add(it);
    }
  }

  /** The log of the newest leader from its end, as far as requests have shown it. */
  #listBackwards(): readonly SentEntry[] {
    const log: SentEntry[] = [];
    for (let it = this.#end; it; it = this.#entries.get(`${it.index - 1} ${it.previousTerm}`))
      log.push(it);
    return log;
  }
}
