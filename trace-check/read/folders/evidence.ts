/**
 * Decides by its lines whether a file is a part of a trace. Its name can only make that more likely.
 *
 * A part has lines of the protocol that the traces do not have yet. A quote, a copy or a patch has
 * only lines that they have. A harness's own log has restarts, but no message and no state.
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

/**
 * - `part`: the file is read. Without a header, it gets a question.
 * - `doubt`: a pass names it in an assumption.
 * - `quote`: a note names it.
 */
export type Finding = "part" | "doubt" | "quote" | "nothing";

/** A test may quote so many new lines behind words of its own. */
const MAX_QUOTED_LINES = 1;

/**
 * What the lines of a file show about it.
 *
 * @param isRotated whether its name is that of a trace with a count or a date
 * @throws TraceFormatError
 */
export async function weighFile(
  file: string,
  traces: KnownTraces,
  { isRotated }: { readonly isRotated: boolean },
): Promise<Finding> {
  return await new Evidence(file, traces, isRotated).weigh(readAnyLines(file));
}

/** Whether a file in a zip archive is a part of the known traces. Loggers of Java rotate like this. */
export async function hasZippedPart(file: string, traces: KnownTraces): Promise<boolean> {
  let hasPart = false;
  try {
    for await (const member of listZipMembers(file)) {
      const evidence = new Evidence(file, traces, false);
      if ((await evidence.weigh(splitAnyLines(member))) === "part") hasPart = true;
      // The parts may continue the archive's own trace. A pass names the archive in an assumption.
      if (evidence.hasHeader) return false;
    }
  } catch {
    // A pass names such an archive too.
  }
  return hasPart;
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
  #isCertain = false;
  #isInDoubt = false;
  /** Messages and states that the traces do not have. */
  #newLines = 0;
  /** Lines that the traces have too. */
  #copiedLines = 0;
  /** Lines that are of no trace. */
  #otherLines = 0;
  /** Whether a new line has a prefix, and lines of the traces have one too. */
  #isFromLogger = false;
  #endsInTrace = false;

  constructor(file: string, traces: KnownTraces, isRotated: boolean) {
    this.#traces = traces;
    this.#isLog = isLogName(file);
    this.#isRotated = isRotated;
    this.#mayHavePrefix = mayHavePrefix(file);
    this.#isSetAside = isEditorsFile(file) || isZipName(file);
  }

  get hasHeader(): boolean {
    return this.#ofOwnHeader !== undefined;
  }

  /** Reads until the file is a part, whatever follows. */
  async weigh(batches: AsyncIterable<readonly (string | null)[]>): Promise<Finding> {
    for await (const lines of batches)
      for (const text of lines) {
        const trimmed = text?.trim();
        const line = trimmed ? this.#findTraceLine(trimmed) : undefined;
        if (line !== undefined) this.#addTraceLine(line, await this.#traces.has(line));
        if (this.#isCertain) return "part";
      }
    if (this.#isPartAmongText) return "part";
    if (this.#isInDoubt) return "doubt";
    return this.#copiedLines > 0 ? "quote" : "nothing";
  }

  /**
   * A page may show lines of another run, but it has more text, and text follows them. A patch has
   * a line of the trace for each line that it has replaced.
   */
  get #isPartAmongText(): boolean {
    if (this.#newLines <= Math.max(MAX_QUOTED_LINES, this.#copiedLines)) return false;
    return this.#isFromLogger || this.#endsInTrace || this.#newLines >= this.#otherLines;
  }

  /** Gives the record that could be a line of the known traces. It takes any other line itself. */
  #findTraceLine(text: string): LoggedRecord | undefined {
    // Only a log wraps the lines of a trace in records of its own.
    const records = listRecords(text, {
      isUnwrapped: this.#isLog,
      mayHaveSuffix: this.#mayHavePrefix,
    });
    const header = records.find(({ fields }) => isHeader(fields));
    if (header !== undefined) {
      this.#addHeader(header);
      return undefined;
    }
    const isNamed = (servers?: ServerNames) => records.some((it) => servers?.isNamedIn(it.fields));
    if (isNamed(this.#ofOwnHeader)) this.#isCertain = this.#isWhole;
    else if (this.#isRotated) this.#isCertain = isNamed(this.#traces.servers);
    if (this.#isCertain) return undefined;

    const line = records.find(({ fields }) => this.#traces.isLine(fields));
    this.#endsInTrace = line !== undefined;
    // etcd writes its events among its other records.
    if (line === undefined && (this.#traces.hasHeaders || records.length === 0)) this.#otherLines++;
    return line;
  }

  #addHeader({ fields, prefix }: LoggedRecord): void {
    this.#ofOwnHeader ??= new ServerNames();
    this.#ofOwnHeader.addListed(fields);
    const isFirst = this.#otherLines === 0 && (prefix === "" || this.#mayHavePrefix);
    this.#isWhole ||= !this.#isSetAside && (this.#isLog || isFirst);
  }

  #addTraceLine({ fields, prefix }: LoggedRecord, isCopy: boolean): void {
    const { hasPrefixes, hasHeaders } = this.#traces;
    const isAsInTraces = prefix === "" || hasPrefixes || !hasHeaders;
    const isOutsideText = this.#isLog || this.#otherLines === 0;
    // A harness lists its restarts. Without messages around them, they can show no bug.
    if (this.#traces.isOnlyRestart(fields)) return;
    if (isCopy) {
      this.#copiedLines++;
      // A server may repeat itself. Then its part looks like a copy.
      this.#isInDoubt ||= isAsInTraces && isOutsideText;
      return;
    }

    this.#isInDoubt = true;
    // Behind a header, the line is of the file's own trace.
    if (this.#ofOwnHeader?.isNamedIn(fields) || !this.#traces.isOfProtocol(fields)) return;
    this.#newLines++;
    this.#isFromLogger ||= prefix !== "" && hasPrefixes;
    this.#isCertain = isOutsideText && (isAsInTraces || this.#newLines > MAX_QUOTED_LINES);
  }
}
