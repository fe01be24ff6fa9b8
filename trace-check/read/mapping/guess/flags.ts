/**
 * Finds the flags that a message need not have. Nothing asks for a missing one, and without it a
 * correct server looks wrong. So they are found at any depth, whatever their envelope is called.
 */
import { splitName } from "../words.ts";
import type { Candidate } from "./candidates.ts";
import { FIELD_NAMES } from "./field-names.ts";
import type { Evidence } from "./guess.ts";

/** As numbers, these are places in a log. */
const PLACE = /^(prev|last)$/;

export interface Flag {
  /** The right side of its entry. */
  readonly source: string;
  readonly evidence: Evidence;
}

/**
 * The flag that the last name of a path suggests, or one of its values. Undefined if there is none.
 *
 * @param messages how many messages may have it
 */
export function findFlag(field: string, candidate: Candidate, messages: number): Flag | undefined {
  if (field !== "preVote" && field !== "done") return undefined;
  const { path } = candidate;
  const values = candidate.values.map(([value]) => value);
  const fits = (words: string) => FIELD_NAMES.message?.[field]?.some((it) => it.test(words));

  const source =
    writeFlag(path, values, fits) ?? (field === "preVote" && writePhase(path, values, fits));
  if (!source) return undefined;

  // `settings.preVote` may only say that the server has pre-votes. Then it never changes.
  const mayBeSetting = values.length >= messages && new Set(values).size === 1;
  if (field === "preVote" && mayBeSetting) return { source, evidence: "none" };
  return { source, evidence: source === path ? "name" : "values" };
}

type Fits = (words: string) => boolean | undefined;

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
