/** The lines of a file as people save it: compressed, in UTF-16, with any line ends, or unfinished. */
import { pipeline } from "node:stream";
import { constants, createGunzip } from "node:zlib";
import { FormFault, TraceFormatError } from "../../src/trace/error.ts";
import { LineSplitter } from "../../src/trace/lines.ts";
import { chunksOf } from "../../src/trace/reader.ts";
import { formatError } from "./traces.ts";

/** A file, or bytes in memory under a name. It can be read more than once. */
export interface Source {
  readonly file: string;
  readonly content?: Uint8Array;
}

/** A line that is not blank. */
export interface TextLine {
  readonly text: string;
  /** From 1. */
  readonly line: number;
  readonly hasEnd: boolean;
}

/** Lines are made of so many bytes at a time, so that they are garbage while they are young. */
const PIECE_BYTES = 32 * 1024;
/** Some readers want only the header. */
const FIRST_PIECE_BYTES = 1024;
const NEWLINE = 0x0a;
const RETURN = 0x0d;

/** Reads lines in batches. @throws TraceFormatError */
export async function* linesOf(
  { file, content }: Source,
  notices: string[] = [],
): AsyncGenerator<TextLine[]> {
  const lines: TextLine[] = [];
  let line = 0;
  const splitter = new LineSplitter((whole, hasEnd) => {
    line++;
    // A power loss can leave zeros at the end of a file. `trim` also removes a byte-order mark.
    const text = (whole.includes("\0") ? whole.replaceAll("\0", "") : whole).trim();
    if (text !== "") lines.push({ text, line, hasEnd });
  });
  const bytes = content === undefined ? chunksOf(file) : inOnePiece(content);
  let endsWithReturns: boolean | undefined;
  try {
    for await (const read of inUtf8(bytes, file, notices)) {
      endsWithReturns ??= !read.includes(NEWLINE) && read.subarray(0, -1).includes(RETURN);
      const chunk = endsWithReturns ? read.map((byte) => (byte === RETURN ? NEWLINE : byte)) : read;
      for (let start = 0; start < chunk.length; ) {
        const end = start + (line === 0 ? FIRST_PIECE_BYTES : PIECE_BYTES);
        splitter.push(chunk.subarray(start, end));
        start = end;
        if (lines.length > 0) yield lines.splice(0);
      }
    }
  } catch (error) {
    throw error instanceof FormFault ? new TraceFormatError(file, line + 1, error) : error;
  }
  try {
    splitter.end();
  } catch {
    // The file ends in the middle of a character.
    lines.push({ text: "{", line: line + 1, hasEnd: false });
  }
  if (lines.length > 0) yield lines;
}

type Bytes = AsyncIterable<Uint8Array>;

async function* inOnePiece(content: Uint8Array): Bytes {
  yield content;
}

async function* inUtf8(bytes: Bytes, file: string, notices: string[]): Bytes {
  const rest = bytes[Symbol.asyncIterator]();
  try {
    const { done, value: first } = await rest.next();
    if (done === true) return;
    const all = (async function* () {
      yield first;
      yield* { [Symbol.asyncIterator]: () => rest };
    })();
    const encoding = utf16Of(first);
    if (first[0] === 0x1f && first[1] === 0x8b) {
      yield* inUtf8(unzipped(all, file, notices), file, notices);
    } else if (encoding === null) yield* all;
    else {
      const decoder = new TextDecoder(encoding);
      for await (const chunk of all) yield Buffer.from(decoder.decode(chunk, { stream: true }));
    }
  } finally {
    await rest.return?.();
  }
}

/** UTF-16 by its byte-order mark, or by the zero beside the brace with which a trace begins. */
function utf16Of([first, second]: Uint8Array): "utf-16le" | "utf-16be" | null {
  if ((first === 0xff && second === 0xfe) || (first === 0x7b && second === 0)) return "utf-16le";
  if ((first === 0xfe && second === 0xff) || (first === 0 && second === 0x7b)) return "utf-16be";
  return null;
}

async function* unzipped(bytes: Bytes, file: string, notices: string[]): Bytes {
  // An error would discard what the lenient stream has buffered, so a strict one looks for the end.
  const strict = createGunzip().resume();
  const isComplete = new Promise<boolean>((resolve) => {
    strict.on("error", () => resolve(false)).on("end", () => resolve(true));
  });
  const copied = async function* () {
    for await (const chunk of bytes) {
      strict.write(chunk);
      yield chunk;
    }
  };
  try {
    yield* pipeline(copied(), createGunzip({ finishFlush: constants.Z_SYNC_FLUSH }), () => {});
    strict.end();
    if (await isComplete) return;
    notices.push(
      `${file}: the compressed file is incomplete, so only its beginning was read: let its writer close it, or copy it again`,
    );
  } catch (error) {
    if (error instanceof TraceFormatError) throw error;
    const what = error instanceof Error ? error.message : String(error);
    const problem = `the file is compressed, and cannot be decompressed (${what})`;
    throw formatError(file, 0, "", problem, "Decompress it first");
  } finally {
    strict.destroy();
  }
}
