/** `trace-check/read/files/bytes.ts` for a browser. The build puts this module in its place. */
import {
  incompleteGzipNotice,
  invalidGzip,
  type Note,
  type Source,
} from "../../../../trace-check/browser.ts";
import { isGzip } from "../../../support/encodings.ts";

/** The decompressed bytes of a source. In a page, every source has its content in memory. */
export async function* bytesOf(
  { file, content = new Uint8Array() }: Source,
  notices?: { add(note: Note): unknown },
): AsyncIterable<Uint8Array> {
  yield isGzip(content) ? await gunzip(file, content, notices) : content;
}

/** Content in memory can be read any number of times. */
export async function rereadable(source: Source): Promise<Source> {
  return source;
}

/** A browser gives the same error for an incomplete file and a damaged one. Both keep their beginning. */
async function gunzip(
  file: string,
  bytes: Uint8Array,
  notices?: { add(note: Note): unknown },
): Promise<Uint8Array> {
  const compressed = new Blob([bytes as BlobPart]).stream();
  const reader = compressed.pipeThrough(new DecompressionStream("gzip")).getReader();
  const chunks: BlobPart[] = [];
  try {
    for (let next = await reader.read(); !next.done; next = await reader.read()) {
      chunks.push(next.value);
    }
  } catch (error) {
    if (chunks.length === 0) invalidGzip(file, error);
    notices?.add(incompleteGzipNotice(file));
  }
  return new Uint8Array(await new Blob(chunks).arrayBuffer());
}
