/** Finds the requested command, runs it, and reports its errors. */

import { readPackageFile } from "../support/environment.ts";
import { keepWhole } from "../support/keep-whole.ts";
import { layOutPage, type Paragraph, PIPE_COLUMNS } from "../support/layout.ts";
import { needsPackage, SINGLE_FILE } from "../support/single-file.ts";
import { closestName } from "../support/suggest.ts";
import { codeOf } from "../support/system-error.ts";
import { blameEdits, describeUnprovedSpec, IS_SPEC_PROVED } from "../tla/engine/unproved.ts";
import {
  badInput,
  type Command,
  type CommandIo,
  EXIT,
  type ExitCode,
  exitCodeOf,
  type ListedCommand,
  messageOf,
  textOfError,
} from "./command.ts";
import { fullHelp, shortHelp } from "./help.ts";
import { withLayout, withoutLayout } from "./io.ts";
import { NEXT } from "./next-command.ts";
import { optionsIn } from "./option-table.ts";
import { usesCompiledSpec } from "./spec-users.ts";
import { respell } from "./spellings.ts";

/**
 * Runs `lockstep ARGS`.
 * @returns the exit code. It never throws for an error of the user or the machine.
 */
export async function dispatch(
  args: readonly string[],
  commands: readonly ListedCommand[],
  streams: CommandIo,
): Promise<ExitCode> {
  const io = withLayout(streams, args);
  const { stdout, stderr } = withoutLayout(io);
  const { columns = PIPE_COLUMNS, errorColumns = PIPE_COLUMNS } = io;
  const [first, ...rest] = args;
  if (first === undefined) {
    stderr(layOutPage(overview(commands), errorColumns));
    return EXIT.badInput;
  }
  if (first === "--version" || first === "-v") {
    io.stdout(`${version()}\n`);
    return EXIT.holds;
  }
  if (first === "--help" || first === "-h") {
    stdout(layOutPage(overview(commands), columns));
    return EXIT.holds;
  }
  if (first === "help") return await dispatch([...rest, "--help"], commands, streams);
  const listed = commands.find(({ name }) => name === first);
  if (listed === undefined) return unknownCommand(first, commands, io);
  if (!isIncluded(listed)) return reportError(first, rest, needsPackage(first), io);
  const command = await listed.load();
  if (asksForHelp(rest)) {
    const isShort = listed.hasShortHelp && !rest.includes("--verbose");
    const help = (isShort ? shortHelp : fullHelp)(command, listed.common);
    stdout(layOutPage(help, columns));
    return EXIT.holds;
  }
  return await runCommand(command, respell(rest, command.options), io);
}

/** The version of the package. */
export function version(): string {
  return String(JSON.parse(readPackageFile("package.json")).version ?? "unknown");
}

function isIncluded({ name }: ListedCommand): boolean {
  return SINGLE_FILE?.commands.includes(name) ?? true;
}

function overview(commands: readonly ListedCommand[]): readonly Paragraph[] {
  const width = Math.max(...commands.map(({ name }) => name.length));
  const included = commands.filter(isIncluded);
  const groups = [...new Set(included.map(({ use }) => use))].flatMap((use) => {
    const rows = included
      .filter((each) => each.use === use)
      .map(({ name, summary }) => `  ${name.padEnd(width)}  ${summary}`);
    return [`${use ?? "Commands"}:`, ...rows, ""];
  });
  const others = commands.filter((each) => !isIncluded(each)).map(({ name }) => name);
  const elsewhere =
    others.length === 0 ? [] : ["Only the npm package has these:", `  ${others.join(", ")}`, ""];
  return [
    `lockstep: checks that a Raft implementation follows the protocol. It also has a TLA+ spec of Raft,
and an implementation to run and to embed.`,
    "",
    "Usage: lockstep COMMAND [OPTIONS]",
    "",
    ...groups,
    ...elsewhere,
    "  lockstep COMMAND --help   what a command does, its options, and examples",
    "  lockstep --version",
    "",
    `With --json, standard output is one JSON document; progress goes to standard error. NO_COLOR turns
colors off. LOCKSTEP_COLUMNS sets the width of the text; with 0, no line is broken. Commands create
the missing folders of the files that they write. A duration may have units: 500ms, 90s or 1h30m.`,
    "",
    `Exit codes: 0 yes, everything holds or is done; 1 no, something that was checked or expected does
not hold; 2 bad usage or input; 3 the machine lacks something.`,
  ];
}

function asksForHelp(args: readonly string[]): boolean {
  const end = args.indexOf("--");
  return args.slice(0, end < 0 ? args.length : end).some((arg) => arg === "--help" || arg === "-h");
}

function unknownCommand(name: string, commands: readonly ListedCommand[], io: CommandIo): ExitCode {
  const known = commands.map((command) => command.name);
  const closest = closestName(name, known);
  const what = name.startsWith("-") ? `option ${name} before a command` : `command ${name}`;
  const suggestion =
    closest === null
      ? `Commands are: ${known.join(", ")}.`
      : `Did you mean \`lockstep ${closest}\`?`;
  io.stderr(`lockstep: there is no ${what}. ${suggestion} See lockstep --help.\n`);
  return EXIT.badInput;
}

async function runCommand(
  command: Command,
  args: readonly string[],
  io: CommandIo,
): Promise<ExitCode> {
  const joined = withNegativeNumbers(args);
  try {
    if (usesCompiledSpec(command.name))
      for (const line of describeUnprovedSpec()) io.stderr(`${line}\n`);
    warnOfDashAsPath(command, joined, io);
    const exitCode = await command.run(joined, io);
    if (exitCode === EXIT.holds && !IS_SPEC_PROVED && usesCompiledSpec(command.name))
      io.stderr(NEXT.accept);
    return exitCode;
  } catch (error) {
    const blame = blameEdits(error);
    if (blame !== null) return reportError(command.name, args, badInput(blame), io);

    const isUsage = codeOf(error).startsWith("ERR_PARSE_ARGS");
    const fault = isUsage
      ? badInput(usageMessage(command, joined, (error as Error).message))
      : error;
    return reportError(command.name, args, fault, io);
  }
}

/** The user may have meant a standard stream. */
function warnOfDashAsPath(command: Command, args: readonly string[], io: CommandIo): void {
  const words = args.slice(0, [...args, "--"].indexOf("--"));
  for (const key of Object.keys(command.options)) {
    const [, name] = /^(\S+) (FORMAT=FILE|FILE|DIR|FOLDER)\b/.exec(key) ?? [];
    const dash = new RegExp(`^--${name}=([a-z]+=)?-$`);
    const isDash = (word: string, at: number) =>
      dash.test(word) || dash.test(`${word}=${words[at + 1]}`);
    // `respell` has already replaced a `--report` for which standard output is free.
    if (name && words.some(isDash) && !command.streamOptions?.includes(name))
      io.stderr(`warning: --${name} cannot use a standard stream here, so - means the path ./-\n`);
  }
}

function reportError(
  name: string,
  args: readonly string[],
  error: unknown,
  io: CommandIo,
): ExitCode {
  const [message, exitCode] = [messageOf(error), exitCodeOf(error)];
  if (args.includes("--json")) io.stdout(`${JSON.stringify({ error: message, exitCode })}\n`);
  io.stderr(`lockstep ${name}: ${textOfError(error)}\n`);
  return exitCode;
}

/**
 * Rewrites `--seed -1` as `--seed=-1`. No option is a number, so this is safe. The command can then
 * say which values it expects, where util.parseArgs would only call the argument ambiguous.
 */
function withNegativeNumbers(args: readonly string[]): readonly string[] {
  const joined: string[] = [];
  let isAfterDashes = false;
  for (const arg of args) {
    const before = joined.at(-1) ?? "";
    isAfterDashes ||= arg === "--";
    const isItsValue = !isAfterDashes && /^-\d/.test(arg) && /^--[a-z][a-z-]*$/.test(before);
    if (isItsValue) joined[joined.length - 1] = `${before}=${arg}`;
    else joined.push(arg);
  }
  return joined;
}

/**
 * Advice for a value that was misread, because it has blanks or begins with a dash.
 */
function valueHint(
  command: Command,
  args: readonly string[],
  name: string,
  message: string,
): string {
  if (message.startsWith("Unexpected argument")) return " Put a value with blanks in quotes.";
  const found = args.find((arg) => arg.startsWith(name)) ?? "";
  // The messages are those of util.parseArgs. The first is for `--flag=value`, where the flag takes
  // no value. The second is for an unknown option of a command that has positional arguments.
  const isJoined = message.includes("does not take an argument");
  const value = isJoined ? found.slice(name.length + 1) : found;
  const isValue = isJoined || message.includes("To specify a positional");
  // `--name` is probably a misspelled option, unless the command takes any text as a value.
  const isName = value.startsWith("--") && !command.takesAnyText;
  if (!isValue || isName || !value.startsWith("-")) return "";
  return ` A value that begins with a dash goes to the end, after --, as in: -- ${value}.`;
}

/** The message of util.parseArgs in one line, with the option or value that was probably meant. */
function usageMessage(command: Command, args: readonly string[], message: string): string {
  // The patterns here match Node's wording, such as "Option '--out' argument is ambiguous" and
  // "Unknown option '--otu'. To specify a positional argument ...".
  const [, ambiguous] = /^Option '(?:-\w, )?(--[^' ]+).*argument is ambiguous/.exec(message) ?? [];
  if (ambiguous !== undefined) {
    return (
      `${ambiguous} needs a value: write ` +
      `${ambiguous}=VALUE if the value begins with a dash. See lockstep ${command.name} --help.`
    );
  }
  const name = /'(-[^' ]+)/.exec(message)?.[1] ?? "";
  const options = [...optionsIn(command.options).map(({ name }) => `--${name}`), "--help"];
  if (["--format", "--report"].includes(name) && !options.includes(name))
    return `${name}: this command has no such report. Use --json, or see lockstep ${command.name} --help.`;
  if (command.name === "model" && name === "--forget")
    return `--forget: a model does that by its name, as in ${keepWhole("lockstep model ForgetVoteIsFree")}.`;
  // If the option exists, the mistake is in its value, and no other option is suggested.
  const closest = options.includes(name) ? null : closestName(name, options);
  const suggestion =
    closest === null ? valueHint(command, args, name, message) : ` Did you mean ${closest}?`;
  const [sentence] = message.split(/\. To specify|\n/);
  return `${sentence?.replace(/\.$/, "")}.${suggestion} See lockstep ${command.name} --help.`;
}
