/** Validates the values of options. */
import { badInput } from "./command.ts";
import { parseMilliseconds } from "./spellings.ts";

/**
 * The whole number that an option gives, if any.
 *
 * @throws CommandError for anything else
 */
export function integerOption(
  option: string,
  text: string | undefined,
  min: number,
  max: number,
  unit?: string,
): number | undefined {
  if (text === undefined) return undefined;
  const value = /^\d{1,10}$/.test(text) ? Number(text) : Number.NaN;
  if (value >= min && value <= max) return value;
  const what = unit === undefined ? "a whole number" : `a whole number of ${unit}`;
  throw badInput(`${option} ${text}: expected ${what} from ${min} to ${max}.`);
}

/** Which of these options the command line has. */
export function given(
  values: Readonly<Record<string, unknown>>,
  names: readonly string[],
): readonly string[] {
  return names.filter((name) => values[name] !== undefined && values[name] !== false);
}

/** What `--engine` names: TLC, the spec compiled to JavaScript, or both, which must agree. */
export const ENGINES = ["tlc", "compiled", "both"] as const;
export type EngineName = (typeof ENGINES)[number];

/**
 * The option's value, which must be one of `known`.
 *
 * @throws CommandError for any other
 */
export function oneOf<T extends string>(option: string, value: string, known: readonly T[]): T {
  const found = known.find((name) => name === value);
  if (found !== undefined) return found;
  throw badInput(`${option} ${value} is not known: use ${known.join(" or ")}.`);
}

/** An empty path is probably a mistake, such as a shell variable that is not set. */
export function requireNonEmpty(option: string, path: string | undefined): void {
  if (path !== "") return;
  throw badInput(`${option} is empty: name a path, or leave the option out.`);
}

/** Like `requireNonEmpty`, for the paths that a command reads. */
export function requireNonEmptyPaths(paths: readonly string[]): void {
  if (!paths.includes("")) return;
  throw badInput("a path is empty: name a file or a folder, or leave it out.");
}

/** In seconds. A number without a unit counts as seconds. Null if the option is not given. */
export function parseDuration(option: string, text: string | undefined): number | null {
  if (text === undefined) return null;
  const seconds = (parseMilliseconds(/^[\d.]+$/.test(text) ? `${text}s` : text) ?? 0) / 1000;
  if (seconds > 0) return seconds;
  throw badInput(`${option} ${text}: expected a duration, such as 90s, 10m or 1h30m.`);
}
