/**
 * Finds the flags that a message need not have. Nothing asks for a missing one, and without it a
 * correct server looks wrong. So they are found at any depth, whatever their envelope is called.
 */
import { isIgnoring } from "../../../kernel/read/mapping.ts";
import { type Rule, writePath } from "../../../kernel/read/notation.ts";
import type { Group } from "../census.ts";
import { splitName } from "../words.ts";
import type { Candidate } from "./candidates.ts";
import { FIELD_NAMES } from "./field-names.ts";
import { type Guess, makeGuess } from "./guess.ts";

/** As numbers, these are places in a log. */
const PLACE = /^(prev|last)$/;

type Fits = (words: string) => boolean | undefined;

/** The entry that the last name of a path suggests, or one of its values. */
export function guessFlag(field: string, candidate: Candidate, group: Group): Guess | undefined {
  if (field !== "preVote" && field !== "done") return undefined;
  const { path } = candidate;
  const values = candidate.values.map(([value]) => value);
  const fits: Fits = (words) => FIELD_NAMES.message?.[field]?.some((it) => it.test(words));

  const phase = field === "preVote" ? writePhase(path, values, fits) : undefined;
  const source = writeFlag(path, values, fits) ?? phase;
  if (source === undefined) return undefined;
  const marksNone = values.every((it) => it === 0);
  if (field === "preVote" && (marksNone || isSetting(path, values, group))) return undefined;

  const evidence = source === path ? "name" : "values";
  return makeGuess(`${group.prefix}${field}=${source}`, values[0], evidence);
}

/** `options.preVote` says that a server has pre-votes. It never changes, and is beside no field of Raft. */
function isSetting(path: string, values: readonly unknown[], { sightings }: Group): boolean {
  if (values.length < sightings.length || new Set(values).size > 1) return false;

  const envelope = path.split(".").slice(0, -1).join(".");
  const readsThere = (rule: Rule) =>
    !isIgnoring(rule) && rule.source.paths.some((it) => writePath(it.slice(0, -1)) === envelope);
  return !sightings.some(({ plan }) => plan.rules.some(readsThere));
}

/** As in `"parcel":{"preVote":true}`, or with 1 for true. */
function writeFlag(path: string, values: readonly unknown[], fits: Fits): string | undefined {
  const name = splitName(path.slice(path.lastIndexOf(".") + 1));
  if (!fits(name)) return undefined;
  if (values.every((it) => typeof it === "boolean")) return path;
  return !PLACE.test(name) && values.every((it) => it === 0 || it === 1) ? `${path}=1` : undefined;
}

/** As in `"phase":"pre"`. */
function writePhase(path: string, values: readonly unknown[], fits: Fits): string | undefined {
  const isPhase = (it: unknown) =>
    typeof it === "string" && /^\w+$/.test(it) && fits(splitName(it));
  const phase = values.find(isPhase);
  return phase === undefined ? undefined : `${path}=${phase}`;
}
