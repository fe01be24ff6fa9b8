/** Describes and validates settings, for both the library and the command line. */
import { closestName } from "../../support/suggest.ts";

/** Another program already listens on the address. */
export class AddressInUse extends Error {
  constructor(message: string) {
    super(message);
    this.name = "AddressInUse";
  }
}

/** A wrong address, certificate or setting. The message says what is wrong and what to do. */
export class SettingError extends Error {
  constructor(message: string) {
    super(message);
    this.name = "SettingError";
  }
}

/** The valid values of a setting. A value of undefined counts as not given. */
export type Setting = (KindSetting | EachSetting | GroupSetting) & {
  readonly isRequired?: boolean;
  readonly mayBeNull?: boolean;
};

export interface KindSetting {
  readonly type: "kind";
  /** In words: "a text is expected". */
  readonly expected: string;
  isOfKind(value: unknown): boolean;
}

/** An object with any names, whose values are all of one kind. */
interface EachSetting {
  readonly type: "each";
  readonly expected: string;
  readonly each: Setting;
}

/** An object with a fixed set of names. */
interface GroupSetting {
  readonly type: "group";
  readonly settings: Settings;
}

export type Settings = Readonly<Record<string, Setting>>;

/** A setting for each option, so that none can be forgotten. */
export type SettingsOf<Options> = Readonly<Record<keyof Options & string, Setting>>;

type Values = Readonly<Record<string, unknown>>;

/**
 * Describes the first invalid setting: its path, its value and what is expected. Null if all are
 * valid.
 */
export function faultOf(settings: Settings, given: unknown): string | null {
  if (!isObject(given)) return `the settings are ${quoteValue(given)}: an object is expected`;
  return faultInGroup(settings, settings, given, "");
}

/** Throws a SettingError for the first invalid setting. */
export function checkSettings(settings: Settings, given: unknown): void {
  const fault = faultOf(settings, given);
  if (fault !== null) throw new SettingError(`${fault}.`);
}

/**
 * Describes the first unknown name, with the one that was probably meant; null if all are known.
 */
export function unknownName(settings: Settings, given: Values): string | null {
  return unknownNameIn(settings, settings, given, "");
}

/** Removes undefined values, so that they do not override defaults. */
export function onlyGiven<Options extends object>(options: Options | undefined): Partial<Options> {
  const given = Object.entries(options ?? {}).filter(([, value]) => value !== undefined);
  return Object.fromEntries(given) as Partial<Options>;
}

export function kind(expected: string, isOfKind: (value: unknown) => boolean): KindSetting {
  return { type: "kind", expected, isOfKind };
}

export function group(settings: Settings): Setting {
  return { type: "group", settings };
}

export function required(setting: Setting): Setting {
  return { ...setting, isRequired: true };
}

export function orNull(setting: Setting): Setting {
  return { ...setting, mayBeNull: true };
}

export const TEXT = kind(
  "a text that is not empty is expected",
  (given) => typeof given === "string" && given !== "",
);

export const BOOLEAN = kind("true or false is expected", (given) => typeof given === "boolean");

export const POSITIVE_INTEGER = kind("a positive integer is expected", isPositiveInteger);

export function positiveIntegerUpTo(max: number): Setting {
  const expected = `a positive integer is expected, ${max} at the most`;
  return kind(expected, (given) => isPositiveInteger(given) && Number(given) <= max);
}

export function isPositiveInteger(given: unknown): boolean {
  return Number.isSafeInteger(given) && Number(given) > 0;
}

/** Node fires a timer with a longer delay at once. */
export const LONGEST_MILLISECONDS = 2 ** 31 - 1;

export const MILLISECONDS = kind(
  `a number of milliseconds above 0 is expected, ${LONGEST_MILLISECONDS} at the most`,
  (given) => typeof given === "number" && given > 0 && given <= LONGEST_MILLISECONDS,
);

/** A plain object or an instance of a user's class; not an array, a Map or a Buffer. */
export function isObject(given: unknown): given is Values {
  return Object.prototype.toString.call(given) === "[object Object]";
}

const MAX_QUOTED = 60;

/** Formats a value for an error message. */
export function quoteValue(given: unknown): string {
  switch (typeof given) {
    case "function":
      return "a function";
    case "string":
      return shorten(JSON.stringify(given));
    case "object":
      return given === null ? "null" : shorten(quoteObject(given));
    default:
      return shorten(String(given));
  }
}

function quoteObject(given: object): string {
  const [, tag = ""] = /^\[object (.*)\]$/.exec(Object.prototype.toString.call(given)) ?? [];
  // An object without a prototype has no constructor, so its tag names it.
  const name = given.constructor?.name || tag;
  if (name !== "Object" && name !== "Array") return `an object of ${name}`;
  try {
    return JSON.stringify(given);
  } catch {
    return "an object that is not JSON";
  }
}

function shorten(text: string): string {
  return text.length > MAX_QUOTED ? `${text.slice(0, MAX_QUOTED)}…` : text;
}

/**
 * The first fault in a group; null if there is none.
 *
 * @param root all settings, in which a misplaced name is looked up
 * @param at the path of the group with its final dot, such as `timing.`; empty at the top
 */
function faultInGroup(root: Settings, settings: Settings, given: Values, at: string) {
  const unknown = unknownNameIn(root, settings, given, at);
  if (unknown !== null) return unknown;
  for (const [name, setting] of Object.entries(settings)) {
    const fault = faultIn(root, setting, given[name], `${at}${name}`);
    if (fault !== null) return fault;
  }
  return null;
}

function faultIn(root: Settings, setting: Setting, given: unknown, path: string): string | null {
  if (given === undefined) {
    return setting.isRequired === true ? `${path} is missing: ${expectedOf(setting)}` : null;
  }
  if (given === null && setting.mayBeNull === true) return null;
  switch (setting.type) {
    case "kind":
      return setting.isOfKind(given) ? null : wrongKind(setting, given, path);
    case "group":
      if (!isObject(given)) return wrongKind(setting, given, path);
      return faultInGroup(root, setting.settings, given, `${path}.`);
    case "each":
      if (!isObject(given)) return wrongKind(setting, given, path);
      return faultInEach(root, setting.each, given, path);
  }
}

function faultInEach(root: Settings, each: Setting, given: Values, path: string): string | null {
  for (const [name, one] of Object.entries(given)) {
    const fault = faultIn(root, required(each), one, `${path}.${name}`);
    if (fault !== null) return fault;
  }
  return null;
}

function wrongKind(setting: Setting, given: unknown, path: string): string {
  return `${path} is ${quoteValue(given)}: ${expectedOf(setting)}`;
}

function expectedOf(setting: Setting): string {
  if (setting.type !== "group") return setting.expected;
  return `an object is expected, with ${Object.keys(setting.settings).join(", ")}`;
}

function unknownNameIn(
  root: Settings,
  settings: Settings,
  given: Values,
  at: string,
): string | null {
  const known = Object.keys(settings);
  const name = Object.keys(given).find((each) => !Object.hasOwn(settings, each));
  if (name === undefined) return null;
  const closest = closestName(name, known);
  const meant = closest === null ? closestPath(name, pathsIn(root)) : `${at}${closest}`;
  const hint =
    meant === null
      ? `; there are: ${known.map((each) => `${at}${each}`).join(", ")}`
      : ` (did you mean ${JSON.stringify(meant)}?)`;
  return `there is no setting ${at}${name}${hint}`;
}

/** Finds a setting that was put outside its group, or into the wrong group. */
function closestPath(name: string, paths: readonly string[]): string | null {
  const lastOf = (path: string): string => path.slice(path.lastIndexOf(".") + 1);
  const closest = closestName(name, paths.map(lastOf));
  return paths.find((path) => lastOf(path) === closest) ?? null;
}

function pathsIn(settings: Settings, at = ""): readonly string[] {
  return Object.entries(settings).flatMap(([name, setting]) =>
    setting.type === "group"
      ? [`${at}${name}`, ...pathsIn(setting.settings, `${at}${name}.`)]
      : [`${at}${name}`],
  );
}
