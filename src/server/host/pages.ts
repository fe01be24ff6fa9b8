/**
 * Entries as bytes outside the heap. The proof of `PackedEntries` trusts this file: a page gives
 * back the entries that were last packed into it.
 */
import type { Entry } from "../../core/index.ts";
import { ByteReader, ByteWriter, entry as entryField } from "../codec/index.ts";

/** The size of a page is a multiple of this, so that it can be reused for other entries. */
const PAGE_BYTES = 16 * 1024;

const MAX_OFFSET = 2 ** 32 - 1;

export interface Page {
  readonly bytes: Buffer;
  /** Where in the bytes each entry begins, and where the last one ends. */
  readonly offsets: Uint32Array;
}

const writer = new ByteWriter();

/** Packs entries into `spare`, or into a new page if they do not fit there. It changes no other. */
export function pack(entries: readonly Entry[], spare: Page | undefined): Page {
  const offsets = [0];
  try {
    for (const entry of entries) {
      entryField.write(writer, entry);
      offsets.push(writer.length);
    }
    if (writer.length > MAX_OFFSET) throw new RangeError("a page of the log has 4 GiB or more");
    const fits = spare?.offsets.length === offsets.length && spare.bytes.length >= writer.length;
    const page = fits ? spare : newPage(writer.length, offsets.length);
    page.offsets.set(offsets);
    writer.written().copy(page.bytes);
    return page;
  } finally {
    writer.clear();
  }
}

function newPage(length: number, offsets: number): Page {
  const bytes = Buffer.allocUnsafeSlow(Math.ceil(length / PAGE_BYTES) * PAGE_BYTES);
  return { bytes, offsets: new Uint32Array(offsets) };
}

/** A copy of the entry at a position of a page. */
export function entryIn({ bytes, offsets }: Page, position: number): Entry {
  return entryField.read(new ByteReader(bytes, offsets[position]));
}

/** How many bytes that entry takes. */
export function bytesIn({ offsets }: Page, position: number): number {
  return (offsets[position + 1] ?? 0) - (offsets[position] ?? 0);
}

/** How many bytes a page has room for. */
export function capacityOf({ bytes }: Page): number {
  return bytes.length;
}
