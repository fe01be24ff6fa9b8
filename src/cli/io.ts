/** What a command sees of the process that it runs in. */

import { styleText } from "node:util";
import type { Environment } from "../support/environment.ts";
import { createMarker, replaceMarks, withoutMarks } from "../support/keep-whole.ts";
import { chooseColumns, layOut } from "../support/layout.ts";
import { withoutRunnerCommands } from "../support/runner-commands.ts";
import { IS_SPEC_PROVED, SPEC_IS_UNPROVED } from "../tla/engine/unproved.ts";
import { type CommandIo, EXIT, type RunVerdict } from "./command.ts";

/**
 * The process's own streams. A closed pipe (`lockstep … | head`) is not an error. The command runs
 * to its end, because its exit code gives the verdict, and a server needs no reader of its log. A
 * full disk ends the command, because its result cannot be written.
 */
export function processIo(): CommandIo {
  return {
    stdout: writerTo(process.stdout),
    stderr: writerTo(process.stderr),
    env: process.env,
    columns: chooseColumns(process.env.LOCKSTEP_COLUMNS, process.stdout.columns),
    errorColumns: chooseColumns(process.env.LOCKSTEP_COLUMNS, process.stderr.columns),
    color: mayColor(process.env, process.stdout.isTTY === true),
    isTerminal: process.stdout.isTTY === true,
  };
}

/** The streams that a command gets. They lay out all text but JSON, and break none of its arguments. */
export function withLayout(streams: CommandIo, args: readonly string[]): CommandIo {
  const markNames = createMarker(listUsersNames(args, streams.env));
  // Output may quote a trace or an adapter, and a CI runner must not obey such text. A new line
  // could begin with it, so this comes after the layout.
  const unbroken = {
    stdout: (text: string) => streams.stdout(withoutRunnerCommands(withoutMarks(text))),
    stderr: (text: string) => streams.stderr(withoutRunnerCommands(withoutMarks(text))),
  };
  const toLines = (text: string, columns = Number.POSITIVE_INFINITY) =>
    isJson(text) ? text : layOut(markNames(text), columns);
  return {
    ...streams,
    stdout: (text) => unbroken.stdout(toLines(text, streams.columns)),
    stderr: (text) => unbroken.stderr(toLines(text, streams.errorColumns)),
    unbroken,
    verbatim: streams.stdout,
  };
}

/** A report may name an argument, or a file below the current folder or the user's home. */
function listUsersNames(args: readonly string[], env: Environment): readonly string[] {
  const values = args.map((it) => it.replace(/^(--[\w-]+=)?([a-z]+=)?(\.[/\\])?|[/\\]$/g, ""));
  return [...values, env.PWD ?? "", env.HOME ?? "", env.USERPROFILE ?? ""];
}

/** The streams for a document, such as source code or XML. */
export function withoutLayout(io: CommandIo): Pick<CommandIo, "stdout" | "stderr"> {
  return io.unbroken ?? io;
}

/** Each document, and each line of a server's log, is written at once. */
function isJson(text: string): boolean {
  return /^[{[]/.test(text) && /[}\]]/.test(text.trimEnd().slice(-1));
}

function writerTo(stream: NodeJS.WriteStream): (text: string) => void {
  let hasReader = true;
  stream.on("error", (error: NodeJS.ErrnoException) => {
    // A terminal that was closed gives EIO. It also sends SIGHUP, which decides how the command ends.
    const hasLostReader = error.code === "EPIPE" || (error.code === "EIO" && stream.isTTY);
    if (!hasLostReader) fail(error);
    hasReader = false;
  });
  return (text) => {
    if (!hasReader) return;
    try {
      stream.write(text);
    } catch (error) {
      // A write to a file or a device throws, and emits no event.
      fail(error);
    }
  };
}

function fail(error: unknown): never {
  const reason = error instanceof Error ? error.message : String(error);
  try {
    process.stderr.write(`lockstep: the output cannot be written (${reason}): make room\n`);
  } finally {
    process.exit(EXIT.environment);
  }
}

/**
 * A non-empty NO_COLOR turns colours off, and FORCE_COLOR turns them on. Otherwise a terminal gets
 * them.
 */
export function mayColor(env: Environment, isTerminal: boolean): boolean {
  if (env.NO_COLOR !== undefined && env.NO_COLOR !== "") return false;
  if (env.FORCE_COLOR !== undefined && env.FORCE_COLOR !== "0") return true;
  return isTerminal && env.TERM !== "dumb";
}

export type Style = "bold" | "dim" | "green" | "red" | "yellow";

/** The text in a style, if the command may use colours. */
export function styled(io: CommandIo, style: Style, text: string): string {
  return io.color ? styleText(style, text, { validateStream: false }) : text;
}

/** A tick or a cross. */
export function mark(io: CommandIo, isGood: boolean): string {
  return isGood ? styled(io, "green", "✓") : styled(io, "red", "✗");
}

/** What follows the conclusion of a pass. It is empty if the spec is proved. */
export const RESERVATION = IS_SPEC_PROVED ? "" : `, but ${SPEC_IS_UNPROVED}`;

const PASSED = { style: "green", word: "PASSED", meaning: "everything holds" } as const;
const UNCERTIFIED = {
  style: "yellow",
  word: "UNCERTIFIED",
  meaning: `nothing failed${RESERVATION}`,
} as const;

const VERDICTS = {
  holds: IS_SPEC_PROVED ? PASSED : UNCERTIFIED,
  violated: { style: "red", word: "FAILED", meaning: "see above" },
  undecided: {
    style: "yellow",
    word: "UNDECIDED",
    meaning: "nothing wrong was found, but some histories are too large to check",
  },
} as const;

/** A verdict in one word. */
export function verdictWord(io: CommandIo, verdict: RunVerdict): string {
  return styled(io, VERDICTS[verdict].style, VERDICTS[verdict].word);
}

/** A verdict as the sentence that ends a summary. */
export function verdictSentence(io: CommandIo, verdict: RunVerdict): string {
  const { style, word, meaning } = VERDICTS[verdict];
  return styled(io, style, `${word}: ${meaning}.`);
}

/** The one document of `--json`. */
export function jsonText(document: unknown): string {
  return `${JSON.stringify(document, replaceMarks, 2)}\n`;
}
