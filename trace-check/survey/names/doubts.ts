/** What the survey of names gives to the later stages. */

import type { Note } from "../../read/files/note.ts";
import type { Assumption } from "../../verdict/assumptions.ts";
import type { InvalidInput, Unknown } from "../../verdict/findings.ts";
import type { Question } from "../../verdict/question.ts";
import type { Trial } from "./trial.ts";

export interface Doubts {
  /** An accusation that rests on one of these is only a question. */
  readonly unknowns: readonly Unknown[];
  /** Why the trace cannot be read with the user's mapping. */
  readonly findings: readonly InvalidInput[];
  /** A name that could excuse a fault. No certificate is sought until the user has answered. */
  readonly unconfirmed: Question | null;
  /** What a pass assumes about the names that are not read. */
  readonly assumptions: readonly Assumption[];
  readonly notes: readonly Note[];
}

export interface Names<Result = unknown> extends Doubts {
  /** The trial of the mapping that counts. */
  readonly trial: Trial<Result>;
}

export const NO_DOUBTS = combine([]);

/** The question of an earlier part comes first. */
export function combine(parts: readonly Partial<Doubts>[]): Doubts {
  return {
    unknowns: parts.flatMap(({ unknowns = [] }) => unknowns),
    findings: parts.flatMap(({ findings = [] }) => findings),
    unconfirmed: parts.find(({ unconfirmed }) => unconfirmed)?.unconfirmed ?? null,
    assumptions: parts.flatMap(({ assumptions = [] }) => assumptions),
    notes: parts.flatMap(({ notes = [] }) => notes),
  };
}
