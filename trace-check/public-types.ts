/** The types that the signatures of `lockstep-raft/check` lead to. */

export type { QuestionKind } from "../src/trace/error.ts";
export type { ReadAs, RejectionCause, Unread } from "./kernel/verdict.ts";
export type { Basis } from "./read/basis.ts";
export type { Note, TypedNote, WrittenNote } from "./read/files/note.ts";
export type { FileLocation, MalformedTrace } from "./read/files/traces.ts";
export type {
  Answered,
  AppliedValue,
  Asked,
  Call,
  Logged,
  LoggedConfiguration,
  LoggedEntry,
  LoggedLog,
  LoggedMessage,
  LoggedState,
  MessageInteger,
  OtherMessage,
  PreVote,
} from "./read/handlers/call.ts";
export type { MessageType } from "./read/lenient/messages.ts";
export type { ExplainedConjunct } from "./report/explain/diagnose.ts";
export type { Explanation, RowCause, WithMeaning } from "./report/explain/explain.ts";
export type { Meaning, Words } from "./report/explain/meanings.ts";
export type { Reason, Reasons } from "./report/explain/reasons.ts";
export type { CertifiedLines, UncertifiedTrace } from "./report/formats/certification.ts";
export type { ShownEntry } from "./report/formats/html-tables.ts";
export type { RecordedCall, Recording, ServerChange } from "./report/formats/recording.ts";
export type { CheckResult, MappingProposal, OtherFailure } from "./report/formats/result.ts";
export type { Expectation, TraceRow } from "./report/formats/rows.ts";
export type { AllowedRule } from "./search/safe-raft/allowed.ts";
export type { Difference, NoteKind } from "./search/safe-raft/notes.ts";
export type { CoverageCounts, RuleCounts } from "./search/steps/coverage.ts";
export type { Atom, Divergence, DivergenceKind, Finding, Value } from "./search/steps/engine.ts";
export type { ServerState } from "./search/steps/plain-values.ts";
export type { SeenHarm } from "./verdict/findings.ts";
export type { UncertifiedCause } from "./verdict/uncertified.ts";
