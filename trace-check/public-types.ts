/** The types that the signatures of `lockstep-raft/check` lead to. */
export type { ExplainedConjunct } from "./explaining/diagnose.ts";
export type { Explanation, WithMeaning } from "./explaining/explain.ts";
export type { Meaning, Words } from "./explaining/meanings.ts";
export type { Reason, Reasons } from "./explaining/reasons.ts";
export type {
  Answered,
  AppliedValue,
  Asked,
  Call,
  Logged,
  LoggedEntry,
  LoggedLog,
  LoggedMessage,
  LoggedState,
  MessageInteger,
  OtherMessage,
} from "./handlers/call.ts";
export type { Basis } from "./judging/basis.ts";
export type { CoverageCounts, RuleCounts } from "./judging/coverage.ts";
export type { Atom, Divergence, DivergenceKind, Finding, Value } from "./judging/engine.ts";
export type { ServerState } from "./judging/plain-values.ts";
export type { ReadAs, Unread } from "./kernel/verdict.ts";
export type { MessageType } from "./lenient-decoding/messages.ts";
export type { FileLocation, MalformedTrace } from "./reading/traces.ts";
export type { UncertifiedTrace } from "./reporting/certification.ts";
export type { ShownEntry } from "./reporting/html-tables.ts";
export type { RecordedCall, Recording, ServerChange } from "./reporting/recording.ts";
export type { CheckResult, OtherFailure } from "./reporting/result.ts";
export type { AllowedRule } from "./safety/allowed.ts";
export type { Difference, NoteKind } from "./safety/notes.ts";
