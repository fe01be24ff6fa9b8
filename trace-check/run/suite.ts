/**
 * A suite is a layer above the verdict. It says which rows a run accepts, and changes no verdict of
 * a trace.
 */

import { adviseSetUp, failsAtFirstLeader, MARK_SET_UP } from "../report/explain/set-up.ts";
import { type CheckResult, hasCheckedNothing, requireCoverage } from "../report/formats/result.ts";
import type { Expectation, TraceRow } from "../report/formats/rows.ts";
import { applyContract, listRedCauses } from "./accept.ts";
import { acceptsAll, compileEntry, prepareEntries, reviewEntries } from "./expectations.ts";
import { nameFile } from "./row-names.ts";

export interface SuiteOptions {
  /** The files and folders that the user has named. */
  readonly paths: readonly string[];
  readonly expectations?: readonly Expectation[] | undefined;
  readonly allow?: readonly string[] | undefined;
  readonly requireCoverage?: boolean;
  /** Whether a failure shows in another trace in each job, as in a chaos test. */
  readonly isRacy?: boolean;
}

/** Applies what the user demands and expects to the result of all traces. */
export function concludeRun(checked: CheckResult, options: SuiteOptions): CheckResult {
  const [firstPath = ""] = options.paths;
  let result = setQuietApart(checked);
  if (options.requireCoverage) result = requireCoverage(result, firstPath);
  result = applyContract(result, options.allow ?? [], firstPath);

  const isOneFile = result.rows.length === 1 && result.rows[0]?.name === nameFile(firstPath);
  return isOneFile && !options.expectations
    ? result
    : applyExpectations(suspectSetUp(result), options);
}

function suspectSetUp(result: CheckResult): CheckResult {
  const total = result.rows.filter(({ verdict }) => verdict !== "NOTHING TO CHECK").length;
  const count =
    result.divergences.filter(failsAtFirstLeader).length +
    result.malformed.filter(({ kind }) => kind === "lateStart").length;
  if (count < 2 || 2 * count <= total) return result;
  const malformed = result.malformed.map((it) =>
    it.kind === "lateStart" ? { ...it, remedy: `${MARK_SET_UP}. ${it.remedy}` } : it,
  );
  return {
    ...result,
    malformed,
    notes: [{ kind: "setUp", text: adviseSetUp(count, total) }, ...result.notes],
  };
}

/** A quiet trace is a fault of the input only if the run has nothing else. */
function setQuietApart(result: CheckResult): CheckResult {
  const isQuiet = ({ verdict }: TraceRow) => verdict === "NOTHING TO CHECK";
  if (result.rows.every(isQuiet)) return result;

  return {
    ...result,
    malformed: result.malformed.filter((fault) => !fault.isQuiet),
    rows: result.rows.map((row) => (isQuiet(row) ? { ...row, causes: [], accepted: true } : row)),
  };
}

function applyExpectations(
  result: CheckResult,
  { expectations, paths, allow = [], isRacy = false }: SuiteOptions,
): CheckResult {
  if (hasCheckedNothing(result)) return result;

  const suite = { rows: result.rows, paths };
  const writeEntry = prepareEntries(suite, isRacy);
  const entries = (expectations ?? []).map((entry) => ({
    entry: { ...entry },
    expects: acceptsAll(entry, suite) ? () => false : compileEntry(entry, suite),
  }));
  const rows = result.rows.map((row) => {
    const used = entries.filter(({ expects }) => row.causes.some((cause) => expects(row, cause)));
    for (const { entry } of used) entry.matches++;

    const open = listRedCauses(row, allow).filter(
      (cause) => !used.some(({ expects }) => expects(row, cause)),
    );
    if (used.length > 0 && open.length === 0) {
      const reasons = new Set(used.map(({ entry }) => entry.reason));
      return { ...row, accepted: true, expected: [...reasons].join("; ") };
    }
    const entry = row.accepted ? null : writeEntry(row, open);
    return entry === null ? row : { ...row, entry };
  });
  // Each names its own line of the file, so none stands for another.
  const remarks = reviewEntries(expectations ?? [], { rows, paths }).map((text) => ({
    kind: "expectation",
    subject: text,
    text,
  }));
  return {
    ...result,
    rows,
    notes: [...remarks, ...result.notes],
    ...(expectations && { expectations: entries.map(({ entry }) => entry) }),
  };
}
