/** Turns the bytes of files into executions. Each line with JSON belongs to exactly one. */
import { canonical, type Fields, isObject, nameOf, parseLine } from "./json.ts";

/** A file of a trace, as it is stored. */
export interface TraceFile {
  readonly name: string;
  readonly bytes: Uint8Array;
}

/** A line that has JSON. */
export interface TextLine {
  readonly file: string;
  /** From 1. */
  readonly number: number;
  readonly text: string;
}

/** The lines of one group that follow one header. */
export interface Section {
  readonly file: string;
  readonly headerLine: number;
  /** Empty in a file of etcd's raft, which has no header. */
  readonly header: Fields;
  readonly group: string | undefined;
  readonly lines: TextLine[];
  /** How many lines of plain text, or cut off at the end of the file, were left out. */
  textLines: number;
}

/** One run of one cluster. A certificate names a line by its position in all sections, from 0. */
export type Execution = readonly Section[];

const CHUNK_BYTES = 256 * 1024 * 1024;

/** Only such a line can be a header or name a group. A letter may be written as an escape. */
const MAY_BEGIN_SECTION = /format"|group"|\\u00/;

/**
 * Reads the sections of a file.
 *
 * @throws if the file is damaged. No execution in it is certified then.
 */
export async function sectionsOf({ name: file, bytes }: TraceFile): Promise<readonly Section[]> {
  const sections: Section[] = [];
  let header: Fields = {};
  let headerLine = 0;
  let byGroup = new Map<string | undefined, Section>();
  let textLines = 0;
  const texts = linesOf(await decompressed(bytes));
  for (const [position, whole] of texts.entries()) {
    // A logger may write a prefix before the JSON, and lines of its own between those of the trace.
    const start = whole.startsWith("{") ? 0 : startOfJson(whole);
    const text = whole.slice(start);
    if (start < 0 || (position === texts.length - 1 && !isJson(text))) {
      if (whole.trim() !== "") textLines++;
      continue;
    }
    const fields = MAY_BEGIN_SECTION.test(text) ? parseLine(text).fields : undefined;
    if (typeof fields?.format === "string" && fields.format.startsWith("lockstep-")) {
      header = fields;
      headerLine = position + 1;
      byGroup = new Map();
      continue;
    }
    const group = groupOf(fields?.group ?? header.group);
    let section = byGroup.get(group);
    if (section === undefined) {
      section = { file, headerLine, header: headerFor(header, group), group, lines: [], textLines };
      textLines = 0;
      byGroup.set(group, section);
      sections.push(section);
    }
    section.lines.push({ file, number: position + 1, text });
  }
  const last = sections.at(-1);
  if (last !== undefined) last.textLines += textLines;
  return sections;
}

/** Joins the sections whose headers name the same execution, in the order of the files' names. */
export function executionsOf(sections: readonly Section[]): readonly Execution[] {
  const executions = new Map<string | Section, Section[]>();
  const byName = (a: Section, b: Section) => Number(a.file > b.file) - Number(a.file < b.file);
  for (const section of sections.toSorted(byName)) {
    const { format, execution = null } = section.header;
    const key =
      execution === null ? section : canonical([format, nameOf(execution), section.group]);
    const known = executions.get(key);
    if (known === undefined) executions.set(key, [section]);
    else known.push(section);
  }
  return [...executions.values()];
}

export function groupOf(value: unknown): string | undefined {
  return value === undefined || value === null ? undefined : nameOf(value);
}

/** The header, with the fields that its `groups` has for this group. */
function headerFor({ groups, ...shared }: Fields, group: string | undefined): Fields {
  const hasOwn = isObject(groups) && group !== undefined && Object.hasOwn(groups, group);
  const own = hasOwn ? groups[group] : undefined;
  return isObject(own) ? { ...shared, ...own } : shared;
}

async function decompressed(bytes: Uint8Array): Promise<Uint8Array> {
  const isGzip = bytes[0] === 0x1f && bytes[1] === 0x8b;
  if (!isGzip) return bytes;
  const stream = new Blob([bytes.slice()]).stream().pipeThrough(new DecompressionStream("gzip"));
  return new Uint8Array(await new Response(stream).arrayBuffer());
}

/** The lines of a text. The last one is empty, unless the text does not end with a line end. */
function linesOf(bytes: Uint8Array): readonly string[] {
  // `fatal`, because a replaced character could make two commands equal.
  const decoder = new TextDecoder(encodingOf(bytes), { fatal: true });
  const lines = [""];
  // A string is limited to about 500 million characters, and a file is not.
  for (let start = 0; start < bytes.length; start += CHUNK_BYTES) {
    // A chunk or a truncated file may end inside a character. Only then use the slower `stream`.
    const stream = bytes.length > CHUNK_BYTES || (bytes.at(-1) as number) > 0x7f;
    const chunk = decoder.decode(bytes.subarray(start, start + CHUNK_BYTES), { stream });
    const text = lines.pop() + chunk;
    for (const line of text.split(text.includes("\n") ? "\n" : "\r")) lines.push(line);
  }
  return lines;
}

/** Where the JSON begins, or -1. A prefix may have braces too, as in `node{id=1}:`. */
function startOfJson(line: string): number {
  const start = line.search(/\{\s*"/);
  return start < 0 ? line.indexOf("{") : start;
}

function encodingOf([first, second]: Uint8Array): string {
  if (first === 0xff || second === 0) return "utf-16le";
  return first === 0xfe || first === 0 ? "utf-16be" : "utf-8";
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}
