import { countKeys, duplicateKey } from "./duplicate-keys.ts";
import { FormatError, TraceFormatError, WHOLE_VALUE } from "./error.ts";
import { checkEvent } from "./event.ts";
import type { TraceEvent, TraceHeader } from "./format.ts";
import { checkHeader } from "./header.ts";
import { LineSplitter } from "./lines.ts";
import type { KeyCount } from "./shape.ts";
import { type TraceForm, traceForm } from "./trace-form.ts";

/** Events on consecutive lines: `events[i]` is on line `firstLine + i`. */
export interface EventBatch {
  readonly firstLine: number;
  readonly events: readonly TraceEvent[];
}

/**
 * Reads a trace from chunks of bytes as they come. Every error is a TraceFormatError. After one, do
 * not use the parser again.
 */
export class TraceParser {
  readonly #file: string;
  readonly #splitter: LineSplitter;
  readonly #headerKeys: KeyCount = { keys: 0 };
  #line = 0;
  #header: TraceHeader | null = null;
  #form: TraceForm | null = null;
  #events: TraceEvent[] = [];
  #firstLine = 2;

  constructor(file: string) {
    this.#file = file;
    this.#splitter = new LineSplitter((line, isWhole) => this.#takeLine(line, isWhole));
  }

  /** The header. Throws a TraceFormatError while it has not been read. */
  get header(): TraceHeader {
    if (this.#header === null) throw this.#error(1, emptyFile());
    return this.#header;
  }

  /** Takes the next bytes, and returns the events that they complete. */
  push(chunk: Uint8Array): EventBatch {
    try {
      this.#splitter.push(chunk);
    } catch (error) {
      throw this.#located(error);
    }
    return this.#takeBatch();
  }

  /** Ends the trace. Returns the remaining events, or throws if something is missing. */
  end(): EventBatch {
    try {
      this.#splitter.end();
    } catch (error) {
      throw this.#located(error);
    }
    const { server } = this.header;
    // The file of a single server may have no events, because that server may never have taken a
    // step.
    if (this.#line === 1 && server === undefined) throw this.#error(1, noEvents());
    return this.#takeBatch();
  }

  #takeBatch(): EventBatch {
    const batch = { firstLine: this.#firstLine, events: this.#events };
    this.#firstLine += this.#events.length;
    this.#events = [];
    return batch;
  }

  #takeLine(line: string, isWhole: boolean): void {
    this.#line++;
    try {
      const value = parseLine(line, isWhole);
      if (this.#form === null) this.#takeHeader(value, line);
      else this.#takeEvent(value, line, this.#form);
    } catch (error) {
      throw error instanceof FormatError ? this.#error(this.#line, error) : error;
    }
  }

  #takeHeader(value: unknown, line: string): void {
    const header = checkHeader(value, this.#headerKeys);
    checkDuplicates(line, this.#headerKeys.keys);
    this.#header = header;
    this.#form = traceForm(header);
  }

  #takeEvent(value: unknown, line: string, form: TraceForm): void {
    form.keys = 0;
    const event = checkEvent(value, form);
    checkDuplicates(line, form.keys);
    this.#events.push(event);
  }

  /**
   * Gives a fault its line. `#takeLine` does so itself. Any other fault is the splitter's, on the
   * line after the last that was taken.
   */
  #located(error: unknown): unknown {
    return error instanceof FormatError ? this.#error(this.#line + 1, error) : error;
  }

  #error(line: number, fault: FormatError): TraceFormatError {
    return new TraceFormatError(this.#file, line, fault);
  }
}

/** Parses one line. Throws a FormatError that says why it is not JSON. */
export function parseLine(line: string, isWhole: boolean): unknown {
  try {
    return JSON.parse(line);
  } catch (error) {
    throw notJson(line, isWhole, error);
  }
}

/** The error for a line that is not JSON. `error` is the parser's own. */
function notJson(line: string, isWhole: boolean, error: unknown): FormatError {
  if (line.startsWith("\ufeff")) {
    return new FormatError(
      WHOLE_VALUE,
      "the file begins with a byte order mark",
      "Write UTF-8 without a byte order mark",
    );
  }
  if (line.trim() === "") {
    return new FormatError(
      WHOLE_VALUE,
      "the line is empty",
      "Write one JSON object a line, and no empty lines",
    );
  }
  if (!isWhole) {
    return new FormatError(
      WHOLE_VALUE,
      "the last line is cut off",
      "Its writer was stopped in the middle: remove the line, or write whole lines and a newline at once",
    );
  }
  const what = error instanceof Error ? `: ${error.message.slice(0, 120)}` : "";
  return new FormatError(
    WHOLE_VALUE,
    `the line is not JSON${what}`,
    "Write one JSON object a line",
  );
}

/**
 * Throws a FormatError if an object in the line has the same key twice.
 *
 * @param keys how many keys the parsed value has. If the line has as many, the slow search is
 * skipped.
 */
export function checkDuplicates(line: string, keys: number): void {
  if (countKeys(line) === keys) return;
  const key = duplicateKey(line);
  if (key !== null) throw new FormatError(key, "the field is there twice", "Write each field once");
}

/** The error for a file without a header. */
export function emptyFile(): FormatError {
  return new FormatError(
    WHOLE_VALUE,
    "the file is empty",
    "A trace is a header line and a line an event",
  );
}

/** The error for a file with only a header. */
export function noEvents(): FormatError {
  return new FormatError(
    WHOLE_VALUE,
    "the trace has a header and no events",
    "Log a line for every step of every server: a trace without events shows nothing",
  );
}
