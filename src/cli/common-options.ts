import type { Command } from "./command.ts";
import { optionsHelp, optionsIn } from "./option-table.ts";

const FIRST_SECTION = /^(?=Options\b|Examples:)/m;
/** An option as `optionsHelp` writes it, with the further lines of its text. */
const OPTION_ROW = /^ {2}--([\w-]+).*\n(?: {3}.*\n)*/gm;
/** A further line of the usage, or an example. */
const COMMAND_LINE = /^ +lockstep .*\n/gm;

/** The help of a command. Its common options are moved from their sections to a first one. */
export function putCommonFirst({ help, options }: Command, common?: readonly string[]): string {
  if (common === undefined) return help;
  return help
    .replace(OPTION_ROW, (row, name) => (common.includes(name) ? "" : row))
    .replace(FIRST_SECTION, () => `Common options:\n${optionsHelp(options, common)}\n\n`)
    .replace(/^Options:$/m, "Other options:");
}

/** The help without the other options, and without the usages and examples that have one. */
export function keepCommon(
  { name, help, options }: Command,
  common: readonly string[] = [],
): string {
  const hasOther = (line: string) =>
    [...line.matchAll(/ --([\w-]+)/g)].some(([, option = ""]) => !common.includes(option));
  const kept = help
    .replace(COMMAND_LINE, (line) => (hasOther(line) ? "" : line))
    .replace(
      /^Options:\n[\s\S]*(?=^Examples:)/m,
      () => `Options:\n${optionsHelp(options, common)}\n\n`,
    );
  return `${kept}\nAll ${optionsIn(options).length} options: lockstep ${name} --help --verbose\n`;
}
