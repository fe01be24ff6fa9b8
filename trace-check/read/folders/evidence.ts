/**
 * Decides by its lines whether a file is a part of a trace. Its name can only make that more likely.
 * The hard case is the output of a test, or a page of text, that quotes some lines.
 */
import { isZipName, listZipMembers } from "./archives.ts";
import type { KnownTraces } from "./known-traces.ts";
import { isEditorsFile, isLogName, mayHavePrefix } from "./names.ts";
import {
  isHeader,
  type LoggedRecord,
  listRecords,
  readAnyLines,
  splitAnyLines,
} from "./records.ts";
import { ServerNames } from "./trace-reader.ts";

/** Beside traces that have only JSON, a part has at most so many lines of text at its beginning. */
const MAX_BANNER_LINES = 1000;

/** A test may quote so many lines behind words of its own. */
const MAX_QUOTED_LINES = 1;

/**
 * Whether a file has lines of the known traces, or a header and lines of its own.
 *
 * @param isRotated whether its name is that of a trace with a count or a date
 * @throws TraceFormatError
 */
export async function hasEvidence(
  file: string,
  traces: KnownTraces,
  { isRotated }: { readonly isRotated: boolean },
): Promise<boolean> {
  return await isPart(readAnyLines(file), new Evidence(file, traces, isRotated));
}

/** Whether a file in a zip archive has lines of the known traces. Loggers of Java rotate like this. */
export async function hasZippedPart(file: string, traces: KnownTraces): Promise<boolean> {
  try {
    for await (const member of listZipMembers(file))
      if (await isPart(splitAnyLines(member), new Evidence(file, traces, false))) return true;
  } catch {
    // A pass then names the archive in an assumption.
  }
  return false;
}

async function isPart(batches: AsyncIterable<readonly (string | null)[]>, evidence: Evidence) {
  for await (const lines of batches) {
    for (const text of lines) {
      const trimmed = text?.trim();
      if (trimmed && evidence.isCertainAfter(trimmed)) return true;
    }
    if (evidence.isHopeless) return false;
  }
  return evidence.isMostlyTrace;
}

/** Takes the lines of one file. */
class Evidence {
  readonly #traces: KnownTraces;
  readonly #isLog: boolean;
  readonly #isRotated: boolean;
  readonly #mayHavePrefix: boolean;
  /** Whether a whole trace in this file gets only a note. */
  readonly #isSetAside: boolean;
  /** A report may quote a header. In a trace, lines of its servers follow. */
  #ofOwnHeader: ServerNames | undefined;
  /** Whether that header is where a trace has it. */
  #isWhole = false;
  /** Lines of a trace with a prefix that the traces have too, or with none. */
  #plainLines = 0;
  /** Lines of a trace behind other words. */
  #quotedLines = 0;
  #otherLines = 0;

  constructor(file: string, traces: KnownTraces, isRotated: boolean) {
    this.#traces = traces;
    this.#isLog = isLogName(file);
    this.#isRotated = isRotated;
    this.#mayHavePrefix = mayHavePrefix(file);
    this.#isSetAside = isEditorsFile(file) || isZipName(file);
  }

  /** Whether the rest of the file cannot make it a part. */
  get isHopeless(): boolean {
    if (this.#isLog || this.#traces.mayHaveText) return false;
    return this.#otherLines > this.#plainLines + this.#quotedLines + MAX_BANNER_LINES;
  }

  /** Whether a banner, or a line that the rotation has cut, is all that the file has besides. */
  get isMostlyTrace(): boolean {
    return this.#hasLines && this.#plainLines + this.#quotedLines >= this.#otherLines;
  }

  get #hasLines(): boolean {
    return this.#plainLines > 0 || this.#quotedLines > MAX_QUOTED_LINES;
  }

  /** Takes the next line. Returns whether the file is a part, whatever follows. */
  isCertainAfter(text: string): boolean {
    // Only a log wraps the lines of a trace in records of its own.
    const records = listRecords(text, { isUnwrapped: this.#isLog });
    const header = records.find(({ fields }) => isHeader(fields));
    if (header !== undefined) {
      this.#ofOwnHeader ??= new ServerNames();
      this.#ofOwnHeader.addListed(header.fields);
      this.#isWhole ||= this.#mayBeginTrace(header);
      return false;
    }
    if (records.some(({ fields }) => this.#ofOwnHeader?.isNamedIn(fields))) {
      // A whole trace that is not checked gets a note of its own.
      this.#otherLines++;
      return this.#isWhole;
    }
    if (this.#isRotated && records.some(({ fields }) => this.#traces.servers.isNamedIn(fields)))
      return true;

    const line = records.find(({ fields }) => this.#traces.isLine(fields));
    if (line !== undefined) return this.#isCertainAfterLine(line);
    // etcd writes its events among its other records.
    if (this.#traces.hasHeaders || records.length === 0) this.#otherLines++;
    return false;
  }

  #mayBeginTrace({ prefix }: LoggedRecord): boolean {
    if (this.#isSetAside) return false;
    if (this.#isLog) return true;
    const isAsInTraces = this.#traces.mayHaveText && this.#traces.prefixes.has(prefix);
    if (prefix !== "" && isAsInTraces) return true;
    return this.#otherLines === 0 && (prefix === "" || this.#mayHavePrefix);
  }

  #isCertainAfterLine({ prefix }: LoggedRecord): boolean {
    const { prefixes, mayHaveText, hasHeaders } = this.#traces;
    const isAsInTraces = prefixes.has(prefix);
    if (isAsInTraces && mayHaveText) return true;

    if (isAsInTraces || prefix === "" || !hasHeaders) this.#plainLines++;
    else this.#quotedLines++;
    return this.#hasLines && (this.#isLog || this.#otherLines === 0);
  }
}
