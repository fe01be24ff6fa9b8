import type { Command } from "./command.ts";
import { optionsHelp } from "./option-table.ts";

const FIRST_SECTION = /^(?=Options\b|Examples:)/m;
/** An option as `optionsHelp` writes it, with the further lines of its text. */
const OPTION_ROW = /^ {2}--([\w-]+).*\n(?: {3}.*\n)*/gm;

/** The help of a command. Its common options are moved from their sections to a first one. */
export function putCommonFirst({ help, options }: Command, common?: readonly string[]): string {
  if (common === undefined) return help;
  return help
    .replace(OPTION_ROW, (row, name) => (common.includes(name) ? "" : row))
    .replace(FIRST_SECTION, () => `Common options:\n${optionsHelp(options, common)}\n\n`)
    .replace(/^Options:$/m, "Other options:");
}
