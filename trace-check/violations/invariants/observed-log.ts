/**
 * One server's log, as far as its lines reveal it. An entry moves to `Committed` once it is logged
 * as committed.
 */
import {
  type Call,
  type LoggedEntry,
  type LoggedLog,
  type LoggedMessage,
  loggedEnd,
} from "../../read/handlers/call.ts";
import { agrees, hasNoContent, termsAgree } from "../../read/handlers/entries.ts";
import type { Committed } from "./committed.ts";

/** Entries by index, with gaps. */
class EntriesByIndex {
  readonly #byIndex = new Map<number, LoggedEntry>();
  /** No entry has a higher index. */
  end = 0;

  get(index: number): LoggedEntry | undefined {
    return this.#byIndex.get(index);
  }

  set(index: number, entry: LoggedEntry): void {
    this.#byIndex.set(index, entry);
    if (index > this.end) this.end = index;
  }

  /** The lowest index in a range whose entry fits; undefined if there is none. */
  find(first: number, last: number, fits: (index: number, entry: LoggedEntry) => boolean) {
    const end = Math.min(last, this.end);
    // Walk the range or the map, whichever is shorter.
    const indexes =
      end - first <= this.#byIndex.size
        ? Array.from({ length: end - first + 1 }, (_, offset) => first + offset)
        : [...this.#byIndex.keys()].filter((at) => at >= first && at <= end).sort((a, b) => a - b);
    return indexes.find((index) => {
      const entry = this.#byIndex.get(index);
      return entry !== undefined && fits(index, entry);
    });
  }

  /** Removes the entries in a range, and gives each to `take`. */
  remove(first: number, last: number, take?: (index: number, entry: LoggedEntry) => void): void {
    const entries = this.#byIndex;
    const end = Math.min(last, this.end);
    // `end` is only an upper bound. It is lowered only if the range reaches it.
    if (last >= this.end) this.end = Math.min(this.end, first - 1);
    if (entries.size === 0 || end < first) return;
    const removeOne = (index: number) => {
      const entry = entries.get(index);
      if (entry !== undefined && entries.delete(index)) take?.(index, entry);
    };
    // Walk the range or the map, whichever is shorter.
    if (end - first <= entries.size) {
      for (let index = first; index <= end; index++) removeOne(index);
      return;
    }
    for (const index of entries.keys()) if (index >= first && index <= end) removeOne(index);
  }
}

/** The ends of any log, for a range of indexes. */
const FIRST = 1;
const LAST = Number.POSITIVE_INFINITY;

export class ObservedLog {
  readonly #committed: Committed;
  readonly #hasContents: boolean;
  /** The entries of its log that are not known to be committed. */
  readonly #stored = new EntriesByIndex();
  /** The same for the entries that it has sent as the leader of its present term. */
  readonly #sent = new EntriesByIndex();
  /** The entries that it may still have, or that another leader may have replaced unseen. */
  readonly #doubtful = new EntriesByIndex();
  /** The highest index that it has logged as committed or applied since its last start. */
  #decided = 0;
  /** The highest term in its lines since its last start. */
  #term = 0;
  /** The last term in which a line showed its log while it led; -1 if there is none. */
  #ledTerm = -1;
  /** The highest snapshotIndex since its last start. `#compact` has handled it. */
  #snapshotIndex = 0;
  /** The index of the last whole snapshot that it received. */
  #received = 0;

  /** The end of its log; undefined if no line has logged it since the log may have changed. */
  #loggedUpTo: number | undefined = 0;
  /** The last lastApplied and snapshotIndex that lines have logged since its last start. */
  #inMachine = 0;
  #inSnapshot = 0;
  /** Whether the line that showed the end also showed the entries. */
  #showsEntries = false;
  /** Whether it has restarted, and no line since has had its log. */
  #isUnseen = false;

  /** @param hasContents false for a witness, of whose entries only the terms count */
  constructor(committed: Committed, hasContents: boolean) {
    this.#committed = committed;
    this.#hasContents = hasContents;
  }

  /** Its snapshot, or its state machine, has the entries up to this index. */
  get #absorbed(): number {
    return Math.max(this.#inMachine, this.#inSnapshot);
  }

  /** No uncommitted entry that it is known to have is above this index. */
  get end(): number {
    return Math.max(this.#stored.end, this.#sent.end);
  }

  /**
   * The committed entry at an index, or else the server's own. It has no content if neither is
   * known.
   */
  at(index: number): LoggedEntry {
    const committed = this.#committed.at(index);
    if (!hasNoContent(committed)) return committed;
    return this.#sent.get(index) ?? this.#stored.get(index) ?? committed;
  }

  /** Whether its lines leave it possible that it has the committed entry at an index. */
  mayHave(index: number): boolean {
    if (!this.#hasContents) return false;
    if (this.#loggedUpTo === undefined || index <= this.#absorbed) return true;
    const own = this.#stored.get(index);
    if (own === undefined) return index <= this.#loggedUpTo;
    const committed = this.#committed.at(index);
    return termsAgree(own, committed) && agrees(committed, own);
  }

  /**
   * The first index from `first` to `last` at which it is known to lack the committed entry, with the
   * term of its own entry there, if it has one. Null if there is no such index.
   *
   * @param end the end of its log in the last line
   */
  findLacked(first: number, last: number, end: number) {
    // A snapshot may have replaced these. And `Committed` has compared those that a line has shown.
    const settled = Math.max(this.#decided, this.#absorbed);
    if (last <= settled) return null;

    const differs = (index: number, own: LoggedEntry) =>
      !termsAgree(own, this.#committed.at(index));
    const index = this.#stored.find(Math.max(first, settled + 1), Math.min(last, end), differs);
    if (index !== undefined) return { index, term: this.#stored.get(index)?.term ?? null };
    return end < last ? { index: Math.max(end, settled) + 1, term: null } : null;
  }

  /**
   * Whether `mayHave` rests on what lines have logged.
   *
   * @param mayBreakRules whether the log may have changed in any way in a line that leaves it out
   */
  isKnown(index: number, mayBreakRules: boolean): boolean {
    if (index > this.#absorbed && this.#doubtful.get(index) !== undefined) return false;
    if (mayBreakRules) return this.#showsEntries;
    // The end of a log alone does not show which entry it has at the index.
    const hasHeld = index <= this.#decided || this.#stored.get(index) !== undefined;
    return !this.#isUnseen && (hasHeld || index <= this.#absorbed || this.#showsEntries);
  }

  /**
   * Follows the log of a line, and gives `Committed` the entries that the line logs as committed.
   *
   * @throws Violation
   */
  take(call: Call): void {
    this.#noteAbsorbed(call);
    if (this.#saysNothingNew(call)) return;
    this.#noteEnd(call);
    const { log, commitIndex = 0, lastApplied = 0, snapshotIndex = 0 } = call.state;
    this.#followTermAndDoubtStale(call);
    if (snapshotIndex > this.#snapshotIndex) this.#compact(snapshotIndex, call);
    const decided = Math.max(this.#decided, commitIndex, lastApplied);
    if (log !== undefined) this.#takeEntries(log, decided, call);
    this.decide(decided, call);
  }

  /**
   * Replaces the stored entries from `from` on. Those up to `decided` go to `Committed` at once.
   */
  #takeEntries({ from, entries }: LoggedLog, decided: number, call: Call): void {
    if (call.state.role === "Leader") this.#ledTerm = this.#term;
    this.#doubtful.remove(from, LAST);
    // A snapshot may have replaced the entries before these, although the line does not say so.
    if (from - 1 === this.#received) this.#stored.remove(FIRST, from - 1);
    const end = from + entries.length - 1;
    if (this.#stored.end > end) this.#stored.remove(end + 1, LAST);
    if (this.#stored.end >= from && from <= decided) this.#stored.remove(from, decided);
    for (let index = from; index <= end; index++) {
      const entry = entries[index - from] as LoggedEntry;
      if (index <= decided) this.#showStored(index, entry, call);
      else this.#stored.set(index, entry);
    }
  }

  /**
   * Records the entries that the server sends in its present term. A leader's request shows a part
   * of its log, and how far that is committed.
   *
   * @throws Violation
   */
  takeSent({ term, prevLogIndex, entries, leaderCommit = 0 }: LoggedMessage, call: Call): void {
    if (term !== this.#term) return;
    if (prevLogIndex !== undefined && entries !== undefined) {
      for (let offset = 0, index = prevLogIndex + 1; offset < entries.length; offset++, index++) {
        const entry = entries[offset] as LoggedEntry;
        // The caller shows the entries up to leaderCommit.
        if (index <= leaderCommit) continue;
        if (index <= this.#decided) this.#committed.show(index, entry, "message", call);
        else if (hasNoContent(this.#stored.get(index) ?? {})) this.#sent.set(index, entry);
      }
    }
    this.decide(leaderCommit, call);
  }

  /**
   * Moves the entries up to an index to `Committed`, because a line logs them as committed.
   *
   * @throws Violation
   */
  decide(index: number, call: Call): void {
    const first = this.#decided + 1;
    if (index < first) return;
    this.#decided = index;
    const committed = this.#committed;
    this.#stored.remove(first, index, (at, entry) => this.#showStored(at, entry, call));
    this.#sent.remove(first, index, (at, entry) => committed.show(at, entry, "message", call));
    this.#doubtful.remove(first, index);
  }

  /**
   * Whether a line can be skipped. An idle line that leaves out the log does not make the log
   * unknown.
   */
  #saysNothingNew({ state, received, sent, applied, answered, isRestart }: Call): boolean {
    if (state.log !== undefined || state.lastLogIndex !== undefined || isRestart) return false;
    if (received !== null || sent.length > 0 || applied?.length || answered?.length) return false;
    const { currentTerm = this.#term, commitIndex = 0, lastApplied = 0, snapshotIndex = 0 } = state;
    // A new term can make entries doubtful. A higher index moves entries to `Committed`.
    const isSameTerm = currentTerm === this.#term;
    const isDecided = Math.max(commitIndex, lastApplied) <= this.#decided;
    return isSameTerm && isDecided && snapshotIndex <= this.#snapshotIndex;
  }

  /**
   * Follows the end of the log. It becomes unknown if a line omits the log, and may have added
   * entries.
   */
  #noteEnd(call: Call): void {
    const { state, isRestart } = call;
    const end = loggedEnd(state);
    if (end !== undefined || mayAddEntries(call, this.#loggedUpTo ?? 0)) {
      this.#loggedUpTo = end;
      this.#showsEntries = state.log !== undefined;
    }
    this.#isUnseen = end === undefined && (isRestart || this.#isUnseen);
  }

  #noteAbsorbed({ state, isRestart }: Call): void {
    this.#inMachine = state.lastApplied ?? (isRestart ? 0 : this.#inMachine);
    this.#inSnapshot = state.snapshotIndex ?? (isRestart ? 0 : this.#inSnapshot);
  }

  #showStored(index: number, entry: LoggedEntry, call: Call): void {
    if (this.#hasContents) this.#committed.show(index, entry, "log", call);
    else this.#committed.show(index, { term: entry.term }, "message", call);
  }

  /**
   * Follows the term, a restart and a received snapshot. The entries of earlier lines then no
   * longer count as stored if another leader may have replaced them since.
   */
  #followTermAndDoubtStale({ state, received, sent, isRestart }: Call): void {
    // A restart may lose the term. Without currentTerm, the messages of the line show it.
    let term = Math.max(isRestart ? 0 : this.#term, state.currentTerm ?? received?.term ?? 0);
    if (state.currentTerm === undefined) for (const each of sent) term = Math.max(term, each.term);
    // What it sent as a leader shows its log only within that term, and until a crash.
    if (term !== this.#term || isRestart) this.#sent.remove(FIRST, LAST);
    this.#term = term;
    if (isRestart) {
      this.#decided = 0;
      this.#snapshotIndex = 0;
    }
    if (received?.type === "InstallSnapshotRequest" && received.done !== false) {
      this.#received = received.lastIncludedIndex ?? 0;
      // A snapshot without an index may replace every entry.
      this.#stored.remove(FIRST, received.lastIncludedIndex ?? LAST);
    }
    if (state.log !== undefined) return;
    const lastTerm = this.#stored.get(this.#stored.end)?.term ?? 0;
    // The line omits the log. A crash may have lost entries. A leader of a later term than the last
    // entry's may have replaced them, unless this server is that leader.
    if (isRestart || (lastTerm < term && this.#ledTerm < term)) this.#doubtUpTo(LAST);
  }

  #doubtUpTo(last: number): void {
    this.#stored.remove(FIRST, last, (index, entry) => this.#doubtful.set(index, entry));
  }

  /**
   * A snapshot now reaches this index, so the entries up to it are committed. The stored ones count
   * as the snapshot's only if this call cannot have replaced them.
   */
  #compact(index: number, call: Call): void {
    const { snapshotTerm, role } = call.state;
    const last = this.#stored.get(index);
    // A leader replaces no entry, so the log that it showed in this term still holds.
    const stillLeads = role === "Leader" && this.#ledTerm === this.#term && !call.isRestart;
    // The same index and term name the same log. And no leader replaces an entry of its own term.
    const isUnchanged = last?.term === snapshotTerm || last?.term === this.#term;
    if (last === undefined || !(isUnchanged || (stillLeads && !snapshotTerm)))
      this.#doubtUpTo(index);
    this.#snapshotIndex = index;
    this.decide(index, call);
    if (snapshotTerm) this.#committed.show(index, { term: snapshotTerm }, "message", call);
  }
}

/** Whether a line that leaves out the log may have added entries after this end. */
function mayAddEntries(
  { state, received, sent, answered, isRestart, isInitial }: Call,
  end: number,
) {
  // True makes the end of the log unknown, so `mayHave` accepts every entry. A wrong false would
  // accuse a server of having lost an entry that it has.
  if (isRestart || isInitial || state.role === "Leader" || answered?.length) return true;
  if ((state.commitIndex ?? 0) > end) return true;
  const isAboutEntries = ({ type, success }: LoggedMessage) =>
    !type.includes("Vote") && success !== false;
  if (sent.some(isAboutEntries)) return true;
  // A request that the call rejects adds nothing. One without a logged reply may have been stored.
  return received !== null && isAboutEntries(received) && !sent.some((it) => it.success === false);
}
