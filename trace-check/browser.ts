/**
 * The part of the trace checker that a web page can bundle. The page uses it to decode a trace, to
 * check it step by step, and to explain a divergence. `tools/build/page.ts` replaces the few
 * modules that need Node.
 */

export { parseJson } from "./read/files/json.ts";
export type { Note } from "./read/files/note.ts";
export { hasTraceExtension, isTraceInFolder } from "./read/files/recognize.ts";
export { incompleteGzipNotice, invalidGzip, type Source } from "./read/files/source.ts";
export {
  ANSWER,
  IS_OF_ETCD,
  type MalformedTrace,
  malformedBy,
  type TraceToCheck,
} from "./read/files/traces.ts";
export { mayHaveTrace } from "./read/folders/suspects.ts";
export type { Call } from "./read/handlers/call.ts";
export { Events } from "./read/steps/events.ts";
export { Names, NIL } from "./read/steps/names.ts";
export { type Explanation, explain } from "./report/explain/explain.ts";
export { MEANINGS, type Words } from "./report/explain/meanings.ts";
export type { ShownEntry } from "./report/formats/html-tables.ts";
export { describeLittleSeen } from "./report/formats/little-seen.ts";
export { changeLog, type Recording } from "./report/formats/recording.ts";
export { reportSections } from "./report/formats/sections.ts";
export { loadReadableSteps } from "./run/readable-steps.ts";
export type { Difference } from "./search/safe-raft/notes.ts";
export type { Divergence, Value } from "./search/steps/engine.ts";
export { plainRows, plainValue } from "./search/steps/plain-values.ts";
export { divergenceOf } from "./search/steps/verdict.ts";
export { type Operators, TraceWalk } from "./search/steps/walk.ts";
export type { Answer } from "./verdict/question.ts";
