/** Applies the contract to the rows of a run: each is proved, accepted by `--allow`, or red. */
import type { RowCause } from "../report/explain/explain.ts";
import { toUncertified } from "../report/formats/assumptions.ts";
import { type CheckResult, verdictWordOf } from "../report/formats/result.ts";
import { createRow, type TraceRow } from "../report/formats/rows.ts";
import { listOpenCauses } from "../verdict/contract.ts";
import { nameFile } from "./row-names.ts";

/** The causes of a row that neither `--allow` nor its header accepts. */
export function listRedCauses(row: TraceRow, allow: readonly string[]): readonly RowCause[] {
  const names = [...allow, ...(row.allow ?? [])];
  return row.causes.filter(
    ({ name, cause = name }) =>
      name !== "UNCERTIFIED" || listOpenCauses({ missing: cause }, names).length > 0,
  );
}

/** @param file the first path that was named */
export function applyContract(
  checked: CheckResult,
  allow: readonly string[],
  file: string,
): CheckResult {
  const result = rejectAssumptions(addUnreadFiles(checked, allow), allow);
  const rows = result.rows.map((row) =>
    row.verdict === "UNCERTIFIED"
      ? { ...row, accepted: row.causes.length > 0 && listRedCauses(row, allow).length === 0 }
      : row,
  );
  if (verdictWordOf(result) !== "UNCERTIFIED" || rows.every(({ accepted }) => accepted))
    return { ...result, rows };
  const message = "a cause is not accepted";
  return { ...result, rows, otherFailures: [{ kind: "certificate", file, message, details: [] }] };
}

/** A file that may have a trace, and is not read, gets a row that has only this assumption. */
function addUnreadFiles(result: CheckResult, allow: readonly string[]): CheckResult {
  const unread = (result.assumptions ?? []).filter(
    (it) => it.name === "unreadTrace" && listOpenCauses({ assumptions: [it] }, allow).length > 0,
  );
  const rows = unread.map((it) => createRow({ name: nameFile(it.file) }, { assumptions: [it] }));
  // Unread files alone must not count as a run that has checked something.
  const added = result.traces > 0 ? unread.length : 0;
  return {
    ...result,
    rows: [...result.rows, ...rows],
    traces: result.traces + added,
    valid: result.valid + added,
  };
}

/** Each assumption that is not allowed becomes a cause of its row. A pass is then UNCERTIFIED. */
function rejectAssumptions(result: CheckResult, allow: readonly string[]): CheckResult {
  const uncertified = [...result.uncertified];
  let { certifiedTraces } = result;
  const rows = result.rows.map((row): TraceRow => {
    const open = listOpenCauses(row, [...allow, ...(row.allow ?? [])]);
    if (open.length === 0) return row;

    const own = (row.assumptions ?? [])
      .filter(({ name }) => open.includes(name))
      .map((it) => toUncertified(row.name, it));
    uncertified.push(...own);
    const causes = [...row.causes, ...createRow(row, { uncertified: own }).causes];
    if (row.verdict !== "PASSED") return { ...row, causes };
    certifiedTraces--;
    return { ...row, causes, verdict: "UNCERTIFIED", accepted: false };
  });
  return { ...result, rows, uncertified, certifiedTraces };
}
