import { FormatError, TraceFormatError, WHOLE_VALUE } from "./error.ts";
import { checkEvent } from "./event.ts";
import type { TraceHeader } from "./format.ts";
import { checkHeader } from "./header.ts";
import { LineSplitter } from "./lines.ts";
import { WarningCollector } from "./lint-collector.ts";
import type { LintWarning } from "./lint-warning.ts";
import { checkDuplicates, parseLine } from "./parser.ts";
import { chunksOf, nameOf, type TraceSource } from "./reader.ts";
import { recoverAfter, type TraceForm, traceForm } from "./trace-form.ts";

/** Something that is wrong with a trace (an error), or probably wrong (a warning). */
export interface LintFinding {
  readonly severity: "error" | "warning";
  /** The kind of finding: `malformed`, or the name of a warning. */
  readonly rule: "malformed" | LintWarning["rule"];
  readonly file: string;
  /** The first line of the finding, from 1; 0 if it is about the whole file. */
  readonly line: number;
  /** The field in the line; empty if it is about several. */
  readonly field: string;
  readonly problem: string;
  readonly remedy: string;
  /** The number of lines with this finding. Errors are reported one by one. */
  readonly count: number;
}

/** What `lintTrace` found in one file. */
export interface LintReport {
  readonly file: string;
  /** The number of well-formed events. */
  readonly events: number;
  /** Errors in the order of their lines, at most `mostErrors`, then warnings. */
  readonly findings: readonly LintFinding[];
  /** The number of all errors. */
  readonly errors: number;
}

/** More errors than this usually have one cause, which the first ones show. */
export const MAX_ERRORS = 20;

/**
 * Checks only the form of a trace, not whether its steps are allowed. It reports malformed lines,
 * and probable mistakes of the logger. It never throws because of the contents.
 */
export async function lintTrace(
  source: TraceSource,
  file = nameOf(source),
  mostErrors = MAX_ERRORS,
): Promise<LintReport> {
  const linter = new Linter(file, mostErrors);
  const splitter = new LineSplitter((line, isWhole) => linter.takeLine(line, isWhole));
  try {
    for await (const chunk of chunksOf(source)) splitter.push(chunk);
    splitter.end();
    linter.end();
  } catch (error) {
    linter.stopAt(error);
  }
  return linter.report();
}

/** A fault as a finding. */
export function errorIn(
  file: string,
  line: number,
  fault: FormatError | TraceFormatError,
): LintFinding {
  const { field, problem, remedy } = fault;
  return { severity: "error", rule: "malformed", file, line, field, problem, remedy, count: 1 };
}

/** Converts warnings to findings. */
export function warningsIn(file: string, found: readonly LintWarning[]): readonly LintFinding[] {
  return found.map((warning) => ({ severity: "warning", file, field: "", ...warning }));
}

class Linter {
  readonly #file: string;
  readonly #maxErrors: number;
  readonly #findings: LintFinding[] = [];
  #errors = 0;
  #line = 0;
  #events = 0;
  #form: TraceForm | null = null;
  #warnings: WarningCollector | null = null;
  #header: TraceHeader | null = null;

  constructor(file: string, mostErrors: number) {
    this.#file = file;
    this.#maxErrors = mostErrors;
  }

  end(): void {
    if (this.#line === 0) {
      this.#fault(
        1,
        new FormatError(WHOLE_VALUE, "the file is empty", "Write a header and events"),
      );
    }
    // The file of a single server may have no events, because that server may never have taken a
    // step.
    if (this.#line === 1 && this.#header !== null && this.#header.server === undefined) {
      this.#fault(
        1,
        new FormatError(WHOLE_VALUE, "the trace has no events", "Log a line for every step"),
      );
    }
  }

  /** Ends the linting at input that cannot be read or split into lines. */
  stopAt(error: unknown): void {
    if (error instanceof FormatError) this.#fault(this.#line + 1, error);
    else if (error instanceof TraceFormatError) this.#fault(error.line, error);
    else throw error;
  }

  report(): LintReport {
    const findings = [...this.#findings, ...warningsIn(this.#file, this.#warnings?.found() ?? [])];
    return { file: this.#file, events: this.#events, findings, errors: this.#errors };
  }

  takeLine(line: string, isWhole: boolean): void {
    this.#line++;
    try {
      const value = parseLine(line, isWhole);
      // After a malformed header there is no form, so the other lines are only checked to be JSON.
      if (this.#line === 1) this.#takeHeader(value, line);
      else if (this.#form !== null) this.#takeEvent(value, line, this.#form);
    } catch (error) {
      if (!(error instanceof FormatError)) throw error;
      this.#fault(this.#line, error);
    }
  }

  #takeHeader(value: unknown, line: string): void {
    const keys = { keys: 0 };
    const header = checkHeader(value, keys);
    checkDuplicates(line, keys.keys);
    this.#header = header;
    this.#form = traceForm(header);
    this.#warnings = new WarningCollector(header);
  }

  #takeEvent(value: unknown, line: string, form: TraceForm): void {
    form.keys = 0;
    try {
      const event = checkEvent(value, form);
      checkDuplicates(line, form.keys);
      this.#events++;
      this.#warnings?.take(event, this.#line);
    } catch (error) {
      recoverAfter(value, form);
      throw error;
    }
  }

  #fault(line: number, fault: FormatError | TraceFormatError): void {
    this.#errors++;
    if (this.#errors <= this.#maxErrors) this.#findings.push(errorIn(this.#file, line, fault));
  }
}
