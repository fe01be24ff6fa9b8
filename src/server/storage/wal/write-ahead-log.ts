import { randomInt } from "node:crypto";
import { type Index, isOfMembers } from "../../../core/index.ts";
import { isError } from "../../../support/unknown.ts";
import { ByteWriter } from "../../codec/index.ts";
import type { Files, OpenFile } from "../files.ts";
import type { Stamp } from "../stamp.ts";
import { type Batch, FileLost, LogDamage, type TraceLines } from "../storage.ts";
import { problemOfFile } from "../whole-files.ts";
import { type Checkpoint, encodeBatch, encodeCheckpoint } from "./batch.ts";
import { type FlushedRecord, FlushMark, readFlushMark } from "./flush-mark.ts";
import { beginRecord, endRecord } from "./record.ts";
import { type FoundSegment, recoverLog } from "./recover.ts";
import type { DurableState } from "./replay.ts";
import { encodeSegmentHeader, SEGMENT_HEADER_BYTES, segmentName } from "./segment.ts";
import { isSpareName, SpareSegment } from "./spare-segment.ts";
import { stampBatch } from "./stamp-record.ts";

export interface LogOptions {
  readonly files: Files;
  readonly folder: string;
  /** The folder of the mark that says how far the log was flushed. Without it there is no mark. */
  readonly markFolder?: string;
  /** The size of a segment's file. */
  readonly segmentBytes: number;
  /** Gets the traced lines of the existing records, in order. */
  readonly onTrace: (lines: TraceLines) => void;
  /** For new segments and for the mark. */
  readonly stamp?: Stamp | null;
}

export interface OpenedLog {
  readonly log: WriteAheadLog;
  readonly state: DurableState;
  /** Whether the log was created by this call. */
  readonly isNew: boolean;
  /** The torn end that a crash left and that was removed; null if there was none. */
  readonly cut: { readonly path: string; readonly offset: number; readonly bytes: number } | null;
  /** Old segments that are not part of the log: see `recoverLog`. */
  readonly leftovers: readonly string[];
}

/** A segment that the log consists of. */
interface Segment {
  readonly segment: number;
  readonly path: string;
  highestIndex: Index;
  readonly size: number;
  /** Whether it may have configuration entries. */
  readonly hasMembers: boolean;
}

const MAX_SALT = 2 ** 32;

/**
 * Opens the log of a folder, which must exist, and removes an end that a crash has torn.
 *
 * @throws LogDamage for any other damage; nothing was changed then
 */
export async function openLog(options: LogOptions): Promise<OpenedLog> {
  const { files, folder, markFolder } = options;
  const flushed = markFolder === undefined ? null : await readFlushMark(files, markFolder);
  const found = await recoverLog(files, folder, options.onTrace, flushed);
  await removeDrafts(files, folder);
  const last = found.segments.at(-1);
  if (last === undefined) {
    const log = await createLog(options, found.state);
    return { log, state: found.state, isNew: true, cut: null, leftovers: [] };
  }
  const file = await files.open(last.path, "existing");
  // A killed process may have left these bytes only in the system's cache. This server will rely on
  // them and trace them, so they must survive a power loss. An fsync alone is not enough: after a
  // failed fsync, the system treats the data as written although the disk never got it (the
  // "fsyncgate" of 2018). So the bytes are written again.
  await file.write(found.lastBytes, 0);
  const torn = last.usedEnd - last.end;
  if (torn > 0) await file.write(Buffer.alloc(torn), last.end);
  await file.sync();
  await files.syncFolder(folder);
  const log = new WriteAheadLog(options, found.state, {
    segments: found.segments.map(toSegment),
    file,
    salt: last.salt,
    position: last.end,
    lastNumber: found.lastNumber,
    lastChecksum: found.lastChecksum,
  });
  await log.begin(flushed?.revision ?? 0);
  const cut = torn === 0 ? null : { path: last.path, offset: last.end, bytes: torn };
  return { log, state: found.state, isNew: false, cut, leftovers: found.leftovers };
}

function toSegment(found: FoundSegment): Segment {
  const { segment, path, highestIndex, size, hasMembers } = found;
  return { segment, path, highestIndex, size, hasMembers };
}

async function createLog(options: LogOptions, state: DurableState): Promise<WriteAheadLog> {
  const log = new WriteAheadLog(options, state, {
    segments: [],
    file: null,
    salt: 0,
    position: 0,
    lastNumber: 0,
    lastChecksum: 0,
  });
  await log.begin(0);
  return log;
}

async function removeDrafts(files: Files, folder: string): Promise<void> {
  const drafts = (await files.list(folder)).filter(isSpareName);
  for (const name of drafts) await files.remove(`${folder}/${name}`);
}

/** The point at which writing continues. */
interface WritePoint {
  readonly segments: Segment[];
  readonly file: OpenFile | null;
  readonly salt: number;
  readonly position: number;
  readonly lastNumber: number;
  readonly lastChecksum: number;
}

/**
 * The write-ahead log: one record for each batch, in segments of a fixed size that are filled with
 * zeros in advance. So a record does not change a file's size, which halves the time of a flush.
 *
 * One batch is written at a time, while the caller collects the next one (group commit). After a
 * failure nothing more is written. A failed fsync is not retried, because the system may have
 * dropped the data and would report success (the "fsyncgate" of 2018).
 */
export class WriteAheadLog {
  readonly #options: LogOptions;
  readonly #spare: SpareSegment;
  readonly #segments: Segment[];
  readonly #writer = new ByteWriter();
  #file: OpenFile | null;
  #salt: number;
  #position: number;
  #lastNumber: number;
  #lastChecksum: number;
  #mark: FlushMark | null = null;
  /** The checkpoint that a new segment would begin with. */
  #state: Checkpoint;
  /** The error of the first `append` that failed. All later ones throw it too. */
  #failure: Error | null = null;
  #hasPreparedFirst = false;

  constructor(options: LogOptions, state: DurableState, point: WritePoint) {
    this.#options = options;
    this.#spare = new SpareSegment(options);
    this.#segments = point.segments;
    this.#file = point.file;
    this.#salt = point.salt;
    this.#position = point.position;
    this.#lastNumber = point.lastNumber;
    this.#lastChecksum = point.lastChecksum;
    const { currentTerm, votedFor, base, entries, isTraced } = state;
    const lastIndex = base.index + entries.length;
    this.#state = { currentTerm, votedFor, base, lastIndex, isTraced };
  }

  /** The disk space that the log uses, in bytes. */
  get diskBytes(): number {
    return this.#segments.reduce((sum, { size }) => sum + size, 0) + this.#spare.diskBytes;
  }

  /** The size of the mark's file. */
  get markBytes(): number {
    return this.#mark?.bytes ?? 0;
  }

  /** Makes the first segment if the log is new, and marks all that the log has as flushed. */
  async begin(revision: number): Promise<void> {
    const { files, markFolder, stamp } = this.#options;
    try {
      if (this.#segments.length === 0) await this.#roll();
      if (markFolder === undefined) return;
      const flushed = { ...this.#lastRecord, revision };
      this.#mark = await FlushMark.create(files, markFolder, flushed, stamp);
    } catch (error) {
      await this.close().catch(() => {});
      throw error;
    }
  }

  /**
   * Makes a batch durable. Wait for the result before the next call.
   *
   * @param onFlushed may be called after the flush, before the file is checked and the mark moves
   * @throws the error of the system; the log is unusable from then on
   */
  async append(batch: Batch, onFlushed?: () => void): Promise<void> {
    if (this.#failure !== null) throw this.#failure;
    try {
      await this.#append(batch, onFlushed);
    } catch (error) {
      this.#failure = isError(error) ? error : new Error(String(error));
      throw this.#failure;
    }
  }

  /**
   * Retires the oldest segments that have no entry after `index`. The last segment always stays.
   */
  async removeUpTo(index: Index): Promise<void> {
    const segments = this.#segments;
    const kept = segments.findIndex(
      ({ highestIndex }, at) => highestIndex > index || at === segments.length - 1,
    );
    if (kept > 0) await this.#spare.retire(segments.splice(0, kept));
  }

  /**
   * Checks that the files of the log are still there, and makes the mark durable.
   *
   * @throws FileLost, or the error of the system
   */
  async check(): Promise<void> {
    for (const segment of [...this.#segments]) {
      const problem = await problemOfFile(this.#options.files, segment.path, segment.size);
      // A snapshot may have replaced the segment meanwhile.
      if (problem !== null && this.#segments.includes(segment)) {
        throw new FileLost(segment.path, problem);
      }
    }
    this.#assertInPlace();
    await this.#mark?.check();
    await this.#mark?.flush();
  }

  /**
   * Leaves the true mark, and reads the whole log. Only `close` may follow.
   *
   * @throws FileLost, or the error of the system
   */
  async verifyAtStop(): Promise<void> {
    const mark = this.#mark;
    this.#mark = null;
    await mark?.close();
    // Without a stamp, no gap is accepted. The start has removed all segments before a gap.
    const flushed = { ...this.#lastRecord, isStamped: false };
    try {
      await recoverLog(this.#options.files, this.#options.folder, () => {}, flushed);
    } catch (error) {
      if (!(error instanceof LogDamage)) throw error;
      throw new FileLost(error.file, `was damaged (${error.reason})`);
    }
  }

  /** Notes in the mark that this revision of `server.json` is flushed. */
  async noteRevision(revision: number): Promise<void> {
    await this.#mark?.noteRevision(revision);
  }

  async close(): Promise<void> {
    const [file, mark] = [this.#file, this.#mark];
    this.#file = null;
    this.#mark = null;
    const results = await Promise.allSettled([mark?.close(), this.#spare.discard(), file?.close()]);
    for (const result of results) if (result.status === "rejected") throw result.reason;
  }

  get #lastRecord(): FlushedRecord {
    const segment = this.#segments.at(-1)?.segment ?? 0;
    return { segment, number: this.#lastNumber, checksum: this.#lastChecksum };
  }

  /** A file that was removed can still be written and flushed, but no start would find it. */
  #assertInPlace(): void {
    const path = this.#segments.at(-1)?.path;
    if (path !== undefined && this.#file?.isAt?.(path) === false) {
      throw new FileLost(path, "was removed or replaced");
    }
  }

  /**
   * Writes one batch durably. It begins a new segment if the batch does not fit, or if it has a
   * configuration and the segment's header does not say so.
   */
  async #append(batch: Batch, onFlushed?: () => void): Promise<void> {
    const after = stateAfter(this.#state, batch);
    const writer = this.#writer;
    writer.clear();
    this.#encode(batch);
    const segment = this.#segments.at(-1);
    const hasMembers = batch.entries.some(({ command }) => isOfMembers(command));
    const fits = segment !== undefined && this.#position + writer.length <= segment.size;
    const isRolling = !fits || (hasMembers && !segment.hasMembers);
    if (isRolling) {
      this.#assertInPlace();
      // This encodes the batch again: in the new segment it has another number and another salt.
      await this.#rollWith(batch, hasMembers);
    } else {
      await this.#write(writer.written());
      onFlushed?.();
      // The messages that `onFlushed` has sent reach the sockets at the end of this tick. The work
      // below must not delay them.
      if (onFlushed !== undefined) await new Promise((resolve) => process.nextTick(resolve));
      this.#prepareFirst();
    }
    // After the flush, so that no batch is acknowledged from a file that was removed before it.
    this.#assertInPlace();
    this.#lastNumber++;
    this.#state = after;
    const current = this.#segments.at(-1);
    if (current === undefined) return;
    const highest = batch.logChangedFrom + batch.entries.length - 1;
    current.highestIndex = Math.max(current.highestIndex, highest);
    await this.#mark?.moveTo(this.#lastRecord);
    // So that even after a loss of power the folder knows its last segment.
    if (isRolling) await this.#mark?.flush();
  }

  /**
   * A reopened log has no spare segment, and would block while one is made. That can cause an
   * election when several servers begin a segment at once, for a membership change.
   */
  #prepareFirst(): void {
    if (this.#hasPreparedFirst) return;
    this.#hasPreparedFirst = true;
    this.#spare.prepare();
  }

  /**
   * Encodes the next record into the writer, with the current salt. It sets `#lastChecksum`, but
   * the caller advances `#lastNumber`.
   */
  #encode(batch: Batch): void {
    const at = beginRecord(this.#writer);
    encodeBatch(this.#writer, batch);
    this.#lastChecksum = endRecord(this.#writer, at, this.#lastNumber + 1, this.#salt);
  }

  async #write(bytes: Uint8Array): Promise<void> {
    const file = this.#file;
    if (file === null) throw new Error("the log is closed");
    try {
      await file.write(bytes, this.#position);
    } catch (error) {
      await undo(file, this.#position, bytes.length);
      throw error;
    }
    await file.sync();
    this.#position += bytes.length;
  }

  /** Begins a new segment, with the batch as its first record after the checkpoint and stamp. */
  async #rollWith(batch: Batch, hasMembers: boolean): Promise<void> {
    this.#salt = randomInt(MAX_SALT);
    this.#writer.clear();
    this.#beginSegment();
    this.#encode(batch);
    await this.#finishRoll({ hasMembers });
  }

  /** Begins the first segment of a new log. The writer is still empty. */
  async #roll(): Promise<void> {
    this.#salt = randomInt(MAX_SALT);
    this.#beginSegment();
    await this.#finishRoll({ hasMembers: false });
  }

  /**
   * Encodes the records with which each segment begins: a checkpoint, and the folder's stamp if it
   * has one.
   */
  #beginSegment(): void {
    const at = beginRecord(this.#writer);
    encodeCheckpoint(this.#writer, this.#state);
    this.#lastChecksum = endRecord(this.#writer, at, this.#lastNumber + 1, this.#salt);
    this.#lastNumber++;
    const { stamp = null } = this.#options;
    if (stamp === null) return;
    this.#encode(stampBatch(this.#state, stamp));
    this.#lastNumber++;
  }

  /** The segment gets its name only when its first records are durable. */
  async #finishRoll({ hasMembers }: { hasMembers: boolean }): Promise<void> {
    const { files, folder } = this.#options;
    const segment = (this.#segments.at(-1)?.segment ?? 0) + 1;
    const bytes = this.#writer.written();
    const spare = await this.#spare.take(SEGMENT_HEADER_BYTES + bytes.length);
    const header = encodeSegmentHeader({ segment, salt: this.#salt, hasMembers });
    await spare.file.write(header, 0);
    await spare.file.write(bytes, SEGMENT_HEADER_BYTES);
    await spare.file.sync();
    const path = `${folder}/${segmentName(segment)}`;
    await files.rename(spare.file.path, path);
    await files.syncFolder(folder);
    const before = this.#file;
    this.#file = spare.file;
    this.#position = SEGMENT_HEADER_BYTES + bytes.length;
    this.#segments.push({ segment, path, highestIndex: 0, size: spare.size, hasMembers });
    await before?.close();
    this.#spare.prepare();
  }
}

/** Tries to overwrite a partly written record with zeros. */
async function undo(file: OpenFile, position: number, length: number): Promise<void> {
  try {
    await file.write(Buffer.alloc(length), position);
  } catch {
    // The bytes are not a valid record, so the next start removes them.
  }
}

/** The checkpoint after the batch. */
function stateAfter(state: Checkpoint, batch: Batch): Checkpoint {
  const { currentTerm, votedFor, logChangedFrom, entries, trace } = batch;
  const base = batch.base ?? state.base;
  const end = logChangedFrom === 0 ? state.lastIndex : logChangedFrom + entries.length - 1;
  const lastIndex = Math.max(base.index, end);
  return { currentTerm, votedFor, base, lastIndex, isTraced: state.isTraced && trace !== null };
}
