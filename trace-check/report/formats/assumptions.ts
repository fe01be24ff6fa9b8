/** The assumptions of a pass: their lines in a report, and what `--no-assumptions` makes of them. */

import { obtain } from "../../../src/support/collections.ts";
import { counted } from "../../../src/support/counted.ts";
import { ASSUMPTIONS, type Assumption, type AssumptionName } from "../../verdict/assumptions.ts";
import { locationText, type UncertifiedTrace } from "./certification.ts";
import { type CheckResult, printable } from "./result.ts";
import { createRow, type TraceRow } from "./rows.ts";

/**
 * One paragraph for each name, with its first place.
 *
 * @param separator what follows the place
 */
export function describeAssumptions(
  all: readonly Assumption[] = [],
  separator = ": ",
): readonly string[] {
  const byName = new Map<string, Assumption[]>();
  for (const each of all) obtain(byName, each.name, () => []).push(each);
  return [...byName.values()].map(([first, ...others]) => {
    const { name, seen, bug, ...place } = first as Assumption;
    const more = others.length > 0 ? ` and ${counted(others.length, "more trace")}` : "";
    return [
      `assumed: ${name} in ${locationText(place)}${more}`,
      `${seen}. This bug would look the same: ${bug}`,
    ]
      .map(printable)
      .join(separator);
  });
}

/** The result of `--no-assumptions`: a certificate that needs one does not count. */
export function rejectAssumptions(result: CheckResult): CheckResult {
  const uncertified = [...result.uncertified];
  const reject = (row: Pick<TraceRow, "name">, assumptions: readonly Assumption[]) => {
    const own = assumptions.map((each) => toUncertified(row.name, each));
    uncertified.push(...own);
    return createRow(row, { uncertified: own });
  };

  const unread = (result.assumptions ?? []).filter(({ name }) => name === "unreadTrace");
  const rows = [
    ...result.rows.map((row) => (row.assumptions ? reject(row, row.assumptions) : row)),
    ...unread.map((each) => reject({ name: each.file.replaceAll("\\", "/") }, [each])),
  ];
  // Unread files alone must not count as a run that has checked something.
  const added = result.traces > 0 ? unread.length : 0;
  return {
    ...result,
    rows,
    uncertified,
    traces: result.traces + added,
    valid: result.valid + added,
    certifiedTraces: result.certifiedTraces - result.rows.filter((it) => it.assumptions).length,
  };
}

function toUncertified(trace: string, { name, file, line }: Assumption): UncertifiedTrace {
  const {
    seen,
    safe,
    bug,
    remedy = `Look for this bug: ${bug}`,
  } = ASSUMPTIONS[name as AssumptionName];
  const next = `${remedy}. Expect ${name} only if this is true: ${safe}`;
  return { trace, file, line, reason: seen, cause: "unexplainedLine", assumption: name, next };
}
