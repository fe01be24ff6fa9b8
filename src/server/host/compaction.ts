import {
  canCompactLog,
  type Entry,
  type Index,
  type Server,
  type ServerId,
} from "../../core/index.ts";
import type { Abort } from "../client/abort.ts";
import { KeptLog, SUSPECTED_STUB } from "../guard/kept-log.ts";
import type { MachineGuard } from "../guard/machine-guard.ts";
import { dropRest } from "../machine/read-snapshot.ts";
import type { Log } from "../monitoring/log.ts";
import { Pace } from "../pace.ts";
import { LIMITS_WHEN_TRACED } from "../settings/options.ts";
import type { ServedMachine } from "../state-machine.ts";
import { isFull } from "../storage/files.ts";
import {
  SnapshotDamage,
  type SnapshotInfo,
  type Snapshots,
  StateTooLong,
} from "../storage/snapshots.ts";
import type { LogBase, Storage } from "../storage/storage.ts";
import type { TraceLog } from "../trace/trace-log.ts";
import { calls } from "./core-calls.ts";
import type { HeardPeers } from "./heard-peers.ts";
import { snapshotOf } from "./machine-calls.ts";
import type { MachineTurns } from "./machine-turns.ts";
import { SnapshotBound } from "./snapshot-bound.ts";
import { SnapshotRequests } from "./snapshot-requests.ts";

export interface CompactionOptions {
  readonly core: Server;
  readonly storage: Pick<Storage, "compact">;
  readonly snapshots: Snapshots;
  readonly heard: Pick<HeardPeers, "hears">;
  readonly machine: ServedMachine;
  readonly guard: Pick<MachineGuard, "suspectsStub">;
  readonly turns: MachineTurns;
  readonly log: Log;
  readonly trace: Pick<TraceLog, "bytesOf" | "sync"> | null;
  /**
   * The log size that triggers a snapshot. The size of the last snapshot counts if it is larger.
   */
  readonly snapshotBytes: number;
  /** Whether the first snapshots may come before that size. */
  readonly snapshotsEarly?: boolean;
  /** The most that the log grows between two snapshots, however large they are. */
  readonly maxBound?: number;
  /** The delay before a retry when the disk had no room for a snapshot; by default ten seconds. */
  readonly retryMilliseconds?: number;
  /** Whether a follower has asked for no more entries. */
  isPaused?(peer: ServerId): boolean;
  /** A snapshot has become durable, or saving it has failed. */
  onProgress(): void;
  /** The snapshot is damaged and no new one could be written: as a leader, this server cannot send it. */
  onRepairFailed?(): void;
  onFailure(error: unknown): void;
}

const RETRY_MILLISECONDS = 10_000;

/** Stops the writing of a snapshot that is no longer needed. */
class Abandoned extends Error {}

/** Stops the writing of a snapshot that would lose the commands. */
class SuspectedStub extends Error {}

/** After a suspected stub, further commands get this long to change the state. */
const STUB_RETRY_MILLISECONDS = 1000;

/** The approximate size of an entry without its command. With a trace, its size there is used. */
const ENTRY_BYTES = 64;

/** About how much an entry takes of the memory and the disk. */
export function estimateBytes({ command }: Entry): number {
  return ENTRY_BYTES + (command?.length ?? 0);
}

/**
 * How long `takeSnapshot` on a leader waits for a follower that catches up. It waits as long again
 * for each MiB of the last snapshot.
 * @limit storage
 */
const CATCH_UP_MILLISECONDS = 10_000;

/**
 * Decides when to compact the log (§7). A snapshot is taken when the log has grown to a bound, and
 * is written while the server keeps running. It replaces the entries only after the log has grown
 * by another quarter of that bound. Until then, slow followers get entries, which are smaller than
 * the snapshot. The bound grows with the state, so that snapshot writes stay in proportion to
 * appends.
 *
 * A damaged snapshot is repaired from the state machine: a new one is taken and used at once.
 */
export class Compaction {
  readonly requests: SnapshotRequests;
  readonly #options: CompactionOptions;
  /** The size of the entries executed since the last snapshot was taken. */
  #bytesSince = 0;
  /** The size of the earlier entries that the snapshot has not replaced yet. */
  #bytesBefore = 0;
  /** `#size`, as it was when the log got its present snapshot. */
  #lastSize = 0;
  readonly #bound: SnapshotBound;
  readonly keptLog: KeptLog;
  /** Only one snapshot is under way at a time. `compact` ends the phase `saved`. */
  #phase: "idle" | "saving" | "saved" = "idle";
  /** The last index of a saved snapshot that has not replaced its entries yet; 0 for none. */
  #saved: Index = 0;
  /** Since when a request has waited for followers; null if none has since the last compaction. */
  #yieldsSince: number | null = null;
  #saving: Promise<void> | null = null;
  #cleaning: Promise<void> | null = null;
  /** When the next snapshot may be taken. */
  #notBefore = 0;
  /** The last index of a snapshot whose file was found damaged; 0 for none. */
  #damaged: Index = 0;
  /** Whether the server is stopping, and waits for a repair if one is needed. */
  #isUrgent = false;
  /** Why the last snapshot could not be saved; null if none has failed since `hurry`. */
  #failure: string | null = null;
  /** The index of the last snapshot, if that was a suspected stub. */
  #suspectedAt: Index | null = null;
  #isClosed = false;

  constructor(options: CompactionOptions) {
    this.#options = options;
    this.requests = new SnapshotRequests(options.core.snapshotIndex);
    this.#lastSize = this.#size;
    this.#bound = new SnapshotBound(options);
    const tracedBytes = options.trace === null ? null : LIMITS_WHEN_TRACED.snapshotBytes;
    this.keptLog = new KeptLog({ ...options, tracedBytes });
    options.snapshots.onDamage?.((base, damage) => this.#noteDamage(base, damage));
  }

  /** The size of the executed entries in the log. */
  get bytes(): number {
    return this.#bytesBefore + this.#bytesSince;
  }

  /** Whether the log has grown by `maxBound` again, before its last snapshot has replaced anything. */
  get isBehind(): boolean {
    return this.#phase !== "idle" && this.#bytesSince >= (this.#options.maxBound ?? Infinity);
  }

  /** Records that the state machine has executed the entry at `index`. */
  noteExecuted(index: Index, entry: Entry): void {
    const bytes = this.#options.trace?.bytesOf(index, entry) ?? estimateBytes(entry);
    // A trace has only the hash of a long command, but the log has all of it.
    this.#bytesSince += Math.max(bytes, entry.command?.length ?? 0);
  }

  /** Asks for a snapshot of the entries up to `executed`, which then replaces them. */
  request(executed: Index, signal?: Abort): Promise<Index> {
    this.#notBefore = 0;
    return this.requests.add(executed, signal);
  }

  /** Whether a snapshot is needed whatever the size of the log. */
  get #isWanted(): boolean {
    return this.needsRepair || this.requests.wantMoreThan(this.#options.core.snapshotIndex);
  }

  /** Takes a snapshot if one is due. The state machine has all entries up to `executed`. */
  begin(executed: number): void {
    if (this.#phase !== "idle" || (this.#bytesSince < this.bound && !this.#isWanted)) return;
    const { core, machine, turns } = this.#options;
    if (!turns.isFree || !this.#isUseful(executed)) return;
    if (performance.now() < this.#notBefore) return;
    if (executed === this.#suspectedAt && !this.#isWanted) return;
    // The term and the configuration are read now. The log may change before the callback runs.
    const { log } = core;
    const lastIncludedTerm = log.termAt(executed);
    const configuration = log.configurations.findLast(({ index }) => index <= executed);
    this.#phase = "saving";
    // The entries stay in the log until `compact`, but no longer count towards the next snapshot.
    this.#bytesBefore += this.#bytesSince;
    this.#bytesSince = 0;
    const snapshot = () => snapshotOf(machine, executed, turns.skipping);
    turns.run("snapshot", executed, snapshot, (pieces) => {
      if (this.#isClosed) return dropRest(pieces);
      const configurationField =
        configuration === undefined ? {} : { configuration: configuration.configuration };
      const info = { lastIncludedIndex: executed, lastIncludedTerm, ...configurationField };
      this.#saving = this.#save(info, pieces)
        .finally(() => dropRest(pieces))
        .catch((error) => this.#options.onFailure(error));
    });
  }

  /** Replaces the entries with the saved snapshot, once enough entries have followed it. */
  compact(): void {
    const { core } = this.#options;
    const index = this.#saved;
    if (index === 0) return;
    const wanted = this.#isNeededByFollower(index) ? this.bound : this.bound / 4;
    // A stopping server keeps the snapshot that it has verified.
    const isDue = this.#bytesSince >= wanted && !this.#isUrgent;
    if (!isDue && (!this.#isWanted || this.#yieldsToFollower(index))) return;
    this.#yieldsSince = null;
    if (this.needsRepair) this.#options.log("info", "replaced the damaged snapshot", { index });
    this.#damaged = 0;
    this.#saved = 0;
    this.#phase = "idle";
    this.#bound.grow();
    this.#bytesBefore = 0;
    // A leader's snapshot may have overtaken this one, and a repair may have the same index. The
    // core's `data` stays empty: see `Snapshots`.
    if (canCompactLog(core, index)) calls.compactLog(core, index, "");
    this.#lastSize = this.#size;
  }

  /** Only damage in the snapshot that the log begins after needs a repair. It is reported once. */
  #noteDamage({ index }: LogBase, { file, reason }: SnapshotDamage): void {
    const { core, log, onProgress } = this.#options;
    if (index !== core.snapshotIndex || this.needsRepair) return;
    this.#damaged = index;
    const remedy = "this server writes a new snapshot from its state in memory; check its disk";
    log("error", "the snapshot is damaged or missing", { file, reason, remedy });
    onProgress();
  }

  /** Whether the snapshot that the log begins after is damaged. */
  get needsRepair(): boolean {
    return this.#damaged > 0 && this.#damaged === this.#options.core.snapshotIndex;
  }

  /** A stopping server waits for the repair: it is tried at once, and at full speed. */
  hurry(): void {
    this.#isUrgent = true;
    this.#notBefore = 0;
    this.#failure = null;
  }

  /** Reads the snapshot that the log begins after. Damage in it then shows in `needsRepair`. */
  async verify(): Promise<void> {
    const { core, snapshots } = this.#options;
    const { snapshotIndex: index, snapshotTerm: term } = core.log;
    try {
      for await (const _ of snapshots.textOf({ index, term })?.pieces() ?? []);
    } catch (error) {
      // The error does not matter if a repair follows, or if a newer snapshot has replaced this
      // one.
      if (!this.needsRepair && index === core.snapshotIndex) throw error;
    }
  }

  /** Why a snapshot could not be saved since `hurry`; null if none has failed. */
  get failure(): string | null {
    return this.#failure;
  }

  /** Whether a snapshot up to `index` is newer than the log's, or replaces a damaged one. */
  #isUseful(index: Index): boolean {
    const { snapshotIndex } = this.#options.core;
    return index > snapshotIndex || (index === snapshotIndex && this.needsRepair);
  }

  /** Whether a follower is about to get the entries up to `index`: without them it needs a snapshot again. */
  #isNeededByFollower(index: Index): boolean {
    const { core, heard, trace, isPaused } = this.#options;
    if (core.role !== "Leader") return false;
    return core.peers.some((peer) => {
      // A traced log would become full and take no commands, so the wait would never end.
      if (trace !== null && isPaused?.(peer)) return false;
      const match = core.matchIndex.get(peer) ?? 0;
      // At 0 nothing is known of its log. Below `snapshotIndex` the entries that it needs are gone already.
      const catchesUp = match > 0 && match >= core.snapshotIndex && match < index;
      return heard.hears(peer) && (catchesUp || core.getsSnapshot(peer));
    });
  }

  /**
   * Whether a requested snapshot still leaves the entries up to `index` to a follower. Otherwise
   * frequent requests would make that follower install one snapshot after another.
   */
  #yieldsToFollower(index: Index): boolean {
    const { core, heard, isPaused } = this.#options;
    if (core.role !== "Leader" || this.needsRepair) return false;
    this.#yieldsSince ??= performance.now();
    const limit = CATCH_UP_MILLISECONDS * (1 + this.#lastSize / 2 ** 20);
    if (performance.now() - this.#yieldsSince > limit) return false;
    return core.peers.some(
      (peer) => heard.hears(peer) && !isPaused?.(peer) && (core.matchIndex.get(peer) ?? 0) < index,
    );
  }

  /** The length of the snapshot that the log begins after. */
  get #size(): number {
    const { core, snapshots } = this.#options;
    const { snapshotIndex: index, snapshotTerm: term } = core.log;
    return snapshots.textOf({ index, term })?.bytes ?? 0;
  }

  /** The leader's snapshot has replaced the log, so this server's own snapshot is obsolete. */
  replaced(): void {
    this.keptLog.end();
    this.#bytesSince = 0;
    this.#bytesBefore = 0;
    this.#lastSize = this.#size;
  }

  /** Removes obsolete files, now that the durable log begins after `base`. */
  cleanUp(base: LogBase): void {
    this.requests.noteDurable(base.index);
    const before = this.#cleaning ?? Promise.resolve();
    const cleaning = before.then(() => this.#cleanUp(base));
    this.#cleaning = cleaning;
    cleaning.catch((error) => this.#options.onFailure(error));
  }

  /** Resolves when all disk operations have finished. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#saving;
    await this.#cleaning?.catch(() => {});
  }

  /** How much the log grows between two snapshots. */
  get bound(): number {
    const { snapshotBytes, trace, maxBound = Infinity } = this.#options;
    const bound = Math.min(Math.max(this.#bound.bytes, this.#lastSize), maxBound);
    // With a trace the log has to fit into a line.
    return trace === null ? bound : Math.min(bound, snapshotBytes);
  }

  /**
   * Writes a snapshot. A full disk or a bad read-back only postpones it, because the log still has
   * all entries.
   */
  async #save(info: SnapshotInfo, pieces: Iterable<string>): Promise<void> {
    const index = info.lastIncludedIndex;
    try {
      await this.#options.snapshots.save(info, this.#paced(pieces, index));
    } catch (error) {
      // Each case must set the phase back to idle, or no further snapshot would be taken.
      if (error instanceof StateTooLong) this.#giveUp(error);
      else if (error instanceof SuspectedStub) this.#keepLog(index);
      else if (error instanceof Abandoned) this.#phase = "idle";
      else if (isFull(error))
        this.#postpone("no room for a snapshot: the log grows until there is", error);
      else if (error instanceof SnapshotDamage)
        this.#postpone("a new snapshot was not read back as written: check the disk", error);
      else throw error;
      // An abandoned snapshot is not a failure: nothing waits for it.
      if (!(error instanceof Abandoned)) {
        this.#failure = (error as Error).message;
        this.requests.abandon(this.#failure);
      }
      if (this.needsRepair && !this.#isClosed) this.#options.onRepairFailed?.();
      return;
    }
    if (this.#isClosed) return;
    this.keptLog.end();
    this.#phase = "saved";
    this.#saved = index;
    this.#options.onProgress();
  }

  /**
   * Yields the pieces at a limited rate. Stops if the server has stopped, or a newer snapshot of
   * the leader has arrived.
   */
  async *#paced(pieces: Iterable<string>, index: Index): AsyncGenerator<string> {
    const pace = new Pace();
    for (const piece of pieces) {
      if (!this.#isUrgent) await pace.spend(piece.length);
      if (this.#isClosed || !this.#isUseful(index)) throw new Abandoned();
      yield piece;
    }
    if (this.#options.guard.suspectsStub()) throw new SuspectedStub(SUSPECTED_STUB);
  }

  /** The log has the only copy of the commands. The next try comes when it has grown further. */
  #keepLog(index: Index): void {
    const isAtLimit = this.#bytesBefore >= this.#options.snapshotBytes;
    if (this.#bytesBefore >= this.bound) this.#bound.grow();
    this.#countAgain();
    this.#phase = "idle";
    this.#suspectedAt = index;
    if (isAtLimit || this.needsRepair)
      this.#notBefore = performance.now() + STUB_RETRY_MILLISECONDS;
    if (isAtLimit) this.keptLog.noteKept();
  }

  /** The entries of a snapshot that was not saved count towards the next one. */
  #countAgain(): void {
    this.#bytesSince += this.#bytesBefore;
    this.#bytesBefore = 0;
  }

  /** The log still has all the entries, so a full or faulty disk only delays the snapshot. */
  #postpone(warning: string, error: Error): void {
    const { log, retryMilliseconds = RETRY_MILLISECONDS } = this.#options;
    this.#notBefore = performance.now() + retryMilliseconds;
    this.#countAgain();
    this.#phase = "idle";
    log("warn", warning, { reason: error.message });
  }

  /** The next try comes when the log has grown as much again: the state may have shrunk by then. */
  #giveUp({ message: reason }: Error): void {
    this.#phase = "idle";
    // A repair does not wait for the log to grow.
    if (this.needsRepair) this.#notBefore = performance.now() + RETRY_MILLISECONDS;
    const what = "the state is too large for a snapshot: the log grows until it shrinks";
    this.#options.log("error", what, { reason });
  }

  /** A segment may be removed only when the events in it are durable in the trace. */
  async #cleanUp(base: LogBase): Promise<void> {
    if (this.#isClosed) return;
    const { storage, trace } = this.#options;
    await trace?.sync();
    await storage.compact(base);
  }
}
