/** The spellings that mean the same in every command. Each is rewritten to the command's own. */
import { type OptionTable, optionsIn } from "./option-table.ts";

/** A command that has one name of a row takes the others too. */
const SYNONYMS = [
  ["minimise", "minimize"],
  ["for", "seconds"],
  ["chaos", "faults"],
  ["list", "list-rules"],
  ["election-timeout", "election-timeout-ms"],
  ["heartbeat", "heartbeat-ms"],
];

/** The milliseconds of a unit: of a duration's part, or of an option by the name of its value. */
const UNITS: Readonly<Record<string, number>> = { ms: 1, s: 1000, m: 60_000, h: 3_600_000 };
const VALUES: Readonly<Record<string, number>> = { MS: 1, SECONDS: 1000, MINUTES: 60_000 };
const PART = /(\d+(?:\.\d+)?)(ms|s|m|h)/g;

/** The milliseconds of a text such as `90s` or `1h30m`. Undefined for any other text. */
export function parseMilliseconds(text: string): number | undefined {
  if (text === "" || text.replace(PART, "") !== "") return undefined;
  const parts = [...text.matchAll(PART)].map(
    ([, count, unit = ""]) => Number(count) * (UNITS[unit] ?? 0),
  );
  return Math.round(parts.reduce((sum, part) => sum + part));
}

/** A command line in the spellings of this table. What is not understood stays, for its parser to reject. */
export function respell(args: readonly string[], table: OptionTable): string[] {
  const options = new Map(optionsIn(table).map(({ name, value }) => [name, value]));
  const rest = [...args];
  const words: string[] = [];
  // Of several reports for standard output, only the last would be printed.
  const isOutput = (word: string) => /^--format\b|^(--report=)?[a-z]+=-$/.test(word);
  const hasOtherJson = args.includes("--json") && !args.some((word) => word.endsWith("json=-"));
  const isCrowded = hasOtherJson || args.filter(isOutput).length > 1;
  while (rest.length > 0 && rest[0] !== "--") {
    const word = rest.shift() as string;
    const [, given, joined] = /^--([a-z-]+)(?:=(.*))?$/s.exec(word) ?? [];
    if (given === undefined) {
      words.push(word);
      continue;
    }
    const names = [given, ...(SYNONYMS.find((row) => row.includes(given)) ?? [])];
    const name = names.find((each) => options.has(each)) ?? given;
    const value = joined ?? rest[0] ?? "";
    const replaced =
      isCrowded && name === "report" && value.endsWith("=-")
        ? undefined
        : respellValue(name, value, options);
    if (replaced !== undefined && joined === undefined) rest.shift();
    words.push(replaced ?? word.replace(given, name));
  }
  return [...words, ...rest];
}

/** The word that replaces an option and its value. Undefined if they stay. */
function respellValue(name: string, value: string, options: ReadonlyMap<string, string>) {
  const [unit, milliseconds] = [VALUES[options.get(name) ?? ""], parseMilliseconds(value)];
  if (unit !== undefined && milliseconds !== undefined) return `--${name}=${milliseconds / unit}`;
  if (name !== "format" && name !== "report") return undefined;
  const [, format, file = "-"] = /^([a-z]+)(?:=(.+))?$/s.exec(value) ?? [];
  if (format === undefined) return undefined;
  if (format === "junit" && options.has("junit")) return `--junit=${file}`;
  if (file !== "-") return undefined;
  // Where both exist, they differ: `--format json` prints a whole report even after an error.
  if (options.has("report")) return `--format=${format}`;
  return format === "json" ? "--json" : undefined;
}
