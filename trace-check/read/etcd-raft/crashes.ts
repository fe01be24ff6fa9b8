/**
 * The tracer logs a step before it is stored. Votes and acknowledgements are sent only after the
 * write. So a crash rolls back the last steps of a server, unless one of their messages was
 * received.
 */
import type { EtcdEvent, EtcdMessage } from "../../kernel/read/etcd-event.ts";

/** With AsyncStorageWrites, this many different Readys may wait for the disk. */
const MAX_UNSTORED = 64;

/** The steps up to a Ready. */
interface Batch {
  readonly incarnation: Incarnation;
  /** The line of that Ready, or the last line before a crash. Infinite while the batch is open. */
  end: number;
}

/** A server from one start to the next. */
export class Incarnation {
  /** The last line whose state the next start found on the disk. Infinite if no start follows. */
  stored = Number.POSITIVE_INFINITY;
  /** The line that shows what the next start found. Null if no start follows. */
  restart: number | null = null;
  batch: Batch = { incarnation: this, end: Number.POSITIVE_INFINITY };
  /** The last batch with a message that was received, and that could leave only after the write. */
  received: Batch | undefined;
  /**
   * The last line in which it has won an election or has committed. Those need a quorum, stored or
   * not.
   */
  decided = 0;
  #readys: EtcdEvent[] = [];

  /** The crash rolled back the lines after this one. */
  get end(): number {
    return Math.max(this.stored, this.received?.end ?? 0, this.decided);
  }

  /**
   * Closes the present batch of steps, and begins the next. A Ready hands the steps so far to the
   * disk. Of several that store the same, only the last is kept.
   */
  endBatch(ready: EtcdEvent): void {
    this.batch.end = ready.line;
    this.batch = { incarnation: this, end: Number.POSITIVE_INFINITY };
    const last = this.#readys.at(-1);
    if (last?.commit === ready.commit && storesSame(last, ready)) this.#readys.pop();
    this.#readys.push(ready);
    if (this.#readys.length > MAX_UNSTORED) this.#readys.shift();
  }

  /**
   * Finds the last line whose state reached the disk: the latest Ready that has the term, vote and
   * log of the restart, or else `last`. A line that also has its commit index is preferred. If no
   * line fits, the latest Ready counts.
   *
   * @param last the line before the crash
   */
  crash(last: EtcdEvent, restart: EtcdEvent): void {
    const same = [last, ...this.#readys].filter((each) => storesSame(each, restart));
    const exact = same.findLast(({ commit }) => commit === restart.commit);
    this.stored = (exact ?? same.at(-1) ?? this.#readys.at(-1) ?? last).line;
    this.restart = restart.line;
    this.batch.end = last.line;
    this.#readys = [];
  }
}

function storesSame(one: EtcdEvent, other: EtcdEvent): boolean {
  return one.term === other.term && one.vote === other.vote && one.lastIndex === other.lastIndex;
}

/** Which messages were received, and which batch sent each. */
export class SentMessages {
  readonly #sent = new Map<string, { readonly batch: Batch; isReceived: boolean }>();

  /**
   * Records the batch that sends a message. Of equal messages the first counts, unless a crash has
   * lost it.
   */
  send(message: EtcdMessage, incarnation: Incarnation): void {
    const known = this.#sent.get(keyOf(message));
    if (known?.isReceived || known?.batch.incarnation === incarnation) return;
    this.#sent.set(keyOf(message), { batch: incarnation.batch, isReceived: false });
  }

  /**
   * Marks a message as received. A received promise shows that its batch was stored, so no crash
   * has rolled it back.
   */
  receive(message: EtcdMessage): void {
    const sent = this.#sent.get(keyOf(message));
    if (sent === undefined) return;
    sent.isReceived = true;
    // These promise nothing, so they may leave before the write.
    if (message.reject || message.type === "MsgHeartbeatResp") return;
    const { incarnation, end } = sent.batch;
    if (end > (incarnation.received?.end ?? 0)) incarnation.received = sent.batch;
  }

  /** Whether this incarnation sent the message, and it was received. */
  wasReceived(message: EtcdMessage, incarnation: Incarnation): boolean {
    const sent = this.#sent.get(keyOf(message));
    return sent?.isReceived === true && sent.batch.incarnation === incarnation;
  }

  /** Whether a crash rolled back the line that sent a message. */
  isRolledBack(message: EtcdMessage): boolean {
    const batch = this.#sent.get(keyOf(message))?.batch;
    return batch !== undefined && batch.end > batch.incarnation.end;
  }
}

function keyOf({ type, from, to, term, index, entries, commit, reject }: EtcdMessage): string {
  return `${type} ${from} ${to} ${term} ${index} ${entries} ${commit} ${reject === true}`;
}
