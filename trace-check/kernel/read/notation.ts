/** The notation of a mapping's entries. docs/mapping.md explains it. */
import { isKind, listFields, type MessageKind, PLACES, type Place, ROLES } from "./canonical.ts";
import type { Fields } from "./json.ts";

export type Path = readonly string[];

/** The right side of `FIELD=SOURCE`. */
export interface Source {
  /** The paths that it reads. A constant has none. */
  readonly paths: readonly Path[];
  /** Its value in an object. Undefined or null if the object lacks the path. */
  read(object: unknown): unknown;
  /** The value of the field if no source has one. */
  readonly fallback?: unknown;
  /** Whether it takes only a part of each item of the list at its path. */
  readonly isPartial?: true;
  /** Whether it is `!a` or `!a=word`. */
  readonly isNegated?: boolean;
  /** The word of `a=word`. */
  readonly word?: string | undefined;
  /** The number of `a+1` or `a-1`. */
  readonly offset?: number | undefined;
  /** The `b` of `entries.command=a/b`: where each entry has the length of its command. */
  readonly lengthPath?: Path;
}

/** Which messages an entry is for: `NAME`, then any of `/TAG`, ` {KEY,KEY}` and ` after KIND`. */
export interface Selector {
  readonly text: string;
  /** The text up to the last tag. */
  readonly label: string;
  readonly name: string;
  readonly tags: readonly string[];
  readonly keys: string | undefined;
  readonly after: string | undefined;
}

/** One entry of a mapping. `TYPE=KIND` has the field "kind", and `WORD=ROLE` the field "word". */
export interface Rule {
  readonly text: string;
  readonly selector: Selector | undefined;
  readonly place: Place;
  readonly field: string;
  /** In `line.state.log=raftLog`, the field is "state", and this is "log". */
  readonly inner?: string | undefined;
  readonly right: string;
  readonly source: Source;
}

/** The source for all fields of a line that no other entry names. */
export const REST = ".";
/** The source for the term of the request that has a reply's id. */
export const REQUEST_TERM = "@request";
/** The target for bytes that have the commands of all entries. */
const CUT = "entries.command";
export const NO_TYPE = "(no type)";

/**
 * What lets the state machines skip an entry. `noOp` is a word for a no-op, `usual` a type that
 * names no operation, and `serial` the fields with a command's client and number.
 */
export const MARKS = ["noOp", "usual", "serial"] as const;
export type Mark = (typeof MARKS)[number];

/** What the object in a field is. */
const INNER: Readonly<Record<string, Place>> = {
  sent: "message",
  received: "message",
  state: "state",
  applied: "applied",
  configuration: "configuration",
};

/** All that may stand on the left side, after the name of this place. */
export function listTargets(place: Place): readonly string[] {
  const fields = listFields(place);
  const inner = fields.flatMap((field) =>
    INNER[field] ? listFields(INNER[field]).map((it) => `${field}.${it}`) : [],
  );
  const more =
    place === "line" ? ["type"] : place === "entry" ? ["payload", "empty", ...MARKS] : [];
  return [...fields, ...inner, ...more, ...(place === "message" ? [CUT] : []), "ignore"];
}

/** Undefined if the text is not an entry. */
export function parseRule(text: string): Rule | undefined {
  const [, left = "", right = ""] = /^([^=]+)=(.+)$/s.exec(text) ?? [];
  const colon = left.lastIndexOf(":");
  const names = left.slice(colon + 1).split(".");
  const hasPlace = names.length > 1 && [...Object.keys(PLACES), "message"].includes(`${names[0]}`);
  const place = hasPlace ? (names.shift() as Place) : "message";
  const isField = listTargets(place).includes(names.join("."));

  const forName = (place: Place, field: string, value: string): Rule => {
    const source = { paths: [], read: () => value };
    return { text, selector: parseSelector(left), place, field, right: value, source };
  };
  if (right === "ignore") return forName("message", "kind", "Other" satisfies MessageKind);
  // A program's field may be called PreVote, Leader or, in a wrapper, as a kind.
  if (isKind(right) && !(isField && (right === "PreVote" || names[0] === "ignore")))
    return forName("message", "kind", right);
  if (!isField) return ROLES.includes(right) ? forName("state", "word", right) : undefined;

  const [field = "", inner] = names;
  const selector = colon < 0 ? undefined : parseSelector(left.slice(0, colon));
  if (selector && field === "type") return undefined;
  const target = names.join(".");
  if (target === CUT && !right.includes("/")) return undefined;
  return { text, selector, place, field, inner, right, source: parseRight(target, right) };
}

/** Some targets take several paths. */
function parseRight(target: string, right: string): Source {
  if (target === CUT) {
    const [bytes = "", length = ""] = right.split("/");
    return { ...parseSource(bytes), lengthPath: parsePath(length) };
  }
  if (target.endsWith("voterSets") && right.includes(",")) return parseSets(right);
  const isList =
    target === "ignore" || target === "serial" || (target === "command" && right.includes(","));
  return isList ? parseList(right) : parseSource(right);
}

function parseSelector(text: string): Selector {
  const [, names = "", keys, after] = /^(.*?)(?: \{(.*)\})?(?: after (\w+))?$/s.exec(text) ?? [];
  const [name = "", ...tags] = names.split("/").map(unescapeName);
  return { text, label: names, name, tags, keys, after };
}

/** Parses `a.b`, `a+1`, `a-1`, `a|0`, `a|[]`, `a.*.b`, `!a`, `a=word`, `true` or `false`. */
export function parseSource(text: string): Source {
  if (text === "true" || text === "false") return { paths: [], read: () => text === "true" };
  if (text === REST || text === REQUEST_TERM) return { paths: [], read: () => undefined };
  const [, list, item] = /^([^=!]+?)\.\*\.(.+)$/s.exec(text) ?? [];
  if (list && item) return parseItems(parsePath(list), parsePath(item));

  // The path is the shortest start that leaves only these endings.
  const [, not, name = "", offset, ifMissing, word] =
    /^(!)?(.*?)(?:([+-]\d+)?(?:\|(-?\d+|\[\]))?|=(.*))$/s.exec(text) ?? [];
  const path = parsePath(name);
  const isNegated = not !== undefined;
  const read = (object: unknown) => {
    const value = readPath(object, path);
    if (value === undefined || value === null) return value;
    if (word !== undefined) return (wordOf(value) === word) !== isNegated;
    if (offset === undefined) return isNegated ? isBlank(value) : value;
    if (Array.isArray(value)) return value.slice(Number(offset));
    return /^-?\d+$/.test(String(value)) ? Number(value) + Number(offset) : value;
  };

  if (word !== undefined || isNegated)
    return { paths: [path], read, isNegated, word, fallback: (word === "null") !== isNegated };
  return {
    paths: [path],
    read,
    offset: offset === undefined ? undefined : Number(offset),
    fallback: ifMissing === "[]" ? [] : ifMissing && Number(ifMissing),
  };
}

/** In a command, Java's logger writes a constant of an enum with its class. */
function wordOf(value: unknown): string {
  return String(readPath(value, ["$value"]) ?? value);
}

function parseItems(list: Path, item: Path): Source {
  const read = (object: unknown) => {
    const items = readPath(object, list);
    return Array.isArray(items) ? items.map((it) => readPath(it, item) ?? it) : items;
  };
  return { paths: [list], read, isPartial: true };
}

function isBlank(value: unknown): boolean {
  return !value || (Array.isArray(value) && value.length === 0);
}

/** Several paths give an object with their values, or null if none has a value. */
function parseList(text: string): Source {
  const paths = text.split(",").map(parsePath);
  const read = (object: unknown) => {
    const parts = paths.map((path) => [path.join("."), readPath(object, path) ?? null]);
    return parts.every(([, value]) => value === null) ? null : Object.fromEntries(parts);
  };
  return { paths, read };
}

/** `a,b` gives those of the lists that are not empty. With `a,b@host`, each name ends at its first colon. */
function parseSets(text: string): Source {
  const [, list = "", host] = /^(.*?)(@host)?$/s.exec(text) ?? [];
  const paths = list.split(",").map(parsePath);
  const shorten = (set: unknown) =>
    host && Array.isArray(set) ? set.map((name) => String(name).split(":")[0]) : set;
  const read = (object: unknown) => {
    const sets = paths.map((path) => readPath(object, path)).filter((set) => !isBlank(set));
    return sets.length === 0 ? null : sets.map(shorten);
  };
  return { paths, read };
}

export function parsePath(text: string): Path {
  return text.split(".").map(unescapeName);
}

export function writePath(path: Path): string {
  return path.map((name) => escapeName(name)).join(".");
}

/** The value at a path. It is null below a null, and undefined if there is none. */
export function readPath(value: unknown, path: Path): unknown {
  let inner = value;
  for (const name of path) {
    if (inner === null) return null;
    if (typeof inner !== "object" || !Object.hasOwn(inner, name)) return undefined;
    inner = (inner as Fields)[name];
  }
  return inner;
}

const SPECIAL = /[\0-#%+,./:=@{|}]|-(?=\d)/g;

/** Writes each character that the notation would misread as % and its code. */
export function escapeName(name: string, special = SPECIAL): string {
  const encode = (it: string) => `%${it.charCodeAt(0).toString(16).padStart(2, "0")}`;
  return name === "" ? "%" : name.replace(special, encode);
}

function unescapeName(text: string): string {
  const decode = (_: string, code: string) => String.fromCharCode(Number.parseInt(code, 16));
  return text === "%" ? "" : text.replace(/%([0-9a-f]{2})/gi, decode);
}

/** The keys of an object, as a selector has them. */
export function writeKeys(object: object): string {
  return `${Object.keys(object)
    .sort()
    .map((key) => escapeName(key))}`;
}
