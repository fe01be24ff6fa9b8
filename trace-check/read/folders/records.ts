/** Reads the JSON objects of a file that may be anything: a trace, a program's log, or an archive. */
import { encodingOf } from "../../../src/support/encodings.ts";
import { isObject } from "../../../src/support/unknown.ts";
import { TraceFormatError } from "../../../src/trace/error.ts";
import { MAX_LINE_BYTES } from "../../../src/trace/format.ts";
import { bytesOf } from "../files/bytes.ts";
import { findObjectStart } from "../files/framing.ts";
import { parseRecord } from "../files/logs.ts";
import { requireUnpacked } from "../files/source.ts";

/** The JSON object of a line, or a field of a line. */
export interface LoggedRecord {
  readonly fields: Readonly<Record<string, unknown>>;
  /** The text before it, such as a logger's time or the words of a test. */
  readonly prefix: string;
}

/** Loggers put a message at most this deep into their own record. */
const MAX_WRAPPING = 3;

/** A value of logfmt that has JSON in it. */
const QUOTED_JSON = /(?<==)"[^"{]*\{(?:\\.|[^"\\])*"/;

/** Text has no such characters. It may have tabs, the escapes of colors, and zeros after a crash. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: they are what it looks for
const CONTROL_CHARACTER = /[\x01-\x06\x0e-\x1a\x1c-\x1f]/;

/** Whether the first line of a file is no text. */
export async function isBinary(file: string): Promise<boolean> {
  for await (const [first] of readAnyLines(file))
    if (first !== undefined) return CONTROL_CHARACTER.test(first ?? "");
  return false;
}

/** Whether `listRecords` may find something in a line of the file. @throws TraceFormatError */
export async function mayHaveRecords(file: string): Promise<boolean> {
  for await (const lines of readAnyLines(file))
    if (lines.some((text) => text?.includes("{"))) return true;
  return false;
}

/**
 * The lines of a file, in batches. Unlike the reader of a trace, it goes past any bytes. A line
 * that is too long for a trace is null.
 *
 * @throws TraceFormatError if the file cannot be opened or unpacked
 */
export function readAnyLines(file: string): AsyncGenerator<readonly (string | null)[]> {
  return splitAnyLines(bytesOf({ file }), file);
}

/** The same for any bytes. @param file for the error if they are packed */
export async function* splitAnyLines(
  chunks: AsyncIterable<Uint8Array>,
  file = "",
): AsyncGenerator<readonly (string | null)[]> {
  let decoder: InstanceType<typeof TextDecoder> | undefined;
  let rest: string | null = "";
  for await (const bytes of chunks) {
    if (decoder === undefined) requireUnpacked(file, bytes);
    decoder ??= new TextDecoder(encodingOf(bytes));
    const text = decoder.decode(bytes, { stream: true }).replaceAll("\0", "");
    const [first = "", ...others] = text.split(/[\r\n]/);
    const joined: string | null = rest === null ? null : rest + first;
    const lines: (string | null)[] = [joined, ...others];
    const last: string | null = lines.pop() ?? null;
    rest = last !== null && last.length > MAX_LINE_BYTES ? null : last;
    yield lines;
  }
  yield [rest];
}

/** The first lines that are not empty. A file that cannot be read has none. */
export async function readFirstLines(file: string, count: number): Promise<readonly string[]> {
  const found: string[] = [];
  try {
    for await (const lines of readAnyLines(file)) {
      for (const text of lines) if (text !== "") found.push(text ?? "");
      if (found.length >= count) break;
    }
  } catch (error) {
    // The check of that trace reports it.
    if (!(error instanceof TraceFormatError)) throw error;
  }
  return found.slice(0, count);
}

/** Whether a record begins a trace. */
export function isHeader({ format }: LoggedRecord["fields"]): boolean {
  return typeof format === "string" && format.startsWith("lockstep-raft-");
}

/**
 * The record of a line.
 *
 * @param isUnwrapped also lists those in its fields, as Docker, journald and logfmt write them
 * @param mayHaveSuffix as for `parseRecord`
 */
export function listRecords(
  text: string,
  { isUnwrapped = false, mayHaveSuffix = true } = {},
): readonly LoggedRecord[] {
  if (!text.includes("{")) return [];
  const records: LoggedRecord[] = [];
  const add = (value: unknown, depth: number): void => {
    const fields = typeof value === "string" ? parseRecord(value, { mayHaveSuffix }) : value;
    if (!isObject(fields)) return;
    const prefix = typeof value === "string" ? value.slice(0, findObjectStart(value)) : "";
    records.push({ fields, prefix: prefix.trim() });
    if (isUnwrapped && depth < MAX_WRAPPING)
      for (const inner of Object.values(fields)) add(inner, depth + 1);
  };

  add(text, 0);
  if (isUnwrapped && records.length === 0) add(unquote(text), 1);
  return records;
}

function unquote(text: string): unknown {
  try {
    return JSON.parse(QUOTED_JSON.exec(text)?.[0] ?? "null");
  } catch {
    return null;
  }
}
