/**
 * Gets the bytes of a source from Node: reads the file, and decompresses it. The explorer's page
 * replaces this module with one for browsers, and shares the rest of the decoder.
 */

import { closeSync, openSync, readSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { finished } from "node:stream/promises";
import { setImmediate } from "node:timers/promises";
import { createGunzip } from "node:zlib";
import { isGzip } from "../../../src/support/encodings.ts";
import { statsOf } from "../../../src/support/folders.ts";
import { TraceFormatError } from "../../../src/trace/error.ts";
import { cannotRead } from "../../../src/trace/reader.ts";
import type { Notices } from "./notices.ts";
import { incompleteGzipNotice, invalidGzip, type Source } from "./source.ts";
import { invalid, WHOLE_FILE } from "./traces.ts";

/** How many bytes a reader gets at a time, at most. */
export const CHUNK_BYTES = 256 * 1024;

/** These can unpack to a thousand times as many, which are then all in memory. */
const PACKED_PIECE_BYTES = 16 * 1024;

type Bytes = AsyncIterable<Uint8Array>;

/**
 * The decompressed bytes of a source, in chunks.
 *
 * @param notices collects notices about the file
 * @throws TraceFormatError
 */
export async function* bytesOf(source: Source, notices?: Notices): Bytes {
  let isZipped: boolean | undefined;
  for await (const bytes of storedBytesOf(source)) {
    isZipped ??= isGzip(bytes);
    if (isZipped) break;
    yield bytes;
  }
  if (isZipped) yield* gunzip(source, notices);
}

/** A pipe can be read only once, so its bytes are kept in memory. */
export async function rereadable(source: Source): Promise<Source> {
  const isPipe = !source.content && statsOf(source.file)?.isFIFO();
  return isPipe ? { ...source, content: await readFile(source.file) } : source;
}

/**
 * The bytes of a source as they are stored. The file is closed between two chunks, so a reader can
 * be abandoned at any time.
 */
async function* storedBytesOf({ file, content }: Source): Bytes {
  if (content !== undefined) return yield content;
  for (let position = 0, size = CHUNK_BYTES; size === CHUNK_BYTES; position += size) {
    // Synchronous reads are much cheaper. But they must yield to the event loop, so that Ctrl-C
    // works.
    await setImmediate();
    const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
    let descriptor: number | undefined;
    try {
      descriptor = openSync(file, "r");
      size = readSync(descriptor, chunk, { position });
    } catch (error) {
      throw new TraceFormatError(file, WHOLE_FILE, cannotRead(error));
    } finally {
      if (descriptor !== undefined) closeSync(descriptor);
    }
    yield chunk.subarray(0, size);
  }
}

/**
 * Gives all that a compressed file has, with a notice if that is not the whole. An error discards
 * the buffer of a stream, so this takes each chunk out before it writes more.
 */
async function* gunzip(source: Source, notices?: Notices): Bytes {
  const { file } = source;
  const unpacked: Buffer[] = [];
  const stream = createGunzip().on("data", (bytes) => unpacked.push(bytes));
  let resume = () => {};
  const ended = finished(stream, { writable: false }).catch(() => resume());
  let size = 0;
  // A power loss can leave zeros behind this position.
  let contentEnd = 0;
  try {
    for await (const bytes of storedBytesOf(source)) {
      const last = bytes.findLastIndex((byte) => byte !== 0);
      if (last >= 0) contentEnd = size + last + 1;
      // zlib ends without an error at a zero byte after a member, whatever follows it.
      for (let at = 0; at < bytes.length && stream.bytesWritten === size + at;) {
        const piece = bytes.subarray(at, at + PACKED_PIECE_BYTES);
        await new Promise<void>((resolve) => {
          resume = resolve;
          stream.write(piece, () => resolve());
        });
        if (stream.errored) invalidGzip(file, stream.errored);
        yield* unpacked.splice(0);
        at += piece.length;
      }
      size += bytes.length;
    }
    stream.end();
    await ended;
    yield* unpacked;
    if (stream.errored) notices?.add(incompleteGzipNotice(file));
    else if (stream.bytesWritten < contentEnd) rejectRest(file, size - stream.bytesWritten);
  } finally {
    stream.destroy();
  }
}

/** @throws TraceFormatError */
function rejectRest(file: string, bytes: number): never {
  const problem = `the last ${bytes} bytes cannot be read, because zeros come before them`;
  invalid({ file, line: WHOLE_FILE }, "", problem, "Compress the original lines again");
}
