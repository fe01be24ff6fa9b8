/** Who has led each term, and with which log. The messages nearly always leave only one answer. */
import type { Runs, Start } from "../../kernel/certificate.ts";
import type { Header } from "../../kernel/read/header.ts";
import { reject } from "../../kernel/verdict.ts";
import { noteKeptObject } from "../within-heap.ts";
import { Entry, type Leadership } from "./log-tree.ts";
import type { Mentions, TermMentions } from "./mentions.ts";
import { assignVoters } from "./voters.ts";

/**
 * The search for a certificate of a wire trace makes up at most this many entries that no message
 * carries, and one more for each line.
 * @limit traces
 */
export const MAX_UNSENT_ENTRIES = 200_000;

export class History {
  readonly header: Header;
  /** The entries from before the trace. */
  readonly start: Entry;
  /** By server, from 0: its log in a proposed start. */
  readonly firstLogs: readonly Entry[];
  /** By term. */
  readonly leaderships = new Map<number, Leadership>();
  /** The log of the last leader. It has all entries that were committed up to its term. */
  readonly trunk: Entry;
  /** No server can have committed more. */
  readonly longestLog: number;
  readonly mentions: Mentions;
  readonly #inOrder: Leadership[] = [];
  /** By term: the last of its entries in a proposed start. */
  readonly #tips = new Map<number, Entry>();
  #entriesLeft: number;

  /** @throws Rejection if the logs are too long */
  constructor(header: Header, all: Mentions, proposed?: Start) {
    this.header = header;
    this.mentions = all;
    const terms = [...this.mentions.terms].sort(([a], [b]) => a - b);
    const logged = terms.reduce((sum, [, { logged }]) => sum + logged.size, 0);
    this.longestLog = MAX_UNSENT_ENTRIES + all.lines + logged;
    this.#entriesLeft = this.longestLog;
    const sorted = [...new Set(header.voters)].sort((a, b) => a - b);
    const empty = new Entry({ voters: sorted, newVoters: [], index: 0, previous: undefined }, 0);
    this.start = proposed ? this.#build(empty, proposed.committed) : this.#startOf(empty, terms);
    this.firstLogs = proposed?.log.map((runs) => this.#build(empty, runs)) ?? [];
    let trunk = this.start;
    for (const [term, mentions] of terms) {
      if (proposed !== undefined && term < proposed.firstTerm) continue;
      const leader = this.#findLeader(mentions);
      if (term > 0 && leader > 0) trunk = this.#lead(term, leader, mentions).last;
    }
    this.trunk = trunk;
    const committed = trunk.upTo(this.mentions.committed);
    assignVoters(header, this.#inOrder, this.mentions, committed);
  }

  /** The log that ends with this entry. Undefined if no leader can have written it. */
  find(index: number, term: number): Entry | undefined {
    const led = index <= this.start.index ? undefined : this.leaderships.get(term)?.last;
    const log = led ?? this.#tips.get(term) ?? this.start;
    const entry = log?.upTo(index);
    return entry?.index === index && entry.term === term ? entry : undefined;
  }

  /** Whether a RequestVote claims an entry that the leader of its own term has written. */
  isAfterElection(term: number, index: number, indexTerm: number): boolean {
    return indexTerm === term && index > this.start.index;
  }

  #extend(log: Entry, index: number, term: number): Entry {
    this.#entriesLeft -= Math.max(0, index - log.index);
    if (this.#entriesLeft < 0)
      reject(`the logs have more than ${MAX_UNSENT_ENTRIES} entries that no message carries`, {
        cause: "exceedsLimit",
      });
    let last = log;
    while (last.index < index) {
      noteKeptObject();
      last = new Entry(last, term);
    }
    return last;
  }

  #build(empty: Entry, runs: Runs): Entry {
    let log = empty;
    for (const [term, count] of runs) {
      const tip = this.#extend(this.#tips.get(term) ?? log, log.index + count, term);
      this.#tips.set(term, tip);
      log = tip.upTo(log.index + count);
    }
    return log;
  }

  #startOf(empty: Entry, terms: readonly (readonly [number, TermMentions])[]): Entry {
    const { startIndex } = this.header;
    let log = empty;
    // A single voter may have written the entries of earlier terms itself, without a message.
    const firstTerm = empty.configuration.voters.length === 1 ? 1 : this.mentions.firstTerm;
    // Above the first entry with a term, the term 0 stands for one that a leader no longer knows.
    const written = terms.find(([term, { highest }]) => term > 0 && highest > 0)?.[1].lowest;
    for (const [term, { lowest, highest: named }] of terms) {
      const isKnown = (index: number) => term > 0 || index < (written ?? Infinity);
      const highest = [named, lowest].find(isKnown) ?? 0;
      if (startIndex === undefined ? term < firstTerm : lowest <= startIndex)
        log = this.#extend(log, Math.min(highest, startIndex ?? highest), term);
    }
    return this.#extend(log, startIndex ?? 0, log.term);
  }

  /** 0 for none. All servers have the entries of the start, so to name one of those shows no leader. */
  #findLeader({ leader, sender, firstWithHighest, claims, lowest, highest }: TermMentions): number {
    if (lowest > this.start.index) return leader;
    if (highest > this.start.index) return sender || firstWithHighest;
    return claims.size > 0 ? sender : 0;
  }

  #lead(term: number, leader: number, mentions: TermMentions): Leadership {
    const { claims, before, highest } = mentions;
    const claim = claims.get(leader);
    const point = claim === undefined || this.isAfterElection(term, ...claim) ? before : claim;
    const base = (point && this.find(...point)) ?? this.#guessBase(term, leader, mentions);
    const leadership = { term, leader, base, last: this.#extend(base, highest, term) };
    this.leaderships.set(term, leadership);
    this.#inOrder.push(leadership);
    return leadership;
  }

  /** A single voter asks nobody for a vote. It has the latest entries that it can have. */
  #guessBase(own: number, leader: number, { lowest, tip }: TermMentions): Entry {
    const taken = tip && tip[1] < own ? this.find(...tip)?.upTo(lowest - 1) : undefined;
    for (let position = this.#inOrder.length - 1; position >= 0; position--) {
      const earlier = this.#inOrder[position] as Leadership;
      const { term, base, last } = earlier;
      if (base.index >= lowest) continue;
      if (taken !== undefined && (earlier.leader !== leader || !last.has(taken))) continue;
      if (earlier.leader === leader) {
        // The entries between may be of either term. The earlier one needs no further election.
        if (Number.isFinite(lowest)) earlier.last = this.#extend(last, lowest - 1, term);
        return earlier.last.upTo(lowest - 1);
      }
      const received = this.mentions.terms.get(term)?.received.get(leader) ?? 0;
      if (received > 0) return last.upTo(Math.min(received, lowest - 1));
    }
    return taken ?? this.start;
  }
}
