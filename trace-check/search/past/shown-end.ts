import type { Line } from "../../kernel/read-line.ts";
import type { Message } from "../../kernel/read-message.ts";

/**
 * Follows the first lines of one server. Once a pre-vote or a rejection has shown where its log ends,
 * only a logged request can bring it later entries. A past with them would excuse a false reply.
 */
export class ShownEnd {
  /** As the lines number it. Undefined if they show none. */
  index: number | undefined;
  readonly #lastLed: number;
  /** By sender. */
  readonly #lastRequests = new Map<number, Message>();
  #hasRestarted = false;
  #seq: number | undefined;

  /** @param lastLed the last term whose leader was elected before the trace */
  constructor(lastLed: number) {
    this.#lastLed = lastLed;
  }

  add({ seq, isRestart, received, sent }: Line): void {
    // A lost line may have brought entries.
    if (seq !== undefined && seq > (this.#seq ?? seq) + 1) this.index = undefined;
    this.#seq = seq;
    this.#hasRestarted ||= isRestart;
    for (const it of received)
      if (it.kind === "Entries" || it.kind === "Commit") this.#lastRequests.set(it.from, it);

    for (const message of sent) {
      // Some programs say 0 for a log that a snapshot has emptied.
      const index = message.logEnd?.index ?? 0;
      if (index > 0 && this.#isCurrent(message)) this.index = Math.min(index, this.index ?? index);
    }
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
