/**
 * A long test `x` keeps the edits that it plants in `x.edits.ts`, which exports them as `PLANTED`.
 * run/planted.test.ts applies each, so an edit that no longer fits its file fails `npm test`.
 */
import type { Replacement } from "./mutants/defect.ts";

type Change = readonly [find: string | RegExp, by: string];

/** A relative path begins at the clone. A function throws if it does not find its text. */
export type Edit =
  readonly [file: string, ...Change] | readonly [file: string, change: (text: string) => string];

/** The edits of one list are applied one after the other. */
export type Planted = readonly (readonly Edit[])[];

export const inFile = (file: string, ...changes: readonly Change[]): Edit[] =>
  changes.map((change) => [file, ...change]);

export const inFolder = (
  folder: string,
  ...edits: readonly (readonly [string, ...Change])[]
): Edit[] => edits.map(([file, ...change]) => [`${folder}/${file}`, ...change]);

export const inDefect = (planted: readonly Replacement[]): Edit[] =>
  planted.map(({ file, find, by }) => [file, find, by]);
