/** A command declares each option once. Its parser, its help and shell completions come from that. */
import { parseArgs } from "node:util";
import type { Paragraph } from "../support/layout.ts";

/**
 * Each key is an option as the help shows it, without the dashes:
 *
 * - `strict` takes no value.
 * - `runs N` takes one. With `engine tlc|compiled`, a shell completes these values.
 * - `allow RULE...` may be repeated.
 *
 * Each value is the option's help. It is wrapped anew, so it may have line breaks.
 */
export type OptionTable = Readonly<Record<string, string>>;

/** The option `--json`, which every command has. */
export const JSON_OPTION = { json: "one JSON document on standard output" };

type NameOf<Key> = Key extends `${infer Name} ${string}` ? Name : Key;
type ValueOf<Key> = Key extends `${string}...`
  ? string[] | undefined
  : Key extends `${string} ${string}`
    ? string | undefined
    : boolean;

/** What a command line gave for the options of a table. */
export type OptionValues<Table> = { [Key in keyof Table as NameOf<Key>]: ValueOf<Key> };

/** The parsed options of a table. An option without a value has an empty `value`. */
export function optionsIn(table: OptionTable) {
  return Object.entries(table).map(([key, help]) => {
    const [name = "", value = ""] = key.split(" ");
    const repeats = value.endsWith("...");
    const text = help.replace(/\s+/g, " ") + (repeats ? "; may be repeated" : "");
    return { usage: `--${key.replace(/\.{3}$/, "")}`, name, value, repeats, help: text };
  });
}

/** Parses the options of a command, and its positional arguments. */
export function parseWords<Table extends OptionTable>(
  args: readonly string[],
  table: Table,
  { allowPositionals = true } = {},
): { values: OptionValues<Table>; positionals: string[] } {
  const entries = optionsIn(table).map(({ name, value, repeats }) => [
    name,
    value === "" ? { type: "boolean", default: false } : { type: "string", multiple: repeats },
  ]);
  const options = Object.fromEntries(entries);
  const { values, positionals } = parseArgs({ args: [...args], options, allowPositionals });
  return { values: values as OptionValues<Table>, positionals };
}

/** Like `parseWords`, for a command that takes only options. */
export function parseFlags<Table extends OptionTable>(args: readonly string[], table: Table) {
  return parseWords(args, table, { allowPositionals: false }).values;
}

/** The help of a longer option begins on the next line. */
const MAX_COLUMN = 28;

/** Which options of a table are listed. */
interface Selection {
  /** In this order. By default, all. */
  readonly only?: readonly string[] | undefined;
  /** These are listed elsewhere on the page. */
  readonly without?: readonly string[] | undefined;
}

/** The rows of `--help` for a table. */
export function optionRows(table: OptionTable, { only, without }: Selection = {}): Paragraph[] {
  const all = optionsIn(table);
  const options = only?.flatMap((name) => all.filter((it) => it.name === name)) ?? all;
  const widths = options.map(({ usage }) => `  ${usage}  `.length);
  const column = Math.max(...widths.filter((width) => width <= MAX_COLUMN));
  return options
    .filter(({ name }) => !without?.includes(name))
    .flatMap(({ usage, help }) => {
      const name = `  ${usage}  `;
      if (name.length <= column) return name.padEnd(column) + help;
      return [name.trimEnd(), " ".repeat(column) + help];
    });
}
