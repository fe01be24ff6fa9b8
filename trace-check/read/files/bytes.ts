/**
 * Gets the bytes of a source from Node: reads the file, and decompresses it. The explorer's page
 * replaces this module with one for browsers, and shares the rest of the decoder.
 */

import { closeSync, openSync, readSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { pipeline } from "node:stream";
import { finished } from "node:stream/promises";
import { setImmediate } from "node:timers/promises";
import { constants, createGunzip } from "node:zlib";
import { statsOf } from "../../../src/support/folders.ts";
import { TraceFormatError } from "../../../src/trace/error.ts";
import { cannotRead } from "../../../src/trace/reader.ts";
import type { Notices } from "./notices.ts";
import { incompleteGzipNotice, invalidGzip, isGzip, type Source } from "./source.ts";
import { WHOLE_FILE } from "./traces.ts";

const CHUNK_BYTES = 256 * 1024;

type Bytes = AsyncIterable<Uint8Array>;

/**
 * The decompressed bytes of a source, in chunks.
 *
 * @param notices collects notices about the file
 * @throws TraceFormatError
 */
export function bytesOf(source: Source, notices?: Notices): Bytes {
  return unzipped(() => storedBytesOf(source), source.file, notices);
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
 * Decompresses bytes if they begin like gzip, and otherwise passes them on.
 *
 * @param open reads them from the start
 */
async function* unzipped(open: () => Bytes, file: string, notices?: Notices): Bytes {
  let isZipped: boolean | undefined;
  for await (const bytes of open()) {
    isZipped ??= isGzip(bytes);
    if (isZipped) break;
    yield bytes;
  }
  if (!isZipped) return;
  try {
    // The content may be compressed again. An incomplete file gives all that it has.
    yield* unzipped(() => gunzip(open, constants.Z_SYNC_FLUSH), file, notices);
  } catch (error) {
    if (error instanceof TraceFormatError) throw error;
    invalidGzip(file, error);
  }
  if (notices !== undefined) await noteUnreadBytes(open, file, notices);
}

/** An error of the pipeline reaches the reader of the stream, so the callback has nothing to do. */
function gunzip(open: () => Bytes, finishFlush: number) {
  return pipeline(open(), createGunzip({ finishFlush }), () => {});
}

/**
 * Adds a notice if a compressed file is incomplete, or has bytes that zlib does not read. An error
 * discards a stream's buffer, so this needs a stream of its own.
 */
async function noteUnreadBytes(open: () => Bytes, file: string, notices: Notices): Promise<void> {
  const whole = gunzip(open, constants.Z_FINISH);
  try {
    await finished(whole.resume(), { writable: false });
  } catch {
    notices.add(incompleteGzipNotice(file));
    return;
  }
  // zlib ends without an error at a zero byte after a member, whatever follows it.
  let size = 0;
  for await (const bytes of open()) size += bytes.length;
  if (whole.bytesWritten >= size) return;
  const rest = `the last ${size - whole.bytesWritten} bytes were not read`;
  notices.add(
    `${file}: ${rest}, because zeros come before them. Compress the original lines again, and check those`,
  );
}
