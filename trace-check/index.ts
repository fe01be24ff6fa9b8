/**
 * The entry file of the trace checker. Other folders import only this file, or `browser.ts`, the
 * part that a web page can bundle. The page's worker imports `viewer.ts`.
 *
 * To check traces, call `checkPaths(["traces/"], { engine: createFileEngine(4), words: readWords()
 * })`. It reads the traces, lets the engine check them, and explains the first divergence of each.
 */

export * from "./browser.ts";
export { WRONG_VALUE, type WrongValue } from "./diagnosis/wrong-value.ts";
export { findValueType, type MessageKind, PLACES } from "./kernel/read/canonical.ts";
export { decodeMembers } from "./kernel/read/decode.ts";
export { Interpreter } from "./kernel/read/interpreter.ts";
export { filterMet, requireRule } from "./kernel/read/mapping.ts";
export { parseRule, type Rule, readPath, writePath } from "./kernel/read/notation.ts";
export { Rejection } from "./kernel/verdict.ts";
export { HandlerChecker, type LineFailure } from "./live/handler-checker.ts";
export { HarmChecker } from "./live/harm-checker.ts";
export type * from "./public-types.ts";
export { emptyBasis } from "./read/basis.ts";
export { canonicalJson } from "./read/files/json.ts";
export { classifyNote, type Note, noteQuestion, noteText, noteWords } from "./read/files/note.ts";
export { executionsOf, type Section, sectionsOf } from "./read/files/sections.ts";
export { type Content, identifyContent } from "./read/folders/content.ts";
export { isTraceFile, listTraces } from "./read/folders/list.ts";
export { openMapping } from "./read/mapping/canonical.ts";
export { findFaultInEntry, parseMappingFile } from "./read/mapping/entries.ts";
export { propose } from "./read/mapping/guess/propose.ts";
export * from "./read/mapping/rpc-spellings.ts";
export { writeType } from "./read/mapping/spellings.ts";
export { listFieldsIn } from "./read/mapping/values.ts";
export { writeSection } from "./read/mapping/write.ts";
export { Receipts } from "./read/steps/receipts.ts";
export {
  type ChangeKind,
  LACKS,
  type ObligationName,
  type RequestKind,
  STALLS,
  type StallName,
} from "./read/wire/observed.ts";
export { isAboutTest, isFoundByPlan, isShortRun } from "./report/explain/chaos-causes.ts";
export { diagnose } from "./report/explain/diagnose.ts";
export { minimise } from "./report/explain/minimise.ts";
export type { KnownDesign } from "./report/explain/safe-designs.ts";
export { describeDesign, listWaivedRules } from "./report/explain/safe-designs.ts";
export { readWords } from "./report/explain/words.ts";
export { describeLoggedWrite } from "./report/explain/write-text.ts";
export {
  allowedLines,
  isCoveredByProof,
  joinAllowed,
  proofWarning,
} from "./report/formats/allowed.ts";
export { describeAssumptions, toUncertified } from "./report/formats/assumptions.ts";
export {
  type CertificateCounts,
  describeNextStep,
  listUncertified,
  type UncertifiedTrace,
} from "./report/formats/certification.ts";
export { explanationText, labelled, replaceSection } from "./report/formats/failure-text.ts";
export { githubReport } from "./report/formats/github.ts";
export { htmlReport, type PicturedDivergence } from "./report/formats/html.ts";
export { itfText } from "./report/formats/itf.ts";
export { junitReport } from "./report/formats/junit.ts";
export { markdownReport } from "./report/formats/markdown.ts";
export { summarizeCheck } from "./report/formats/outcome.ts";
export {
  type Outline,
  outlineOf,
  type ReportedFailure,
  uncertifiedReport,
} from "./report/formats/outline.ts";
export { proposalText } from "./report/formats/proposal-text.ts";
export type { Recap, RecapRow } from "./report/formats/recap.ts";
export {
  lastLogsHtml,
  recordingOf,
  recordingOfMessages,
  shownCall,
} from "./report/formats/recording.ts";
export * from "./report/formats/result.ts";
export { createPathRows, nameCauses, type TraceRow } from "./report/formats/rows.ts";
export { sarifReport } from "./report/formats/sarif.ts";
export * from "./report/formats/shiviz.ts";
export { PLAIN, runLines, type Style, verdictLine } from "./report/formats/summary.ts";
export {
  type CheckReport,
  findFirstRed,
  hasFailures,
  jsonReport,
  summary,
  textReport,
} from "./report/formats/text.ts";
export { type Remark, timelineOf } from "./report/formats/timeline.ts";
/** @internal Its module names types of Node, which users of the package may not have. */
export type { ThreadedOptions } from "./run/batches.ts";
export { checkPaths } from "./run/check.ts";
export type { CheckedTrace, CheckOptions } from "./run/check-options.ts";
export { executionKey, hasCalls } from "./run/executions.ts";
export { parseExpectations } from "./run/expectations.ts";
export {
  assertCertified,
  type CheckTracesOptions,
  checkTraces,
  type TraceLines,
} from "./run/library.ts";
export { lintFile } from "./run/lint.ts";
export { minimiseCalls } from "./run/minimise-calls.ts";
export { MappingProposer } from "./run/propose-mapping.ts";
export { concludeRun } from "./run/suite.ts";
export { CheckThread, serveIfWorker } from "./run/threads.ts";
export { type Verified, verifyFiles } from "./run/verify-files.ts";
export {
  allowableNames,
  allowableRules,
  faultInAllowed,
  isAllowable,
} from "./search/calls/allowable.ts";
export { nameCase } from "./search/calls/cases.ts";
export { WRITE_CERTIFICATE } from "./search/certificate-file.ts";
export type { AllowedRule } from "./search/safe-raft/allowed.ts";
export { coverageGaps, emptyRuleCounts } from "./search/steps/coverage.ts";
export { crossCheck } from "./search/steps/cross-check.ts";
export {
  type DivergenceKind,
  type Engine,
  EngineError,
  type Verdict,
} from "./search/steps/engine.ts";
export { createCompiledEngine, createFileEngine, Watch } from "./search/steps/watch.ts";
export { createTlcEngine } from "./search/tlc/engine.ts";
export { locateTlcInstallation, type TlcInstallation } from "./search/tlc/installation.ts";
export { checkExactSteps, decodeExactSteps } from "./steps/exact-steps.ts";
export { checkSteps, loadSteps, openSteps } from "./steps/steps.ts";
export { describeAssumed } from "./verdict/assumed.ts";
export {
  ASSUMPTIONS,
  type Assumption,
  assumeNoTrace,
  explainAssumption,
} from "./verdict/assumptions.ts";
export { listOpenCauses } from "./verdict/contract.ts";
export { Question } from "./verdict/question.ts";
export { checkForViewer, recordingOfChecked, type ViewerOptions } from "./viewer.ts";
export { OUTCOME_PROPERTIES } from "./violations/invariants/violation.ts";
export { PRE_VOTE_RULES, type PreVoteRule, PreVoteWatch } from "./violations/pre-votes.ts";
export { SITUATIONS } from "./violations/wire/situations.ts";
