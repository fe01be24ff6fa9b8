/**
 * All logs of a run as one tree. One leader writes the entries of a term, behind one base. A late
 * trace does not show the bases of old terms, so they are chosen to fit all that it does show.
 */

import { byKey } from "../../../src/support/collections.ts";
import type { Runs } from "../../kernel/certificate.ts";
import type { Entry, Voters } from "../../kernel/read/read-entry.ts";
import type { Line, State } from "../../kernel/read/read-line.ts";
import type { Message } from "../../kernel/read/read-message.ts";
import type { LogPoint } from "../../violations/wire/logs.ts";
import { areSame, type Configuration } from "../wire/log-tree.ts";

/** A log is its last entry. */
export type Log = LogPoint;

export const EMPTY: Log = { index: 0, term: 0 };

/** Entries of one log: by term, the highest index. */
type Marks = Map<number, number>;

class Term {
  /** Who leads it, or else who is the first to name one of its entries. */
  leader = 0;
  isLeaderShown = false;
  /** The lowest and the highest index that has this term. */
  low = Number.POSITIVE_INFINITY;
  high = 0;
  base: Log | undefined;
  /** What its leader's log has, and how long that is at least. */
  readonly marks: Marks = new Map();
  length = 0;
  /** Entries that are committed by the end of the term. */
  readonly committed: Marks = new Map();
  /** By candidate: its log. */
  readonly claims = new Map<number, Log>();
  /** By index: the voters in its entries, and in the snapshots that end with one. */
  readonly changes = new Map<number, Voters>();
  readonly snapshots = new Map<number, Voters>();
  /** The indexes of those of its entries that a line has, and does not only name. */
  readonly logged = new Set<number>();
}

export class LogTree {
  readonly terms = new Map<number, Term>();
  /** The log of the last leader. It has all committed entries. */
  trunk = EMPTY;

  get(term: number): Term {
    return this.terms.getOrInsertComputed(term, () => new Term());
  }

  add({ server, received, sent, state }: Line): void {
    for (const message of [...received, ...sent]) this.#addMessage(message);
    this.#addState(server, state);
  }

  /** Gives each term its base. Call it after the last line. */
  close(): void {
    const led = byKey(this.terms).filter(([, { leader }]) => leader > 0);

    const committed: Marks = new Map();
    for (const [, own] of byKey(this.terms)) {
      for (const [term, index] of own.committed) mark(committed, { term, index });
      const last = byKey(committed).at(-1);
      this.#link(committed);
      committed.clear();
      if (last === undefined) continue;
      committed.set(...last);
      mark(own.marks, { term: last[0], index: last[1] });
    }

    for (const [, own] of led.toReversed()) {
      const claim = own.claims.get(own.leader);
      if (claim !== undefined && claim.index < own.low) own.base ??= claim;
      if (own.base !== undefined) mark(own.marks, own.base);
      this.#link(own.marks);
    }

    for (const [position, [term, own]] of led.entries()) {
      own.base ??= this.#chooseBase(
        term,
        led.slice(0, position).map(([earlier]) => earlier),
      );
      this.trunk = this.findLog(term);
    }
  }

  /** Does some work as if lines showed these changes in the entries of a term. */
  withChanges<Result>(
    term: number,
    changes: ReadonlyMap<number, Voters>,
    work: () => Result,
  ): Result {
    for (const [index, voters] of changes) this.get(term).changes.set(index, voters);
    const result = work();
    for (const index of changes.keys()) this.get(term).changes.delete(index);
    return result;
  }

  /** The log of a term's leader, with all that any line shows of it. */
  findLog(term: number): Log {
    const { base = EMPTY, high, length } = this.get(term);
    const index = Math.max(high, length);
    return index > base.index ? { index, term } : base;
  }

  /** The log before the entries of its last term. */
  findBase({ term }: Log): Log {
    const { base = EMPTY } = this.get(term);
    return base.term < term ? base : EMPTY;
  }

  /** A log, cut to at most so many entries. */
  cut(log: Log, index: number): Log {
    if (index <= 0) return EMPTY;
    let last = log;
    while (this.findBase(last).index >= index) last = this.findBase(last);
    return { index: Math.min(index, last.index), term: last.term };
  }

  /** A log without its entries from this term on. */
  cutBefore(log: Log, term: number): Log {
    let last = log;
    while (last.term >= term && last.term > 0) last = this.findBase(last);
    return last;
  }

  /** The longest log with which both begin. */
  share(one: Log, other: Log): Log {
    let [own, theirs] = [one, other];
    while (own.term !== theirs.term)
      if (own.term > theirs.term) own = this.findBase(own);
      else theirs = this.findBase(theirs);
    return own.index < theirs.index ? own : theirs;
  }

  has(log: Log, entry: Log): boolean {
    return this.share(log, entry).index === entry.index;
  }

  /** The last entry of each term in a log, the earliest first. */
  listEnds(log: Log): readonly Log[] {
    const ends: Log[] = [];
    for (let last = log; last.term > 0; last = this.findBase(last)) ends.push(last);
    return ends.reverse();
  }

  toRuns(log: Log): Runs {
    return this.listEnds(log).map((end) => [end.term, end.index - this.findBase(end).index]);
  }

  /** The entries of a log at which lines show the voters, in their order. */
  listVoters(log: Log, where: "changes" | "snapshots" = "changes"): (Log & { voters: Voters })[] {
    return this.listEnds(log).flatMap(({ term, index: end }) =>
      byKey(this.get(term)[where]).flatMap(([index, voters]) =>
        index <= end ? { index, term, voters } : [],
      ),
    );
  }

  /** The voters at the end of a log. @param first the voters at the index `since` */
  findConfiguration(log: Log, first: readonly number[], since = 0): Configuration {
    let latest: Configuration = { voters: first, newVoters: [], index: 0, previous: undefined };
    for (const { index, voters: next } of this.listVoters(log))
      if (index > since && !areSame(next, latest)) latest = { ...next, index, previous: latest };
    return latest;
  }

  /** Whether lines have all entries of a log after an index. */
  isLoggedAfter(log: Log, index: number): boolean {
    for (let last = log; last.index > index; last = this.cut(last, last.index - 1))
      if (!this.get(last.term).logged.has(last.index)) return false;
    return true;
  }

  #addMessage(message: Message): void {
    const { kind, from, to, term = 0, index = 0, indexTerm = 0, commit, configuration } = message;
    const own = this.get(term);
    const named = { index, term: indexTerm };
    const nameCommitted = (entry: Log) => {
      this.#name(from, entry);
      mark(this.get(Math.max(term, entry.term)).committed, entry);
    };

    if (commit !== undefined) nameCommitted({ index: commit[0], term: commit[1] });
    if (kind === "Ask") {
      this.#name(from, named);
      own.claims.getOrInsertComputed(from, () => named);
    } else if (kind === "Commit") {
      nameCommitted(named);
      if (configuration) this.get(indexTerm).snapshots.set(index, configuration);
    } else if (kind === "Ack" && index > 0) {
      if (!own.isLeaderShown) own.leader = to;
      own.length = Math.max(own.length, index);
    } else if (kind === "Entries") {
      const { entries = [], leaderCommit = 0 } = message;
      const shown = this.#nameAll(from, named, entries);
      this.#lead(own, from, shown, leaderCommit);
      for (const entry of shown) if (entry.index <= leaderCommit) mark(own.committed, entry);
    }
  }

  #addState(server: number, state: State): void {
    const { currentTerm, log, lastLogIndex = 0, lastLogTerm = 0, commitIndex = 0 } = state;
    if (currentTerm === undefined && log === undefined && lastLogIndex === 0) return;
    const snapshot = { index: state.snapshotIndex ?? 0, term: state.snapshotTerm ?? 0 };
    const before = (log?.from ?? 1) - 1;
    const shown = [
      ...this.#nameAll(server, snapshot, []),
      ...this.#nameAll(
        server,
        before === snapshot.index ? snapshot : { index: before, term: 0 },
        log?.entries ?? [],
      ),
      ...this.#nameAll(server, { index: lastLogIndex, term: lastLogTerm }, []),
    ];
    this.#link(
      new Map(shown.filter(({ term }) => term > 0).map(({ term, index }) => [term, index])),
    );
    if (currentTerm === undefined) return;

    const own = this.get(currentTerm);
    for (const entry of shown)
      if (entry.index <= Math.max(commitIndex, snapshot.index)) mark(own.committed, entry);
    if (state.role !== "Leader") return;
    const end = findEnd(state);
    this.#lead(own, server, shown, end ?? commitIndex);
    if (end !== undefined) own.low = Math.min(own.low, end + 1);
  }

  #lead(own: Term, leader: number, shown: readonly Log[], length: number): void {
    own.leader = leader;
    own.isLeaderShown = true;
    own.length = Math.max(own.length, length);
    for (const entry of shown) mark(own.marks, entry);
  }

  /** Names an entry and those behind it, and returns them all. The term 0 names none. */
  #nameAll(server: number, first: Log, entries: readonly Entry[]): readonly Log[] {
    const all = [first];
    this.#name(server, first);
    for (const { term = 0, configuration } of entries) {
      const before = all.at(-1) as Log;
      const entry = { index: before.index + 1, term };
      const own = this.get(term);
      this.#name(server, entry);
      if (before.term < term && (before.term > 0 || before.index === 0)) own.base ??= before;
      own.logged.add(entry.index);
      if (configuration) own.changes.set(entry.index, configuration);
      all.push(entry);
    }
    return all;
  }

  #name(server: number, { index, term }: Log): void {
    if (term === 0 || index === 0) return;
    const own = this.get(term);
    own.leader ||= server;
    own.low = Math.min(own.low, index);
    own.high = Math.max(own.high, index);
  }

  /** These entries are in one log. So the leader of each had the one before. */
  #link(marks: Marks): void {
    let before = EMPTY;
    for (const [term, index] of byKey(marks)) {
      mark(this.get(term).marks, before);
      before = { term, index };
    }
  }

  /** The latest earlier log that fits. The later it is, the more servers can have voted for it. */
  #chooseBase(term: number, earlier: readonly number[]): Log {
    const { low, marks } = this.get(term);
    const needed = byKey(marks).flatMap(([its, index]) => (its < term ? { term: its, index } : []));
    const fitting = earlier
      .map((it) => this.cut(this.findLog(it), low - 1))
      .findLast((log) => needed.every((entry) => this.has(log, entry)));
    return fitting ?? needed.at(-1) ?? EMPTY;
  }
}

function mark(marks: Marks, { index, term }: Log): void {
  if (term > 0) marks.set(term, Math.max(index, marks.get(term) ?? 0));
}

/** The last index of the log in a state. Undefined if the state does not show it. */
export function findEnd({ log, lastLogIndex, snapshotIndex = 0 }: State): number | undefined {
  const end = log === undefined ? lastLogIndex : log.from - 1 + log.entries.length;
  return end === undefined ? undefined : Math.max(end, snapshotIndex);
}

/** The longer of two logs. */
export function chooseLonger(one: Log, other: Log): Log {
  return other.index > one.index ? other : one;
}
