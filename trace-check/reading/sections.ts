/** The JSON values of a file, in sections: each header begins one. */
import { isDeepStrictEqual } from "node:util";
import { counted } from "../../src/trace/counted.ts";
import { TraceFormatError } from "../../src/trace/error.ts";
import { emptyFile, notJson } from "../../src/trace/parser.ts";
import { parseJson } from "./json.ts";
import { linesOf, type Source, type TextLine } from "./lines.ts";
import { atLine } from "./traces.ts";

/** A JSON value, and its line from 1. */
export interface SavedLine {
  readonly value: unknown;
  readonly line: number;
}

/** The lines of one execution in one file. */
export interface Section {
  readonly file: string;
  /** The file, with the header's line if other sections come before it. */
  readonly name: string;
  readonly header: SavedLine;
  /** The lines that may be initial states. A judge needs them before the first call. */
  readonly initial: readonly SavedLine[];
  /** How the file was saved. Reading adds to them. */
  readonly notices: string[];
  /** Reads the lines after the header, in batches. @throws TraceFormatError */
  read(): AsyncGenerator<readonly SavedLine[]>;
}

/** Whether a line may be a header or an initial state. Most lines are not parsed for that. */
const MAY_BEGIN = /"format"|nitial"\s*:\s*true/;

/** A program may write so many lines of text before the header. */
const MAX_BANNER_LINES = 1000;

/** The first JSON value of a file, which is the header of a trace; undefined if there is none. */
export async function firstValueOf(source: string | Source): Promise<unknown> {
  try {
    for await (const lines of linesOf(typeof source === "string" ? { file: source } : source)) {
      for (const { text, line } of lines) {
        const value = objectIn(text);
        if (value !== undefined || line > MAX_BANNER_LINES) return value;
      }
    }
  } catch {
    // The reader of the whole file reports what is wrong with it.
  }
  return undefined;
}

/** Finds the sections of a file. It parses only lines that may be headers. @throws TraceFormatError */
export async function sectionsOf(source: Source): Promise<readonly Section[]> {
  const { file } = source;
  const notices: string[] = [];
  const headers: (SavedLine & { readonly initial: SavedLine[] })[] = [];
  let first: TextLine | undefined;
  let banner = 0;
  for await (const lines of linesOf(source, notices)) {
    for (const each of lines) {
      const { text, line } = each;
      first ??= each;
      const last = headers.at(-1);
      if (last !== undefined && !MAY_BEGIN.test(text)) continue;
      const value = atLine(file, line, () => objectIn(text));
      if (last !== undefined) {
        const isInitial = Object(value).initial === true || Object(value).Initial === true;
        if (isInitial) last.initial.push({ value, line });
        else if (isHeader(value) && !isWrittenAgain(value, last.value))
          headers.push({ value, line, initial: [] });
      } else if (value !== undefined) headers.push({ value, line, initial: [] });
      else if (text.startsWith("{")) throw notJsonAt(file, each);
      else if (++banner > MAX_BANNER_LINES) throw notJsonAt(file, first);
    }
  }
  if (first === undefined) throw new TraceFormatError(file, 1, emptyFile());
  if (headers.length === 0) throw notJsonAt(file, first);
  if (banner > 0) notices.push(`${file}: ${counted(banner, "line")} before the header left out`);
  const cursor = new Cursor(source, !first.text.startsWith("{"));
  return headers.map((header, place) => {
    const own = place === 0 ? notices : [];
    const end = headers[place + 1]?.line ?? Number.POSITIVE_INFINITY;
    const name = place === 0 ? file : `${file}:${header.line}`;
    return {
      file,
      name,
      header,
      initial: header.initial,
      notices: own,
      read: () => cursor.read(header.line, end, own),
    };
  });
}

/** Reads sections. A file whose sections are read in their order is read once. */
class Cursor {
  readonly #source: Source;
  /** Whether the file is a program's log, in which lines of text are expected. */
  #isLog: boolean;
  #batches: AsyncGenerator<TextLine[]> | null = null;
  #lines: readonly TextLine[] = [];

  constructor(source: Source, isLog: boolean) {
    this.#source = source;
    this.#isLog = isLog;
  }

  async *read(after: number, end: number, notices: string[]): AsyncGenerator<SavedLine[]> {
    const { file } = this.#source;
    if ((this.#lines[0]?.line ?? 0) > after) await this.#close();
    this.#batches ??= linesOf(this.#source);
    let skipped = 0;
    try {
      for (;;) {
        const values: SavedLine[] = [];
        for (const each of this.#lines) {
          const { text, line } = each;
          if (line <= after || line >= end) continue;
          const value = atLine(file, line, () => objectIn(text));
          if (value !== undefined) {
            this.#isLog ||= !text.startsWith("{");
            if (!isHeader(value)) values.push({ value, line });
          } else if (!each.hasEnd) {
            notices.push(
              `${file}:${line}: the last line is cut off, so it was left out: it is still being written, or its writer was stopped`,
            );
          } else if (this.#isLog && !text.includes("{")) skipped++;
          else throw notJsonAt(file, each);
        }
        if (values.length > 0) yield values;
        if ((this.#lines.at(-1)?.line ?? 0) >= end) break;
        const next = await this.#batches.next();
        if (next.done === true) break;
        this.#lines = next.value;
      }
      if (skipped > 0) notices.push(`${file}: ${counted(skipped, "line")} without JSON left out`);
    } finally {
      if (end === Number.POSITIVE_INFINITY) await this.#close();
    }
  }

  async #close(): Promise<void> {
    await this.#batches?.return(undefined);
    this.#batches = null;
    this.#lines = [];
  }
}

/** The JSON of a line, which may be behind a logger's prefix. */
function objectIn(text: string): unknown {
  if (text.startsWith("{")) return parseJson(text);
  const start = text.search(/\{\s*"/);
  return (start > 0 ? parseJson(text.slice(start)) : undefined) ?? parseJson(text);
}

function isHeader(value: unknown): boolean {
  return typeof (value as { format?: unknown } | null | undefined)?.format === "string";
}

/** A server that restarts may write its header again: its execution continues. */
function isWrittenAgain(header: unknown, last: unknown): boolean {
  return Reflect.has(Object(header), "execution") && isDeepStrictEqual(header, last);
}

function notJsonAt(file: string, { text, line, hasEnd }: TextLine): TraceFormatError {
  let cause: unknown;
  try {
    JSON.parse(text);
  } catch (error) {
    cause = error;
  }
  return new TraceFormatError(file, line, notJson(text, hasEnd, cause));
}
