import { crc32 } from "node:zlib";
import { codeOf } from "../../../support/system-error.ts";
import type { Files, OpenFile } from "../files.ts";
import { decodeStamp, encodeStamp, type Stamp } from "../stamp.ts";
import { FileLost, LogDamage } from "../storage.ts";
import { problemOfFile, readWhole, writeDurably } from "../whole-files.ts";
import { readNumber, writeNumber } from "./record.ts";

/**
 * The name of the mark's file. It is outside `wal`, so that it survives the loss of that folder.
 */
export const FLUSH_MARK = "flushed";

/** A record of the log that is known to have been flushed. */
export interface FlushedRecord {
  readonly segment: number;
  readonly number: number;
  /** The record's own checksum. It tells this record from another one with the same number. */
  readonly checksum: number;
}

/** The contents of the mark's file. */
export interface Flushed extends FlushedRecord {
  /** `server.json` was flushed with this revision, or with a later one. */
  readonly revision: number;
}

/** A mark as it was read. */
export interface FoundMark extends FlushedRecord {
  /** False or absent if an earlier release wrote the file: then it may come from any cluster. */
  readonly isStamped?: boolean;
}

const MAGIC = Buffer.from("lockmark", "latin1");
const SEGMENT_AT = 8;
const NUMBER_AT = 16;
const RECORD_CHECKSUM_AT = 24;
const REVISION_AT = 28;
const CHECKSUM_AT = 36;
const COPY_BYTES = 40;
/** The file has two copies in different sectors, so that one damaged sector loses nothing. */
const SECOND_COPY_AT = 512;
/** The stamp follows these bytes. It is written only when the file is created. */
export const FLUSH_MARK_BYTES = SECOND_COPY_AT + COPY_BYTES;

/**
 * The last record that the folder knows to be flushed; null if the folder has no mark.
 *
 * @throws LogDamage if both copies are damaged
 */
export async function readFlushMark(
  files: Files,
  folder: string,
): Promise<(Flushed & FoundMark) | null> {
  const path = `${folder}/${FLUSH_MARK}`;
  let bytes: Buffer;
  try {
    bytes = await readWhole(files, path);
  } catch (error) {
    if (codeOf(error) === "ENOENT") return null;
    throw error;
  }
  const copies = [decode(bytes), decode(bytes.subarray(SECOND_COPY_AT))];
  const [latest] = copies.filter((copy) => copy !== null).sort((a, b) => b.number - a.number);
  const isStamped = decodeStamp(bytes.subarray(FLUSH_MARK_BYTES)) !== null;
  if (latest !== undefined) return { ...latest, isStamped };
  throw new LogDamage(path, 0, "it no longer says how far the log was flushed");
}

/**
 * Says how far the log was flushed, in a file of its own. A log alone cannot show that its end is
 * missing, or tell a torn last record from a damaged one. The idea is from Alagappan et al.,
 * "Protocol-Aware Recovery for Consensus-Based Storage" (FAST 2018).
 *
 * The mark moves after a record is flushed and before it is acknowledged, so it never says too much.
 * It is not flushed with each record. It is exact after the process was killed, and may be behind after
 * a loss of power, or after an earlier release has used the folder.
 */
export class FlushMark {
  readonly #files: Files;
  readonly #folder: string;
  readonly #file: OpenFile;
  readonly #bytes = Buffer.alloc(FLUSH_MARK_BYTES);
  readonly #stamp: Buffer;
  #record: FlushedRecord;
  #revision: number;
  /** Whether the file was written since its last flush began. */
  #hasMoved = false;
  #lastFlush: Promise<void> = Promise.resolve();

  private constructor(
    files: Files,
    folder: string,
    file: OpenFile,
    flushed: Flushed,
    stamp: Buffer,
  ) {
    this.#stamp = stamp;
    this.#files = files;
    this.#folder = folder;
    this.#file = file;
    this.#record = flushed;
    this.#revision = flushed.revision;
    encode(this.#bytes, flushed, flushed.revision);
  }

  /** Replaces the mark of a folder, durably. This also repairs a damaged copy. */
  static async create(
    files: Files,
    folder: string,
    flushed: Flushed,
    stamp: Stamp | null = null,
  ): Promise<FlushMark> {
    const bytes = Buffer.alloc(FLUSH_MARK_BYTES);
    encode(bytes, flushed, flushed.revision);
    const stampBytes = stamp === null ? Buffer.alloc(0) : encodeStamp(stamp);
    await writeDurably(files, folder, FLUSH_MARK, Buffer.concat([bytes, stampBytes]));
    const file = await files.open(`${folder}/${FLUSH_MARK}`, "existing");
    return new FlushMark(files, folder, file, flushed, stampBytes);
  }

  /** The size of its file. */
  get bytes(): number {
    return FLUSH_MARK_BYTES + this.#stamp.length;
  }

  /** Notes that this record is flushed. */
  async moveTo(record: FlushedRecord): Promise<void> {
    this.#record = record;
    encode(this.#bytes, record, this.#revision);
    await this.#file.write(this.#bytes, 0);
    // Only after the write. A flush during it would clear the flag, and miss these bytes.
    this.#hasMoved = true;
  }

  /** Notes, durably, that this revision of `server.json` is flushed. */
  async noteRevision(revision: number): Promise<void> {
    this.#revision = revision;
    await this.moveTo(this.#record);
    await this.flush();
  }

  /** Makes the mark durable. After one failure it always fails: a second fsync would prove nothing. */
  flush(): Promise<void> {
    this.#lastFlush = this.#lastFlush.then(async () => {
      if (!this.#hasMoved) return;
      this.#hasMoved = false;
      await this.#file.sync();
    });
    return this.#lastFlush;
  }

  /** @throws FileLost if the file was removed, replaced or cut short */
  async check(): Promise<void> {
    const { path } = this.#file;
    const problem = await problemOfFile(this.#files, path, FLUSH_MARK_BYTES);
    if (problem !== null) throw new FileLost(path, problem);
    if (this.#file.isAt?.(path) === false) throw new FileLost(path, "was replaced");
  }

  /** Leaves the true mark, whatever has happened to its file: the next start relies on it. */
  async close(): Promise<void> {
    try {
      await this.flush();
      const found = await readWhole(this.#files, this.#file.path).catch(() => null);
      const bytes = Buffer.concat([this.#bytes, this.#stamp]);
      if (found?.equals(bytes) === true) return;
      await writeDurably(this.#files, this.#folder, FLUSH_MARK, bytes);
    } finally {
      await this.#file.close();
    }
  }
}

function encode(bytes: Buffer, record: FlushedRecord, revision: number): void {
  bytes.set(MAGIC);
  writeNumber(bytes, record.segment, SEGMENT_AT);
  writeNumber(bytes, record.number, NUMBER_AT);
  bytes.writeUInt32LE(record.checksum, RECORD_CHECKSUM_AT);
  writeNumber(bytes, revision, REVISION_AT);
  bytes.writeUInt32LE(crc32(bytes.subarray(0, CHECKSUM_AT)), CHECKSUM_AT);
  bytes.copyWithin(SECOND_COPY_AT, 0, COPY_BYTES);
}

function decode(bytes: Buffer): Flushed | null {
  if (bytes.length < COPY_BYTES || MAGIC.compare(bytes, 0, MAGIC.length) !== 0) return null;
  if (crc32(bytes.subarray(0, CHECKSUM_AT)) !== bytes.readUInt32LE(CHECKSUM_AT)) return null;
  return {
    segment: readNumber(bytes, SEGMENT_AT),
    number: readNumber(bytes, NUMBER_AT),
    checksum: bytes.readUInt32LE(RECORD_CHECKSUM_AT),
    revision: readNumber(bytes, REVISION_AT),
  };
}
