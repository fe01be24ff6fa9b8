/**
 * Reads the lines of a file. It may be compressed, in UTF-16, unfinished, or have any line ends.
 */

import { isUtf8 } from "node:buffer";
import { encodingOf, hidesUtf8, isGzip } from "../../../src/support/encodings.ts";
import { requireHeap } from "../../../src/support/heap.ts";
import { FormatError, TraceFormatError, WHOLE_VALUE } from "../../../src/trace/error.ts";
import { LineSplitter } from "../../../src/trace/lines.ts";
import { bytesOf } from "./bytes.ts";
import type { Notices } from "./notices.ts";
import { requireUnpacked, type Source } from "./source.ts";

/** A line that is not blank. */
export interface TextLine {
  readonly text: string;
  /** From 1. */
  readonly line: number;
  readonly hasEnd: boolean;
}

/**
 * Lines are split from this many bytes at a time, so that the young-generation collector frees
 * them.
 */
const PIECE_BYTES = 32 * 1024;
const NEWLINE = 0x0a;
const RETURN = 0x0d;
/** What a decoder makes of every invalid character. */
const REPLACEMENT = "\ufffd";

const LOSS = "are not compared. Write binary commands as hex or base64";

/**
 * Reads lines in batches.
 *
 * @param notices collects notices about the file
 * @throws TraceFormatError
 */
export async function* linesOf(source: Source, notices?: Notices): AsyncGenerator<TextLine[]> {
  const { endLine = Infinity } = source;
  const lines: TextLine[] = [];
  let line = 0;
  const noteLoss = (what: string) =>
    notices?.add(
      { kind: "lostCharacters", subject: what, place: source.file, text: `${what} ${LOSS}` },
      "lostCharacters",
    );
  let encoding: ReturnType<typeof encodingOf> = "utf-8";
  const splitter = new LineSplitter((whole, hasEnd) => {
    if (encoding !== "utf-8" && hidesUtf8(whole, encoding)) throw twoEncodings();
    line++;
    // A power loss can leave zeros at the end of a file. `trim` also removes a byte-order mark.
    const text = (whole.includes("\0") ? whole.replaceAll("\0", "") : whole).trim();
    // If only the ends were removed, the text is still a part of the line.
    const hadZeroInside = text.length < whole.length && !whole.includes(text);
    if (hadZeroInside) noteLoss("zero bytes inside a line");
    if (text !== "" && line < endLine) lines.push({ text, line, hasEnd });
  });
  let decode: ReturnType<typeof decoderFor> | undefined;
  try {
    for await (const bytes of bytesOf(source, notices)) {
      if (decode === undefined) {
        requireUnpacked(source.file, bytes);
        encoding = encodingOf(bytes);
        decode = decoderFor(encoding, noteLoss);
      }
      if (line > 0) requireHeap();
      const chunk = decode(bytes);
      for (let start = 0; start < chunk.length; start += PIECE_BYTES) {
        splitter.push(chunk.subarray(start, start + PIECE_BYTES));
        if (lines.length > 0) yield lines.splice(0);
        if (line >= endLine) return;
      }
    }
    // The file ends in the middle of a character. A lone brace makes that a line that is cut off.
    if (isCutInCharacter(splitter.rest)) lines.push({ text: "{", line: line + 1, hasEnd: false });
    else splitter.end();
  } catch (error) {
    if (!(error instanceof FormatError)) throw error;
    // An error in a line that is not wanted does not matter.
    if (line + 1 < endLine) throw new TraceFormatError(source.file, line + 1, error);
    yield lines;
    return;
  }
  if (lines.length > 0) yield lines;
}

/** A last line may also be invalid because a program has added it in another encoding. */
function isCutInCharacter(rest: Uint8Array): boolean {
  return !isUtf8(rest) && encodingOf(rest) === "utf-8" && !isGzip(rest);
}

function twoEncodings(): FormatError {
  const problem = "the file begins in UTF-16, and goes on in UTF-8";
  return new FormatError(WHOLE_VALUE, problem, "Write all of it in UTF-8");
}

/** Gives a function that converts the bytes of a file to UTF-8 with newlines. */
function decoderFor(
  encoding: ReturnType<typeof encodingOf>,
  noteLoss: (what: string) => void,
): (bytes: Uint8Array) => Uint8Array {
  const utf16 = encoding === "utf-8" ? null : new TextDecoder(encoding);
  // Whether a lone return ends each line. Undefined until the first chunk has decided it.
  let endsWithReturns: boolean | undefined;
  return (bytes) => {
    const text = utf16?.decode(bytes, { stream: true });
    if (text?.includes(REPLACEMENT)) noteLoss("characters that are not valid UTF-16");
    const chunk = text === undefined ? bytes : Buffer.from(text);
    // The last byte does not count: a return there may have its newline in the next chunk.
    endsWithReturns ??= !chunk.includes(NEWLINE) && chunk.subarray(0, -1).includes(RETURN);
    return endsWithReturns ? chunk.map((byte) => (byte === RETURN ? NEWLINE : byte)) : chunk;
  };
}
