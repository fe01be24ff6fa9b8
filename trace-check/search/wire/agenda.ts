/** What one server must do, and what it has received by each of its lines. */

import { firstPosition } from "../../../src/support/collections.ts";
import { type Copies, endOf, type Send } from "./copies.ts";
import { compareDecisions, type Decision, DecisionReader } from "./decisions.ts";
import type { History } from "./history.ts";
import type { Entry } from "./log-tree.ts";
import type { Line } from "./trace.ts";

/** A message, and the position of the line that receives it. */
export interface Arrival {
  readonly position: number;
  readonly send: Send;
}

/** A request with entries, or a heartbeat. */
export interface Request extends Arrival {
  /** The leader's log up to the last of the entries. */
  readonly end: Entry;
  /** Of the term's requests up to this one, that with the highest leaderCommit. */
  readonly mostCommitted: Send;
}

/** A snapshot, or another message that names a committed entry. */
export interface News extends Arrival {
  readonly entry: Entry;
  /** The term that the server must have reached to use it. */
  readonly term: number;
  /** Whether it is the `commit` of the message, and not the message itself. */
  readonly isNamed: boolean;
}

/** What a server receives in one term. Each list is in the order of arrival. */
export class Inbox {
  requests: Request[] = [];
  readonly votes: Arrival[] = [];
  acks: Arrival[] = [];
  /** The first position at which the server may have a reason to be in this term. */
  opensAt = Number.POSITIVE_INFINITY;
  /** The same for this term or any later one. */
  anyOpensAt = Number.POSITIVE_INFINITY;
}

export class Agenda {
  readonly server: number;
  /** Its lines that the kernel has not taken yet, and its last lines before these. */
  readonly lines: Line[] = [];
  written: readonly Line[] = [];
  decisions: Decision[] = [];
  readonly reader: DecisionReader;
  /** Whole snapshots, and the messages that only name a committed entry. */
  readonly snapshots: News[] = [];
  readonly commits: News[] = [];
  /** The requests of any term whose leaderCommit is higher than all before. */
  readonly risingCommits: Arrival[] = [];
  readonly inboxes = new Map<number, Inbox>();
  /** The terms of the inboxes, in ascending order. */
  terms: readonly number[] = [];
  readonly #history: History;
  readonly #window: number;
  /** The terms that it leads, in ascending order. */
  readonly #led: number[] = [];
  readonly #lowestTerms: number[] = [];

  constructor(server: number, history: History, window: number) {
    this.server = server;
    this.#history = history;
    this.reader = new DecisionReader(history, window);
    this.#window = window;
    for (const { term, leader } of history.leaderships.values())
      if (leader === server) this.#led.push(term);
  }

  /**
   * Call it in the causal order, because the sender of a reply gives it its term.
   *
   * @throws Stuck at a positive reply that answers no request
   */
  add(line: Line): void {
    const { position, received, delivered } = line;
    this.lines.push(line);
    this.reader.read(line, this.decisions);
    for (const message of received) this.#receive(message, position);
    for (const send of delivered) {
      const { acks, votes } = this.#inboxOf(send.term);
      if (send.promise > 0) (send.message.kind === "Ack" ? acks : votes).push({ position, send });
    }
  }

  /** Call it after lines were added. @param lowestTerm to which the server can still go back */
  sort(lowestTerm: number): void {
    // A long trace has many terms, and a window reaches only the next few.
    const next = firstPosition(this.#led, (term) => term >= lowestTerm);
    for (const term of this.#led.slice(next, next + 8 + this.#window / 32)) this.#open(term, 0);
    this.#sortInboxes();
    for (const [number, { send }] of this.decisions.sort(compareDecisions).entries())
      send.decision = number;
    let lowest = Number.POSITIVE_INFINITY;
    let later = (this.decisions.at(-1)?.incarnation ?? -1) + 1;
    this.#lowestTerms.length = later;
    for (const { incarnation, term, isOptional } of this.decisions.toReversed()) {
      this.#lowestTerms.fill(lowest, incarnation, later);
      if (!isOptional) lowest = Math.min(lowest, term);
      this.#lowestTerms[incarnation] = lowest;
      later = incarnation;
    }
    this.#lowestTerms.fill(lowest, 0, later);
  }

  /** The lowest term in which the server must decide, in this incarnation or a later one. */
  lowestTermFrom(incarnation: number): number {
    return this.#lowestTerms[incarnation] ?? Number.POSITIVE_INFINITY;
  }

  #sortInboxes(): void {
    this.terms = [...this.inboxes.keys()].sort((a, b) => a - b);
    let first = Number.POSITIVE_INFINITY;
    for (const inbox of this.terms.toReversed().map((term) => this.#inboxOf(term))) {
      first = Math.min(first, inbox.opensAt);
      inbox.anyOpensAt = first;
    }
  }

  #inboxOf(term: number): Inbox {
    const inbox = this.inboxes.getOrInsertComputed(term, () => new Inbox());
    return inbox;
  }

  #open(term: number, position: number): Inbox {
    const inbox = this.#inboxOf(term);
    inbox.opensAt = Math.min(inbox.opensAt, position);
    return inbox;
  }

  #receive(message: Copies, position: number): void {
    const { kind, term, first: send, index = 0, indexTerm, commit, isDone } = message;
    if (send === undefined) return;
    const addNews = (list: News[], entry: Entry | undefined, isNamed: boolean) => {
      if (entry === undefined) return;
      list.push({ position, send, entry, term: Math.max(term, entry.term), isNamed });
      this.#open(Math.max(term, entry.term), position);
    };
    if (commit !== undefined) addNews(this.commits, this.#history.find(...commit), true);
    if (kind === "Commit")
      addNews(isDone ? this.snapshots : this.commits, this.#history.find(index, indexTerm), false);
    if (kind !== "Entries") return;
    const end = this.#history.leaderships.get(term)?.last.upTo(endOf(message));
    if (end === undefined || (indexTerm === 0 && end.upTo(index).term > 0)) return;
    if (message.leaderCommit > (this.risingCommits.at(-1)?.send.message.leaderCommit ?? 0))
      this.risingCommits.push({ position, send });
    const { requests } = this.#open(term, position);
    const before = requests.at(-1)?.mostCommitted ?? send;
    const mostCommitted = before.message.leaderCommit >= message.leaderCommit ? before : send;
    requests.push({ position, send, end, mostCommitted });
  }
}
