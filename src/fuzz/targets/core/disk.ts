import type { Entry, PersistentState, ServerId, Snapshot, Term } from "../../../core/index.ts";
import type { StepRecord } from "./step-record.ts";

/** Gives the entries that a snapshot covers. */
export type EntriesOf = (snapshot: Snapshot) => readonly Entry[];

/**
 * A server's stable storage: the persistent state of Figure 2. Steps are written in order, so a
 * crash in the middle of a group leaves a prefix of it.
 *
 * As in `spec/RaftSnapshots.tla`, compacted entries stay here for the oracles. A restarting server
 * does not get them.
 */
export class Disk {
  #currentTerm: Term = 0;
  #votedFor: ServerId | null = null;
  readonly #log: Entry[] = [];
  #snapshot: Snapshot | null = null;
  readonly #entriesOf: EntriesOf;

  constructor(entriesOf: EntriesOf) {
    this.#entriesOf = entriesOf;
  }

  /** The durable log, whole; the entry of index i is at i - 1. It is always the same array. */
  get log(): readonly Entry[] {
    return this.#log;
  }

  /** The durable state besides the log. */
  get head(): Pick<StepRecord, "currentTerm" | "votedFor" | "snapshotIndex"> {
    const snapshotIndex = this.#snapshot?.lastIncludedIndex ?? 0;
    return { snapshotIndex, currentTerm: this.#currentTerm, votedFor: this.#votedFor };
  }

  /** Makes a step durable. */
  write(record: StepRecord): void {
    this.#currentTerm = record.currentTerm;
    this.#votedFor = record.votedFor;
    this.#writeSnapshot(record);
    if (record.logChangedFrom === 0) return;
    this.#log.length = record.logChangedFrom - 1;
    for (const entry of record.newEntries) this.#log.push(entry);
  }

  /** What a restarting server finds. */
  read(): PersistentState {
    const snapshot = this.#snapshot;
    const log = snapshot === null ? this.#log : this.#log.slice(snapshot.lastIncludedIndex);
    return { currentTerm: this.#currentTerm, votedFor: this.#votedFor, snapshot, log };
  }

  #writeSnapshot(record: StepRecord): void {
    const { snapshotIndex, snapshotTerm, snapshotData: data } = record;
    const { snapshotConfiguration: configuration } = record;
    if (data === null) {
      this.#snapshot = null;
      return;
    }
    if (snapshotIndex === this.#snapshot?.lastIncludedIndex) return;
    this.#snapshot = {
      lastIncludedIndex: snapshotIndex,
      lastIncludedTerm: snapshotTerm,
      data,
      ...(configuration === null ? {} : { configuration }),
    };
    // A compaction keeps the entries that are here. A leader's snapshot covers entries that this
    // disk may lack. The array is changed in place, because the invariants hold it.
    if (record.action !== "HandleInstallSnapshotRequest") return;
    this.#log.splice(0, this.#log.length, ...this.#entriesOf(this.#snapshot));
  }
}
