/**
 * The stamp of a segment is its second record. That record is a batch which changes nothing, and
 * whose traced lines are the stamp. They count as no event.
 */
import { DecodeError } from "../../codec/index.ts";
import { decodeStamp, encodeStamp, type Stamp } from "../stamp.ts";
import type { Batch } from "../storage.ts";
import { type Checkpoint, decodeRecord } from "./batch.ts";
import { readRecord } from "./record.ts";
import { SEGMENT_HEADER_BYTES } from "./segment.ts";

/** The batch that follows this checkpoint. */
export function stampBatch({ currentTerm, votedFor }: Checkpoint, stamp: Stamp): Batch {
  const trace = { firstSeq: 0, lastSeq: 0, lines: encodeStamp(stamp) };
  return { currentTerm, votedFor, base: null, logChangedFrom: 0, entries: [], trace };
}

/** Whether a batch is a stamp. The first event of a trace has the number 1. */
export function isStampBatch({ trace }: Batch): boolean {
  return trace?.firstSeq === 0 && trace.lastSeq === 0;
}

/** The stamp in the first bytes of a segment; null if there is none. */
export function stampOfSegment(bytes: Buffer, salt: number): Stamp | null {
  const first = readRecord(bytes, SEGMENT_HEADER_BYTES, salt);
  const second = first && readRecord(bytes, first.end, salt);
  if (second === null) return null;
  try {
    const record = decodeRecord(second.payload);
    if (record.kind !== "batch" || !isStampBatch(record.batch)) return null;
    return decodeStamp(Buffer.from(record.batch.trace?.lines ?? []));
  } catch (error) {
    if (error instanceof DecodeError) return null;
    throw error;
  }
}

/** Whether a whole segment is undamaged in the place of a stamp. */
export function isBeginningIntact(bytes: Buffer, salt: number): boolean {
  const first = readRecord(bytes, SEGMENT_HEADER_BYTES, salt);
  if (first === null) return false;
  const isEmpty = () => bytes.subarray(first.end).every((byte) => byte === 0);
  return readRecord(bytes, first.end, salt) !== null || isEmpty();
}
