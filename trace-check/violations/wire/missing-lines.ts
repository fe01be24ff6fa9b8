/**
 * What a server may have done where its lines are missing: before a late start, and at a gap in
 * `seq`. A rule that needs the absence of a line asks here first. Harm needs no such absence.
 */
import type { LoggedMessage } from "../../read/handlers/call.ts";
import { type At, NO_INDEX } from "../../read/wire/format.ts";
import { obtain } from "./collections.ts";

/** A leader's exchange with one follower in one term, since a hole. */
class Round {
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
  /** The server has left the hole in this term or an earlier one. */
  lastTerm: number;
  /** By term and follower. */
  readonly rounds: Map<string, Round>;
  /** By term: the servers that it has asked for votes since. */
  readonly asked: Map<number, Set<string>>;
}

const END: At = Number.POSITIVE_INFINITY;

/** The holes in the lines of one server. */
export class MissingLines {
  readonly #holes: Hole[] = [];
  #hasRestarted = false;
  /** The highest term that it has shown before its last restart. */
  #termAtRestart = 0;

  /** Lines are missing before this event. */
  add(at: At): void {
    this.#holes.push({
      at,
      lastTerm: Number.POSITIVE_INFINITY,
      rounds: new Map(),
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
    const last = this.#holes.findLastIndex(({ at }) => at <= after);
    for (let at = last; (this.#holes[at]?.lastTerm ?? 0) > term; at--)
      (this.#holes[at] as Hole).lastTerm = term;
  }

  /**
   * A leader that goes on behind an acknowledgement has no higher one from that follower. All three
   * messages must be logged, because a thread may log a single one late.
   */
  sendRequest({ type, to, term, prevLogIndex = 0, entries = [] }: LoggedMessage): void {
    const hole = this.#holes.at(-1);
    if (hole === undefined || term > hole.lastTerm || type === "InstallSnapshotRequest") return;
    if (this.#hasRestarted) this.showTerm(term);
    if (type === "RequestVoteRequest") obtain(hole.asked, term, () => new Set()).add(to);
    if (entries.length === 0) return;

    const round = obtain(hole.rounds, `${term} ${to}`, () => new Round());
    if (Number.isFinite(round.limit)) return;
    round.sent.add(prevLogIndex + entries.length);
    if (!round.acknowledged.has(prevLogIndex)) return;
    round.limit = prevLogIndex + entries.length;
    this.showTerm(term);
  }

  /** @param index undefined if the reply answers a request that is missing */
  receiveAcknowledgement(from: string, term: number, index: number | undefined): void {
    const round = this.#holes.at(-1)?.rounds.get(`${term} ${from}`);
    if (round === undefined) return;
    if (index === undefined) round.limit = Number.POSITIVE_INFINITY;
    else if (round.sent.has(index)) round.acknowledged.add(index);
  }

  /** The end of the first hole in which the server may have reached a term. Infinite for none. */
  findFirst(term: number): At {
    return (this.#holes.find(({ lastTerm }) => lastTerm >= term)?.at ?? END) - 0.5;
  }

  /** Whether the server may have reached a term in missing lines before an event. */
  hides(term: number, before = END): boolean {
    return this.findFirst(term) < before;
  }

  /** The highest term that it may have reached in missing lines before an event; -1 for none. */
  findLastTerm(before: At): number {
    return this.#holes.findLast(({ at }) => at <= before)?.lastTerm ?? -1;
  }

  /**
   * The highest index that a follower may have acknowledged to it in missing lines before an event.
   *
   * @param peers how many other servers there are. One that still asks them all has not led yet.
   */
  findCredit(follower: string, term: number, before: At, peers: number): number {
    const hole = this.#holes.findLast(({ at }) => at <= before);
    if (hole === undefined || hole.lastTerm < term || hole.asked.get(term)?.size === peers)
      return NO_INDEX;
    return hole.rounds.get(`${term} ${follower}`)?.limit ?? Number.POSITIVE_INFINITY;
  }
}
