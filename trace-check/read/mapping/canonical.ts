/** Puts the interpreter and the decoder between the files of an execution and all that reads them. */

import { FormatError, TraceFormatError } from "../../../src/trace/error.ts";
import { callsWithoutHeader } from "../../../src/trace/header.ts";
import { type DecodedHeader, decodeHeader } from "../../kernel/read/decode-header.ts";
import { decodeAt, listOf } from "../../kernel/read/forms.ts";
import { Interpreter } from "../../kernel/read/interpreter.ts";
import { Mapping } from "../../kernel/read/mapping.ts";
import type { Rule } from "../../kernel/read/notation.ts";
import { MAX_SERVERS } from "../../kernel/read/reader.ts";
import { Rejection } from "../../kernel/verdict.ts";
import { fieldsOf } from "../files/fields.ts";
import { Notices } from "../files/notices.ts";
import type { OnLineError, ParsedLine, Section } from "../files/sections.ts";
import { Room, SharedReading } from "../files/shared-reading.ts";
import { atLine } from "../files/traces.ts";
import { mapBatches, receive, type Work } from "../files/work.ts";
import { fieldNamed } from "../lenient/spelling.ts";
import { isWireHeader } from "../wire/format.ts";
import { findFaultInEntry } from "./entries.ts";
import { SeenServers } from "./seen-servers.ts";
import { KnownSpellings, type SpellingOptions } from "./spellings.ts";

/** A mapping that grows by the known spellings. */
export type OpenMapping = Mapping & { readonly speller: KnownSpellings };

export function openMapping(
  header: unknown,
  stated: readonly (Rule | string)[],
  options: SpellingOptions = {},
) {
  // Only a wire trace numbers each server's lines.
  const known = isWireHeader(header) ? [] : ["line.ignore=seq"];
  return new Mapping(
    stated,
    known,
    new KnownSpellings(fieldsOf(header).servers, options),
  ) as OpenMapping;
}

type WithHeader = Pick<Section, "file" | "header">;

/** The entries in the headers' `read`. @throws TraceFormatError */
export function readHeaderEntries(sections: readonly WithHeader[]): readonly string[] {
  const all = sections.flatMap(({ file, header: { value, line } }) =>
    atLine(file, line, () => {
      const read = fieldNamed(fieldsOf(value), "read");
      const entries = decodeAt("read", listOf("the settings", String), read);
      const fault = entries.map(findFaultInEntry).find((it) => it !== null);
      if (fault !== undefined) throw new FormatError("read", fault, "Correct it", "mapping");
      return entries;
    }),
  );
  return [...new Set(all)];
}

function countListed(header: unknown): number {
  return Math.max(
    ...["servers", "voters"].map((name) => [fieldNamed(fieldsOf(header), name)].flat().length),
  );
}

/** The work on a trace grows faster than its servers, so this comes first. @throws FormatError */
export function requireFewServers(count: number): void {
  if (count <= MAX_SERVERS) return;
  const problem = `there are more than ${MAX_SERVERS} servers`;
  throw new FormatError("servers", problem, "Trace a smaller cluster");
}

/** Gives the canonical lines of one file, in their order. Its methods throw a TraceFormatError. */
export class CanonicalLines {
  readonly header: ParsedLine;
  readonly #file: string;
  readonly #mapping: Mapping;
  readonly #interpreter: Interpreter;
  readonly #seen = new SeenServers();

  /** @param mapping by default that of the header and the known spellings */
  constructor({ file, header }: WithHeader, mapping?: Mapping) {
    atLine(file, header.line, () => requireFewServers(countListed(header.value)));
    this.#file = file;
    this.#mapping = mapping ?? openMapping(header.value, readHeaderEntries([{ file, header }]));
    this.#interpreter = new Interpreter(this.#mapping, isWireHeader(header.value));
    this.header = this.read(header, true);
  }

  read(logged: ParsedLine, isHeader = false): ParsedLine {
    const interpreter = this.#interpreter;
    const { line, values } = logged;
    try {
      if (isHeader && fieldsOf(logged.value).format === undefined) throw callsWithoutHeader();
      const value = isHeader
        ? decodeHeader(interpreter.readObject("header", fieldsOf(logged.value)))
        : this.#seen.decode(interpreter.readLine(logged.value), this.header.value as DecodedHeader);
      return value === logged.value
        ? logged
        : { value, line, values, ignored: interpreter.ignored };
    } catch (error) {
      const fault =
        error instanceof Rejection
          ? new FormatError("", error.message, "Correct the mapping", "mapping")
          : error;
      throw fault instanceof FormatError ? new TraceFormatError(this.#file, line, fault) : error;
    }
  }

  /** With `onError`, an invalid line is left out. */
  readAll(batch: readonly ParsedLine[], onError?: OnLineError): readonly ParsedLine[] {
    const lines: ParsedLine[] = [];
    for (const logged of batch) {
      try {
        lines.push(this.read(logged));
      } catch (error) {
        if (onError === undefined || !(error instanceof TraceFormatError)) throw error;
        onError(error);
      }
    }
    return lines;
  }

  /** Whether a name so far was unknown, or may have another meaning than it has got. */
  get hasUnclearNames(): boolean {
    const { speller } = this.#mapping;
    return speller instanceof KnownSpellings && (speller.unknown.size > 0 || speller.isUnsure);
  }

  get notices(): Notices {
    const { speller } = this.#mapping;
    return speller instanceof KnownSpellings ? speller.listNotices(this.#file) : new Notices();
  }
}

/** The readers of a section share its canonical lines, unless the mapping has since got a new meaning. */
function shareCanonical(section: Section, mapping: Mapping, room: Room): Section["read"] {
  const open: Section["read"] = (onError) => {
    const lines = new CanonicalLines(section, mapping);
    return mapBatches(section.read(onError), (batch) => lines.readAll(batch, onError));
  };
  let shared: { readonly reading: SharedReading; readonly meanings: number } | undefined;
  return (onError) => {
    const meanings = countMeanings(mapping);
    if (shared?.meanings !== meanings) {
      shared?.reading.close();
      shared = { reading: new SharedReading(open, room), meanings };
    }
    return shared.reading.read(onError);
  };
}

/**
 * How many spellings may change a line that was read before them. A field is ignored from the first
 * line that has it. Only an entry of the log keeps a field without a meaning.
 */
function countMeanings({ known }: Mapping): number {
  return [...known.values()].filter((it) => it.field !== "ignore" || it.place === "entry").length;
}

/**
 * The same sections with canonical lines.
 *
 * @throws TraceFormatError
 */
export function* mapSections(
  sections: readonly Section[],
  mapping: Mapping = openMapping(sections[0]?.header.value, readHeaderEntries(sections)),
): Work<readonly Section[]> {
  const isStated = (field: string) => [...mapping.stated].some((it) => it.field === field);
  const mapped: Section[] = [];
  const room = new Room();
  // The first section has the notices of the mapping, as they are after the latest reading.
  let shared = new Notices();
  const shareNotices = () => {
    const [first] = mapped;
    first?.notices.removeAll(shared);
    shared = new CanonicalLines(sections[0] as Section, mapping).notices;
    first?.notices.addAll(shared);
  };
  for (const section of sections) {
    const notices = new Notices().addAll(section.notices);
    // A check needs the initial states before any other line. So their error comes first.
    let invalidStart: TraceFormatError | undefined;
    const keep: OnLineError = (error) => {
      invalidStart ??= error;
    };

    const readCanonical = shareCanonical(section, mapping, room);
    const read: Section["read"] = function* (onError) {
      if (invalidStart !== undefined && onError === undefined) throw invalidStart;
      try {
        yield* readCanonical(onError);
      } finally {
        notices.addAll(section.notices);
        shareNotices();
      }
    };
    const lines = new CanonicalLines(section, mapping);
    // The first look at a file finds initial states and reads only under the format's names.
    const initial = isStated("initial") ? [] : [...lines.readAll(section.initial, keep)];
    for (const batch of isStated("initial") ? read(keep) : [])
      initial.push(
        ...(yield* receive(batch)).filter(({ value }) => fieldsOf(value).initial === true),
      );
    const mayHaveReads = section.mayHaveReads || isStated("read");
    mapped.push({
      ...section,
      header: lines.header,
      initial,
      mayHaveReads,
      notices,
      mapping,
      read,
    });
  }
  return mapped;
}
