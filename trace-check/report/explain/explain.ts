/** Explains why a trace diverges. The verdict comes from an engine, never from here. */
import type { QuestionKind } from "../../../src/trace/error.ts";
import type { TraceEvent, TraceMessage } from "../../../src/trace/format.ts";
import { WRONG_VALUE, type WrongValue } from "../../diagnosis/wrong-value.ts";
import type { FileLocation, LoadedTrace } from "../../read/files/traces.ts";
import type { Divergence, Finding } from "../../search/steps/engine.ts";
import type { ServerState } from "../../search/steps/plain-values.ts";
import type { SeenHarm } from "../../verdict/findings.ts";
import { causesOf } from "./causes.ts";
import { contextAt } from "./context.ts";
import { deviationsAt } from "./deviations.ts";
import { diagnose, type ExplainedConjunct } from "./diagnose.ts";
import { describeEvent, receivedBy, summaryAt } from "./event-text.ts";
import { expectedBehavior } from "./expected-behavior.ts";
import { describeState } from "./facts.ts";
import { idOfBroadcast, loggingAdvice } from "./logging-advice.ts";
import { type Meaning, rulesIn, type Words } from "./meanings.ts";
import { type Reasons, reasonOf, reasonsFor } from "./reasons.ts";
import type { KnownDesign } from "./safe-designs.ts";
import { specialCaseOf } from "./special-cases.ts";

/** What a name means; undefined for a variable, which needs no explaining. */
export type WithMeaning = { readonly meaning: Meaning | undefined };

/** One reason why a trace has not passed. */
export interface RowCause extends FileLocation {
  /** A rule, `UNCERTIFIED` or `NO_VERDICT`. Nobody can expect `ERROR`, such as a missing file. */
  readonly name: string;
  /** The name of the known bug or the safe design that it fits. */
  readonly fits?: string;
  /** For UNCERTIFIED: the name of its cause. For NO_VERDICT: the name of its question. */
  readonly cause?: string;
  /** The rule that a guess has left open. An entry that names it accepts this cause too. */
  readonly rulesAtStake?: readonly string[];
  /** What answers it, if it is a question. */
  readonly kind?: QuestionKind;
  /** A setting of the mapping or a field of the header, with which the check gets past this line. */
  readonly setting?: string;
  /** Whether the trace has messages of an unknown type. With a mapping, its result may differ. */
  readonly needsMapping?: true;
  readonly text: string;
}

/** The explanation of the first divergence of a trace. */
export interface Explanation
  extends Reasons,
    Pick<Divergence, "server" | "seq" | "action" | "kind">,
    Pick<Finding, "expected" | "actual"> {
  /** @internal */
  readonly [WRONG_VALUE]?: WrongValue;
  readonly trace: string;
  /** In a chaos test: who has failed, if that is not `server`, such as "the test". */
  readonly subject?: string;
  /** The Raft group, if the trace names one. */
  readonly group?: string;
  /** True if the verdict rests on messages alone. `seq` is then the number of the line. */
  readonly byMessages?: true;
  readonly file: string;
  readonly line: number;
  /** The first harm in the trace, here or in another line. Null if none was seen. */
  readonly harm?: SeenHarm | null;
  /** The first finding's name: the rule or guard, the variable, the property; null for none. */
  readonly property: string | null;
  readonly findings: readonly (Finding & WithMeaning)[];
  readonly decisions: readonly (Divergence["decisions"][number] & WithMeaning)[];
  /** What the server did, and what it should have done, each in a sentence. */
  readonly did: string;
  readonly instead: string;
  /** What the step has done with a vote. Left out if it has done none of these. */
  readonly vote?: "granted" | "rejected" | "forgotten" | undefined;
  /** What may be wrong with the logging and not with the server. */
  readonly hints: readonly string[];
  /** For a rule that safe designs are known to break: how to allow it, and when that is safe. */
  readonly allow?: string | null;
  /** The kind of Raft for which that advises `--allow`. */
  readonly allowDesign?: string;
  /** The safe design that this step fits, if there is one. A report begins with it. */
  readonly safeDesign?: KnownDesign | undefined;
  /** The known bug of a library that fails in the same way, if there is one. */
  readonly known?: string | undefined;
  /** The name of that bug, for `--expect`. */
  readonly knownFault?: string | undefined;
  /** The rule of an earlier line that may be the cause, but rests on a guess. */
  readonly rulesAtStake?: readonly string[];
  /** A setting of the mapping or a field of the header, with which the check gets past this line. */
  readonly setting?: string;
  /** Whether the trace has messages of an unknown type. With a mapping, its result may differ. */
  readonly needsMapping?: true;
  /** In a wire trace: the other broken rules. They may be consequences, or come from missing lines. */
  readonly further?: readonly RowCause[];
  /** The server's state in the spec before the event. `stateText` has the same in one line. */
  readonly state: ServerState | null;
  readonly stateText: string | null;
  /** The diverging event as one line of text. */
  readonly event: string;
  /** The whole message that the event received. Null if it received none, or nobody sent it. */
  readonly received: TraceMessage | null;
  /** The location in the spec of the false guard, or else of the action. */
  readonly spec: string | null;
  readonly conjunct: ExplainedConjunct | null;
  /** The causes: the events that sent the received message, or changed the server's state. */
  readonly before: readonly (FileLocation & {
    readonly server?: string;
    readonly text: string;
  })[];
  /** The file with a minimal diverging trace. Null if none was written. */
  readonly minimal: {
    readonly file: string;
    readonly events: number;
    /** Whether the search stopped at its limit. Fewer events may then diverge too. */
    readonly gaveUp?: boolean;
  } | null;
  /** The command that records the trace again. Null if the trace names none. */
  readonly replay: string | null;
}

/** An explanation lists at most this many earlier events. */
const MAX_CAUSES = 10;

/** Explains a divergence in a step trace. @param words the meanings of its names */
export function explain(loaded: LoadedTrace, divergence: Divergence, words: Words): Explanation {
  const { trace } = loaded;
  const { kind, action, event } = divergence;
  const context = contextAt(trace, event);
  const state = context?.state ?? null;
  const base = baseExplanation(loaded, divergence, state, (name) => words.get(name));
  // If the event looks like a known mistake of loggers, that is named, and no rule is blamed.
  const [mistake, remedy = ""] = loaded.mistake ?? idOfBroadcast(divergence, trace) ?? [];
  if (mistake) return { ...base, because: [reasonOf("the logging", mistake)], instead: remedy };
  const { looksLike, conjunct } = diagnose(trace, divergence, rulesIn(words), context);
  // For a violated property or a message that was never sent, a comparison with the action does not
  // help.
  const deviations =
    kind === "mismatch" || kind === "notEnabled" ? context && deviationsAt(context) : null;
  const specialCase = context && specialCaseOf(divergence, context);
  return {
    ...base,
    ...reasonsFor(divergence, { looksLike, words, context, deviations, specialCase }),
    instead: specialCase?.instead ?? expectedBehavior(divergence, state),
    hints: loggingAdvice(divergence, trace, state),
    spec: conjunct?.place ?? words.get(action)?.place ?? null,
    conjunct,
  };
}

/**
 * The part of an explanation that says what happened, for a step or a call. The caller adds the
 * reasons.
 */
export function baseExplanation(
  { trace, locationOf }: LoadedTrace,
  { event: position, server, seq: own, action, kind, findings, decisions }: Divergence,
  state: ServerState | null,
  meaningOf: (name: string) => Meaning | undefined,
): Explanation {
  // The number in the user's file, if the location has one, and otherwise that of the checked
  // event.
  const { file, line, seq = own } = locationOf(position);
  const { name: property = null, expected = null, actual = null } = findings[0] ?? {};
  const causes = listCauses(trace, position);
  const meaningOfFinding = (name: string) => (kind === "mismatch" ? undefined : meaningOf(name));
  return {
    trace: trace.name,
    file,
    line,
    server,
    seq,
    action,
    kind,
    property,
    expected,
    actual,
    findings: findings.map((finding) => ({ ...finding, meaning: meaningOfFinding(finding.name) })),
    decisions: decisions.map((decision) => ({ ...decision, meaning: meaningOf(decision.rule) })),
    did: `${summaryAt(trace, position)}.`,
    ...findVote(trace.events[position] as TraceEvent),
    because: [],
    instead: "",
    hints: [],
    state,
    stateText: state && describeState(server, state),
    event: describeEvent(trace.events[position] as TraceEvent),
    received: receivedBy(trace.events, position) ?? null,
    spec: null,
    conjunct: null,
    looksLike: [],
    becauseIsAll: true,
    comesNearest: [],
    nearActions: [],
    before: causes.map((cause) => {
      const { file, line } = locationOf(cause);
      const { server } = trace.events[cause] as TraceEvent;
      return { file, line, server, text: summaryAt(trace, cause) };
    }),
    minimal: null,
    replay: trace.header.replay ?? null,
  };
}

function findVote({ sent = [] }: TraceEvent): Pick<Explanation, "vote"> {
  const answers = sent.flatMap((it) => (it.type === "RequestVoteResponse" ? it.voteGranted : []));
  if (answers.includes(false)) return { vote: "rejected" };
  return answers.includes(true) ? { vote: "granted" } : {};
}

/** The positions of the events that have led to the one at a position. */
export function listCauses(trace: LoadedTrace["trace"], position: number): readonly number[] {
  return trace.causes ?? causesOf(trace.events, position, MAX_CAUSES, trace.header.variables);
}
