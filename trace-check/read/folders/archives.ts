/** Looks into the archives beside a trace. Most have only a program's own logs. */
import { createReadStream } from "node:fs";
import { open } from "node:fs/promises";
import { pipeline } from "node:stream";
import { createBrotliDecompress, createInflateRaw } from "node:zlib";
import { bytesOf } from "../files/bytes.ts";
import { isGzip, requireUnpacked } from "../files/source.ts";
import { splitAnyLines } from "./records.ts";

type Bytes = AsyncIterable<Uint8Array>;

/** Each file of a tar archive begins at a multiple of this. */
const TAR_BLOCK = 512;

/** A small archive can unpack to any size. The search gives up after so many bytes. */
const MAX_UNPACKED_BYTES = 2 ** 30;

/** A file with such a name is packed, or holds other files. */
const ARCHIVE_NAME = /\.(tgz|tar(\.\w+)?|7z|br|zip)$/i;

/** The places in the records of a zip archive. */
const ZIP_END = { mark: "PK\x05\x06", size: 22, maxComment: 0xffff, count: 10, start: 16 };
const ZIP_ENTRY = { size: 46, flags: 8, method: 10, packedSize: 20, lengths: 28, start: 42 };
const ZIP_HEADER = { size: 30, lengths: 26 };
const [STORED, DEFLATED, ENCRYPTED, ZIP64_COUNT] = [0, 8, 1, 0xffff];

/** Whether the name is that of an archive. */
export function isArchiveName(file: string): boolean {
  return ARCHIVE_NAME.test(file);
}

/** Whether the name is that of a zip archive. */
export function isZipName(file: string): boolean {
  return /\.zip$/i.test(file);
}

/**
 * False only if all of the archive was read, and no line may be of a trace.
 *
 * @param isSuspect whether a line may be of a trace
 */
export async function mayHoldTrace(file: string, isSuspect: (text: string) => boolean) {
  if (/\.7z$/i.test(file)) return true;
  const budget = { bytes: MAX_UNPACKED_BYTES };
  try {
    for await (const member of listMembers(file))
      for await (const lines of splitAnyLines(requireReadable(file, member, budget)))
        if (lines.some((text) => text && isSuspect(text))) return true;
    return false;
  } catch {
    // It is damaged, too large, or packed in a way that Lockstep cannot undo.
    return true;
  }
}

/** A tar archive is one member: its files follow each other as they are. */
async function* listMembers(file: string): AsyncGenerator<Bytes> {
  if (isZipName(file)) yield* listZipMembers(file);
  else if (/\.br$/i.test(file))
    yield pipeline(createReadStream(file), createBrotliDecompress(), () => {});
  else yield bytesOf({ file });
}

/** Passes the bytes on. @throws Error at a file inside them that is packed again */
async function* requireReadable(file: string, member: Bytes, budget: { bytes: number }): Bytes {
  let rest = Buffer.alloc(0);
  for await (const bytes of member) {
    budget.bytes -= bytes.length;
    if (budget.bytes < 0) throw new RangeError("the archive is too large");
    const joined = Buffer.concat([rest, bytes]);
    const whole = joined.length - (joined.length % TAR_BLOCK);
    for (let at = 0; at < whole; at += TAR_BLOCK) requirePlain(file, joined.subarray(at));
    rest = joined.subarray(whole);
    yield bytes;
  }
  requirePlain(file, rest);
}

function requirePlain(file: string, block: Buffer): void {
  requireUnpacked(file, block);
  // The header of a file in a tar archive begins with its name. Brotli has no mark of its own.
  const [name = ""] = block.toString("latin1", 0, 100).split("\0", 1);
  if (isGzip(block) || /\.(br|7z)$/i.test(name)) throw new RangeError("it is packed again");
}

/**
 * The bytes of each file in a zip archive.
 *
 * @throws Error if the archive is damaged, encrypted, or has more than 4 GB or 65,534 files
 */
export async function* listZipMembers(file: string): AsyncGenerator<Bytes> {
  const handle = await open(file);
  const read = async (position: number, size: number) => {
    const { buffer, bytesRead } = await handle.read(Buffer.alloc(size), 0, size, position);
    return buffer.subarray(0, bytesRead);
  };
  try {
    const tailSize = ZIP_END.size + ZIP_END.maxComment;
    const tail = await read(Math.max(0, (await handle.stat()).size - tailSize), tailSize);
    const endAt = tail.lastIndexOf(ZIP_END.mark, undefined, "latin1");
    const count = tail.readUInt16LE(endAt + ZIP_END.count);
    if (endAt < 0 || count === ZIP64_COUNT) throw new RangeError("it has no plain list of files");

    let position = tail.readUInt32LE(endAt + ZIP_END.start);
    for (let number = 0; number < count; number++) {
      const entry = await read(position, ZIP_ENTRY.size);
      const name = await read(position + ZIP_ENTRY.size, entry.readUInt16LE(ZIP_ENTRY.lengths));
      if (/\.(br|7z)$/i.test(String(name))) throw new RangeError("it is packed again");
      const headerAt = entry.readUInt32LE(ZIP_ENTRY.start);
      const header = await read(headerAt, ZIP_HEADER.size);
      const start = headerAt + ZIP_HEADER.size + sumLengths(header, ZIP_HEADER.lengths, 2);
      if (entry.readUInt32LE(ZIP_ENTRY.packedSize) > 0) yield unpackEntry(file, entry, start);
      position += ZIP_ENTRY.size + sumLengths(entry, ZIP_ENTRY.lengths, 3);
    }
  } finally {
    await handle.close();
  }
}

/** The sum of some 16-bit lengths that follow each other. */
function sumLengths(record: Buffer, at: number, count: number): number {
  return count === 0 ? 0 : record.readUInt16LE(at) + sumLengths(record, at + 2, count - 1);
}

function unpackEntry(file: string, entry: Buffer, start: number): Bytes {
  const method = entry.readUInt16LE(ZIP_ENTRY.method);
  const isEncrypted = (entry.readUInt16LE(ZIP_ENTRY.flags) & ENCRYPTED) !== 0;
  if (isEncrypted || (method !== STORED && method !== DEFLATED))
    throw new RangeError("Lockstep cannot unpack it");

  const end = start + entry.readUInt32LE(ZIP_ENTRY.packedSize) - 1;
  const stored = createReadStream(file, { start, end });
  return method === STORED ? stored : pipeline(stored, createInflateRaw(), () => {});
}
