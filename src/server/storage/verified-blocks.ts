/**
 * Reads a file that has one checksum for all of its body, so that no unverified byte is handed on.
 *
 * The checksum can be compared only after the last byte. So the file is read once to its end, and the
 * running checksum is remembered after each block. A later read verifies each block before it is used.
 */
import { crc32 } from "node:zlib";
import { DecodeError } from "../codec/index.ts";
import type { OpenFile } from "./files.ts";
import { bufferOf } from "./whole-files.ts";

/** The size of one read or write. It is above 256 KiB, so that another thread does the work. */
export const BLOCK_BYTES = 512 * 1024;

/** What a file held when it was read to its end. */
export interface BlockChecksums {
  /** The bytes before the body, which the checksums do not cover. */
  readonly header: Buffer;
  readonly size: number;
  /** The CRC-32 of the body up to the end of each block. The last one is that of the whole body. */
  readonly running: readonly number[];
}

/** Reads a file to its end. The caller compares the last checksum with the stored one. */
export async function readChecksums(file: OpenFile, header: Buffer): Promise<BlockChecksums> {
  const running: number[] = [];
  for (let size = header.length; ;) {
    const block = await file.read(size, BLOCK_BYTES);
    running.push(crc32(block, running.at(-1) ?? 0));
    size += block.length;
    if (block.length < BLOCK_BYTES) return { header, size, running };
  }
}

/** The bytes of the body from `begin` to `end`. Throws a DecodeError at a block that has changed. */
export async function* verifiedBlocks(
  file: OpenFile,
  { header, size, running }: BlockChecksums,
  begin: number,
  end: number,
): AsyncGenerator<Buffer> {
  if ((await file.size()) !== size) throw new DecodeError("it has another length");
  if (!header.equals(await file.read(0, header.length))) {
    throw new DecodeError("its header has changed");
  }
  // `begin` and `end` are offsets in the file, but blocks are counted from the end of the header.
  for (let number = Math.floor((begin - header.length) / BLOCK_BYTES); ; number++) {
    const position = header.length + number * BLOCK_BYTES;
    if (position >= end) return;
    const block = bufferOf(await file.read(position, BLOCK_BYTES));
    // Each checksum continues the one before, and the first begins at 0. So a block is verified
    // alone.
    if (crc32(block, running[number - 1] ?? 0) !== running[number]) {
      throw new DecodeError(`the block at offset ${position} does not have its checksum`);
    }
    yield block.subarray(Math.max(0, begin - position), end - position);
  }
}
