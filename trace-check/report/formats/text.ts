import { createMarker } from "../../../src/support/keep-whole.ts";
import { IS_SPEC_PROVED, UNPROVED_FIELDS } from "../../../src/tla/engine/unproved.ts";
import { VERIFY_BY_TLC } from "../../read/files/note.ts";
import { coverageGaps } from "../../search/steps/coverage.ts";
import { isShortRun } from "../explain/chaos-causes.ts";
import { isCoveredByProof, proofWarning } from "./allowed.ts";
import { explainChaos, type RecapReader } from "./chaos-text.ts";
import { classifyFailure, explanationText, labelled, questionText } from "./failure-text.ts";
import { chooseLength } from "./lengths.ts";
import {
  type CheckResult,
  hasPassed,
  isCertified,
  joinNotes,
  littleSeen,
  notesOf,
  verdictOf,
  verdictWordOf,
} from "./result.ts";
import { type DetailedRow, groupRows } from "./row-details.ts";
import type { TraceRow } from "./rows.ts";
import { PLAIN, type Style } from "./summary.ts";
import { failureSummary, passText, type TextOptions } from "./summary-text.ts";

/** The version of the JSON report. spec/report.schema.json describes its fields. */
export const REPORT_VERSION = 1;

/** With `--verbose`, a recap has so many rows. */
const ALL_RECAP_ROWS = 40;

/**
 * The result as text for people: each cause once, then a summary. `layOut` breaks its lines.
 *
 * @param readRecap only for the traces of a chaos test
 */
export function textReport(
  result: CheckResult,
  style: Style = PLAIN,
  isVerbose = false,
  readRecap?: RecapReader,
): string {
  // A question or a note may name any of these.
  const markNames = createMarker([...result.rows.flatMap(listFiles), VERIFY_BY_TLC]);
  return markNames(writeReport(result, style, isVerbose, readRecap));
}

function listFiles({ name, files = [], causes }: TraceRow): readonly string[] {
  return [name, ...files, ...causes.map(({ file }) => file)];
}

function writeReport(
  result: CheckResult,
  style: Style,
  isVerbose: boolean,
  readRecap?: RecapReader,
): string {
  if (!hasFailures(result)) return passText(result, { style, isVerbose });
  const explain = isVerbose ? explainEachTrace : explainEachCause;
  return [
    ...explain(result, style, readRecap),
    ...(result.otherFailures ?? []).map(
      ({ kind, details }) => `${labelled(kind, details).join("\n")}\n`,
    ),
    ...(isVerbose ? joinNotes(result) : []).map((note) => `note  ${note}\n`),
    failureSummary(result, {
      style,
      isVerbose,
      followsCauses: true,
      isOfChaos: Boolean(readRecap),
    }),
  ].join("\n");
}

function explainEachTrace(
  result: CheckResult,
  style: Style,
  readRecap?: RecapReader,
): readonly string[] {
  const rows = groupRows(result).flatMap((group) => group.rows);
  return [
    ...rows.flatMap((row) => row.malformed).map((fault) => questionText(fault, style)),
    ...rows
      .flatMap((row) => row.divergences)
      .map((each) => explanationText(each, style, { recap: readRecap?.(each, ALL_RECAP_ROWS) })),
  ];
}

function explainEachCause(
  result: CheckResult,
  style: Style,
  readRecap?: RecapReader,
): readonly string[] {
  const groups = groupRows(result)
    .filter((it) => !it.accepted && it.verdict !== "UNCERTIFIED")
    .flatMap(({ rows }) => splitByOffence(rows))
    .toSorted((one, other) => Number(other.some(isShort)) - Number(one.some(isShort)));
  const length = chooseLength(result, groups.length);
  const explain = (rows: readonly DetailedRow[]) => {
    const { malformed = [], divergences = [] } = chooseExample(rows) ?? {};
    const others = rows.length - 1;
    return [
      ...malformed.map((fault, at) =>
        questionText(fault, style, { length, others: at === 0 ? others : 0 }),
      ),
      ...divergences.map((each) => explanationText(each, style, { length, others })),
    ];
  };
  if (readRecap) {
    const causes = groups.flatMap((rows) =>
      (chooseExample(rows)?.divergences ?? []).map((failure) => ({ failure, rows })),
    );
    const questions = groups.filter((rows) => !causes.some((it) => it.rows === rows));
    return [...explainChaos(causes, style, readRecap), ...questions.flatMap(explain)];
  }

  const entries = groups.flatMap(explain);
  // Each entry ends its last line, so they stand without blank lines between them.
  return length === "brief" ? [entries.join("")] : entries;
}

function isShort({ name, accepted }: DetailedRow): boolean {
  return !accepted && isShortRun(name);
}

/** A chaos test's short run is easiest to read. Otherwise harm says most. */
function chooseExample(rows: readonly DetailedRow[]): DetailedRow | undefined {
  return rows.find(isShort) ?? rows.find(({ divergences }) => divergences[0]?.harm) ?? rows[0];
}

/** The red trace that the text report explains first. */
export function findFirstRed(result: CheckResult): DetailedRow | undefined {
  const red = groupRows(result).filter(({ accepted }) => !accepted);
  const short = red.flatMap(({ rows }) => rows).find(isShort);
  return short ?? chooseExample(splitByOffence(red[0]?.rows ?? [])[0] ?? []);
}

function splitByOffence(rows: readonly DetailedRow[]): readonly (readonly DetailedRow[])[] {
  const byOffence = Map.groupBy(rows, (row) => row.divergences.map(classifyFailure).join());
  return [...byOffence.values()];
}

/** The text report without its failures. It has the notes only if `hasFailures` is false. */
export function summary(result: CheckResult, options: TextOptions = {}): string {
  if (!hasFailures(result)) return passText(result, options);
  return failureSummary(result, options);
}

/** Whether the text report has failures or errors before its summary. */
export function hasFailures(result: CheckResult): boolean {
  return ["FAILED", "NO VERDICT"].includes(verdictWordOf(result));
}

/** The report of `lockstep check --json`. spec/report.schema.json describes its fields. */
export interface CheckReport extends Omit<CheckResult, "rules" | "notes"> {
  /** Remarks that are not failures. */
  readonly notes: readonly string[];
  readonly report: typeof REPORT_VERSION;
  /** Whether each trace has a certificate that needs no assumption, or `allow` accepts its cause. */
  readonly passed: boolean;
  /** Whether the exit code is 0. Without expectations, it equals `passed`. */
  readonly accepted: boolean;
  /** The name of the red row that the text report explains first. Left out if no row is red. */
  readonly firstRed?: string;
  /** Whether it has passed, and each trace has a certificate. Only then is the verdict PASSED. */
  readonly certified: boolean;
  /**
   * False if an allowed rule was false. Also false if a trace was checked by its messages alone,
   * unless `certified` is true, and if the spec is not proved.
   */
  readonly coveredByProof: boolean;
  /** Only after an edit of the spec that is not accepted: the edits, and what ignores them. */
  readonly unprovedSpec?: {
    readonly edited: readonly string[];
    readonly ignored: readonly string[];
  };
  readonly rules?: NonNullable<CheckResult["rules"]>;
  readonly coverageGaps: readonly string[];
  /** A warning, if the traces are valid but have no election or no commit. */
  readonly littleSeen?: string;
}

/** The result as the one document of `--json`. */
export function jsonReport(result: CheckResult): string {
  const warning = proofWarning(result.allowed);
  const certified = isCertified(result);
  const report = {
    report: REPORT_VERSION,
    passed: hasPassed(result),
    accepted: verdictOf(result) === "holds",
    firstRed: findFirstRed(result)?.name,
    certified,
    coveredByProof:
      IS_SPEC_PROVED &&
      isCoveredByProof(result.allowed) &&
      (certified || result.basis.byMessages === undefined),
    ...UNPROVED_FIELDS,
    ...result,
    // `JSON.stringify` leaves out a field that is undefined. Here that removes a field of `result`.
    rules: result.rules ?? undefined,
    assumedKinds: undefined,
    notes: warning === null ? notesOf(result) : [...notesOf(result), warning],
    coverageGaps: result.traces === 0 ? [] : coverageGaps(result),
    littleSeen: littleSeen(result)[0],
  };
  return `${JSON.stringify(report, null, 2)}\n`;
}
