import { crc32 } from "node:zlib";
import type { ByteWriter } from "../../codec/index.ts";
import { RangeChecksums } from "./range-checksums.ts";

/**
 * A record in a segment: a marker, the payload's length, the record's number, a checksum, and the
 * payload. The checksum covers all other fields and the segment's salt.
 *
 * Record numbers count up without a gap through all segments, so a missing record is noticed. Each
 * segment has a random salt, so a client's command cannot be mistaken for a record.
 */
const MARKER = Buffer.from("rEc\xb7", "latin1");
const LENGTH_AT = 4;
const NUMBER_AT = 8;
const CHECKSUM_AT = 16;
export const RECORD_HEADER_BYTES = 20;

/** Leaves room for the header of a record. @returns where it begins */
export function beginRecord(writer: ByteWriter): number {
  const at = writer.length;
  writer.reserve(RECORD_HEADER_BYTES);
  writer.length += RECORD_HEADER_BYTES;
  return at;
}

/**
 * Fills in the header of the record from `at` to the end of the writer.
 *
 * @returns its checksum
 */
export function endRecord(writer: ByteWriter, at: number, number: number, salt: number): number {
  const bytes = writer.written();
  bytes.set(MARKER, at);
  bytes.writeUInt32LE(bytes.length - at - RECORD_HEADER_BYTES, at + LENGTH_AT);
  writeNumber(bytes, number, at + NUMBER_AT);
  const sum = checksum(bytes, at, bytes.length, salt);
  bytes.writeUInt32LE(sum, at + CHECKSUM_AT);
  return sum;
}

/** A record as it was found. */
export interface FoundRecord {
  readonly number: number;
  readonly checksum: number;
  readonly payload: Buffer;
  /** Where the next one begins. */
  readonly end: number;
}

/** The record at `at`; null if there is no valid one. */
export function readRecord(bytes: Buffer, at: number, salt: number): FoundRecord | null {
  const end = endByHeader(bytes, at);
  if (end === null) return null;
  const sum = checksum(bytes, at, end, salt);
  if (sum !== bytes.readUInt32LE(at + CHECKSUM_AT)) return null;
  const number = readNumber(bytes, at + NUMBER_AT);
  return { number, checksum: sum, payload: bytes.subarray(at + RECORD_HEADER_BYTES, end), end };
}

/**
 * The offset of the first valid record from `from` on; -1 if there is none. The work is linear in
 * the number of bytes, even if a client has filled its commands with headers of long records.
 */
export function findRecord(bytes: Buffer, from: number, salt: number): number {
  let checksums: RangeChecksums | null = null;
  for (let at = bytes.indexOf(MARKER, from); at >= 0; at = bytes.indexOf(MARKER, at + 1)) {
    const end = endByHeader(bytes, at);
    if (end === null) continue;
    checksums ??= new RangeChecksums(bytes, at);
    const headerChecksum = crc32(bytes.subarray(at, at + CHECKSUM_AT), salt);
    const recordChecksum = checksums.of(at + RECORD_HEADER_BYTES, end, headerChecksum);
    if (recordChecksum === bytes.readUInt32LE(at + CHECKSUM_AT)) return at;
  }
  return -1;
}

/**
 * Whether the bytes end inside the record that begins at `at`. A crash cannot cause that: a segment
 * has its full size before it is written, and a record is begun only if it fits. An incomplete copy
 * of the file can.
 */
export function endsWithinRecord(bytes: Buffer, at: number): boolean {
  const header = bytes.subarray(at, at + RECORD_HEADER_BYTES);
  if (header.length < RECORD_HEADER_BYTES) return header.some((byte) => byte !== 0);
  const isMarked = MARKER.compare(header, 0, MARKER.length) === 0;
  return isMarked && endByHeader(bytes, at) === null;
}

/** The end of the record at `at`, according to its header; null if no record can be there. */
function endByHeader(bytes: Buffer, at: number): number | null {
  const payloadAt = at + RECORD_HEADER_BYTES;
  if (payloadAt > bytes.length || MARKER.compare(bytes, at, at + MARKER.length) !== 0) return null;
  const end = payloadAt + bytes.readUInt32LE(at + LENGTH_AT);
  return end > bytes.length ? null : end;
}

/** The checksum of the header, up to the checksum field, and of the payload. */
function checksum(bytes: Buffer, at: number, end: number, salt: number): number {
  const headerChecksum = crc32(bytes.subarray(at, at + CHECKSUM_AT), salt);
  return crc32(bytes.subarray(at + RECORD_HEADER_BYTES, end), headerChecksum);
}

const LOW = 2 ** 32;

export function writeNumber(bytes: Buffer, number: number, at: number): void {
  bytes.writeUInt32LE(number % LOW, at);
  bytes.writeUInt32LE(Math.floor(number / LOW), at + 4);
}

export function readNumber(bytes: Buffer, at: number): number {
  return bytes.readUInt32LE(at) + bytes.readUInt32LE(at + 4) * LOW;
}
