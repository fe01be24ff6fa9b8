/**
 * Some programs give a rejection the term of its request, whatever term the server is in. But a
 * restart that loses the term writes the same lines. So across a restart, such a rejection counts
 * as the server's term, unless the trace shows that habit without a restart. It always counts as that
 * if the program rejects another stale request of that kind with its own term.
 */

import type { Host } from "../host.ts";
import type { Message } from "../read/read-message.ts";
import type { Excuses, Origin } from "./excuses.ts";

/** What the line of a reply says about its term. */
export type TermOfReply =
  /** It is the server's: no request of a rejection has it, or the line's state has it too. */
  | "own"
  /** It is the request's, and the line's state has another. */
  | "repeated"
  | "ownOrRepeated";

/** What the lines say about a reply, besides its fields. */
export interface Answer {
  readonly is: TermOfReply;
  /** The kind of its request. A program may repeat the term only in some of its handlers. */
  readonly request: string;
  /** Whether its server had shown a later term before that request arrived. */
  readonly hasFallen: boolean;
  /** Whether it has a later term than each request that it may answer. */
  readonly isLater: boolean;
}

export class Echoes {
  readonly #excuses: Excuses;
  /** Whether the program repeats a term below its server's, and one above it. */
  #repeatsLower = false;
  #repeatsHigher = false;
  /** The first rejection with a term below one from before a restart. */
  #afterRestart: Origin | undefined;
  /** The kinds of requests that the program has rejected with its own, later term. */
  readonly #notRepeated = new Set<string>();
  /** By the kind of request: the first rejection whose low term only the habit explains. */
  readonly #fallen = new Map<string, Origin>();

  constructor(excuses: Excuses) {
    this.#excuses = excuses;
  }

  /** A reply has its server's term. */
  takeOwn({ kind, term }: Message, host: Host, { request, isLater }: Answer): void {
    if (kind === "NegativeReply" && isLater) this.#notRepeated.add(request);
    this.#repeatsHigher ||= term !== undefined && term > 0 && term < host.repeatedTerm;
    host.showTerm(term);
  }

  /** A rejection has the term of its request. */
  takeRepeated(reply: Message, host: Host, { is, request, hasFallen }: Answer): void {
    const { term = 0, isAboutVote } = reply;
    if (hasFallen && is === "ownOrRepeated" && !this.#fallen.has(request))
      this.#fallen.set(request, this.#excuses.mark());
    if (hasFallen && (is === "repeated" || term < host.termSinceRestart)) this.#repeatsLower = true;
    else if (hasFallen) this.#afterRestart ??= this.#excuses.mark();

    // Only a RequestVote may be rejected without adopting its term (Raft, section 6).
    if (!isAboutVote) host.showTerm(term);
    else if (is === "ownOrRepeated") host.repeatedTerm = Math.max(host.repeatedTerm, term);
  }

  restart(host: Host): void {
    if (!this.#repeatsHigher) host.showTerm(host.repeatedTerm);
    host.repeatedTerm = 0;
    host.termSinceRestart = 0;
  }

  finish(): void {
    if (!this.#repeatsLower) this.#excuses.addAt("fallenTerm", this.#afterRestart);
    for (const request of this.#notRepeated)
      this.#excuses.addAt("fallenTerm", this.#fallen.get(request));
  }
}
