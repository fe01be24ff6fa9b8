/**
 * The entry file of the trace checker. Other folders import only this file, or `browser.ts`, the
 * part that a web page can bundle. The page's worker imports `shown.ts`.
 *
 * To check traces, call `checkPaths(["traces/"], { engine: createFileEngine(4), words: readWords()
 * })`. It reads the traces, lets the engine judge them, and explains the first divergence of each.
 */

export * from "./browser.ts";
export { allowableRules, faultInAllowed, requireAllowable } from "./call-judge/allowable.ts";
export { checkPaths } from "./check.ts";
export type { CheckOptions, Judged } from "./check-options.ts";
export { decodeExactSteps, judgeExactSteps } from "./exact-steps.ts";
export { executionKey, hasCalls } from "./executions.ts";
export { minimiseCalls } from "./explaining/calls/minimise.ts";
export { diagnose } from "./explaining/diagnose.ts";
export { minimise } from "./explaining/minimise.ts";
export { readWords } from "./explaining/words.ts";
export { emptyBasis } from "./judging/basis.ts";
export { coverageGaps, emptyRuleCounts } from "./judging/coverage.ts";
export { crossCheck } from "./judging/cross-check.ts";
export { type DivergenceKind, type Engine, EngineError, type Verdict } from "./judging/engine.ts";
export { Receipts } from "./judging/receipts.ts";
export { createCompiledEngine, createFileEngine, Watch } from "./judging/watch.ts";
export { type Source as FieldSource, sourceOf } from "./kernel/source.ts";
export { type CheckTracesOptions, checkTraces, type TraceLines } from "./library.ts";
export { lintFile } from "./lint.ts";
export { type Corrections, parseCorrections } from "./names/corrections.ts";
export { EntryReader, listOf } from "./names/entries.ts";
export {
  type Body,
  FIELDS_OF,
  type Field,
  isBody,
  type Kind,
} from "./names/fields.ts";
export { fieldsOf, LearnedType, proposalsFor, typeNameOf } from "./names/message-type.ts";
export type * from "./public-types.ts";
export { encodingOf } from "./reading/lines.ts";
export { isTraceFile, listTraces } from "./reading/list.ts";
export { executionsOf, type Section, sectionsOf } from "./reading/sections.ts";
export { allowedLines, isCoveredByProof, joinAllowed, proofWarning } from "./reporting/allowed.ts";
export {
  type CertificateCounts,
  type UncertifiedTrace,
  uncertifiedText,
} from "./reporting/certification.ts";
export { githubReport } from "./reporting/github.ts";
export { htmlReport, type PicturedDivergence } from "./reporting/html.ts";
export { itfText } from "./reporting/itf.ts";
export { junitReport } from "./reporting/junit.ts";
export { markdownReport } from "./reporting/markdown.ts";
export {
  type Outline,
  outlineOf,
  type ReportedFailure,
  uncertifiedReport,
} from "./reporting/outline.ts";
export {
  lastLogsHtml,
  recordingOf,
  recordingOfMessages,
  shownCall,
} from "./reporting/recording.ts";
export * from "./reporting/result.ts";
export { sarifReport } from "./reporting/sarif.ts";
export * from "./reporting/shiviz.ts";
export { PLAIN, runLines, type Style, verdictLine } from "./reporting/summary.ts";
export {
  type CheckReport,
  hasFailures,
  jsonReport,
  summary,
  textReport,
} from "./reporting/text.ts";
export { timelineOf } from "./reporting/timeline.ts";
export type { AllowedRule } from "./safety/allowed.ts";
export { judgeForViewer, recordingOfJudged } from "./shown.ts";
export { judgeSteps, loadSteps, openSteps } from "./steps.ts";
/** @internal Its module names types of Node, which users of the package may not have. */
export { serveIfWorker } from "./threads.ts";
export { createTlcEngine } from "./tlc/engine.ts";
export { locateTlcInstallation, type TlcInstallation } from "./tlc/installation.ts";
export { type Verified, verifyFiles } from "./verify-files.ts";
