/** Joins each row with its explanation and its questions, and groups the rows by cause. */

import type { FileLocation, MalformedTrace } from "../../read/files/traces.ts";
import type { Explanation, RowCause } from "../explain/explain.ts";
import type { UncertifiedTrace } from "./certification.ts";
import type { CheckResult } from "./result.ts";
import { nameCauses, type TraceRow } from "./rows.ts";

/** A row, with its items of the result's lists. */
export interface DetailedRow extends TraceRow {
  readonly divergences: readonly Explanation[];
  readonly malformed: readonly MalformedTrace[];
  readonly uncertified: readonly UncertifiedTrace[];
}

export function detailRows(result: CheckResult): readonly DetailedRow[] {
  const takeDivergences = indexByPlace(result.divergences);
  const takeQuestions = indexByPlace(result.malformed);
  const takeUncertified = indexByPlace(result.uncertified);
  return result.rows.map((row) => {
    const named = (...names: string[]) => row.causes.filter(({ name }) => names.includes(name));
    return {
      ...row,
      divergences: takeDivergences(row.verdict === "FAILED" ? row.causes.slice(0, 1) : []),
      malformed: takeQuestions(named("NO_VERDICT", "ERROR")),
      uncertified: takeUncertified(named("UNCERTIFIED")),
    };
  });
}

/** Several traces of one file can have the same place, so each item is given out once. */
function indexByPlace<Item extends FileLocation>(items: readonly Item[]) {
  const toKey = ({ file, line }: FileLocation) => `${line} ${file}`;
  const byPlace = Map.groupBy(items, toKey);
  return (causes: readonly RowCause[]): readonly Item[] =>
    causes.flatMap((cause) => byPlace.get(toKey(cause))?.splice(0, 1) ?? []);
}

/** Rows with the same verdict and the same first cause. */
export interface RowGroup {
  readonly verdict: TraceRow["verdict"];
  /** Empty if the verdict says it all. */
  readonly cause: string;
  readonly accepted: boolean;
  readonly rows: DetailedRow[];
}

/** The verdicts, the worst first. */
export const ORDER = ["FAILED", "NO VERDICT", "UNCERTIFIED", "NOTHING TO CHECK", "PASSED"];

/** The groups that turn the run red come first.  */
export function groupRows(result: CheckResult): readonly RowGroup[] {
  const groups = new Map<string, RowGroup>();
  for (const row of detailRows(result)) {
    const { verdict, accepted, expected } = row;
    const parts = [describeCause(row), expected && `(expected: ${expected})`];
    const cause = parts.filter(Boolean).join(" ");
    groups
      .getOrInsertComputed(`${verdict} ${classifyRow(row)} ${expected} ${accepted}`, () => ({
        verdict,
        cause,
        accepted,
        rows: [],
      }))
      .rows.push(row);
  }
  return [...groups.values()].sort(
    (a, b) =>
      Number(a.accepted) - Number(b.accepted) ||
      ORDER.indexOf(a.verdict) - ORDER.indexOf(b.verdict),
  );
}

/** These questions have no finer name. What the user must do tells their problems apart. */
const CATCH_ALLS = ["NO_VERDICT", "invalidInput"];

/**
 * The kind of its first cause. A question about another field is another cause. Texts are only
 * compared whole, so their wording decides nothing.
 */
function classifyRow({ causes, malformed: [fault] }: DetailedRow): string {
  const [name = ""] = nameCauses(causes);
  if (fault === undefined) return name;
  if (name === "ERROR") return `${name} ${fault.message.replace(fault.file, "")}`;
  const anyIndex = fault.field.replace(/\d+/g, "");
  return `${name} ${anyIndex} ${CATCH_ALLS.includes(name) ? fault.remedy : ""}`;
}

/** Of a question it has the first sentence, because the others have places and details. */
export function describeCause({ verdict, causes }: TraceRow): string {
  const [name = ""] = nameCauses(causes);
  const sentence = causes[0]?.text.split(". ", 1)[0] ?? "";
  if (verdict === "FAILED") return name;
  return causes[0]?.cause ? `${name}: ${sentence}` : sentence;
}
