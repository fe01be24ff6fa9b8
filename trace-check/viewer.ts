/**
 * Chooses the trace that a viewer shows. A page runs this in a worker, so it imports nothing of
 * TLC.
 */

import type { Source } from "./read/files/source.ts";
import { readWords } from "./report/explain/words.ts";
import { describeAssumptions } from "./report/formats/assumptions.ts";
import { uncertifiedText, unreadText } from "./report/formats/certification.ts";
import { type Recording, recordingOf, recordingOfMessages } from "./report/formats/recording.ts";
import { type CheckResult, littleSeen } from "./report/formats/result.ts";
import { checkPaths } from "./run/check.ts";
import type { CheckedTrace, CheckOptions } from "./run/check-options.ts";
import { createCompiledEngine } from "./search/steps/watch.ts";
import { listOpenCauses } from "./verdict/contract.ts";

export { notesOf } from "./report/formats/result.ts";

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
  const result = await checkPaths(paths, {
    engine: createCompiledEngine(),
    words: readWords(),
    needsEvents: true,
    ...reading,
    onVerdict: (checked) => {
      kept.first ??= checked;
      if (!hasPassed(checked)) kept.uncertified ??= checked;
      if (checked.explanation !== null) kept.failed ??= checked;
    },
  });
  return { checked: kept.failed ?? kept.uncertified ?? kept.first, result };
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
  const warnings = (result ? littleSeen(result) : []).map((warning) => `But ${warning}.`);
  return { ...recording, verdict: [verdictSentence(checked), ...warnings].join(" ") };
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
