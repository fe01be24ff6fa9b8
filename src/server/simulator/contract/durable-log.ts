/** Reads what a loss of power would leave of a log at the least. It does not ask the server. */
import { snapshotName } from "../../storage/snapshot-store.ts";
import { decodeRecord, type WalRecord } from "../../storage/wal/batch.ts";
import { readRecord } from "../../storage/wal/record.ts";
import { decodeSegmentHeader, SEGMENT_HEADER_BYTES } from "../../storage/wal/segment.ts";
import { isLogFile } from "../disk.ts";
import type { MemoryFiles } from "../memory-files.ts";
import type { Summary } from "./states.ts";

export class DurableLog {
  readonly #files: MemoryFiles;
  readonly #folder: string;
  /** The last segment, and how far it has been read. Its first record sums up the earlier ones. */
  #path = "";
  #offset = 0;
  #summary: Summary | null = null;

  constructor(files: MemoryFiles, folder: string) {
    this.#files = files;
    this.#folder = folder;
  }

  /** The state after the last flushed record; null without one, or if its snapshot is not flushed. */
  read(): Summary | null {
    const files = this.#files.durableFiles;
    const before = this.#path;
    for (const path of files.keys()) if (isLogFile(path) && path > this.#path) this.#path = path;
    if (this.#path !== before) this.#offset = SEGMENT_HEADER_BYTES;
    const bytes = files.get(this.#path)?.durable ?? Buffer.alloc(0);
    const header = decodeSegmentHeader(bytes);
    // A string says why the bytes are not a header.
    if (typeof header === "string") return null;
    for (;;) {
      const record = readRecord(bytes, this.#offset, header.salt);
      if (record === null) break;
      this.#summary = after(this.#summary, decodeRecord(record.payload));
      this.#offset = record.end;
    }
    const { snapshotIndex: index = 0, snapshotTerm: term = 0 } = this.#summary ?? {};
    const snapshot = files.get(`${this.#folder}/snapshots/${snapshotName({ index, term })}`);
    // A log that begins after a snapshot is useless until the name and the bytes of that are
    // durable.
    return index === 0 || snapshot?.pending.length === 0 ? this.#summary : null;
  }
}

/** The summary of the disk after one more record. Null until the first checkpoint. */
function after(before: Summary | null, record: WalRecord): Summary | null {
  if (record.kind === "checkpoint") {
    const { currentTerm, votedFor, base, lastIndex } = record.checkpoint;
    const snapshot = { snapshotIndex: base.index, snapshotTerm: base.term };
    // A checkpoint does not have the term of the last entry. For `isLike`, null fits any term.
    return { currentTerm, votedFor, ...snapshot, lastIndex, lastTerm: null };
  }
  if (before === null) return null;
  const { currentTerm, votedFor, base, logChangedFrom, entries } = record.batch;
  // A batch has a base only for a new snapshot, and `logChangedFrom` is 0 if the log is the same.
  // What it does not change is kept from `before`.
  const snapshot = base && { snapshotIndex: base.index, snapshotTerm: base.term };
  const log = logChangedFrom > 0 && {
    lastIndex: logChangedFrom + entries.length - 1,
    lastTerm: entries.at(-1)?.term ?? null,
  };
  return { ...before, currentTerm, votedFor, ...snapshot, ...log };
}
