import type { Command } from "./command.ts";
import { optionsHelp } from "./option-table.ts";

const USAGE = /^Usage: .*(\n .*)*/m;
/** An option as `optionsHelp` writes it, with the further lines of its text. */
const OPTION_ROW = /^ {2}--([\w-]+).*\n(?: {3}.*\n)*/gm;

/** The help of a command. Its common options are moved from their sections to follow the usage. */
export function putCommonFirst({ help, options }: Command, common?: readonly string[]): string {
  if (common === undefined) return help;
  return help
    .replace(OPTION_ROW, (row, name) => (common.includes(name) ? "" : row))
    .replace(/^Options:$/m, "Other options:")
    .replace(USAGE, (usage) => `${usage}\n\nCommon options:\n${optionsHelp(options, common)}`);
}
