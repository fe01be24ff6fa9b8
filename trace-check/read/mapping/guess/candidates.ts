/** The unknown paths that may be a missing field, and whether their values fit that field. */
import { findValueType } from "../../../kernel/read/canonical.ts";
import { type Fields, isObject } from "../../../kernel/read/json.ts";
import type { Sighting } from "../census.ts";
import { isMissing, isNumber, type Leaves, listFieldsIn, listLeaves, measure } from "../values.ts";
import { splitName } from "../words.ts";

/** Parts of a path that only wrap the fields. */
const WRAPPER =
  /^$|\b(append|sync|replicate|request|reply|install|body|payload|params|header|campaign|heartbeat|data|content|event)\b/;

/** A larger number is probably a time. */
const MAX_TERM = 1e6;

/** An unknown path, and its values in the objects that lack a field. */
export interface Candidate {
  readonly path: string;
  readonly words: string;
  readonly values: readonly (readonly [value: unknown, read: Fields])[];
}

/** An object, with the values that a guess may read. */
export type OpenObject = readonly [Sighting, Leaves];

/** Whether a field was read, and has the form that it needs. */
export function hasField({ read, plan }: Sighting, field: string): boolean {
  const value = read[field];
  if (value === undefined) return false;
  if (["log", "votedFor", "from", "to"].includes(field)) return !isObject(value);

  const type = findValueType(plan.place, field);
  if (type === undefined) return value !== null;
  return type === "number" ? isNumber(value) : typeof value === type;
}

/** The objects that have a value for a guess to read. */
export function listOpenObjects(sightings: readonly Sighting[]): readonly OpenObject[] {
  return sightings
    .map((it): OpenObject => [it, listLeaves([...it.unknown, ...listMisfits(it)])])
    .filter(([, leaves]) => leaves.size > 0);
}

/** The fields that have one of our names, and a value of another form. For an entry, all fields. */
function listMisfits(sighting: Sighting): readonly (readonly [string, unknown])[] {
  const { plan, logged, read } = sighting;
  if (plan.place === "entry") return hasField(sighting, "term") ? [] : listFieldsIn(logged);

  return plan.rules
    .filter(({ field, right }) => !isMissing(logged[right]) && logged[right] === read[field])
    .filter(({ field }) => !hasField(sighting, field))
    .map(({ right }) => [right, logged[right]]);
}

/** A path is another field if it differs from this one in some object that has both. */
export function listCandidates(
  field: string,
  objects: readonly OpenObject[],
): readonly Candidate[] {
  const found: { path: string; value: unknown; read: Fields }[] = [];
  const others = new Set<string>();
  for (const [sighting, leaves] of objects) {
    const { read } = sighting;
    // A rejection promises no index.
    if (field === "matchIndex" && read.success !== true) continue;

    for (const [path, value] of leaves) {
      if (isMissing(value)) continue;
      if (!hasField(sighting, field)) found.push({ path, value, read });
      else if (measure(value) !== measure(read[field])) others.add(path);
    }
  }

  return [...Map.groupBy(found, ({ path }) => path)]
    .filter(([path]) => !others.has(path))
    .map(([path, all]) => ({
      path,
      words: splitPath(path),
      values: all.map(({ value, read }) => [value, read]),
    }));
}

function splitPath(path: string): string {
  const parts = path.split(".").map(splitName);
  return parts.filter((it, at) => at === parts.length - 1 || !WRAPPER.test(it)).join(" ");
}

/** Whether most values agree with the fields that are read already. A faulty Raft has exceptions. */
export function isPlausible(field: string, { values }: Pick<Candidate, "values">): boolean {
  // A leader's commit index is often beyond the entries of a request.
  const isInMessage = "term" in (values[0]?.[1] ?? {});
  const share = isInMessage && field !== "leaderCommit" ? 0.9 : 0.5;

  return (
    values.filter(([value, read]) => fitsBeside(field, value, read)).length > share * values.length
  );
}

function fitsBeside(field: string, value: unknown, read: Fields): boolean {
  if (field === "log" && Array.isArray(value))
    return Array.isArray(value[0]) || value.flat().every((it) => typeof it !== "string");
  if (findValueType("message", field) !== "number") return true;

  const isTerm = field === "term" || field.endsWith("Term");
  return isTerm ? fitsAsTerm(field, Number(value), read) : fitsAsIndex(field, Number(value), read);
}

function fitsAsTerm(field: string, term: number, read: Fields): boolean {
  if (field === "term") return 1 <= term && term < MAX_TERM;
  if (field === "currentTerm") return 0 <= term && term < MAX_TERM;

  // A candidate has no entry of its new term.
  const current = Number(read.term ?? read.currentTerm ?? term);
  return field === "lastLogTerm" && "term" in read ? term < current : term <= current;
}

function fitsAsIndex(field: string, index: number, read: Fields): boolean {
  if (field === "leaderCommit")
    return index <= Number(read.prevLogIndex) + measure(read.entries ?? []);

  // In a message, an index is 0 exactly if its term is.
  if ("term" in read) return index > 0 === Number(read[field.replace("Index", "Term")]) > 0;

  const hasWholeLog = Array.isArray(read.log) && typeof read.log[0] !== "number";
  if (!hasWholeLog || field === "snapshotIndex") return true;
  return index <= measure(read.log) + Number(read.snapshotIndex ?? 0);
}
