import { isAscii, isUtf8 } from "node:buffer";
import { encodingOf, isGzip } from "../support/encodings.ts";
import { FormatError, WHOLE_VALUE } from "./error.ts";
import { MAX_LINE_BYTES } from "./format.ts";

const NEWLINE = 0x0a;
const NEWLINE_BYTES = Buffer.of(NEWLINE);

/** Gets a line without its newline. `isWhole` is false for a last line that has none. */
export type TakeLine = (line: string, isWhole: boolean) => void;

const WHOLE = true;
const WITHOUT_NEWLINE = false;

/**
 * Splits a stream of bytes into lines of UTF-8. It buffers at most one line, of at most
 * MAX_LINE_BYTES.
 */
export class LineSplitter {
  readonly #take: TakeLine;
  /** The bytes of the incomplete last line. */
  #partial: Buffer[] = [];
  #partialBytes = 0;

  constructor(take: TakeLine) {
    this.#take = take;
  }

  /** Takes the next bytes, which may end anywhere. Throws a FormatError for an invalid line. */
  push(chunk: Uint8Array): void {
    const bytes = Buffer.from(chunk.buffer, chunk.byteOffset, chunk.byteLength);
    const firstEnd = bytes.indexOf(NEWLINE);
    if (firstEnd < 0) {
      this.#addPartial(bytes);
      return;
    }
    let start = 0;
    if (this.#partialBytes > 0) {
      this.#addPartial(bytes.subarray(0, firstEnd));
      this.#takeBlock(Buffer.concat([this.#takePartial(), NEWLINE_BYTES]));
      start = firstEnd + 1;
    }
    const end = bytes.lastIndexOf(NEWLINE) + 1;
    if (end > start) this.#takeBlock(bytes.subarray(start, end));
    this.#addPartial(bytes.subarray(end));
  }

  /** The bytes behind the last newline so far. */
  get rest(): Uint8Array {
    return Buffer.concat(this.#partial, this.#partialBytes);
  }

  /** No more bytes come. */
  end(): void {
    if (this.#partialBytes > 0) this.#take(decode(this.#takePartial()), WITHOUT_NEWLINE);
  }

  #addPartial(bytes: Buffer): void {
    if (bytes.length === 0) return;
    this.#partialBytes += bytes.length;
    if (this.#partialBytes > MAX_LINE_BYTES) throw tooLong();
    // A copy, because the caller may use its chunk again.
    this.#partial.push(Buffer.from(bytes));
  }

  #takePartial(): Buffer {
    const line = Buffer.concat(this.#partial, this.#partialBytes);
    this.#partial = [];
    this.#partialBytes = 0;
    return line;
  }

  /** Splits complete lines. An ASCII block, the common case, is decoded once as a whole. */
  #takeBlock(block: Buffer): void {
    const isAsciiBlock = isAscii(block);
    const text = isAsciiBlock ? block.toString("latin1") : "";
    let start = 0;
    while (start < block.length) {
      const end = isAsciiBlock ? text.indexOf("\n", start) : block.indexOf(NEWLINE, start);
      if (end - start > MAX_LINE_BYTES) throw tooLong();
      const line = isAsciiBlock ? text.slice(start, end) : decode(block.subarray(start, end));
      this.#take(line, WHOLE);
      start = end + 1;
    }
  }
}

function decode(line: Buffer): string {
  if (!isUtf8(line)) throw notUtf8(line);
  return line.toString("utf8");
}

/** The error for bytes that are not UTF-8, with a guess at what they are. */
function notUtf8(line: Uint8Array): FormatError {
  if (isGzip(line))
    return new FormatError(WHOLE_VALUE, "the file is compressed", "Decompress it first");
  if (encodingOf(line) !== "utf-8") {
    return new FormatError(
      WHOLE_VALUE,
      "the file is in UTF-16",
      "Write UTF-8 without a byte order mark",
    );
  }
  return new FormatError(
    WHOLE_VALUE,
    "the line is not UTF-8",
    "Write the trace in UTF-8; write binary commands as hex or base64",
  );
}

/** A line is longer than MAX_LINE_BYTES. */
function tooLong(): FormatError {
  return new FormatError(
    WHOLE_VALUE,
    `the line is longer than ${MAX_LINE_BYTES} bytes`,
    "Write one event a line, end every line with a newline, and log a command's hash where commands are large",
  );
}
