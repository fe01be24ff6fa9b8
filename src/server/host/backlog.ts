import type { Entry, Index, Message, Server } from "../../core/index.ts";
import { estimateBytes } from "./compaction.ts";

/**
 * During `restore`, a backlog may reach at least this size. A follower that takes no more entries
 * soon needs the next snapshot.
 * @limit storage
 */
export const RESTORE_BACKLOG_BYTES = 256 * 1024 * 1024;

/** With more samples than this, every second one is dropped. */
const MAX_SAMPLES = 1024;

/** A long replay is measured in parts, so that heartbeats can pass. */
const MAX_MEASURED_AT_ONCE = 50_000;

/**
 * The committed entries that the state machine lacks: how long they have waited, and their size.
 * Uncommitted entries do not count. Only a further entry may be able to commit them, so a server
 * that took no more because of them could block the cluster for ever.
 */
export class Backlog {
  readonly #core: Server;
  readonly #maxBytes: () => number;
  /** The entries up to `index` could be executed at the time `at`. The oldest is first. */
  #samples: { readonly index: Index; readonly at: number }[] = [];
  /** The last index that was executed, or replaced by a snapshot. */
  #done: Index;
  /** `#bytes` is the size of the entries after `#done`, up to this index. */
  #measured: Index = 0;
  #bytes = 0;

  constructor(core: Server, maxBytes: () => number) {
    this.#core = core;
    this.#maxBytes = maxBytes;
    this.#done = core.snapshotIndex;
  }

  /** How long the oldest entry has waited; 0 if none waits. */
  get milliseconds(): number {
    const oldest = this.#samples.find(({ index }) => index > this.#done);
    return oldest === undefined ? 0 : performance.now() - oldest.at;
  }

  /** Whether the leader should send no more entries. */
  get isFull(): boolean {
    return this.#bytes > this.#maxBytes();
  }

  /**
   * Whether a message must be dropped. A leader does not learn of `isFull` if it runs an earlier
   * release, or a transport of the user's.
   */
  rejects(message: Message): boolean {
    if (message.type !== "AppendEntriesRequest" || message.entries.length === 0) return false;
    const { currentTerm, knownLeader } = this.#core;
    const isOfKnownLeader = message.term === currentTerm && message.from === knownLeader;
    return isOfKnownLeader && this.#bytes > 2 * this.#maxBytes();
  }

  /** Says that the state machine is behind, if an entry has waited longer than `limit`; else null. */
  describeLag(limit: number): string | null {
    if (this.isFull) return "its state machine is so far behind that it takes no more entries";
    return this.milliseconds > limit ? `its state machine is more than ${limit} ms behind` : null;
  }

  /** Called once in each heartbeat interval. */
  sample(executable: Index): void {
    const stride = this.#samples.length > MAX_SAMPLES ? 2 : 1;
    this.#samples = this.#samples.filter(
      ({ index }, place) => index > this.#done && place % stride === 0,
    );
    this.#samples.push({ index: executable, at: performance.now() });
    this.measure();
  }

  /**
   * Brings the size up to date. That costs nothing while no entry has waited a whole interval.
   *
   * @returns whether it has found the backlog full
   */
  measure(): boolean {
    if (this.#samples.length < 2) return false;
    const { log, commitIndex } = this.#core;
    this.#measured = Math.max(this.#measured, this.#done);
    const end = Math.min(commitIndex, this.#measured + MAX_MEASURED_AT_ONCE);
    while (this.#measured < end) this.#bytes += estimateBytes(log.entryAt(++this.#measured));
    return this.isFull;
  }

  noteExecuted(index: Index, entry: Entry): void {
    // A snapshot may have replaced the entry during its call.
    if (index <= this.#done) return;
    this.#done = index;
    if (index <= this.#measured) this.#bytes -= estimateBytes(entry);
  }

  /** The leader's snapshot has replaced the log. */
  noteReplaced(): void {
    this.#done = this.#core.snapshotIndex;
    this.#measured = 0;
    this.#bytes = 0;
  }
}
