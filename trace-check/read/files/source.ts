/** Where the bytes of a trace come from. */

import { errorText } from "../../../src/support/unknown.ts";
import { invalid, WHOLE_FILE } from "./traces.ts";

/** A file, or bytes in memory under a name. It can be read more than once. */
export interface Source {
  readonly file: string;
  readonly content?: Uint8Array;
  /** Reading stops before this line. By default it goes to the end. */
  readonly endLine?: number;
}

const GZIP_MAGIC = [0x1f, 0x8b];

/** Whether a file that begins with these bytes is compressed. */
export function isGzip(first: Uint8Array): boolean {
  return GZIP_MAGIC.every((byte, position) => first[position] === byte);
}

/** Reports the error of a decompressor. @throws TraceFormatError */
export function invalidGzip(file: string, error: unknown): never {
  const problem = `the file is compressed, and cannot be decompressed (${errorText(error)})`;
  invalid({ file, line: WHOLE_FILE }, "", problem, "Decompress it first");
}

/** The notice for a compressed file that ends too early. */
export function incompleteGzipNotice(file: string): string {
  return `${file}: the compressed file is incomplete, so only its beginning was read: let its writer close it, or copy it again`;
}
