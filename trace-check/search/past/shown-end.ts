import type { Line } from "../../kernel/read-line.ts";
import type { Message } from "../../kernel/read-message.ts";
import type { Opening } from "./opening.ts";
import type { Log } from "./tree.ts";

/**
 * Follows the first lines of one server. Once a pre-vote or a rejection has shown where its log ends,
 * only a logged request can bring it other entries. A past with them would excuse a false reply.
 */
export class ShownEnd {
  readonly #opening: Opening;
  readonly #lastLed: number;
  /** By the term of the last entry, or 0 if that is not shown: the lowest end. */
  readonly #ends = new Map<number, number>();
  /** The entries that its requests name. The terms of others may be only guesses. */
  readonly #named = new Set<string>();
  /** By sender. */
  readonly #lastRequests = new Map<number, Message>();
  #hasRestarted = false;
  #seq: number | undefined;

  /** @param lastLed the last term whose leader was elected before the trace */
  constructor(opening: Opening, lastLed: number) {
    this.#opening = opening;
    this.#lastLed = lastLed;
  }

  add({ seq, isRestart, received, sent }: Line): void {
    // A lost line may have brought entries.
    if (seq !== undefined && seq > (this.#seq ?? seq) + 1) this.#ends.clear();
    this.#seq = seq;
    this.#hasRestarted ||= isRestart;
    for (const message of received) this.#addRequest(message);
    for (const message of sent) this.#addEnd(message);
  }

  /** Whether the server has shown a log that lacks this entry. */
  lacks(entry: Log): boolean {
    return [...this.#ends].some(
      ([term, index]) => entry.index > index || this.#hasOtherTerm({ index, term }, entry),
    );
  }

  #hasOtherTerm(log: Log, { index, term }: Log): boolean {
    if (log.term === 0 || !this.#named.has(`${index} ${term}`)) return false;
    const lowest = this.#opening.tree.terms.get(log.term)?.low ?? log.index;
    const isOfLastTerm = index >= Math.min(lowest, log.index);
    return isOfLastTerm ? term !== log.term : term > log.term;
  }

  #addRequest(message: Message): void {
    const { kind, from, index, indexTerm } = message;
    if (kind !== "Entries" && kind !== "Commit") return;
    this.#lastRequests.set(from, message);
    this.#named.add(`${index} ${indexTerm}`);
  }

  #addEnd(message: Message): void {
    const { index = 0, indexTerm = 0 } = message.logEnd ?? {};
    // Some programs say 0 for a log that a snapshot has emptied.
    if (index <= 0 || !this.#isCurrent(message)) return;
    const end = this.#opening.readEnd(index);
    this.#ends.set(indexTerm, Math.min(end, this.#ends.get(indexTerm) ?? end));
  }

  /** Whether it has surely looked at the log within the trace. A thread may send an older one late. */
  #isCurrent({ kind, to, term = 0 }: Message): boolean {
    if (kind === "PreVote") return this.#hasRestarted;

    // The rejection of a stale request need not look at the log.
    const request = this.#lastRequests.get(to);
    if (request?.kind !== "Entries" || request.term !== term) return false;
    return this.#hasRestarted || term > this.#lastLed;
  }
}
