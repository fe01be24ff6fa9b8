/** The types for a trace to check, and for locations in its files. */
import { blameEdits } from "../../../src/tla/engine/unproved.ts";
import { FormatError, type QuestionKind, TraceFormatError } from "../../../src/trace/error.ts";
import type { TraceEvent, TraceHeader, TraceVariable } from "../../../src/trace/format.ts";

/** A trace to check. It comes from one file, from several merged files, or from memory. */
export interface TraceToCheck {
  /** The name in reports: its file, its execution, or any other. It need not be unique. */
  readonly name: string;
  readonly header: TraceHeader;
  /** The events of all servers, in one order: a receipt after its send. Not empty. */
  readonly events: readonly TraceEvent[];
  /** If the events stand for calls of handlers: what each call did, in a sentence. */
  readonly summaries?: readonly string[];
  /** True if the events stand for the lines of a wire trace. */
  readonly isWire?: true;
  /** The positions of the causes of the last event, if its variables do not show them. */
  readonly causes?: readonly number[] | undefined;
  /** If the events stand for some of the calls: the server's term and role before each of them. */
  readonly before?: readonly {
    readonly currentTerm?: number | undefined;
    readonly role?: string | undefined;
  }[];
  /** The variables that each server logs, if they differ. By default, those of the header. */
  readonly loggedBy?: ReadonlyMap<string, readonly TraceVariable[]>;
}

/** The line of the header, in a trace that has nothing before it. */
export const HEADER_LINE = 1;

/** In place of a line: the error is about the whole file. */
export const WHOLE_FILE = 0;

/** Where an event is written. */
export interface FileLocation {
  readonly file: string;
  /** From 1. */
  readonly line: number;
  /** The event's sequence number in the file, if the trace has renumbered it. */
  readonly seq?: number;
}

/** A mistake of a logger that makes a correct server look wrong, and its remedy. */
export type LoggingMistake = readonly [what: string, remedy: string];

/** A trace of one file, or of the files of one execution. */
export interface LoadedTrace {
  readonly trace: TraceToCheck;
  /** Where the event at a position of the trace, from 0, is written. */
  locationOf(event: number): FileLocation;
  /**
   * A likely mistake of the logger at the event that diverges, which need not be the last. It is
   * sought only if events were split into steps. `mistakeAt` only matches a pattern: it does not
   * check that the trace would pass without the mistake.
   */
  readonly mistake?: LoggingMistake | null;
}

/** Marks the report of a `TraceOfEtcd`. As a symbol, it stays out of the JSON report. */
export const IS_OF_ETCD = Symbol("a trace of etcd's raft");

/** The key of the options that probably answer a question. It stays out of the JSON report too. */
export const ANSWER = Symbol("the likely answer");

/** A file that is not a valid trace: where the error is, what is wrong, and what to do. */
export interface MalformedTrace {
  readonly file: string;
  /** From 1. It is 0 for an error about the whole file or path. */
  readonly line: number;
  /** The path of the field in the line; empty for the line as a whole. */
  readonly field: string;
  readonly message: string;
  /** The name of the question, which `--expect` takes. docs/reference/questions.md lists them. */
  readonly cause?: string;
  readonly kind?: QuestionKind;
  /** The two parts of the message: what is wrong or missing, and what to do. */
  readonly problem?: string;
  readonly remedy?: string;
  /** The beginning of the line, as it is logged. */
  readonly logged?: string;
  /** What fails if nothing is missing. */
  readonly atStake?: string;
  /** If that rests only on a guess: the rule, and the known bug or the safe design that it fits. */
  readonly rulesAtStake?: readonly string[];
  /** The command that checks the trace again, with the likely answer if an option can give it. */
  readonly command?: string;
  /** True if `command` has no answer, so that it helps only after `remedy` is done. */
  readonly repeats?: true;
  /** True if the bug is in Lockstep, and not in the trace. */
  readonly isInternal?: true;
  /** True if the trace is valid, and has nothing to check. */
  readonly isQuiet?: true;
  /** @internal */
  readonly [IS_OF_ETCD]?: true;
  /** @internal */
  readonly [ANSWER]?: { readonly read?: readonly string[]; readonly lateStart?: true };
}

/** The error for a trace of etcd's raft that is read as one of ours. */
export class TraceOfEtcd extends TraceFormatError {}

/** The error for a trace that was understood, and has nothing to check. */
export class QuietTrace extends TraceFormatError {
  constructor(file: string, line: number, problem: string, remedy: string) {
    super(file, line, new FormatError("", problem, remedy));
  }
}

/** The error for a file that has a trace in a form which another program must undo. */
export class NeedsUnpacking extends TraceFormatError {
  /** A shell command. With the file as its last argument, it prints the trace. */
  readonly filter: string;

  constructor(
    { file, line }: FileLocation,
    parts: Record<"problem" | "remedy" | "filter", string>,
  ) {
    super(file, line, new FormatError("", parts.problem, parts.remedy));
    this.filter = parts.filter;
  }
}

/** Converts an error to a report. It is a bug in Lockstep, unless the trace or an edit caused it. */
export function malformedBy(error: unknown, name: string): MalformedTrace {
  if (error instanceof TraceFormatError) {
    const { file, line, field, message, problem, remedy, kind, cause } = error;
    return {
      file,
      line,
      field,
      message,
      problem,
      remedy,
      ...(typeof cause === "string" && { cause }),
      ...(kind && { kind }),
      ...(error instanceof QuietTrace && { isQuiet: true }),
      ...(error instanceof TraceOfEtcd && { [IS_OF_ETCD]: true }),
    };
  }

  const blame = blameEdits(error);
  if (blame !== null) return { file: name, line: 0, field: "", message: `${name}: ${blame}` };

  const cause = String(error).replaceAll("\n", " ");
  const message = `${name}: it has no verdict, because of a bug in Lockstep (${cause}). Please report it with the trace.`;
  return { file: name, line: 0, field: "", message, isInternal: true };
}

/** Throws a TraceFormatError. @param location its line is 0 for the whole file */
export function invalid(
  location: FileLocation,
  ...fault: ConstructorParameters<typeof FormatError>
): never {
  throw new TraceFormatError(location.file, location.line, new FormatError(...fault));
}

/** Runs `read`. A FormatError from it is thrown as a TraceFormatError with this file and line. */
export function atLine<Result>(file: string, line: number, read: () => Result): Result {
  try {
    return read();
  } catch (error) {
    throw error instanceof FormatError ? new TraceFormatError(file, line, error) : error;
  }
}
