/**
 * What a server may have done where its lines are missing: before a late start, and at a gap in
 * `seq`. A rule that needs the absence of a line asks here first. Harm needs no such absence.
 *
 * Each hole has a bound: the terms in which its server may have been, and the highest index that
 * its messages may have had. The lines around it give that bound, and all answers follow from it.
 */

import { firstPosition } from "../../../src/support/collections.ts";
import type { LoggedMessage } from "../../read/handlers/call.ts";
import { type At, type MessageEvent, NO_INDEX } from "../../read/wire/format.ts";
import type { LogPoint } from "./logs.ts";
import { Rounds } from "./rounds.ts";

/** A leader's exchange with one follower in one term, since a hole. */
class Exchange {
  /** The last index of each request with entries, and those that the follower has acknowledged. */
  readonly sent = new Set<number>();
  readonly acknowledged = new Set<number>();
  /** No missing acknowledgement reaches further. */
  limit = Number.POSITIVE_INFINITY;
}

/** One stretch of missing lines. */
interface Hole {
  /** The first event after it. */
  readonly at: At;
  /** The server had shown this term before the hole. */
  readonly firstTerm: number;
  /** The server has left the hole in this term or an earlier one. */
  lastTerm: number;
  /** By term and follower. */
  readonly exchanges: Map<string, Exchange>;
  /** By term: the servers that it has asked for votes since. */
  readonly asked: Map<number, Set<string>>;
}

const END: At = Number.POSITIVE_INFINITY;
const ANY_INDEX = Number.POSITIVE_INFINITY;

/** The holes in the lines of one server. */
export class MissingLines {
  readonly #holes: Hole[] = [];
  /** By term, for the requests that it receives. By term and follower, for those that it sends. */
  readonly #rounds = new Map<number | string, Rounds>();
  #hasRestarted = false;
  /** The highest term that it has shown before its last restart. */
  #termAtRestart = 0;

  /** Lines are missing before this event. */
  add(at: At, firstTerm = 0): void {
    this.#holes.push({
      at,
      firstTerm,
      lastTerm: Number.POSITIVE_INFINITY,
      exchanges: new Map(),
      asked: new Map(),
    });
    this.#hasRestarted = false;
  }

  get isAny(): boolean {
    return this.#holes.length > 0;
  }

  /** No thread survives a restart. So from here on, a send cannot be from before the hole. */
  restart(shownTerm: number): void {
    this.#termAtRestart = Math.max(this.#termAtRestart, shownTerm);
    this.#hasRestarted = true;
  }

  /** The server has decided something in this term, and has done so after this event. */
  showTerm(shown: number, after = END): void {
    // An old disk takes the term back. That must not put the blame on the lines before the restart.
    const term = Math.max(shown, this.#termAtRestart);
    const last = firstPosition(this.#holes, ({ at }) => at > after) - 1;
    for (let at = last; (this.#holes[at]?.lastTerm ?? 0) > term; at--)
      (this.#holes[at] as Hole).lastTerm = term;
  }

  /** It has sent or received an AppendEntries. @param end the highest index in any such request so far */
  takeEntries(
    { kind, message: { term, to, leaderCommit = 0 }, at }: MessageEvent,
    end: number,
  ): void {
    const hole = this.#holes.at(-1);
    if (hole === undefined || term > hole.lastTerm) return;

    const rounds = this.#rounds.getOrInsertComputed(
      kind === "sent" ? `${term} ${to}` : term,
      () => new Rounds(),
    );
    if (rounds.settled < hole.at) rounds.take(at, end, leaderCommit);
    if (kind === "sent") this.showTerm(term, rounds.settled);
  }

  /** It acknowledges something. After enough rounds, that is not the late send of an old decision. */
  acknowledge(term: number): void {
    const rounds = this.#rounds.get(term);
    if (rounds !== undefined) this.showTerm(term, rounds.settled);
  }

  /**
   * A leader that goes on behind an acknowledgement has no higher one from that follower. All three
   * messages must be logged, because a thread may log a single one late.
   */
  sendRequest({ type, to, term, prevLogIndex = 0, entries = [] }: LoggedMessage): void {
    const hole = this.#holes.at(-1);
    if (hole === undefined || term > hole.lastTerm || type === "InstallSnapshotRequest") return;
    if (this.#hasRestarted) this.showTerm(term);
    if (type === "RequestVoteRequest")
      hole.asked.getOrInsertComputed(term, () => new Set()).add(to);
    if (entries.length === 0) return;

    const exchange = hole.exchanges.getOrInsertComputed(`${term} ${to}`, () => new Exchange());
    if (Number.isFinite(exchange.limit)) return;
    exchange.sent.add(prevLogIndex + entries.length);
    if (!exchange.acknowledged.has(prevLogIndex)) return;
    exchange.limit = prevLogIndex + entries.length;
    this.showTerm(term);
  }

  /** @param index undefined if the reply answers a request that is missing */
  receiveAcknowledgement(from: string, term: number, index: number | undefined): void {
    const exchange = this.#holes.at(-1)?.exchanges.get(`${term} ${from}`);
    if (exchange === undefined) return;
    if (index === undefined) exchange.limit = Number.POSITIVE_INFINITY;
    else if (exchange.sent.has(index)) exchange.acknowledged.add(index);
  }

  /** Whether the server may have reached a term in missing lines before an event. */
  hides(term: number, before = END): boolean {
    return this.findLastTerm(before) >= term;
  }

  /** Whether it may have been in one of these terms in missing lines. */
  hidesAnyOf(first: number, last: number): boolean {
    return (this.#findLast(END, last)?.lastTerm ?? -1) >= first;
  }

  /** The highest term that it may have reached in missing lines before an event; -1 for none. */
  findLastTerm(before: At): number {
    return this.#findLast(before)?.lastTerm ?? -1;
  }

  /** The end of the first hole in which it may have got an entry. Infinite for none. */
  findFirst({ index, term }: LogPoint): At {
    const mayHave = (hole: Hole) =>
      hole.lastTerm > term || (hole.lastTerm === term && index <= this.#findBound(hole, term));
    return (this.#holes[firstPosition(this.#holes, mayHave)]?.at ?? END) - 0.5;
  }

  /** The highest index that requests of a term may have shown to it in missing lines before an event. */
  findReceived(term: number, before = END): number {
    const hole = this.#findLast(before, term);
    return hole === undefined || hole.lastTerm < term ? NO_INDEX : this.#findBound(hole, term);
  }

  /** The highest index that it may have sent to a follower in missing lines. */
  findSent(term: number, follower: string): number {
    const hole = this.#holes.at(-1);
    return hole === undefined || hole.lastTerm < term
      ? NO_INDEX
      : this.#findBound(hole, `${term} ${follower}`);
  }

  /**
   * The highest index that it may have acknowledged in missing lines. A thread may send a reply in a
   * later term, but only for what has arrived.
   *
   * @param received the highest index in the logged requests of that term
   */
  findAcknowledged(term: number, received: number): number {
    const hole = this.#holes.at(-1);
    if (hole === undefined || hole.lastTerm < term) return NO_INDEX;
    return Math.min(this.#findBound(hole, term), Math.max(received, this.findReceived(term)));
  }

  /**
   * The highest index that a follower may have acknowledged to it in missing lines before an event.
   *
   * @param peers how many other servers there are. One that still asks them all has not led yet.
   */
  findCredit(follower: string, term: number, before: At, peers: number): number {
    const hole = this.#findLast(before, term);
    if (hole === undefined || hole.lastTerm < term || hole.asked.get(term)?.size === peers)
      return NO_INDEX;
    const route = `${term} ${follower}`;
    return Math.min(this.#findBound(hole, route), hole.exchanges.get(route)?.limit ?? ANY_INDEX);
  }

  /** The last hole before an event that begins in a term or earlier. No hole before it hides more. */
  #findLast(before: At, term = Number.POSITIVE_INFINITY): Hole | undefined {
    return this.#holes[
      firstPosition(this.#holes, (it) => it.at > before || it.firstTerm > term) - 1
    ];
  }

  #findBound({ at }: Hole, route: number | string): number {
    return this.#rounds.get(route)?.findBound(at) ?? ANY_INDEX;
  }
}
