/** Reads what the files of a server's folder say about their owner. */
import { crc32 } from "node:zlib";
import { codeOf } from "../../support/system-error.ts";
import { DecodeError } from "../codec/index.ts";
import type { Files } from "./files.ts";
import { readSnapshotFile, SNAPSHOT_BEGINNING_BYTES, stampOfSnapshot } from "./snapshot-file.ts";
import { isSnapshotName } from "./snapshot-store.ts";
import { decodeStamp, MAX_STAMP_BYTES, type Stamp } from "./stamp.ts";
import { FLUSH_MARK, FLUSH_MARK_BYTES } from "./wal/flush-mark.ts";
import { decodeSegmentHeader, segmentOfName } from "./wal/segment.ts";
import { isBeginningIntact, stampOfSegment } from "./wal/stamp-record.ts";
import { readBeginning, readWhole } from "./whole-files.ts";

/** A log segment, a snapshot or the file `flushed`. */
export interface StampedFile {
  /** Its path within the folder. */
  readonly name: string;
  /** Null if an earlier release wrote the file, or the stamp is damaged. */
  readonly stamp: Stamp | null;
  /**
   * Tells the file from others of its name: the salt of a segment, otherwise a checksum. It is 0
   * for a segment whose header is damaged.
   */
  readonly fingerprint: number;
  /** Whether damage is ruled out as the cause of a missing stamp. It may read the whole file. */
  isIntact(): Promise<boolean>;
}

/** A segment's header, its checkpoint and its stamp are within these bytes. */
const SEGMENT_BEGINNING_BYTES = 4 * MAX_STAMP_BYTES;

/** All such files of a folder. Only their beginnings are read. */
export async function stampedFilesOf(files: Files, folder: string): Promise<StampedFile[]> {
  const found: StampedFile[] = [];
  for (const name of await namesIn(files, `${folder}/wal`)) {
    if (segmentOfName(name) !== null) found.push(await segmentAt(files, folder, `wal/${name}`));
  }
  for (const name of await namesIn(files, `${folder}/snapshots`)) {
    if (isSnapshotName(name)) found.push(await snapshotAt(files, folder, `snapshots/${name}`));
  }
  if ((await files.list(folder)).includes(FLUSH_MARK)) found.push(await readMark(files, folder));
  return found;
}

async function namesIn(files: Files, folder: string): Promise<readonly string[]> {
  try {
    return [...(await files.list(folder))].sort();
  } catch (error) {
    if (codeOf(error) === "ENOENT") return [];
    throw error;
  }
}

async function segmentAt(files: Files, folder: string, name: string): Promise<StampedFile> {
  const path = `${folder}/${name}`;
  const bytes = await readBeginning(files, path, SEGMENT_BEGINNING_BYTES);
  const header = decodeSegmentHeader(bytes);
  if (typeof header === "string") {
    return { name, stamp: null, fingerprint: 0, isIntact: async () => false };
  }
  const { salt } = header;
  const isIntact = async () => isBeginningIntact(await readWhole(files, path), salt);
  return { name, stamp: stampOfSegment(bytes, salt), fingerprint: salt, isIntact };
}

async function snapshotAt(files: Files, folder: string, name: string): Promise<StampedFile> {
  const path = `${folder}/${name}`;
  const bytes = await readBeginning(files, path, SNAPSHOT_BEGINNING_BYTES);
  async function isIntact(): Promise<boolean> {
    try {
      await readSnapshotFile(files, path);
      return true;
    } catch (error) {
      if (error instanceof DecodeError) return false;
      throw error;
    }
  }
  // The header is among these bytes, and has the checksum of the whole file.
  return { name, stamp: stampOfSnapshot(bytes), fingerprint: crc32(bytes), isIntact };
}

async function readMark(files: Files, folder: string): Promise<StampedFile> {
  const bytes = await readWhole(files, `${folder}/${FLUSH_MARK}`);
  const stamp = decodeStamp(bytes.subarray(FLUSH_MARK_BYTES));
  const isIntact = async () => stamp !== null || bytes.length === FLUSH_MARK_BYTES;
  // Each copy of the mark ends with its own CRC-32, so a CRC-32 of the whole would be a constant.
  return { name: FLUSH_MARK, stamp, fingerprint: crc32(bytes.toString("hex")), isIntact };
}
