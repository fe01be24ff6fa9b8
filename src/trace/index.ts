/** The trace format: recorder, writer, reader. Imports nothing of the implementation. */

import type { TraceAction, TraceMessage, TraceVariable } from "./format.ts";

export type { ExtensionValues, RaftValues, RaftVariable, ServerValue } from "./changes.ts";
export { type FormatError, TraceFormatError } from "./error.ts";
export * from "./format.ts";
export { type LintFinding, type LintReport, lintTrace } from "./lint.ts";
export { lintLines } from "./lint-text.ts";
export type { LintWarning } from "./lint-warning.ts";
export { type EventBatch, TraceParser } from "./parser.ts";
export type {
  Domain,
  Domains,
  Entry,
  FieldsOf,
  MessageContent,
  Role,
  VariableValue,
} from "./protocol/index.ts";
export {
  lineOfEvent,
  type OpenTrace,
  openTrace,
  parseTrace,
  readHeader,
  readTrace,
  type Trace,
  type TraceSource,
} from "./reader.ts";
export * from "./recorder.ts";
export * from "./writer.ts";

// The generated protocol has these three too, but without a doc comment.

/** The name of an action of the spec. */
export type ActionName = TraceAction;
/** The name of a variable that a trace logs. */
export type LoggedVariable = TraceVariable;
/** The type of a message. */
export type MessageName = TraceMessage["type"];
