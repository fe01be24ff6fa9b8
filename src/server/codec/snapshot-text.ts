/** The last slice of a text may be this many times as long as the others. */
const LONGEST_LAST_SLICE = 1.25;

const MAX_UTF8_BYTES = 4;

/** How much is encoded at once. */
const SLICE_CHARACTERS = 64 * 1024;

/** UTF-8, unless the text has half of a surrogate pair, which UTF-8 would change. */
export type SnapshotEncoding = "utf8" | "utf16le";

/**
 * The text of a snapshot. It may be longer than a string can be, so it is read piece by piece, as often
 * as needed.
 */
export interface SnapshotText {
  readonly encoding: SnapshotEncoding;
  /** The length of all pieces together. */
  readonly bytes: number;
  /** Each piece has whole characters. */
  pieces(): AsyncIterable<Buffer>;
}

/** The text of a snapshot that is in memory. */
export function textOf(data: string): SnapshotText {
  const encoding = data.isWellFormed() ? "utf8" : "utf16le";
  const bytes = encoding === "utf8" ? Buffer.byteLength(data) : 2 * data.length;
  async function* pieces(): AsyncGenerator<Buffer> {
    for (const slice of slicesOf(data)) yield Buffer.from(slice, encoding);
  }
  return { encoding, bytes, pieces };
}

/** The pieces as strings. */
export async function* stringsOf(text: SnapshotText): AsyncGenerator<string> {
  for await (const piece of text.pieces()) yield piece.toString(text.encoding);
}

/** The whole text. Throws a RangeError if it exceeds the maximum length of a string. */
export async function wholeText(text: SnapshotText): Promise<string> {
  let whole = "";
  for await (const piece of stringsOf(text)) whole += piece;
  return whole;
}

/** The pieces of a text, synchronous or asynchronous. */
export type Pieces = Iterable<string> | AsyncIterable<string>;

/**
 * Splits a text again into at least one part, all of about the same length: a state machine may
 * return very short or very long pieces. No part ends inside a surrogate pair.
 */
export async function* evenParts(
  pieces: Pieces,
  characters = SLICE_CHARACTERS,
): AsyncGenerator<string> {
  let gathered = "";
  let isFirst = true;
  for await (const piece of pieces) {
    // Only short pieces are joined, because joining copies them.
    const slices = [...slicesOf(gathered + piece, characters)];
    const last = slices.at(-1) ?? "";
    // A short last slice waits for the next piece. So does one that may end inside a surrogate
    // pair.
    const isLastReady = last.length >= characters / 2 && last.isWellFormed();
    gathered = isLastReady ? "" : (slices.pop() ?? "");
    for (const slice of slices) {
      isFirst = false;
      yield slice;
    }
  }
  if (isFirst || gathered !== "") yield gathered;
}

function* slicesOf(text: string, characters = SLICE_CHARACTERS): Generator<string> {
  for (let at = 0; at < text.length;) {
    const end = sliceEnd(text, at, characters);
    yield text.slice(at, end);
    at = end;
  }
}

/** Where the slice that begins at `at` ends. It never ends inside a surrogate pair. */
function sliceEnd(text: string, at: number, characters: number): number {
  const end = at + characters;
  // No short slice is left at the end.
  if (text.length - at <= LONGEST_LAST_SLICE * characters) return text.length;
  return isHighSurrogate(text.charCodeAt(end - 1)) ? end - 1 : end;
}

/** Whether a UTF-16 code unit is the first half of a pair. */
function isHighSurrogate(unit: number): boolean {
  return (unit & 0xfc00) === 0xd800;
}

/** Whether a byte of UTF-8 is not the first of its character. */
function isContinuationByte(byte: number): boolean {
  return (byte & 0xc0) === 0x80;
}

/** The length in bytes of the longest prefix that has only complete characters. */
export function wholeCharacters(bytes: Buffer, encoding: SnapshotEncoding): number {
  const { length } = bytes;
  // This may split a surrogate pair. The halves join again when the decoded texts are concatenated.
  if (encoding === "utf16le") return length - (length % 2);
  // Finds the first byte of the last character, and cuts before it if some of its bytes are
  // missing.
  for (let back = 1; back <= Math.min(MAX_UTF8_BYTES, length); back++) {
    const byte = bytes[length - back] ?? 0;
    if (isContinuationByte(byte)) continue;
    const characterBytes = utf8LengthOf(byte);
    return characterBytes > back ? length - back : length;
  }
  return length;
}

/** The length in bytes of the UTF-8 character that begins with this byte. */
function utf8LengthOf(firstByte: number): number {
  if (firstByte < 0x80) return 1;
  if (firstByte < 0xe0) return 2;
  return firstByte < 0xf0 ? 3 : 4;
}
