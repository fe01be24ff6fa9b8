import type { Index } from "../../../core/index.ts";
import { DecodeError } from "../../codec/index.ts";
import { expandReferences } from "../../trace/entry-text.ts";
import type { Files } from "../files.ts";
import { type Batch, LogDamage, type TraceLines } from "../storage.ts";
import { readWhole } from "../whole-files.ts";
import { decodeRecord, type WalRecord } from "./batch.ts";
import type { FlushedRecord, FoundMark } from "./flush-mark.ts";
import { endsWithinRecord, findRecord, readRecord } from "./record.ts";
import { type DurableState, Replay } from "./replay.ts";
import {
  decodeSegmentHeader,
  SEGMENT_HEADER_BYTES,
  type SegmentHeader,
  segmentName,
  segmentOfName,
} from "./segment.ts";
import { isStampBatch } from "./stamp-record.ts";

/** A segment as recovery found it. */
export interface FoundSegment {
  readonly segment: number;
  readonly salt: number;
  readonly hasMembers: boolean;
  readonly path: string;
  /** The highest index at which one of its changes of the log ends; 0 for none. */
  readonly highestIndex: Index;
  /** Where its valid records end. */
  readonly end: number;
  /** The offset after the last byte that is not zero. */
  readonly usedEnd: number;
  readonly size: number;
}

export interface Recovered {
  readonly state: DurableState;
  /** In their order; empty for a new log. */
  readonly segments: readonly FoundSegment[];
  /** The number of the last record; 0 if there is none. */
  readonly lastNumber: number;
  /** The checksum of that record. */
  readonly lastChecksum: number;
  /** The number of the last record that names a new snapshot; 0 if there is none. */
  readonly baseNumber: number;
  /** The last segment up to its `end`, as it was read and checked. */
  readonly lastBytes: Buffer;
  /** The paths of old segments before a gap, which the log does not need. */
  readonly leftovers: readonly string[];
}

/** Records are missing between two segments. */
class Gap extends LogDamage {
  /** The number of the segment after the gap. */
  readonly before: number;

  constructor(path: string, offset: number, what: string, before: number) {
    super(path, offset, what);
    this.before = before;
  }
}

/**
 * Reads a log from its folder, and changes nothing there. The state is built from the valid
 * records. A crash can tear only the very end, because a record is begun only when the previous one
 * is durable. So the bytes after the last valid record are ignored, unless another valid record
 * follows.
 *
 * A repeated copy of a folder may keep segments that the server had removed since. They are left out
 * if the segments after the gap are a whole log, and have the flushed record. The mark must have a
 * stamp. Without one, those segments may be foreign, and the old ones the server's only log.
 *
 * @param onTrace gets the traced lines of each record, in order; their memory is valid only during
 * the call
 * @param flushed a record that the log must have, unless a snapshot has replaced its segment
 * @throws LogDamage if a valid record follows one that is not valid, or a flushed record is lost
 */
export async function recoverLog(
  files: Files,
  folder: string,
  onTrace: (lines: TraceLines) => void,
  flushed: FoundMark | null = null,
): Promise<Recovered> {
  const names = (await files.list(folder)).filter((name) => segmentOfName(name) !== null).sort();
  let gap: Gap | null = null;
  for (let first = 0; ;) {
    try {
      const found = await readSegments(files, folder, names.slice(first), onTrace, flushed);
      return { ...found, leftovers: names.slice(0, first).map((name) => `${folder}/${name}`) };
    } catch (error) {
      if (!(error instanceof LogDamage)) throw error;
      // If the segments after a gap are not a whole log, the gap is the damage to report.
      if (!(error instanceof Gap)) throw gap ?? error;
      // The segments before the gap must not include that of the flushed record.
      if (flushed?.isStamped !== true || error.before > flushed.segment) throw error;
      gap = error;
      first = names.findIndex((name) => name >= segmentName(error.before));
      if (first < 0) throw error;
    }
  }
}

/**
 * Reads all segments in order, and replays their records. Only the last one may have a torn end.
 * @throws LogDamage
 */
async function readSegments(
  files: Files,
  folder: string,
  names: readonly string[],
  onTrace: (lines: TraceLines) => void,
  flushed: FlushedRecord | null,
): Promise<Omit<Recovered, "leftovers">> {
  const replay = new Replay();
  const segments: FoundSegment[] = [];
  let lastNumber = 0;
  let lastChecksum = 0;
  let baseNumber = 0;
  let lastBytes: Buffer = Buffer.alloc(0);
  for (const [position, name] of names.entries()) {
    const path = `${folder}/${name}`;
    const bytes = await readWhole(files, path);
    const { segment, salt, hasMembers } = headerOf(path, name, bytes, segments.at(-1));
    // Compaction removes old segments, so the first one may begin with any record number.
    const before = position === 0 ? null : lastNumber;
    const expected = flushed?.segment === segment ? flushed : null;
    const scanned = scan({ segment, path, bytes, salt, before, expected }, replay, onTrace);
    ({ lastNumber, lastChecksum } = scanned);
    baseNumber = Math.max(baseNumber, scanned.baseNumber);
    if (position < names.length - 1) checkEnd(segment, path, bytes, scanned.end);
    const { highestIndex, end } = scanned;
    const usedEnd = endOfUse(bytes, end);
    const header = { segment, salt, hasMembers };
    segments.push({ ...header, path, highestIndex, end, usedEnd, size: bytes.length });
    lastBytes = bytes.subarray(0, end);
  }
  // Without the flush mark, a log that has lost its last segments would look complete.
  if (flushed !== null && flushed.segment > (segments.at(-1)?.segment ?? 0)) {
    const path = `${folder}/${segmentName(flushed.segment)}`;
    throw new LogDamage(path, 0, "the file is missing, but the log was flushed up to it");
  }
  const state = replay.state();
  if (typeof state === "string") {
    throw new LogDamage(segments[0]?.path ?? folder, SEGMENT_HEADER_BYTES, state);
  }
  return { state, segments, lastNumber, lastChecksum, baseNumber, lastBytes };
}

/** Checks a segment's header against the file's name, and against the segment before it. */
function headerOf(
  path: string,
  name: string,
  bytes: Buffer,
  before: FoundSegment | undefined,
): SegmentHeader {
  const header = decodeSegmentHeader(bytes);
  if (typeof header === "string") throw new LogDamage(path, 0, header);
  if (segmentName(header.segment) !== name) {
    throw new LogDamage(path, 0, `the segment is number ${header.segment}, by its header`);
  }
  if (before !== undefined && header.segment !== before.segment + 1) {
    const what = `the segment before it, ${header.segment - 1}, is missing`;
    throw new Gap(path, 0, what, header.segment);
  }
  return header;
}

interface SegmentToScan {
  readonly segment: number;
  readonly path: string;
  readonly bytes: Buffer;
  readonly salt: number;
  /** The number of the last record before it; null for the first segment. */
  readonly before: number | null;
  /** The flushed record, if the mark says that it is in this segment. */
  readonly expected: FlushedRecord | null;
}

interface Scanned {
  readonly lastChecksum: number;
  readonly lastNumber: number;
  /** The number of its last record that names a new snapshot; 0 if there is none. */
  readonly baseNumber: number;
  readonly highestIndex: Index;
  /** The offset after its last valid record. */
  readonly end: number;
}

/** Replays the records of a segment. */
// biome-ignore lint/complexity/noExcessiveCognitiveComplexity: split it before it grows
function scan(
  { segment, path, bytes, salt, before, expected }: SegmentToScan,
  replay: Replay,
  onTrace: (lines: TraceLines) => void,
): Scanned {
  let lastNumber = before;
  let lastChecksum = 0;
  let baseNumber = 0;
  let hasExpected = false;
  let highestIndex = 0;
  let at = SEGMENT_HEADER_BYTES;
  for (let found = readRecord(bytes, at, salt); found !== null;) {
    if (lastNumber !== null && found.number !== lastNumber + 1) {
      const what = `record ${lastNumber + 1} is missing before ${found.number}`;
      // A gap between segments has its own class: the segments before it may be only leftovers.
      throw at === SEGMENT_HEADER_BYTES
        ? new Gap(path, at, what, segment)
        : new LogDamage(path, at, what);
    }
    const { payload } = found;
    const record: WalRecord = decoded(path, at, () => decodeRecord(payload));
    // The first record of a segment must be a checkpoint, and no other may be.
    if ((record.kind === "checkpoint") !== (at === SEGMENT_HEADER_BYTES)) {
      throw new LogDamage(
        path,
        at,
        "the state is not at the beginning of the segment, or is there twice",
      );
    }
    const problem = replay.apply(record);
    if (problem !== null) throw new LogDamage(path, at, problem);
    if (record.kind === "batch" && !isStampBatch(record.batch)) {
      const { logChangedFrom, entries } = record.batch;
      // A batch that does not change the log gives -1 here, and so has no effect.
      highestIndex = Math.max(highestIndex, logChangedFrom + entries.length - 1);
      if (record.batch.base !== null) baseNumber = found.number;
      const lines = linesOf(record.batch, path, at);
      if (lines !== null) onTrace(lines);
    }
    lastNumber = found.number;
    lastChecksum = found.checksum;
    hasExpected ||= lastNumber === expected?.number && lastChecksum === expected.checksum;
    at = found.end;
    found = readRecord(bytes, at, salt);
  }
  // The valid records end at `at`. These checks tell a torn last write, which is harmless, from damage.
  const next = findRecord(bytes, at + 1, salt);
  if (next >= 0) {
    throw new LogDamage(path, at, `the record is damaged, but a valid one follows at ${next}`);
  }
  if (endsWithinRecord(bytes, at)) {
    throw new LogDamage(path, at, "the file ends within this record, but was longer before");
  }
  if (at === SEGMENT_HEADER_BYTES || lastNumber === null) {
    throw new LogDamage(path, at, "the state at the beginning of the segment is missing");
  }
  // A damaged last record looks like a torn write. Only the flush mark shows that it was durable.
  if (expected !== null && !hasExpected) {
    const what =
      lastNumber < expected.number
        ? `the valid records end with number ${lastNumber}, but the log was flushed up to ${expected.number}`
        : `record ${expected.number} is not the one that was flushed`;
    throw new LogDamage(path, at, what);
  }
  return { lastNumber, lastChecksum, baseNumber, highestIndex, end: at };
}

/** Decodes the contents of a record. Throws LogDamage if they are invalid. */
function decoded<Value>(path: string, at: number, decode: () => Value): Value {
  try {
    return decode();
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    throw new LogDamage(path, at, `the record has the right checksum, but ${error.message}`);
  }
}

/** A record's traced lines. They are expanded lazily, because the trace rarely lacks them. */
function linesOf({ trace, entries }: Batch, path: string, at: number): TraceLines | null {
  if (trace?.areAbbreviated !== true) return trace;
  const { firstSeq, lastSeq, lines } = trace;
  return {
    firstSeq,
    lastSeq,
    get lines() {
      return decoded(path, at, () => expandReferences(lines, entries));
    },
  };
}

/** Only the last segment can be torn. In any other, only zeros may follow the last record. */
function checkEnd(segment: number, path: string, bytes: Buffer, end: number): void {
  if (endOfUse(bytes, end) === end) return;
  throw new Gap(path, end, "there is no valid record, but another segment follows", segment + 1);
}

/** The offset after the last byte that is not zero, and at least `end`. */
function endOfUse(bytes: Buffer, end: number): number {
  let used = bytes.length;
  while (used > end && bytes[used - 1] === 0) used--;
  return used;
}
