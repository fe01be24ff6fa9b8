/**
 * Notices a `flush` or an `apply` that finds nothing to do. Several such calls may be queued
 * together. If an earlier call has ended their work, a replay skips them, and so takes another course.
 */
import type { Fields } from "../../protocol/answer.ts";
import type { MoveRecord } from "../move-record.ts";

const KINDS = {
  flush: { field: "pendingWrites", piece: "write" },
  apply: { field: "pendingApplies", piece: "piece of work" },
} as const;

type Kind = keyof typeof KINDS;

/**
 * A call that ended more work than it was asked to. For example, s1 has two pending writes, so two
 * calls of `flush` are queued. The first one answers `"pendingWrites":0`. The second then finds
 * nothing to do, and a replay would skip it.
 */
export interface Shortfall {
  readonly record: MoveRecord;
  /** What it did and what to do, as the words after the name of its move. */
  readonly text: string;
}

/** One server's queue of one kind, as the adapter's own counts show it. */
class Queue {
  length = 0;
  /** The last call that shortened it by too much. */
  shortenedBy: { readonly record: MoveRecord; readonly from: number; readonly to: number } | null =
    null;
}

/** Follows the queues of all servers of a run. */
export class PendingWork {
  /** The cause of the first call that found nothing to do; null if there was none. */
  shortfall: Shortfall | null = null;
  readonly #queues: Record<Kind, Queue>[] = [];

  beforeMove(record: MoveRecord): void {
    const kind = record.call?.do;
    if (kind !== "flush" && kind !== "apply") return;
    const { length, shortenedBy } = this.#queuesOf(record)[kind];
    // The world queued this call because work was pending then. So an empty queue means that an
    // earlier call has ended too much.
    if (length > 0 || shortenedBy === null) return;
    const { field, piece } = KINDS[kind];
    this.shortfall ??= {
      record: shortenedBy.record,
      text: `lowered "${field}" from ${shortenedBy.from} to ${shortenedBy.to}, while a further "${kind}" was waiting. So the run cannot be repeated.\nEach "${kind}" must end one ${piece}, and no other call may end any. If your Raft ends several together, keep their places in the queue.`,
    };
  }

  /** @param hasState an answer without a state may leave out a count that has not changed */
  noteCounts(record: MoveRecord, answer: Fields, { hasState }: { hasState: boolean }): void {
    const queues = this.#queuesOf(record);
    this.#noteCount(queues.flush, record, "flush", answer.pendingWrites, hasState);
    this.#noteCount(queues.apply, record, "apply", answer.pendingApplies, hasState);
  }

  /** Updates one queue's length. Only a call of its own kind may shorten it, and only by one. */
  #noteCount(queue: Queue, record: MoveRecord, kind: Kind, count: unknown, hasState: boolean) {
    const { length: from } = queue;
    const to = Number(count ?? (hasState ? 0 : from));
    const call = record.call?.do;
    // A crash loses the pending work, so a start may shorten the queue by any amount.
    if (call === "start") queue.shortenedBy = null;
    else if (from - to > (call === kind ? 1 : 0)) queue.shortenedBy = { record, from, to };
    queue.length = to;
  }

  #queuesOf({ host: { serverIndex } }: MoveRecord): Record<Kind, Queue> {
    const queues = this.#queues[serverIndex] ?? { flush: new Queue(), apply: new Queue() };
    this.#queues[serverIndex] = queues;
    return queues;
  }
}
