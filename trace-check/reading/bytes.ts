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
import { statsOf } from "../../src/support/folders.ts";
import { TraceFormatError } from "../../src/trace/error.ts";
import { cannotRead } from "../../src/trace/reader.ts";
import { incompleteGzipNotice, isGzip, refuseGzip, type Source } from "./source.ts";

const CHUNK_BYTES = 256 * 1024;

type Bytes = AsyncIterable<Uint8Array>;

/**
 * The decompressed bytes of a source, in chunks.
 *
 * @param notices collects notices about the file
 * @throws TraceFormatError
 */
export function bytesOf(source: Source, notices?: Set<string>): Bytes {
  return unzipped(() => storedBytesOf(source), source.file, notices);
}

/** A pipe can be read only once, so its bytes are kept in memory. */
export async function rereadable(source: Source): Promise<Source> {
  const isPipe = !source.content && statsOf(source.file)?.isFIFO();
  return isPipe ? { ...source, content: await readFile(source.file) } : source;
}

/** The file is closed between two chunks, so a reader can be abandoned at any time. */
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
      size = readSync(descriptor, chunk, 0, CHUNK_BYTES, position);
    } catch (error) {
      throw new TraceFormatError(file, 0, cannotRead(error));
    } finally {
      if (descriptor !== undefined) closeSync(descriptor);
    }
    yield chunk.subarray(0, size);
  }
}

async function* unzipped(open: () => Bytes, file: string, notices?: Set<string>): Bytes {
  let isZipped: boolean | undefined;
  for await (const bytes of open()) {
    isZipped ??= isGzip(bytes);
    if (isZipped) break;
    yield bytes;
  }
  if (!isZipped) return;
  const gunzip = (finishFlush: number) => pipeline(open(), createGunzip({ finishFlush }), () => {});
  try {
    yield* unzipped(() => gunzip(constants.Z_SYNC_FLUSH), file, notices);
  } catch (error) {
    if (error instanceof TraceFormatError) throw error;
    refuseGzip(file, error);
  }
  if (notices === undefined) return;
  // An error discards a stream's buffer. So a second stream checks whether the file is complete.
  const notice = incompleteGzipNotice(file);
  const whole = gunzip(constants.Z_FINISH);
  try {
    await finished(whole.resume(), { writable: false });
  } catch {
    notices.add(notice);
    return;
  }
  // zlib ends without an error at a zero byte after a member, whatever follows it.
  let size = 0;
  for await (const bytes of open()) size += bytes.length;
  if (whole.bytesWritten < size) {
    const rest = `the last ${size - whole.bytesWritten} bytes were not read`;
    notices.add(
      `${file}: ${rest}, because zeros come before them. Compress the original lines again, and check those`,
    );
  }
}
