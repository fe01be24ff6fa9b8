/** Gives a message the format's type and fields, by a row of the certificate's table. */
import type { Translation } from "./certificate.ts";
import { type Fields, isObject, nameOf } from "./json.ts";
import { readsField } from "./read-message.ts";
import { obviousName } from "./reader.ts";
import { sourceOf, valueAt, without } from "./source.ts";

/** What a translation does besides renaming. */
export interface Effects {
  /** A name of the format gets another meaning. @param correction as `--read` has it */
  replace(correction: string): void;
  /** These fields of an entry are not part of its command, so they are dropped. */
  drop(fields: Fields): void;
}

/** The key of a message's type, which may be spelled `Type`. */
function typeKeyOf(logged: Fields): string {
  if ("type" in logged) return "type";
  return Object.keys(logged).find((key) => key.toLowerCase() === "type") ?? "type";
}

/** The type of a message, as it is logged. */
export function typeNameIn(logged: Fields): string {
  return nameOf(logged[typeKeyOf(logged)]);
}

/** The type of a message and the names of its fields. A row applies only to one such shape. */
export function shapeOf(logged: Fields): string {
  return `${typeNameIn(logged)} {${Object.keys(logged).sort()}}`;
}

/** @param request the type of the request that has the message's id */
export function rowFor(
  table: readonly Translation[],
  logged: Fields,
  request: string | undefined,
): Translation | undefined {
  if (table.length === 0) return undefined;
  const shape = shapeOf(logged);
  return table.find(
    (row) =>
      row.shape === shape &&
      (row.answers ?? request) === request &&
      (row.tags ?? []).every((tag) => sourceOf(tag).read(logged) === true),
  );
}

/** The message under the format's names. The fields that the row does not read stay in it. */
export function translate(logged: Fields, { type, fields }: Translation, losses: Effects): Fields {
  const key = typeKeyOf(logged);
  const name = nameOf(logged[key]);
  if ((obviousName("type", name) ?? type) !== type) losses.replace(`${name}=${type}`);
  if (type === "ignore") return { type: "Ignored", content: without(logged, key) };
  const { "entry.term": term, "entry.command": command, ...ofMessage } = fields;
  let rest = without(logged, key);
  const read: Record<string, unknown> = {};
  for (const [field, text] of Object.entries(ofMessage)) {
    const { path, read: valueIn } = sourceOf(text);
    // A field that the format reads keeps its own meaning too.
    if (path !== null && !readsField(type, obviousName("message", path)))
      rest = without(rest, path);
    rest = withoutOwn(rest, "message", field, text, losses);
    read[field] = valueIn(logged);
  }
  // Some authors send one entry without a list.
  if ((read.entries ?? null) !== null)
    read.entries = (Array.isArray(read.entries) ? read.entries : [read.entries]).map((entry) =>
      translateEntry(entry, term, command, losses),
    );
  return { ...rest, ...read, type };
}

/** @param command the paths of the fields that are compared, with commas between them */
function translateEntry(
  logged: unknown,
  term: string | undefined,
  command: string | undefined,
  losses: Effects,
): unknown {
  if (typeof logged !== "object" || logged === null) return logged;
  // A tuple becomes an object whose keys are its positions.
  let entry: Fields = isObject(logged) ? logged : { ...logged };
  if (term !== undefined) {
    if ((obviousName("entry", term) ?? "term") !== "term") losses.replace(`entry.term=${term}`);
    entry = withoutOwn(without(entry, term), "entry", "term", term, losses);
    entry = { ...entry, term: valueAt(logged, term) };
  }
  if (command === undefined) return entry;
  const paths = command.split(",");
  const parts = paths.map((path) => [path, valueAt(logged, path) ?? null] as const);
  const isOwn = (key: string) => (obviousName("entry", key) ?? "command") !== "command";
  const rest = withoutOwn(paths.reduce(without, entry), "entry", "command", command, losses);
  losses.drop(Object.keys(rest).filter(isOwn).reduce(without, rest));
  const own = Object.entries(entry).filter(([key]) => isOwn(key));
  const isEmpty = parts.every(([, value]) => value === null);
  const value = parts.length === 1 || isEmpty ? parts[0]?.[1] : Object.fromEntries(parts);
  return { ...Object.fromEntries(own), command: value };
}

/** A copy without the field that has this name of the format. The source takes its place. */
function withoutOwn(
  object: Fields,
  place: "message" | "entry",
  field: string,
  source: string,
  losses: Effects,
): Fields {
  const keys = Object.keys(object).filter((key) => obviousName(place, key) === field);
  if (keys.some((key) => key !== source))
    losses.replace(`${place === "entry" ? "entry." : ""}${field}=${source}`);
  return keys.reduce(without, object);
}
