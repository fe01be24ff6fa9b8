/**
 * Where the entries end that each server has taken from others. A sole voter asks nobody for a vote,
 * so no message shows the log with which it begins its term.
 */
import { NONE } from "../../kernel/read/json.ts";
import type { Message } from "../../kernel/read/read-message.ts";

export type Point = readonly [index: number, term: number];

/** Follows the lines of one server. */
export class Tip {
  /** The last entry of the last request that has brought it something new. */
  #point: Point | undefined;
  /** By term: the highest entry that it has had. */
  readonly #held = new Map<number, number>();
  /** Its last request, until its reply shows whether it has taken that. */
  #unanswered: Message | undefined;

  get point(): Point | undefined {
    this.#settle();
    return this.#point;
  }

  receive(request: Message): void {
    if (request.kind !== "Entries" && !(request.kind === "Commit" && request.isDone)) return;
    this.#settle();
    this.#unanswered = request;
  }

  send(message: Message): void {
    const { kind, to, index = Infinity, isAboutVote } = message;
    const request = this.#unanswered;
    if (kind === "Ask" || kind === "Entries") this.#hold(message);
    if (request?.from !== to) return;
    if (kind === "NegativeReply" && !isAboutVote) this.#unanswered = undefined;
    // The request need not seem to fit: it may follow an entry from before the trace.
    if (kind === "Ack" && index >= (request.index ?? 0) + (request.entries?.length ?? 0))
      this.#take(request);
  }

  /** A crash may come between a write and its reply. So a request without a reply counts if it fits. */
  #settle(): void {
    if (this.#unanswered === undefined) return;
    const { kind, index = 0, indexTerm = 0 } = this.#unanswered;
    if (kind === "Commit" || this.#has([index, indexTerm])) this.#take(this.#unanswered);
  }

  #has([index, term]: Point): boolean {
    return index <= (this.#held.get(term) ?? 0);
  }

  #take(request: Message): void {
    const { index = 0, indexTerm = 0, entries = NONE } = request;
    const last: Point = [index + entries.length, entries.at(-1)?.term ?? indexTerm];
    if (!this.#has(last)) this.#point = last;
    this.#unanswered = undefined;
    this.#hold(request);
  }

  #hold({ index = 0, indexTerm = 0, entries = NONE }: Message): void {
    const hold = (at: number, term: number) => this.#has([at, term]) || this.#held.set(term, at);
    hold(index, indexTerm);
    for (const [offset, { term = 0 }] of entries.entries()) hold(index + offset + 1, term);
  }
}
