/**
 * The file of a snapshot: `locksnap`, the version, and a CRC-32 of the rest. The rest is the index,
 * the term, in versions 2 and 4 the members, and the state machine's text.
 *
 * In versions 1 and 2 the text is one part, preceded by its length. In versions 3 and 4 it is in
 * several parts, because the length of a large state is known only at its end. Its encoding and its
 * length on a connection follow the last part.
 *
 * A stamp is a row of empty parts before the text. An empty part is one byte, 0 or 1 by its encoding,
 * so each holds one bit. Earlier releases reject any other addition to the file, but skip these.
 */
import { crc32 } from "node:zlib";
import {
  ByteReader,
  ByteWriter,
  configuration,
  DecodeError,
  type SnapshotEncoding,
  type SnapshotText,
  wholeCharacters,
} from "../codec/index.ts";
import type { Files, OpenFile } from "./files.ts";
import type { SnapshotInfo } from "./snapshots.ts";
import { decodeStamp, encodeStamp, MAX_STAMP_BYTES, type Stamp } from "./stamp.ts";
import {
  BLOCK_BYTES,
  type BlockChecksums,
  readChecksums,
  verifiedBlocks,
} from "./verified-blocks.ts";

const MAGIC = Buffer.from("locksnap", "latin1");
/** The version of a file is 1 plus these flags. */
const HAS_MEMBERS = 1;
const IS_IN_PARTS = 2;
const NEWEST_VERSION = 1 + HAS_MEMBERS + IS_IN_PARTS;
const CHECKSUM_AT = MAGIC.length + 1;
const BODY_AT = CHECKSUM_AT + 4;
export const SNAPSHOT_HEADER_BYTES = BODY_AT;

/** After the last part: the encoding as one byte, and the length of the text as a double. */
const END_BYTES = 9;

/**
 * The file is flushed after this many bytes. One large flush would delay the log on the same disk.
 */
const SYNCED_BYTES = 4 * 1024 * 1024;

/** The longest integer of a ByteWriter. */
const INTEGER_BYTES = 8;

/** Whether this is the header of a snapshot that stores a configuration. */
export function isHeaderWithMembers(bytes: Buffer): boolean {
  const version = bytes[MAGIC.length] ?? 0;
  return bytes.length === BODY_AT && version > 0 && ((version - 1) & HAS_MEMBERS) !== 0;
}

/** The header, the members and the stamp are within these bytes. */
export const SNAPSHOT_BEGINNING_BYTES = BODY_AT + BLOCK_BYTES;

/** The stamp in the first bytes of a snapshot; null if there is none. */
export function stampOfSnapshot(bytes: Buffer): Stamp | null {
  try {
    const reader = new ByteReader(bytes, BODY_AT);
    readInfo(reader, ((versionOf(bytes) - 1) & HAS_MEMBERS) !== 0);
    const stamp = Buffer.alloc(MAX_STAMP_BYTES);
    for (let bit = 0; bit < 8 * stamp.length && reader.remaining > 0; bit++) {
      const part = reader.byte();
      // The first part that is not empty begins the text.
      if (part > 1) break;
      stamp[bit >> 3] = (stamp[bit >> 3] ?? 0) | (part << (bit % 8));
    }
    return decodeStamp(stamp);
  } catch (error) {
    if (error instanceof DecodeError) return null;
    throw error;
  }
}

/** Writes a stamp as the first parts of a text, the low bit of each byte first. */
export function writeStamp(writer: ByteWriter, stamp: Stamp): void {
  for (const byte of encodeStamp(stamp)) {
    for (let bit = 0; bit < 8; bit++) writer.byte((byte >> bit) & 1);
  }
}

/** The trailer of a text in parts. */
export function trailerOf(encoding: SnapshotEncoding, bytes: number): Buffer {
  const end = Buffer.alloc(END_BYTES);
  end[0] = encoding === "utf8" ? 0 : 1;
  end.writeDoubleLE(bytes, 1);
  return end;
}

/** Writes the fields before the text. */
export function writeInfo(writer: ByteWriter, info: SnapshotInfo): void {
  writer.integer(info.lastIncludedIndex);
  writer.integer(info.lastIncludedTerm);
  configuration.write(writer, info.configuration);
}

/** Writes a snapshot's file from its beginning to its end, and its header last. */
export class SnapshotWriter {
  readonly #file: OpenFile;
  readonly #info: SnapshotInfo;
  readonly #buffer = new ByteWriter(BLOCK_BYTES);
  #position = BODY_AT;
  #syncedTo = 0;
  #checksum = 0;

  constructor(file: OpenFile, info: SnapshotInfo) {
    this.#file = file;
    this.#info = info;
    writeInfo(this.#buffer, info);
  }

  /** The buffer for the next bytes. Call `flush` after writing to it. */
  get next(): ByteWriter {
    return this.#buffer;
  }

  /** Writes the buffer if it holds a whole block, or if `isAll` is true. */
  async flush({ isAll = false } = {}): Promise<void> {
    if (this.#buffer.length < BLOCK_BYTES && !isAll) return;
    const bytes = this.#buffer.written();
    this.#checksum = crc32(bytes, this.#checksum);
    await this.#file.write(bytes, this.#position);
    this.#position += bytes.length;
    this.#buffer.clear();
    if (this.#position < this.#syncedTo + SYNCED_BYTES) return;
    await this.#file.sync();
    this.#syncedTo = this.#position;
  }

  /** @returns the length of the file */
  async end(isInParts: boolean): Promise<number> {
    await this.flush({ isAll: true });
    const hasMembers = this.#info.configuration !== undefined;
    const header = Buffer.alloc(BODY_AT);
    MAGIC.copy(header);
    header[MAGIC.length] = 1 + (hasMembers ? HAS_MEMBERS : 0) + (isInParts ? IS_IN_PARTS : 0);
    header.writeUInt32LE(this.#checksum, CHECKSUM_AT);
    await this.#file.write(header, 0);
    return this.#position;
  }
}

/** A snapshot's file that has been verified. */
export interface SnapshotFile {
  readonly info: SnapshotInfo;
  readonly text: SnapshotText;
  readonly bytes: number;
}

/**
 * Verifies a snapshot's file. Its text is read only on request, and is verified again each time.
 * Both throw a DecodeError if the file is damaged.
 */
export async function readSnapshotFile(files: Files, path: string): Promise<SnapshotFile> {
  const file = await files.open(path, "existing", "read");
  try {
    const header = Buffer.from(await file.read(0, BODY_AT));
    const flags = versionOf(header) - 1;
    const checksums = await readChecksums(file, header);
    if (checksums.running.at(-1) !== header.readUInt32LE(CHECKSUM_AT)) {
      throw new DecodeError("the snapshot does not have its checksum");
    }
    const { size } = checksums;
    const first = await verifiedBytes(file, checksums, BODY_AT, BODY_AT + BLOCK_BYTES);
    const reader = new ByteReader(first);
    const info = readInfo(reader, (flags & HAS_MEMBERS) !== 0);
    const begin = BODY_AT + first.length - reader.remaining;
    const layout =
      (flags & IS_IN_PARTS) === 0
        ? layoutOfOnePart(first.subarray(begin - BODY_AT), begin, size)
        : await layoutOfParts(file, checksums, begin);
    return { info, text: textIn(files, path, checksums, layout), bytes: size };
  } finally {
    await file.close();
  }
}

function readInfo(reader: ByteReader, hasMembers: boolean): SnapshotInfo {
  const [lastIncludedIndex, lastIncludedTerm] = [reader.integer(), reader.integer()];
  const members = hasMembers ? configuration.read(reader) : undefined;
  const configurationField = members === undefined ? {} : { configuration: members };
  return { lastIncludedIndex, lastIncludedTerm, ...configurationField };
}

function versionOf(first: Buffer): number {
  if (first.length < BODY_AT) throw new DecodeError("the file ends too early");
  if (MAGIC.compare(first, 0, MAGIC.length) !== 0)
    throw new DecodeError("the file is not a snapshot");
  const version = first[MAGIC.length] ?? 0;
  if (version > 0 && version <= NEWEST_VERSION) return version;
  throw new DecodeError(
    `the snapshot is of version ${version}, and this reads versions 1 to ${NEWEST_VERSION}`,
  );
}

async function verifiedBytes(
  file: OpenFile,
  checksums: BlockChecksums,
  begin: number,
  end: number,
): Promise<Buffer> {
  const blocks = verifiedBlocks(file, checksums, begin, Math.min(end, checksums.size));
  const read: Buffer[] = [];
  for await (const block of blocks) read.push(block);
  return Buffer.concat(read);
}

/** Where the parts of a text are in the file, and the encoding and length of the whole text. */
interface TextLayout {
  readonly begin: number;
  readonly end: number;
  readonly encoding: SnapshotEncoding;
  readonly bytes: number;
}

/** @param first the first bytes from `begin` on */
function layoutOfOnePart(first: Buffer, begin: number, size: number): TextLayout {
  const reader = new ByteReader(first);
  const { encoding, bytes } = readPartHeader(reader);
  if (begin + first.length - reader.remaining + bytes !== size) {
    throw new DecodeError("it has another length");
  }
  return { begin, end: size, encoding, bytes };
}

/** The checksum does not cover the version. A wrong version shows in parts that do not add up. */
async function layoutOfParts(
  file: OpenFile,
  checksums: BlockChecksums,
  begin: number,
): Promise<TextLayout> {
  const end = checksums.size - END_BYTES;
  if (end <= begin) throw new DecodeError("the snapshot ends too early");
  const last = await verifiedBytes(file, checksums, end, checksums.size);
  const encoding = last[0] === 0 ? "utf8" : "utf16le";
  const layout = { begin, end, encoding, bytes: last.readDoubleLE(1) } as const;
  let bytes = 0;
  for await (const piece of piecesIn(file, checksums, layout)) bytes += piece.length;
  if (bytes !== layout.bytes) throw new DecodeError("it has another length");
  return layout;
}

function readPartHeader(reader: ByteReader): Pick<TextLayout, "encoding" | "bytes"> {
  const header = reader.integer();
  return { encoding: header % 2 === 0 ? "utf8" : "utf16le", bytes: Math.floor(header / 2) };
}

function textIn(
  files: Files,
  path: string,
  checksums: BlockChecksums,
  layout: TextLayout,
): SnapshotText {
  async function* pieces(): AsyncGenerator<Buffer> {
    const file = await files.open(path, "existing", "read");
    try {
      yield* piecesIn(file, checksums, layout);
    } finally {
      await file.close();
    }
  }
  return { encoding: layout.encoding, bytes: layout.bytes, pieces };
}

/** The text in the layout's encoding, in pieces of whole characters. */
async function* piecesIn(
  file: OpenFile,
  checksums: BlockChecksums,
  layout: TextLayout,
): AsyncGenerator<Buffer> {
  let encoding: SnapshotEncoding = "utf8";
  /** The bytes that remain of the current part. */
  let left = 0;
  /** The end of the previous block, if it ended inside a character or the length of a part. */
  let carried: Buffer = Buffer.alloc(0);
  let position = layout.begin;
  for await (const read of verifiedBlocks(file, checksums, layout.begin, layout.end)) {
    position += read.length;
    const block = carried.length === 0 ? read : Buffer.concat([carried, read]);
    let at = 0;
    while (at < block.length) {
      if (left === 0) {
        // The length of the next part may continue in the next block.
        if (position < layout.end && block.length - at < INTEGER_BYTES) break;
        const reader = new ByteReader(block, at);
        ({ encoding, bytes: left } = readPartHeader(reader));
        at = block.length - reader.remaining;
        continue;
      }
      const part = block.subarray(at, at + left);
      const length = part.length === left ? left : wholeCharacters(part, encoding);
      // Only the beginning of a character is left in this block.
      if (length === 0) break;
      const piece = part.subarray(0, length);
      // Each part has its own encoding. The whole text is UTF-16 if any part is.
      yield encoding === layout.encoding
        ? piece
        : Buffer.from(piece.toString(encoding), layout.encoding);
      at += length;
      left -= length;
    }
    carried = block.subarray(at);
  }
  if (left > 0) throw new DecodeError("the snapshot ends too early");
}
