/** The help of a command is data. Here it becomes a page: the whole one, or the short one. */
import { keepWhole } from "../support/keep-whole.ts";
import type { Paragraph } from "../support/layout.ts";
import { type OptionTable, optionRows, optionsIn } from "./option-table.ts";

/** The parts of a page, in their order. */
export interface Help {
  /** What the command does. */
  readonly summary: readonly Paragraph[];
  readonly usages: readonly string[];
  /** What the words of the usages mean. */
  readonly operands?: readonly Paragraph[];
  readonly sections?: readonly OptionSection[];
  /** More about the options. */
  readonly details?: readonly Paragraph[];
  /** At least two. */
  readonly examples: readonly Example[];
  /** They stand directly below the examples, unless the first is empty. */
  readonly remarks?: readonly Paragraph[];
  readonly exitCodes: Paragraph;
}

/** Options under one heading. */
export interface OptionSection {
  /** Only the main section has none. */
  readonly heading?: Paragraph;
  readonly table: OptionTable;
  /** The options of the table that it lists. By default, all. */
  readonly only?: readonly string[];
}

/** A command line, which may continue after a backslash, or one with its purpose. */
export type Example = string | { readonly command: string; readonly purpose: string };

/** What a page is made from. */
interface Subject {
  readonly name: string;
  readonly help: Help;
  readonly options: OptionTable;
}

/** The whole page. The common options are moved from their sections to a first one. */
export function fullHelp({ help, options }: Subject, common?: readonly string[]): Paragraph[] {
  const mainHeading = common === undefined ? "Options:" : "Other options:";
  const sections = (help.sections ?? []).map(({ heading = mainHeading, table, only }) => [
    heading,
    ...optionRows(table, { only, without: common }),
  ]);
  if (common !== undefined)
    sections.unshift(["Common options:", ...optionRows(options, { only: common })]);
  return writePage(
    help,
    sections.filter(([, firstRow]) => firstRow !== undefined),
  );
}

/** The page without the other options, and without the usages and examples that have one. */
export function shortHelp(
  { name, help, options }: Subject,
  common: readonly string[] = [],
): Paragraph[] {
  const isCommon = (example: Example) => optionsUsedBy(example).every((it) => common.includes(it));
  const kept = {
    ...help,
    usages: help.usages.filter(isCommon),
    examples: help.examples.filter(isCommon),
  };
  return [
    ...writePage(kept, [["Options:", ...optionRows(options, { only: common })]]),
    "",
    `All ${optionsIn(options).length} options: lockstep ${name} --help --verbose`,
  ];
}

/** The names of the options in a command line. */
export function optionsUsedBy(example: Example): readonly string[] {
  return [...commandOf(example).matchAll(/ --([a-z][\w-]*)/g)].map(([, name = ""]) => name);
}

/** The command line of an example. */
export function commandOf(example: Example): string {
  return typeof example === "string" ? example : example.command;
}

function writePage(help: Help, sections: readonly (readonly Paragraph[])[]): Paragraph[] {
  const blocks = [
    help.summary,
    help.usages.map((usage, position) => (position === 0 ? "Usage:" : "").padEnd(7) + usage),
    help.operands,
    ...sections,
    help.details,
    ["Examples:", ...exampleRows(help.examples), ...(help.remarks ?? [])],
    [`Exit codes: ${help.exitCodes}`],
  ];
  return blocks.flatMap((block) => (block === undefined ? [] : ["", ...block])).slice(1);
}

function exampleRows(examples: readonly Example[]): readonly Paragraph[] {
  const explained = examples.filter((example) => typeof example !== "string");
  const width = Math.max(...explained.map(({ command }) => command.length));
  return examples.flatMap((example) =>
    typeof example === "string"
      ? example.split("\n").map((line, at) => `${at === 0 ? "  " : "    "}${keepWhole(line)}`)
      : `  ${keepWhole(example.command).padEnd(width)}      ${example.purpose}`,
  );
}
