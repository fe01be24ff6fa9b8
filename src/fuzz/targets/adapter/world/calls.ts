import { electionTicksOf } from "../protocol/offers.ts";
import { AdapterError, writeExactly } from "../protocol/protocol.ts";
import { skipsExceptions } from "./checks/skips.ts";
import type { MoveRecord } from "./move-record.ts";
import type { Subject } from "./subject.ts";

/** Calls in one write. Their answers are in memory together. */
const MAX_BATCH_SIZE = 32;

/** What an answer shows: the server did something, did nothing, or must get no further call. */
export type CallResult = "acted" | "idle" | "ended";

/**
 * Calls an adapter for queued moves. A round trip is costly, so several calls go in one write.
 *
 * A move is mostly one call. A crash is none, because the simulator only stops calling that server.
 * And if an adapter offers `ticks`, with `electionTicks` of 10, a timeout is 10 or 20 calls of
 * `tick`.
 */
export class Calls {
  readonly #subject: Subject;
  readonly #queue: readonly MoveRecord[];
  /** Answers of a batch that belong to later calls. */
  #buffered: (string | AdapterError)[] = [];

  /** @param queue the waiting moves. The caller removes a move from it before it calls `make`. */
  constructor(subject: Subject, queue: readonly MoveRecord[]) {
    this.#subject = subject;
    this.#queue = queue;
  }

  /** The answer to a move of one call, if it came with an earlier batch. If null, call `make`. */
  takeReady(record: MoveRecord): string | null {
    const [line] = this.#buffered;
    if (typeof line !== "string" || this.#callCount(record) !== 1) return null;
    this.#buffered.shift();
    return line;
  }

  /**
   * Makes the calls of one move, and gives each answer to `take`.
   *
   * For an adapter with ticks, a timeout is as many ticks as the shortest election timeout. If the
   * server has not acted by then, it gets the same number again.
   */
  async make(record: MoveRecord, take: (line: string) => CallResult): Promise<void> {
    const count = this.#callCount(record);
    // Only a timeout by ticks has more than one call. A crash has none.
    const maxRounds = count > 1 ? 2 : 1;
    let hasActed = false;
    for (let round = 0; round < maxRounds && !hasActed; round++) {
      for (let left = count; left > 0; left--) {
        // `#send` may give fewer answers than `left`, or also those of later moves.
        if (this.#buffered.length === 0) this.#buffered = await this.#send(record, left);
        const line = this.#buffered.shift() ?? "";
        if (line instanceof AdapterError) throw line;
        const result = take(line);
        if (result === "ended") return;
        hasActed ||= result === "acted";
      }
    }
  }

  /**
   * Sends the call of a move `count` times, and the calls of queued moves in the same batch.
   * The batch ends after a timeout by ticks, since its answers decide whether more ticks follow.
   * It also ends where a server may stop, since a stopped server gets no call.
   */
  #send(first: MoveRecord, count: number): Promise<(string | AdapterError)[]> {
    const { adapter, keepsOutput, skips } = this.#subject;
    const call = writeExactly(first.call);
    // In a batch, nobody could tell which call has printed which output.
    if (adapter.callAll === undefined || keepsOutput || mayStopIn(first) || skipsExceptions(skips))
      return adapter.call(call).then((answer) => [answer]);
    const calls: string[] = [];
    while (calls.length < count) calls.push(call);
    let last = first;
    // The moves stay in the queue. When their turn comes, their answers are in `#buffered`.
    for (const record of this.#queue) {
      if (this.#callCount(last) > 1 || calls.length >= MAX_BATCH_SIZE || mayStopIn(record)) break;
      const next = writeExactly(record.call);
      for (let left = this.#callCount(record); left > 0; left--) calls.push(next);
      last = record;
    }
    return adapter.callAll(calls);
  }

  /** How many calls a move makes together. */
  #callCount({ move, call }: MoveRecord): number {
    const { offers } = this.#subject;
    if (call === null) return 0;
    return move?.type === "timeout" && offers.ticks ? electionTicksOf(offers) : 1;
  }
}

function mayStopIn({ host, move }: MoveRecord): boolean {
  return host.mayStop || move?.type === "failStorage" || move?.type === "stop";
}
