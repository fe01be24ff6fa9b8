/** In place of a field: the fault is in the value that is being checked, and not in a part of it. */
export const WHOLE_VALUE = "";

/** What answers a question. Code tells questions apart by this, and never by their sentences. */
export type QuestionKind =
  /** A name is guessed or unknown. `--write-mapping` deals with it. */
  | "names"
  /** The user must add or correct a setting of the mapping. */
  | "mapping"
  /** The cluster may have run before the first line. */
  | "lateStart";

/** A value has the wrong format. The error says which field, what is wrong, and what to do. */
export class FormatError extends Error {
  /** The path of the field within the line, such as `sent[0].entries[2].term`; empty for the line. */
  readonly field: string;
  readonly problem: string;
  readonly remedy: string;
  readonly kind: QuestionKind | undefined;

  constructor(field: string, problem: string, remedy: string, kind?: QuestionKind) {
    super(field === "" ? problem : `${field}: ${problem}`);
    this.name = "FormatError";
    this.field = field;
    this.problem = problem;
    this.remedy = remedy;
    this.kind = kind;
  }

  /** The same error, seen from the object that holds the field. */
  inside(parent: string): FormatError {
    const isSuffix = this.field === "" || this.field.startsWith("[");
    const field = isSuffix ? parent + this.field : `${parent}.${this.field}`;
    return new FormatError(field, this.problem, this.remedy, this.kind);
  }
}

/** A trace is malformed: the file, the line and the field, what is wrong, and what to do. */
export class TraceFormatError extends Error {
  readonly file: string;
  /** From 1; 0 if the file as a whole cannot be read. */
  readonly line: number;
  /** The path of the field within the line; empty for the line as a whole. */
  readonly field: string;
  readonly problem: string;
  readonly remedy: string;
  readonly kind: QuestionKind | undefined;

  constructor(file: string, line: number, fault: FormatError) {
    const location = line === 0 ? file : `${file}:${line}`;
    super(`${location}: ${fault.message}. ${fault.remedy}`);
    this.name = "TraceFormatError";
    this.file = file;
    this.line = line;
    this.field = fault.field;
    this.problem = fault.problem;
    this.remedy = fault.remedy;
    this.kind = fault.kind;
  }
}
