/**
 * Checks traces for a viewer, which draws them. A page runs this in a worker, so it imports nothing
 * of TLC.
 */

import type { Source } from "./read/files/source.ts";
import type { TraceToCheck } from "./read/files/traces.ts";
import { readWords } from "./report/explain/words.ts";
import { describeAssumptions } from "./report/formats/assumptions.ts";
import { uncertifiedText, unreadText } from "./report/formats/certification.ts";
import { type Recording, recordingOf, recordingOfMessages } from "./report/formats/recording.ts";
import { type CheckResult, littleSeen, notesOf } from "./report/formats/result.ts";
import {
  type DetailedRow,
  describeCause,
  detailRows,
  ORDER,
} from "./report/formats/row-details.ts";
import type { TraceRow } from "./report/formats/rows.ts";
import { checkPaths } from "./run/check.ts";
import type { CheckedTrace, CheckOptions } from "./run/check-options.ts";
import { nameFile } from "./run/row-names.ts";
import { concludeRun } from "./run/suite.ts";
import { createCompiledEngine } from "./search/steps/watch.ts";
import { listOpenCauses } from "./verdict/contract.ts";

/** The options of `lockstep check` that say how to read a trace. */
export type ViewerOptions = Pick<
  CheckOptions,
  "from" | "mapping" | "mappingFile" | "read" | "lateStart"
>;

/**
 * Reads as `lockstep check` does. Keeps the first trace that fails. Without one, it keeps the first
 * that is UNCERTIFIED, or else the first of all.
 */
export async function checkForViewer(
  paths: readonly (string | Source)[],
  reading: ViewerOptions = {},
) {
  const kept: { first?: CheckedTrace; uncertified?: CheckedTrace; failed?: CheckedTrace } = {};
  const result = await checkWithEvents(paths, reading, (checked) => {
    kept.first ??= checked;
    if (!hasPassed(checked)) kept.uncertified ??= checked;
    if (checked.explanation !== null) kept.failed ??= checked;
  });
  return { checked: kept.failed ?? kept.uncertified ?? kept.first, result };
}

/** A row of the report, with what a viewer can draw of its trace. */
export interface ViewedRow extends DetailedRow {
  /** Its first cause, in the words of the report. Empty for a pass. */
  readonly cause: string;
  readonly files: readonly string[];
  /** Whether another row has lines in one of its files. */
  readonly sharesFile: boolean;
  /** A checked trace has one of these two. */
  readonly recording?: Recording;
  readonly steps?: TraceToCheck;
}

/** The rows that `lockstep check` gives these files, the worst first, and its notes. */
export async function checkRowsForViewer(sources: readonly Source[], reading: ViewerOptions = {}) {
  const drawings = new Map<TraceRow | undefined, Pick<ViewedRow, "recording" | "steps">>();
  const checked = await checkWithEvents(sources, reading, (each) => {
    const recording = recordingOfChecked(each);
    drawings.set(each.row, recording ? { recording } : { steps: each.loaded.trace });
  });
  const paths = sources.map(({ file }) => file);
  // This keeps the order of the rows.
  const result = concludeRun(checked, { paths });
  const filesOf = ({ name, files }: TraceRow) => files ?? findFile(name, paths);
  const uses = Map.groupBy(result.rows.flatMap(filesOf), (file) => file);
  const rows = detailRows(result).map((row, position): ViewedRow => {
    const { recording, steps } = drawings.get(checked.rows[position]) ?? {};
    const files = filesOf(row);
    return {
      ...row,
      cause: describeCause(row),
      files,
      sharesFile: files.some((file) => uses.get(file)?.length !== 1),
      ...(recording && { recording: warnOfLittle(recording, result) }),
      ...(steps && { steps }),
    };
  });
  rows.sort((a, b) => ORDER.indexOf(a.verdict) - ORDER.indexOf(b.verdict));
  return { rows, notes: notesOf(result) };
}

/** The name of a row is that of its file, which a number or a group may follow. */
function findFile(name: string, paths: readonly string[]): readonly string[] {
  const exact = paths.filter((path) => nameFile(path) === name);
  if (exact.length > 0) return exact;
  return paths.filter((path) => ["#", "@"].some((it) => name.startsWith(nameFile(path) + it)));
}

function checkWithEvents(
  paths: readonly (string | Source)[],
  reading: ViewerOptions,
  onVerdict: (checked: CheckedTrace) => void,
): Promise<CheckResult> {
  const engine = createCompiledEngine();
  return checkPaths(paths, {
    engine,
    words: readWords(),
    needsEvents: true,
    ...reading,
    onVerdict,
  });
}

/**
 * The calls or the messages of a trace. Null for a step trace, which a viewer replays itself.
 *
 * @param result that of all traces. The verdict then has its warning, if little was seen.
 */
export function recordingOfChecked(checked: CheckedTrace, result?: CheckResult): Recording | null {
  const { loaded, verdict, calls, explanation } = checked;
  const recording = loaded.trace.isWire
    ? recordingOfMessages(loaded, verdict.divergence?.event, explanation)
    : calls && recordingOf(loaded, calls, explanation);
  if (recording === undefined) return null;
  if (explanation !== null) return recording;
  const whole = { ...recording, verdict: verdictSentence(checked), hasPassed: hasPassed(checked) };
  return result ? warnOfLittle(whole, result) : whole;
}

function warnOfLittle(recording: Recording, result: CheckResult): Recording {
  if (recording.verdict === undefined) return recording;
  const warnings = littleSeen(result).map((warning) => `But ${warning}.`);
  return { ...recording, verdict: [recording.verdict, ...warnings].join(" ") };
}

/** Whether a trace has a certificate, and that needs no assumption which is not accepted. */
function hasPassed({ certificates = {}, allow }: CheckedTrace): boolean {
  const { certifiedTraces, assumptions = [] } = certificates;
  return certifiedTraces === 1 && listOpenCauses({ assumptions }, allow).length === 0;
}

/** PASSED or UNCERTIFIED, for one trace that breaks no rule. */
function verdictSentence(checked: CheckedTrace): string {
  const { certificates = {} } = checked;
  const { certifiedTraces, uncertified: [first] = [], values = 0, unread = [] } = certificates;
  if (certifiedTraces !== 1) {
    const where = first === undefined ? "" : ` ${uncertifiedText(first)}. ${first.next}.`;
    return `UNCERTIFIED: nothing failed, but no certificate was found.${where}`;
  }
  const verdict = hasPassed(checked)
    ? `PASSED, certified. Unread: ${unreadText({ ...certificates, values, unread }, true)}.`
    : "UNCERTIFIED: nothing failed, but a pass needs an assumption.";
  const assumed = describeAssumptions(certificates.assumptions).map((it) => `It has ${it}.`);
  return [verdict, ...assumed].join(" ");
}
