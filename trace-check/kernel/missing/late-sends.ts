/**
 * A thread may send a message late. Without a limit, missing lines could hold a whole election of
 * term 8, and all that a server then logs in term 7 would count as late. That would excuse a leader
 * of term 8 without votes.
 */
import type { Line } from "../read/read-line.ts";

/**
 * A server that has left a term in missing lines answers at most this many logged requests of that
 * term with success, one after the other. Its leader may follow up twice as many replies.
 * @limit traces
 */
export const MAX_LATE_TURNS = 2;

/** Follows one server from a hole on. In a turn, it hears from a peer, and then sends to that peer. */
export class LateSends {
  /** By peer and term. */
  readonly #exchanges = new Map<string, { turns: number; hasHeard: boolean }>();
  #term: number;

  /** @param term the server's term in the spec, at the end of the hole */
  constructor(term: number) {
    this.#term = term;
  }

  /** Takes its next logged line, and says whether that takes a turn too many. */
  isOverdue({ isRestart, received, sent }: Line): boolean {
    // A restart ends all threads, and may lose the term.
    if (isRestart) this.#term = 0;

    for (const { kind, from, term = 0 } of received) {
      if (term >= this.#term || (kind !== "Entries" && kind !== "Ack")) continue;
      const { turns = 0 } = this.#exchanges.get(`${from} ${term}`) ?? {};
      this.#exchanges.set(`${from} ${term}`, { turns, hasHeard: true });
    }
    if (this.#exchanges.size === 0) return false;

    return sent.some(({ kind, to, term }) => {
      const exchange = this.#exchanges.get(`${to} ${term}`);
      if (!exchange?.hasHeard || (kind !== "Entries" && kind !== "Ack")) return false;
      exchange.hasHeard = false;
      return ++exchange.turns > (kind === "Ack" ? 1 : 2) * MAX_LATE_TURNS;
    });
  }
}
