/**
 * Follows what one server can know. Where a line shows more than that, it picks the lost receipt that
 * explains the line. This is only an estimate: the search and the kernel take the real steps.
 */

import type { Start } from "../../../kernel/certificate.ts";
import type { Header } from "../../../kernel/read/header.ts";
import type { Line } from "../../../kernel/read/read-line.ts";
import type { Message } from "../../../kernel/read/read-message.ts";
import { entriesIn } from "../../../kernel/start.ts";
import { type Counting, mayCommit, mayElect } from "../../wire/quorums.ts";
import { findKnownCommit } from "../demands.ts";
import { findLastIndex, findNamed, findToldCommit, isOfLeader, showsLeader } from "../made-up.ts";
import { Requests } from "../opening.ts";
import { EMPTY, type Log, type LogTree } from "../tree.ts";
import { type GapLine, NEAR } from "./track.ts";

/**
 * A message that a server may have received in a gap.
 *
 * For example, two votes are under way to a candidate that has a gap. Each is an offer. If the
 * candidate then acts as the leader, and its logged votes are one too few, one offer is taken. An
 * adapter's offers are another thing.
 */
export interface Offer {
  readonly line: GapLine;
  readonly message: Message;
}

export interface Setting {
  readonly header: Header;
  readonly tree: LogTree;
  readonly start: Start | undefined;
}

/** A leader may show a commit only in a later term. So many of its earlier terms are tried. */
const RECENT_TERMS = 3;

/** What a server has received in one term. */
class Tenure {
  /** How much of the leader's log it can have, and how much of that the leader has called committed. */
  agreed = 0;
  told = 0;
  readonly voters = new Set<number>();
  readonly acknowledged = new Map<number, number>();
  hasLed = false;
}

export class Needs {
  readonly #id: number;
  readonly #header: Header;
  readonly #tree: LogTree;
  readonly #keepOne: (offers: readonly Offer[]) => Offer | undefined;
  readonly #tenures = new Map<number, Tenure>();
  /** By the term of entries: the last that it can have had. */
  readonly #held = new Map<number, number>();
  readonly #requests = new Requests();
  #offers: Offer[] = [];
  /** The latest requests that have not fitted its log. */
  #waiting: Message[] = [];
  #commitIndex = 0;
  /** The highest that it has shown. */
  #term = 0;
  #isExplained = true;
  /** The last terms that it has led, the latest first. */
  #led: number[] = [];

  /** @param keepOne gets the receipts that would help, the best first */
  constructor(
    id: number,
    { header, tree, start }: Setting,
    keepOne: (offers: readonly Offer[]) => Offer | undefined,
  ) {
    this.#id = id;
    this.#header = header;
    this.#tree = tree;
    this.#keepOne = keepOne;
    const log = start?.log[id - 1] ?? [];
    this.#commitIndex = entriesIn(start?.committed ?? []);
    this.#hold({ index: entriesIn(log), term: log.at(-1)?.[0] ?? 0 });
  }

  offer(line: GapLine): void {
    this.#offers = [
      ...this.#offers.slice(-2 * NEAR),
      ...line.received.flatMap((message) => (this.#isStale(message) ? [] : { line, message })),
    ];
  }

  /** @returns whether it can know all that the line shows */
  take(line: Line): boolean {
    this.#isExplained = true;
    for (const message of line.received) if (!this.#isStale(message)) this.#receive(message);
    for (const message of line.sent) this.#send(message);
    this.#needCommit(findKnownCommit(line));
    return this.#isExplained;
  }

  #isStale({ kind, term = 0 }: Message): boolean {
    return kind === "Entries" && term < this.#term;
  }

  #in(term = 0): Tenure {
    return this.#tenures.getOrInsertComputed(term, () => new Tenure());
  }

  /** Receives the offered message with the highest gain. @returns false if none has any */
  #pick(findGain: (message: Message) => number | boolean): boolean {
    const gain = ({ message }: Offer) => Number(findGain(message));
    const kept = this.#keepOne(
      this.#offers.filter((it) => gain(it) > 0).sort((a, b) => gain(b) - gain(a)),
    );
    if (kept !== undefined) this.#receive(kept.message);
    return kept !== undefined;
  }

  #receive(message: Message): void {
    const { kind, from, term, commit } = message;
    const tenure = this.#in(term);
    this.#requests.add(message);
    this.#commitIndex = Math.max(this.#commitIndex, commit?.[0] ?? 0);
    if (kind === "Vote") tenure.voters.add(from);
    if (kind === "Ack")
      tenure.acknowledged.set(
        from,
        Math.max(this.#findPromise(message), tenure.acknowledged.get(from) ?? 0),
      );
    if (!isOfLeader(message)) return;

    tenure.told = Math.max(tenure.told, findToldCommit(message));
    this.#waiting = [message, ...this.#waiting.slice(0, NEAR)];
    if (this.#fits(message)) this.#takeWaiting();
    this.#commitIndex = Math.max(this.#commitIndex, Math.min(tenure.told, tenure.agreed));
  }

  #takeWaiting(): void {
    this.#waiting = this.#waiting
      .sort((a, b) => (a.index ?? 0) - (b.index ?? 0))
      .filter((request) => {
        if (!this.#fits(request)) return true;
        const tenure = this.#in(request.term);
        tenure.agreed = Math.max(tenure.agreed, findLastIndex(request));
        this.#hold(this.#findLog(request));
        return false;
      });
  }

  #send(message: Message): void {
    const { kind, term = 0, leaderCommit = 0 } = message;
    this.#requests.add(message);
    if (kind === "Ask" || kind === "Vote" || showsLeader(message))
      this.#term = Math.max(this.#term, term);
    if (kind === "Ask") this.#needLog(findNamed(message));
    if (kind === "Vote" || (kind === "Ack" && message.id !== undefined)) this.#needRequest(message);
    if (kind === "Ack") this.#needAgreement(message);
    if (kind !== "Entries") return;

    this.#needVotes(term);
    const changes =
      this.#tree.get(term).changes.size > 0 ? this.#tree.listVoters(this.#findLog(message)) : [];
    this.#needCommit(Math.max(leaderCommit, changes.at(-2)?.index ?? 0));
  }

  #needRequest(reply: Message): void {
    if (reply.index === 0 || this.#requests.find(reply, this.#header) !== undefined) return;
    const isAsked = this.#pick((request) => {
      const only = new Requests();
      only.add(request);
      return only.find(reply, this.#header) !== undefined && 1 + findToldCommit(request);
    });
    this.#isExplained &&= isAsked;
  }

  #needAgreement(reply: Message): void {
    const { term = 0 } = reply;
    const index = this.#findPromise(reply);
    if (index <= Math.max(this.#in(term).agreed, this.#commitIndex)) return;
    // The reply to a heartbeat may promise nothing.
    if (reply.index === undefined && this.#requests.find(reply, this.#header)?.count === 0) return;

    this.#needLog(this.#tree.cut(this.#tree.findLog(term), index));
    if (index > this.#in(term).agreed)
      this.#pick((it) => this.#fits(it) && it.term === term && findLastIndex(it) >= index);
  }

  #needLog(log: Log): void {
    const findGain = (it: Message) => {
      const shared = this.#fits(it) ? this.#tree.share(this.#findLog(it), log) : EMPTY;
      return this.#holds(shared) ? 0 : shared.index;
    };
    if (!this.#holds(log) && this.#tree.get(log.term).leader === this.#id)
      this.#needVotes(log.term);
    while (!this.#holds(log) && this.#pick(findGain));

    // What no receipt explains must not spoil the choices for later lines.
    if (this.#holds(log)) return;
    this.#isExplained = false;
    this.#hold(log);
    this.#takeWaiting();
  }

  #needVotes(term: number): void {
    const tenure = this.#in(term);
    if (tenure.hasLed) return;
    tenure.hasLed = true;
    this.#led = [term, ...this.#led.slice(0, RECENT_TERMS)];

    const { base = EMPTY } = this.#tree.get(term);
    this.#needLog(base);
    const hasVoted = (it: number) => it === this.#id || tenure.voters.has(it);
    const isNew = (it: Message) => it.kind === "Vote" && it.term === term && !hasVoted(it.from);
    while (!mayElect(this.#count(base), hasVoted) && this.#pick(isNew));
    this.#isExplained &&= mayElect(this.#count(base), hasVoted);
    this.#hold(this.#tree.findLog(term));
  }

  #needCommit(index: number): void {
    if (index <= this.#commitIndex) return;
    if (this.#offers.length > 0 && !this.#knows(index)) this.#learnCommit(index);
    this.#isExplained &&= this.#knows(index);
    this.#commitIndex = Math.max(this.#commitIndex, index);
  }

  #learnCommit(index: number): void {
    const entry = this.#tree.cut(this.#tree.trunk, index);
    const tells = (it: Message) => {
      if (!isOfLeader(it)) return (it.commit?.[0] ?? 0) >= index;
      const { agreed, told } = this.#in(it.term);
      const end = Math.max(agreed, this.#fits(it) ? findLastIndex(it) : 0);
      const known = Math.min(end, Math.max(told, findToldCommit(it)));
      return known >= index && known;
    };
    if (this.#pick(tells)) return;
    this.#needLog(entry);
    if (this.#knows(index) || this.#pick(tells)) return;

    const offered = this.#offers.map(({ message }) => message);
    const term = this.#led.find((it) => this.#hasQuorum(it, index, offered));
    if (term === undefined) return;
    const own = this.#findOwnFrom(term, index);
    const isNew = ({ from }: Message) => (this.#in(term).acknowledged.get(from) ?? 0) < own;
    const findGain = (it: Message) =>
      this.#covers(it, term, own) && isNew(it) && this.#findPromise(it);
    while (!this.#knows(index) && this.#pick(findGain));
  }

  #knows(index: number): boolean {
    return index <= this.#commitIndex || this.#led.some((term) => this.#hasQuorum(term, index));
  }

  /** Whether it can commit an index as the leader of a term. @param further replies that count too */
  #hasQuorum(term: number, index: number, further: readonly Message[] = []): boolean {
    const own = this.#findOwnFrom(term, index);
    const holds = (server: number) =>
      server === this.#id ||
      (this.#in(term).acknowledged.get(server) ?? 0) >= own ||
      further.some((it) => it.from === server && this.#covers(it, term, own));

    // It may have appended the next change of the voters, which counts at once.
    const log = this.#tree.findLog(term);
    const next = this.#tree.listVoters(log).find((it) => it.index > own);
    return [this.#tree.cut(log, own), next].some(
      (end) => end && mayCommit(this.#count(end), own, holds),
    );
  }

  #covers(message: Message, term: number, index: number): boolean {
    return message.kind === "Ack" && message.term === term && this.#findPromise(message) >= index;
  }

  #findOwnFrom(term: number, index: number): number {
    return Math.max(index, 1 + (this.#tree.get(term).base?.index ?? 0));
  }

  #count(log: Log): Counting {
    const latest = this.#tree.findConfiguration(log, this.#header.voters);
    return { header: this.#header, latest, commitIndex: this.#commitIndex };
  }

  #findPromise(reply: Message): number {
    return reply.index ?? findLastIndex(this.#requests.find(reply, this.#header) ?? reply);
  }

  /** The log that a request of a leader brings. */
  #findLog(request: Message): Log {
    const term = request.entries?.at(-1)?.term ?? request.indexTerm ?? 0;
    return { index: findLastIndex(request), term };
  }

  #fits(request: Message): boolean {
    return isOfLeader(request) && (request.isDone || this.#holds(findNamed(request)));
  }

  #holds({ index, term }: Log): boolean {
    return term === 0 || index <= (this.#held.get(term) ?? 0);
  }

  #hold(log: Log): void {
    for (let last = log; !this.#holds(last); last = this.#tree.findBase(last))
      this.#held.set(last.term, last.index);
  }
}
