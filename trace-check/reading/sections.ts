/** The JSON values of a file, in sections: each header begins one. */
import { readFile } from "node:fs/promises";
import { isDeepStrictEqual } from "node:util";
import { statsOf } from "../../src/setup/folders.ts";
import { counted } from "../../src/trace/counted.ts";
import { TraceFormatError } from "../../src/trace/error.ts";
import { emptyFile, parseLine } from "../../src/trace/parser.ts";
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
  readonly initial: SavedLine[];
  /** How the file was saved. Reading adds to them. */
  readonly notices: Set<string>;
  /** The lines after the header, in batches. @throws TraceFormatError */
  lines(): AsyncGenerator<readonly TextLine[]>;
  /** Their values. @throws TraceFormatError */
  read(): AsyncGenerator<readonly SavedLine[]>;
}

/** Whether a line may be a header or an initial state. Most lines are not parsed for that. */
const mayBegin = (text: string) =>
  text.includes('format"') || (text.includes('nitial"') && /nitial"\s*:\s*true/.test(text));

/** A program may write so many lines of text before the header. */
const MAX_BANNER_LINES = 1000;

/** The first JSON value of a file, which is the header of a trace; undefined if there is none. */
export async function firstValueOf(source: Source): Promise<unknown> {
  try {
    for await (const lines of linesOf(source)) {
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
export async function sectionsOf(given: Source): Promise<readonly Section[]> {
  const { file } = given;
  // A pipe can be read only once.
  const isPipe = !given.content && statsOf(file)?.isFIFO();
  const source = isPipe ? { file, content: await readFile(file) } : given;
  const notices = new Set<string>();
  const begun: Pick<Section, "header" | "initial">[] = [];
  let first: TextLine | undefined;
  let banner = 0;
  for await (const lines of linesOf(source, notices)) {
    for (const each of lines) {
      const { text, line } = each;
      first ??= each;
      if (begun.length > 0 && !mayBegin(text)) continue;
      const last = begun.at(-1);
      const value = atLine(file, line, () => objectIn(text));
      const { initial, Initial, execution } = Object(value);
      // A server that restarts may write its header again: its execution continues.
      const isAgain = execution !== undefined && isDeepStrictEqual(value, last?.header.value);
      if (last !== undefined && (initial ?? Initial) === true) last.initial.push({ value, line });
      else if (last === undefined ? value !== undefined : isHeader(value) && !isAgain)
        begun.push({ header: { value, line }, initial: [] });
      else if (last === undefined && text.startsWith("{")) refuseText(file, each);
      else if (last === undefined && ++banner > MAX_BANNER_LINES) refuseText(file, first);
    }
  }
  if (first === undefined) throw new TraceFormatError(file, 1, emptyFile());
  if (begun.length === 0) refuseText(file, first);
  if (banner > 0) notices.add(`${file}: ${counted(banner, "line")} before the header left out`);
  const between = readerOf(source);
  const isLog = !first.text.startsWith("{");
  return begun.map(({ header, initial }, place) => {
    const own = place === 0 ? notices : new Set<string>();
    const name = place === 0 ? file : `${file}:${header.line}`;
    const lines = () => between(header.line, begun[place + 1]?.header.line);
    const read = () => valuesIn(lines(), file, isLog, own);
    return { file, name, header, initial, notices: own, lines, read };
  });
}

/** Reads between two lines. A file whose sections are read in their order is opened once. */
function readerOf(source: Source) {
  let left: { lines: readonly TextLine[]; rest: AsyncGenerator<TextLine[]> } | undefined;
  return async function* (after: number, end = Number.POSITIVE_INFINITY) {
    const goesOn = left !== undefined && (left.lines[0]?.line ?? 0) <= after;
    if (!goesOn) await left?.rest.return(null);
    let { lines, rest } = (goesOn && left) || { lines: [], rest: linesOf(source) };
    left = undefined;
    try {
      for (; lines; lines = (await rest.next()).value) {
        yield lines.filter(({ line }) => after < line && line < end);
        if ((lines.at(-1)?.line ?? 0) < end) continue;
        left = { lines, rest };
        return;
      }
    } finally {
      if (left?.rest !== rest) await rest.return(null);
    }
  };
}

/** @param isLog whether the file is a program's log, in which lines of text are expected */
async function* valuesIn(
  batches: AsyncIterable<readonly TextLine[]>,
  file: string,
  isLog: boolean,
  notices: Set<string>,
): AsyncGenerator<readonly SavedLine[]> {
  let skipped = 0;
  for await (const lines of batches) {
    const values: SavedLine[] = [];
    for (const each of lines) {
      const { text, line } = each;
      const value = atLine(file, line, () => objectIn(text));
      if (value !== undefined) {
        isLog ||= !text.startsWith("{");
        if (!isHeader(value)) values.push({ value, line });
      } else if (!each.hasEnd) {
        const why = "it is still being written, or its writer was stopped";
        notices.add(`${file}:${line}: the last line is cut off, so it was left out: ${why}`);
      } else if (isLog && !text.includes("{")) skipped++;
      else refuseText(file, each);
    }
    yield values;
  }
  if (skipped > 0) notices.add(`${file}: ${counted(skipped, "line")} without JSON left out`);
}

/** The JSON of a line, which may be behind a logger's prefix. */
function objectIn(text: string): unknown {
  if (text.startsWith("{")) return parseJson(text);
  const start = text.search(/\{\s*"/);
  return (start > 0 ? parseJson(text.slice(start)) : undefined) ?? parseJson(text);
}

function isHeader(value: unknown): boolean {
  return typeof Object(value).format === "string";
}

/** Says in which way a line is no JSON. @throws TraceFormatError */
function refuseText(file: string, { text, line, hasEnd }: TextLine): void {
  atLine(file, line, () => parseLine(text, hasEnd));
}
