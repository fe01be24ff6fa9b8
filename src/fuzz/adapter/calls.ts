import { electionTicksOf } from "./offers.ts";
import { AdapterError, writeExactly } from "./protocol.ts";
import type { Subject } from "./subject.ts";
import type { Turn } from "./turn.ts";

/** Requests in one write. Their answers are in memory together. */
const MAX_BATCH_SIZE = 32;

export type CallResult = "acted" | "idle" | "failed";

/** Calls an adapter for queued turns. A round trip is costly, so several requests go in one write. */
export class Calls {
  readonly #subject: Subject;
  readonly #queue: readonly Turn[];
  /** Answers of a batch that belong to later calls. */
  #buffered: (string | AdapterError)[] = [];

  /** @param queue the waiting turns. The caller removes a turn from it before it calls `make`. */
  constructor(subject: Subject, queue: readonly Turn[]) {
    this.#subject = subject;
    this.#queue = queue;
  }

  /** The answer to a turn of one call, if it came with an earlier batch. It replaces `make`. */
  takeReady(turn: Turn): string | null {
    const [line] = this.#buffered;
    if (typeof line !== "string" || this.#callCount(turn) !== 1) return null;
    this.#buffered.shift();
    return line;
  }

  /**
   * Makes the calls of one turn, and gives each answer to `take`.
   *
   * For an adapter with ticks, a timeout is as many ticks as the shortest election timeout. If the
   * server has not acted by then, it gets the same number again.
   */
  async make(turn: Turn, take: (line: string) => CallResult): Promise<void> {
    const count = this.#callCount(turn);
    const maxRounds = count > 1 ? 2 : 1;
    let hasActed = false;
    for (let round = 0; round < maxRounds && !hasActed; round++) {
      for (let left = count; left > 0; left--) {
        if (this.#buffered.length === 0) this.#buffered = await this.#send(turn, left);
        const line = this.#buffered.shift() ?? "";
        if (line instanceof AdapterError) throw line;
        const result = take(line);
        if (result === "failed") return;
        hasActed ||= result === "acted";
      }
    }
  }

  /**
   * Sends the request of a turn `count` times, and the requests of queued turns in the same batch.
   * The batch ends after a timeout by ticks, since its answers decide whether more ticks follow.
   */
  #send(first: Turn, count: number): Promise<(string | AdapterError)[]> {
    const { adapter, keepsOutput } = this.#subject;
    const request = writeExactly(first.request);
    if (adapter.callAll === undefined || keepsOutput)
      return adapter.call(request).then((answer) => [answer]);
    const requests: string[] = [];
    while (requests.length < count) requests.push(request);
    let last = first;
    for (const turn of this.#queue) {
      if (this.#callCount(last) > 1 || requests.length >= MAX_BATCH_SIZE) break;
      const next = writeExactly(turn.request);
      for (let left = this.#callCount(turn); left > 0; left--) requests.push(next);
      last = turn;
    }
    return adapter.callAll(requests);
  }

  /** How many calls a turn makes together. */
  #callCount({ move, request }: Turn): number {
    const { offers } = this.#subject;
    if (request === null) return 0;
    return move?.type === "timeout" && offers.ticks ? electionTicksOf(offers) : 1;
  }
}
