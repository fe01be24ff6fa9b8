import { performance } from "node:perf_hooks";
import {
  beginWrite,
  type Durable,
  durableAtStart,
  endWrite,
  executableIndex,
  type Index,
  mustStore,
  noteCommits,
  noteLeads,
  type Server,
  type Snapshot,
  storesOnlyUncommitted,
} from "../../core/index.ts";
import type { HostCounters } from "../monitoring/metrics.ts";
import { baseOf, type Snapshots } from "../storage/snapshots.ts";
import type { Batch, Storage } from "../storage/storage.ts";
import type { TraceLog } from "../trace/trace-log.ts";
import type { Compaction } from "./compaction.ts";
import { calls } from "./core-calls.ts";
import type { DiskCost } from "./disk-cost.ts";
import type { Outbox } from "./outbox.ts";

type Tracing = Pick<
  TraceLog,
  "take" | "forRecord" | "writable" | "writeRecorded" | "writeVolatile"
>;
type Sending = Pick<Outbox, "send" | "close">;

interface PersistenceOptions {
  readonly core: Server;
  readonly storage: Pick<Storage, "persist">;
  readonly snapshots: Snapshots;
  readonly trace: Tracing | null;
  readonly counters: HostCounters;
  readonly diskCost?: DiskCost;
  readonly compaction: Pick<Compaction, "cleanUp">;
  /** A batch is durable, and its messages have been passed to the outbox. */
  onDurable(): void;
  /** Reports how long a batch took to become durable. */
  onFlushed?(milliseconds: number): void;
  onFailure(error: unknown): void;
}

/**
 * Persists the core's output one batch at a time, and only then sends its messages. The core's
 * `durable.ts` decides what must wait for a batch.
 */
export class Persistence {
  readonly #options: PersistenceOptions;
  /** Null until the server starts. */
  #outbox: Sending | null = null;
  /** The batch that is being made durable; null for none. */
  #persisting: Promise<void> | null = null;
  #durable: Durable;
  /** When the last batch began. */
  #beganAt = 0;
  #isClosed = false;

  constructor(options: PersistenceOptions) {
    this.#options = options;
    this.#durable = durableAtStart(options.core);
  }

  start(outbox: Sending): void {
    this.#outbox = outbox;
  }

  /** Whether a batch is being persisted. The core's output in that time becomes the next batch. */
  get isWriting(): boolean {
    return this.#persisting !== null;
  }

  /** When the batch that is being made durable began; null if there is none. */
  get writingSince(): number | null {
    return this.isWriting ? this.#beganAt : null;
  }

  /** The server has become the leader. */
  noteLeads(): void {
    this.#durable = noteLeads(this.#options.core, this.#durable);
  }

  /** The last index that may go to the state machine. */
  get executable(): Index {
    const { core } = this.#options;
    this.#durable = noteCommits(core, this.#durable);
    return executableIndex(core, this.#durable);
  }

  /**
   * Handles the core's output: persists it if necessary, and then sends the messages.
   *
   * @param isTraceDue the steps must be traced even if there is no output
   */
  flush(isTraceDue: boolean): void {
    const { core, trace, onFailure } = this.#options;
    if (mustStore(core)) {
      this.#persisting = this.#persist();
      this.#persisting.catch(onFailure);
      return;
    }

    if (core.output.messages.length === 0 && !isTraceDue) return;
    const output = calls.takeOutput(core);
    this.#outbox?.send(output.messages, trace?.writeVolatile(trace.take()) ?? null);
  }

  /** Traces the last steps, unless they changed something that must be persisted first. */
  async traceTheRest(): Promise<void> {
    await this.idle();
    const { core, trace } = this.#options;
    if (trace === null || this.isWriting || mustStore(core)) return;
    await trace.writeVolatile(trace.take());
  }

  /** Resolves when the current batch has ended. */
  async idle(): Promise<void> {
    await this.#persisting?.catch(() => {});
  }

  /** Nothing is sent any more. A batch that is being written ends without its messages. */
  close(): void {
    this.#isClosed = true;
    this.#outbox?.close();
  }

  /**
   * Writes the output as a batch. Its messages are sent when the batch is durable. Only a leader's
   * offers of entries may leave earlier, by `sendEarly`.
   */
  async #persist(): Promise<void> {
    const { core, storage, trace, counters, compaction, diskCost, onDurable } = this.#options;
    const onlyOffersEntries = this.#onlyOffersEntries;
    this.#durable = beginWrite(core, this.#durable);
    const output = calls.takeOutput(core);

    const { currentTerm, votedFor, log } = core;
    const { logChangedFrom, snapshot } = output;
    const base = snapshot === null ? null : baseOf(snapshot);
    const entries = logChangedFrom === 0 ? [] : log.slice(logChangedFrom, log.lastIndex);
    const events = trace?.take({ from: logChangedFrom, entries }) ?? null;
    const batch: Batch = {
      currentTerm,
      votedFor,
      base,
      logChangedFrom,
      entries,
      trace: events === null ? null : (trace?.forRecord(events) ?? null),
    };
    this.#beganAt = performance.now();
    if (snapshot !== null && output.snapshotInstalled) await this.#saveInstalled(snapshot);
    diskCost?.begin(entries);
    let { messages } = output;
    const sendEarly = () => {
      this.#outbox?.send(messages, null);
      // So that they are not sent again after the write.
      messages = [];
    };
    const persisted = storage.persist(batch, onlyOffersEntries ? sendEarly : undefined);
    // Prepares the trace while the disk works.
    const writable = events === null ? null : (trace?.writable(events) ?? null);
    await persisted;
    const milliseconds = performance.now() - this.#beganAt;
    diskCost?.end();
    counters.persistSeconds.observe(milliseconds / 1000);
    this.#options.onFlushed?.(milliseconds);
    this.#persisting = null;
    if (this.#isClosed) return;

    this.#durable = endWrite(this.#durable);
    if (base !== null) compaction.cleanUp(base);
    const traced = writable === null ? null : trace?.writeRecorded(writable);
    this.#outbox?.send(messages, traced ?? null);
    onDurable();
  }

  /**
   * Whether the messages acknowledge nothing of this batch. They must then wait for the flush, but
   * not for the flush mark (see the README). Clients still wait for the mark, because `executable`
   * does.
   */
  get #onlyOffersEntries(): boolean {
    const { core, trace } = this.#options;
    // A traced message waits for its line in the trace, which is written after the whole batch.
    if (trace !== null) return false;
    const { messages } = core.output;
    const areRequests = messages.every(({ type }) => type === "AppendEntriesRequest");
    // A request carries the commit index, which must not acknowledge entries of this batch.
    return areRequests && messages.length > 0 && storesOnlyUncommitted(core, this.#durable);
  }

  /** A long snapshot was already saved while it arrived. */
  async #saveInstalled({ data, ...info }: Snapshot): Promise<void> {
    const { snapshots } = this.#options;
    if (snapshots.textOf(baseOf(info)) === null) await snapshots.save(info, [data]);
  }
}
