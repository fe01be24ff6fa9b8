/**
 * The lines of a file as people save it: compressed, in UTF-16, with a byte-order mark, with other
 * line ends, with blank lines, with a logger's prefix before each line, or while it is being written.
 */
import { isUtf8 } from "node:buffer";
import { open, readFile } from "node:fs/promises";
import { isDeepStrictEqual } from "node:util";
import { constants, gunzipSync } from "node:zlib";
import { counted } from "../../src/trace/counted.ts";
import { countKeys, duplicateKey } from "../../src/trace/duplicate-keys.ts";
import { FormFault, TraceFormatError } from "../../src/trace/error.ts";
import { notUtf8 } from "../../src/trace/lines.ts";
import { notJson } from "../../src/trace/parser.ts";
import { type Parsed, parsed, RepeatedLogs } from "./repeated-logs.ts";

/** A JSON value, and the line from 1 on which it is. */
export interface SavedLine {
  readonly value: unknown;
  readonly line: number;
}

/** What a file holds, or one of the executions in it. */
export interface SavedLines {
  readonly file: string;
  /** What to call it, where other executions are before it in the file. */
  readonly name?: string;
  readonly lines: readonly SavedLine[];
  /** What is worth saying of how it was saved. */
  readonly notices: readonly string[];
}

/** Reads a file. @throws TraceFormatError for a line that is none of a trace */
export async function readSavedLines(file: string): Promise<SavedLines> {
  return savedLines(await readFile(file), file);
}

/** A header is among so many bytes at the start of a file. */
const FIRST_BYTES = 64 * 1024;

/** The first value of a file, which is a trace's header; undefined where there is none. */
export async function firstValueOf(file: string): Promise<unknown> {
  try {
    const handle = await open(file);
    try {
      const bytes = Buffer.alloc(FIRST_BYTES);
      const { bytesRead } = await handle.read(bytes, 0, bytes.length, 0);
      const [first] = textsOf(bytes.subarray(0, bytesRead), file).filter(({ text }) => text !== "");
      const text = first?.text ?? "";
      return (parsed(text) ?? parsedBehindPrefix(text))?.value;
    } finally {
      await handle.close();
    }
  } catch {
    // What is wrong with the file is told by who reads all of it.
    return undefined;
  }
}

/** The lines of a file whose bytes are there. @throws TraceFormatError */
export function savedLines(content: Uint8Array, file: string): SavedLines {
  const lines: SavedLine[] = [];
  const notices: string[] = [];
  const logs = new RepeatedLogs();
  let others = 0;
  let isBehindPrefix = false;
  const texts = textsOf(content, file, notices);
  const last = texts.findLastIndex(({ text }) => text !== "");
  for (const [place, { text, line, hasEnd }] of texts.entries()) {
    if (text === "") continue;
    const again = logs.parsed(text);
    const read = again ?? parsed(text) ?? parsedBehindPrefix(text);
    if (read !== null) {
      if (again === null) logs.remember(read);
      isBehindPrefix ||= again === null && read.json !== text;
      const twice = countKeys(read.json) === keysOf(read.value) ? null : duplicateKey(read.json);
      if (twice !== null)
        throw new TraceFormatError(file, line, new FormFault(twice, TWICE, "Write it once"));
      lines.push({ value: read.value, line });
    } else if (place === last && !hasEnd && lines.length > 0) {
      notices.push(
        `${file}:${line}: the last line is cut off, so it was left out: it is still being written, or its writer was stopped`,
      );
    } else if (isBehindPrefix && !text.includes("{")) others++;
    else throw new TraceFormatError(file, line, notJson(text, hasEnd, whyNotJson(text)));
  }
  if (others > 0) notices.push(`${file}: ${counted(others, "line")} without JSON left out`);
  return { file, lines, notices };
}

/** The executions that a file holds one after the other, each with its header. */
export function executionsIn({ file, lines, notices }: SavedLines): readonly SavedLines[] {
  const executions: SavedLine[][] = [];
  for (const each of lines) {
    const last = executions.at(-1);
    if (last === undefined) executions.push([each]);
    else if (!isHeader(each.value)) last.push(each);
    else if (!isWrittenAgain(each.value, last[0]?.value)) executions.push([each]);
  }
  const [first = [], ...others] = executions;
  return [
    { file, lines: first, notices },
    ...others.map((its) => ({ file, name: `${file}:${its[0]?.line}`, lines: its, notices: [] })),
  ];
}

function isHeader(value: unknown): boolean {
  return typeof Reflect.get(Object(value), "format") === "string";
}

/** Whether a server that restarted wrote its header again: its execution goes on. */
function isWrittenAgain(header: unknown, last: unknown): boolean {
  return Reflect.has(Object(header), "execution") && isDeepStrictEqual(header, last);
}

const TWICE = "the field is there twice";

interface TextLine {
  readonly text: string;
  readonly line: number;
  readonly hasEnd: boolean;
}

const NEWLINE = 0x0a;
const RETURN = 0x0d;

function textsOf(content: Uint8Array, file: string, notices: string[] = []): readonly TextLine[] {
  let bytes = Buffer.from(content.buffer, content.byteOffset, content.byteLength);
  while (bytes[0] === 0x1f && bytes[1] === 0x8b) bytes = unzipped(bytes, file, notices);
  bytes = utf8Of(bytes);
  const end = bytes.includes(NEWLINE) ? NEWLINE : RETURN;
  const texts: TextLine[] = [];
  for (let start = 0; start < bytes.length; ) {
    const found = bytes.indexOf(end, start);
    const stop = found < 0 ? bytes.length : found;
    const line = texts.length + 1;
    const piece = bytes.subarray(start, stop);
    // A character that is cut off at the end of the file belongs to a line that is, too.
    if (!isUtf8(piece) && found >= 0) throw new TraceFormatError(file, line, notUtf8(piece));
    texts.push({ text: withoutZeros(piece.toString("utf8")).trim(), line, hasEnd: found >= 0 });
    start = stop + 1;
  }
  return texts;
}

/** A machine that lost power may leave zeros where the end of a file was to be written. */
function withoutZeros(text: string): string {
  return text.includes("\0") ? text.replaceAll("\0", "") : text;
}

/** The text of a file in UTF-8, without a byte-order mark. */
function utf8Of(bytes: Buffer): Buffer {
  if (bytes[0] === 0xef && bytes[1] === 0xbb && bytes[2] === 0xbf) return bytes.subarray(3);
  const encoding = utf16Of(bytes);
  return encoding === null ? bytes : Buffer.from(new TextDecoder(encoding).decode(bytes), "utf8");
}

/** UTF-16 by its byte-order mark, or by the zero beside the brace with which a trace begins. */
function utf16Of([first, second]: Buffer): "utf-16le" | "utf-16be" | null {
  if ((first === 0xff && second === 0xfe) || (first === 0x7b && second === 0)) return "utf-16le";
  if ((first === 0xfe && second === 0xff) || (first === 0 && second === 0x7b)) return "utf-16be";
  return null;
}

/** What is there of a compressed file, which may still be being written. */
function unzipped(bytes: Buffer, file: string, notices: string[]): Buffer {
  try {
    return gunzipSync(bytes);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "Z_BUF_ERROR") {
      notices.push(
        `${file}: the compressed file is incomplete, so only its beginning was read: let its writer close it, or copy it again`,
      );
      return gunzipSync(bytes, { finishFlush: constants.Z_SYNC_FLUSH });
    }
    const what = error instanceof Error ? error.message : String(error);
    const problem = `the file is compressed, and cannot be decompressed (${what})`;
    throw new TraceFormatError(file, 0, new FormFault("", problem, "Decompress it first"));
  }
}

function whyNotJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    return error;
  }
}

/** An object that begins behind a logger's prefix and reaches to the end of the line. */
function parsedBehindPrefix(text: string): Parsed | null {
  const start = text.search(/\{\s*"/);
  return start > 0 ? parsed(text.slice(start)) : null;
}

/** How many keys the objects of a value have. */
function keysOf(value: unknown): number {
  if (typeof value !== "object" || value === null) return 0;
  let keys = 0;
  if (Array.isArray(value)) {
    for (const element of value) keys += keysOf(element);
    return keys;
  }
  for (const key in value) keys += 1 + keysOf(Reflect.get(value, key));
  return keys;
}
