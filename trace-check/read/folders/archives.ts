/** Looks into the archives beside a trace. Most have only a program's own logs. */
import { createReadStream } from "node:fs";
import { readFile, stat } from "node:fs/promises";
import { pipeline } from "node:stream";
import { createBrotliDecompress } from "node:zlib";
import { entriesOfZip } from "../../../src/support/zip.ts";
import { bytesOf, CHUNK_BYTES } from "../files/bytes.ts";
import { requireUnpacked } from "../files/source.ts";
import { splitAnyLines } from "./records.ts";

type Bytes = AsyncIterable<Uint8Array>;

/** Each file of a tar archive begins at a multiple of this. */
const TAR_BLOCK = 512;

/** A small archive can unpack to any size. The search gives up after so many bytes. */
const MAX_UNPACKED_BYTES = 2 ** 30;

/** A zip archive is read into memory, and so is one of its files at a time. */
const MAX_ZIP_BYTES = 256 * 2 ** 20;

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
  if (/\.(br|7z)$/i.test(name)) throw new RangeError("it is packed again");
}

/**
 * The bytes of each file in a zip archive.
 *
 * @throws Error if the archive is damaged or encrypted, or too large for the memory
 */
export async function* listZipMembers(file: string): AsyncGenerator<Bytes> {
  if ((await stat(file)).size > MAX_ZIP_BYTES) throw new RangeError("the archive is too large");
  for (const { path, size, read } of entriesOfZip(await readFile(file))) {
    if (size > MAX_ZIP_BYTES) throw new RangeError("a file in it is too large");
    if (/\.(br|7z)$/i.test(path)) throw new RangeError("it is packed again");
    yield splitBytes(read());
  }
}

/** A reader makes a string of each chunk. */
async function* splitBytes(bytes: Buffer): Bytes {
  for (let at = 0; at < bytes.length; at += CHUNK_BYTES) yield bytes.subarray(at, at + CHUNK_BYTES);
}
