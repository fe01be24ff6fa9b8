/**
 * The trace checker, as the rest of the program uses it: nothing else of this folder is imported
 * from outside, but for `browser.ts`, the part that a web page can bundle.
 *
 *   checkPaths(["traces/"], { engine: createFileEngine(4), words: await readWords(folder) })
 *
 * reads the traces, has the engine judge them, and explains the first divergence of each.
 */

export { type CheckOptions, checkPaths, type Judged } from "./check.ts";
export { minimiseCalls } from "./explaining/calls/minimise.ts";
export { diagnose } from "./explaining/diagnose.ts";
export type { Explanation } from "./explaining/explain.ts";
export { minimise } from "./explaining/minimise.ts";
export { readWords } from "./explaining/words.ts";
export { HandlerJudge, type LineFailure } from "./handler-judge.ts";
export type { Call } from "./handlers/call.ts";
export { emptyBasis } from "./judging/basis.ts";
export { checkFile } from "./judging/check-files.ts";
export { createCompiledEngine, createFileEngine } from "./judging/compiled-engine.ts";
export { coverageGaps, noAnswers } from "./judging/coverage.ts";
export { crossCheck } from "./judging/cross-check.ts";
export {
  type Divergence,
  type DivergenceKind,
  type Engine,
  EngineError,
  type Value,
  type Verdict,
} from "./judging/engine.ts";
export { countReceipts } from "./judging/receipts.ts";
export { Watch } from "./judging/watch.ts";
export { type CheckTracesOptions, checkTraces, type TraceLines } from "./library.ts";
export { lintFile } from "./lint.ts";
export { parseJson } from "./reading/json.ts";
export { listTraces } from "./reading/list.ts";
export { isOfExecution, merge } from "./reading/merge.ts";
export { firstValueOf } from "./reading/sections.ts";
export type { MalformedTrace, TraceToCheck } from "./reading/traces.ts";
export { githubReport } from "./reporting/github.ts";
export { htmlReport, type PicturedDivergence } from "./reporting/html.ts";
export { logsHtml } from "./reporting/html-logs.ts";
export { itfOfCalls, itfText } from "./reporting/itf.ts";
export { junitReport } from "./reporting/junit.ts";
export { lastLogsOf, type Recording, recordingOf } from "./reporting/recording.ts";
export {
  basisLines,
  type CheckResult,
  differenceText,
  notesOf,
  Tally,
} from "./reporting/result.ts";
export { sarifReport } from "./reporting/sarif.ts";
export { SHIVIZ_EVENT, SHIVIZ_EXECUTION, shivizLines } from "./reporting/shiviz.ts";
export { type CheckReport, jsonReport, PLAIN, type Style, textReport } from "./reporting/text.ts";
export { timelineOf } from "./reporting/timeline.ts";
export type { Difference } from "./safety/notes.ts";
export { createTlcEngine } from "./tlc/engine.ts";
export { locateTlcInstallation, type TlcInstallation } from "./tlc/installation.ts";
