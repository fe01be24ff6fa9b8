import { performance } from "node:perf_hooks";
import type { Index, Output, Server, Snapshot, Term } from "../../core/index.ts";
import type { HostCounters } from "../monitoring/metrics.ts";
import { baseOf, type Snapshots } from "../storage/snapshots.ts";
import type { Batch, Storage } from "../storage/storage.ts";
import type { TraceLog } from "../trace/trace-log.ts";
import type { Compaction } from "./compaction.ts";
import { calls } from "./core-calls.ts";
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
  readonly compaction: Pick<Compaction, "cleanUp">;
  /** A batch is durable, and its messages have been passed to the outbox. */
  onDurable(): void;
  /** Reports how long a batch took to become durable. */
  onFlushed?(milliseconds: number): void;
  onFailure(error: unknown): void;
}

/** Persists the core's output one batch at a time, and only then sends its messages. */
export class Persistence {
  readonly #options: PersistenceOptions;
  /** Null until the server starts. */
  #outbox: Sending | null = null;
  /** The batch that is being made durable; null for none. */
  #persisting: Promise<void> | null = null;
  /** The durable log equals the log in memory up to this index. */
  #durableIndex: Index;
  /** The term that is durable. */
  #durableTerm: Term;
  /** The last term that this server has led since its start; -1 for none. */
  #ledTerm: Term = -1;
  /** The entries up to here stay committed, whatever steps a crash takes back. */
  #committed: Index;
  /** When the last batch began. */
  #beganAt = 0;
  #isClosed = false;

  constructor(options: PersistenceOptions) {
    this.#options = options;
    this.#durableIndex = options.core.log.lastIndex;
    this.#durableTerm = options.core.currentTerm;
    this.#committed = options.core.commitIndex;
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
    this.#ledTerm = this.#options.core.currentTerm;
  }

  /**
   * The last index that may go to the state machine: it stays committed after a crash, and its
   * entry in memory is also durable here. Reading it also brings `#committed` up to date.
   */
  get executable(): Index {
    const { commitIndex, lastApplied, output } = this.#options.core;
    const { logChangedFrom } = output;
    // Steps that are in no batch yet may have replaced entries that `#durableIndex` still counts.
    const unchanged = logChangedFrom === 0 ? this.#durableIndex : logChangedFrom - 1;
    const durable = Math.min(unchanged, this.#durableIndex);
    if (this.#staysCommitted(durable)) this.#committed = commitIndex;
    return Math.min(lastApplied, this.#committed, durable);
  }

  /**
   * Whether the commit index need not wait for the batch of its step: rule 6 in
   * docs/host-contract.md.
   */
  #staysCommitted(durable: Index): boolean {
    const { role, currentTerm, commitIndex, log } = this.#options.core;
    // Another leader has set it, or this server did in a term whose steps are all durable by now.
    // The role alone is not enough: a leader that has just stepped down may have commits that are
    // not durable.
    if (role !== "Leader" && this.#ledTerm < this.#durableTerm) return true;
    // This server may have counted for it. Then the term, the entries and the members of that count
    // must be durable.
    const counted = Math.max(commitIndex, log.configurations.at(-1)?.index ?? 0);
    return currentTerm === this.#durableTerm && counted <= durable;
  }

  /**
   * Handles the core's output: persists it if necessary, and then sends the messages.
   *
   * @param isTraceDue the steps must be traced even if there is no output
   */
  flush(isTraceDue: boolean): void {
    const { core, trace, onFailure } = this.#options;
    const mustPersist = this.#mustPersist;
    if (!mustPersist && core.output.messages.length === 0 && !isTraceDue) return;
    const output = calls.takeOutput(core);
    if (mustPersist) {
      this.#persisting = this.#persist(output);
      this.#persisting.catch(onFailure);
      return;
    }
    this.#outbox?.send(output.messages, trace?.writeVolatile(trace.take()) ?? null);
  }

  /** Traces the last steps, unless they changed something that must be persisted first. */
  async traceTheRest(): Promise<void> {
    await this.idle();
    const { trace } = this.#options;
    if (trace === null || this.isWriting || this.#mustPersist) return;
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

  get #mustPersist(): boolean {
    const { voteChanged, snapshot, logChangedFrom } = this.#options.core.output;
    return voteChanged || snapshot !== null || logChangedFrom > 0;
  }

  /**
   * Writes one output as a batch. Its messages are sent when the batch is durable. Only a leader's
   * offers of entries may leave earlier, by `sendEarly`.
   */
  async #persist(output: Output): Promise<void> {
    const { core, storage, trace, counters, compaction, onDurable } = this.#options;
    const { currentTerm, votedFor, commitIndex, log } = core;
    const { logChangedFrom, snapshot } = output;
    const { lastIndex } = log;
    // `takeOutput` has cleared the core's `logChangedFrom`. Without this line, `executable` would
    // take the replaced entries for durable during the write.
    if (logChangedFrom > 0) this.#durableIndex = Math.min(this.#durableIndex, logChangedFrom - 1);
    const base = snapshot === null ? null : baseOf(snapshot);
    const entries = logChangedFrom === 0 ? [] : log.slice(logChangedFrom, lastIndex);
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
    let { messages } = output;
    const sendEarly = () => {
      this.#outbox?.send(messages, null);
      // So that they are not sent again after the write.
      messages = [];
    };
    const persisted = storage.persist(
      batch,
      this.#onlyOffersEntries(output) ? sendEarly : undefined,
    );
    // Prepares the trace while the disk works.
    const writable = events === null ? null : (trace?.writable(events) ?? null);
    await persisted;
    const milliseconds = performance.now() - this.#beganAt;
    counters.persistSeconds.observe(milliseconds / 1000);
    this.#options.onFlushed?.(milliseconds);
    this.#persisting = null;
    if (this.#isClosed) return;
    // These values are from before the `await`s. The core has moved on, and its later steps are not
    // durable.
    this.#durableIndex = lastIndex;
    this.#durableTerm = currentTerm;
    this.#committed = Math.max(this.#committed, commitIndex);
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
  #onlyOffersEntries({ voteChanged, snapshot, messages }: Output): boolean {
    const { core, trace } = this.#options;
    // A traced message waits for its line in the trace, which is written after the whole batch.
    if (trace !== null || voteChanged || snapshot !== null) return false;
    const areRequests = messages.every(({ type }) => type === "AppendEntriesRequest");
    // A request carries the commit index. Above `#durableIndex`, that would acknowledge entries of
    // this batch.
    return areRequests && messages.length > 0 && core.commitIndex <= this.#durableIndex;
  }

  /** A long snapshot was already saved while it arrived. */
  async #saveInstalled({ data, ...info }: Snapshot): Promise<void> {
    const { snapshots } = this.#options;
    if (snapshots.textOf(baseOf(info)) === null) await snapshots.save(info, [data]);
  }
}
