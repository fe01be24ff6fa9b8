/**
 * Suppose that a leader answers each rejection with the same request again. Each heartbeat then adds
 * one more endless exchange, and a stall takes tens of thousands of calls. This merges such exchanges.
 */
import { withNormalizedNames } from "../protocol/answer.ts";
import type { MoveRecord, Packet } from "./move-record.ts";

/** A link carries every copy of a rejection until it has carried so many. */
const MAX_REPEATS = 100;
/** More copies at once have multiplied, since heartbeats add only a few. That storm must stay visible. */
const MAX_MERGED = 32;

/**
 * Keeps an endless exchange from growing. For example, s2 has rejected prevLogIndex 7 a hundred
 * times in one phase, and sends three more such rejections in one unit of time. Only the newest
 * arrives. The stall stays, but it costs fewer calls.
 */
export class RejectionLoops {
  readonly #records: readonly MoveRecord[];
  /** By rejection: how often it was sent in this phase. */
  readonly #counts = new Map<string, number>();

  /** @param records the moves of the run, also its later ones */
  constructor(records: readonly MoveRecord[]) {
    this.#records = records;
  }

  /** The messages of one unit of time, with only the newest copy of each endless rejection. */
  merge(sent: readonly Packet[]): readonly Packet[] {
    if (!sent.some(isRejection)) return sent;

    const copiesByKey = new Map<string, Packet[]>();
    for (const packet of sent.filter(isRejection)) {
      const key = this.#identify(packet);
      const copies = copiesByKey.getOrInsertComputed(key, () => []);
      copies.push(packet);
    }

    const dropped = new Set<Packet>();
    for (const [key, copies] of copiesByKey) {
      const count = (this.#counts.get(key) ?? 0) + copies.length;
      this.#counts.set(key, count);
      if (count <= MAX_REPEATS || copies.length > MAX_MERGED) continue;
      for (const packet of copies.slice(0, -1)) dropped.add(packet);
    }
    return sent.filter((packet) => !dropped.has(packet));
  }

  /** A leader that goes back has another prevLogIndex each time, even if its rejections look equal. */
  #identify({ from, to, logged, sentIn }: Packet): string {
    const request = withNormalizedNames(this.#records[sentIn]?.received?.logged ?? {});
    const { id: _, ...reply } = withNormalizedNames(logged);
    // A reply that has waited for a write was not sent in the move of its request.
    return JSON.stringify([from, to, reply.term, request.prevlogindex ?? reply]);
  }
}

function isRejection({ logged }: Packet): boolean {
  return (logged.success ?? logged.Success) === false;
}
