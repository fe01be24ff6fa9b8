/** Where the bytes of a trace come from. */

import { isGzip } from "../../../src/support/encodings.ts";
import { errorText } from "../../../src/support/unknown.ts";
import type { Note } from "./note.ts";
import { invalid, NeedsUnpacking, WHOLE_FILE } from "./traces.ts";

/** A file, or bytes in memory under a name. It can be read more than once. */
export interface Source {
  readonly file: string;
  readonly content?: Uint8Array;
  /** Reading stops before this line. By default it goes to the end. */
  readonly endLine?: number;
}

/** By the program that unpacks it: how a file begins that Lockstep cannot unpack. */
const PACKED = {
  zstd: [0x28, 0xb5, 0x2f, 0xfd],
  xz: [0xfd, 0x37, 0x7a, 0x58, 0x5a],
  bzip2: [0x42, 0x5a, 0x68],
  lz4: [0x04, 0x22, 0x4d, 0x18],
  zip: [0x50, 0x4b, 0x03, 0x04],
};

/** @throws NeedsUnpacking if these bytes are still compressed. One layer of gzip is already undone. */
export function requireUnpacked(file: string, first: Uint8Array): void {
  if (isGzip(first)) {
    const twice = { problem: "the file is compressed twice", remedy: "Unpack it once" };
    throw new NeedsUnpacking({ file, line: WHOLE_FILE }, { ...twice, filter: "gzip -dc" });
  }
  for (const [program, magic] of Object.entries(PACKED)) {
    if (!magic.every((byte, position) => first[position] === byte)) continue;
    throw new NeedsUnpacking(
      { file, line: WHOLE_FILE },
      {
        problem: `the file is compressed with ${program}`,
        remedy: "Unpack it, or use gzip",
        filter: program === "zip" ? "unzip -p" : `${program} -dc`,
      },
    );
  }
}

/** Reports the error of a decompressor. @throws TraceFormatError */
export function invalidGzip(file: string, error: unknown): never {
  const problem = `the file is compressed, and cannot be decompressed (${errorText(error)})`;
  invalid({ file, line: WHOLE_FILE }, "", problem, "Decompress it first");
}

/** The notice for a compressed file that ends too early. */
export function incompleteGzipNotice(file: string): Note {
  return {
    kind: "incompleteGzip",
    place: file,
    text: "the compressed file is incomplete, so only its beginning was read: let its writer close it, or copy it again",
  };
}
