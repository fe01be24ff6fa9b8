/** The shape of one command of `lockstep`. */

import { EncodingError } from "../support/encodings.ts";
import { EnvironmentError } from "../support/environment-error.ts";
import { attachMarks, markedMessageOf, withoutMarks } from "../support/keep-whole.ts";
import { remedyOf } from "../support/system-error.ts";
import type { Help } from "./help.ts";
import type { OptionTable } from "./option-table.ts";

/** Exit codes of every command. */
export const EXIT = {
  /** Everything that was checked holds, or what was asked for is done. */
  holds: 0,
  /** No: something that was checked or expected does not hold. */
  violated: 1,
  /** A wrong flag, a malformed file. */
  badInput: 2,
  /** No answer: the machine lacks Java, the network, a tool, or time and memory. */
  environment: 3,
} as const;
export type ExitCode = (typeof EXIT)[keyof typeof EXIT];

/** Where a command writes and what it may read of its surroundings. */
export interface CommandIo {
  /** Results: text with one paragraph on a line, or the one document of `--json`. */
  stdout(text: string): void;
  /** The two streams without the layout, for other documents than JSON. `dispatch` adds them. */
  readonly unbroken?: Pick<CommandIo, "stdout" | "stderr">;
  /** The widths to which `dispatch` lays out the two streams. Without them, no line is broken. */
  readonly columns?: number;
  readonly errorColumns?: number;
  /**
   * Standard output for stored values, and for our own commands to a CI runner. `dispatch` adds it,
   * and escapes what a runner would obey in the other two streams.
   */
  readonly verbatim?: (text: string) => void;
  /** Progress and errors. */
  stderr(text: string): void;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Whether to colour: a terminal, and NO_COLOR not set. */
  readonly color: boolean;
  /** Whether standard output is a terminal. By default, as `color`. */
  readonly isTerminal?: boolean;
}

/** What a shell offers, besides the values that the table of options spells out. */
export interface Choices {
  /** The values of an option, by its name. */
  readonly options?: Readonly<Record<string, readonly string[]>>;
  /** The words that are not options. Where none of these fits, the shell offers paths. */
  readonly words?: readonly {
    readonly choices: readonly string[];
    /** The first word, if these are for the second one. */
    readonly after?: string;
    /** Whether they are for all later words too. */
    readonly repeats?: boolean;
    readonly orPath?: boolean;
  }[];
}

export interface Command {
  readonly name: string;
  readonly help: Help;
  readonly options: OptionTable;
  /** The options that name a file, and take `-` for standard output. */
  readonly streamOptions?: readonly string[];
  /** Whether an argument may be any text, also one that looks like an option. */
  readonly takesAnyText?: true;
  /** Only `lockstep completions` calls it, so it may read files. */
  choices?(): Choices;
  /** Throws a CommandError for bad usage or input, or if the machine lacks something. */
  run(args: readonly string[], io: CommandIo): Promise<ExitCode>;
}

/** A command that is not loaded yet: its line in `lockstep --help`, and how to load it. */
export interface ListedCommand {
  readonly name: string;
  /** One line for `lockstep --help`. */
  readonly summary: string;
  /** Its heading there. */
  readonly use?: string;
  /** The options that its help shows first. */
  readonly common?: readonly string[];
  /** Whether its help has only those, unless `--verbose` is given too. */
  readonly hasShortHelp?: true;
  load(): Promise<Command>;
}

/** An error whose message is for the user: what is wrong, where, and what to do. */
export class CommandError extends Error {
  readonly exitCode: ExitCode;

  constructor(exitCode: ExitCode, message: string) {
    super(withoutMarks(message));
    attachMarks(this, message);
    this.name = "CommandError";
    this.exitCode = exitCode;
  }
}

/** The message for a user. An unexpected error is reported as a bug in Lockstep. */
export function messageOf(error: unknown): string {
  if (error instanceof CommandError || error instanceof EnvironmentError) return error.message;
  if (error instanceof EncodingError) return error.message;
  if (!(error instanceof Error)) return String(error);
  // Node's errors of the operating system have these two fields. They are not bugs.
  if ("syscall" in error && "code" in error) {
    const remedy = remedyOf(error);
    return remedy === "" ? `${error.message}.` : `${error.message}: ${remedy}.`;
  }
  return `${error.name}: ${error.message}\nThis is a bug in lockstep: please report it with the command.`;
}

/** The same with its marks, to be laid out. */
export function textOfError(error: unknown): string {
  const isForUser = error instanceof CommandError || error instanceof EnvironmentError;
  return isForUser ? markedMessageOf(error) : messageOf(error);
}

/** The exit code of a command that an error has stopped. */
export function exitCodeOf(error: unknown): ExitCode {
  if (error instanceof EncodingError) return EXIT.badInput;
  return error instanceof CommandError ? error.exitCode : EXIT.environment;
}

/** "undecided": nothing is violated, but a history is too large to check. */
export type RunVerdict = "holds" | "violated" | "undecided";

/** The verdict on a run, given the histories that were too large to check. */
export function runVerdict(isFaultless: boolean, undecided: readonly unknown[]): RunVerdict {
  if (!isFaultless) return "violated";
  return undecided.length === 0 ? "holds" : "undecided";
}

/** An undecided run is not a violation, but must not pass either. */
export function exitCodeOfVerdict(verdict: RunVerdict): ExitCode {
  return verdict === "undecided" ? EXIT.environment : EXIT[verdict];
}

/** Bad usage or bad input, with its message for the user. */
export function badInput(message: string): CommandError {
  return new CommandError(EXIT.badInput, message);
}
