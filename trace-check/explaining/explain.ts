import type { TraceEvent, TraceMessage } from "../../src/trace/format.ts";
import type { Decision, Divergence, Finding, Value } from "../judging/engine.ts";
import type { ServerState } from "../judging/plain-values.ts";
import type { LoadedTrace, Place } from "../reading/traces.ts";
import { causesOf } from "./causes.ts";
import { deviationsAt } from "./deviations.ts";
import { diagnose, type ExplainedConjunct, sceneAt } from "./diagnose.ts";
import { describeEvent, receivedBy, summaryAt } from "./event-text.ts";
import { expectedBehavior } from "./expected-behavior.ts";
import { describeState } from "./facts.ts";
import { idOfBroadcast, loggingHints } from "./logging-hints.ts";
import { type Meaning, rulesIn, type Words } from "./meanings.ts";
import { type Particular, particularOf } from "./particulars.ts";
import {
  type ComesNearest,
  comesNearest,
  mostSpecificFirst,
  type NearAction,
  nearActions,
  type Reason,
  reasonOf,
  reasonsFor,
} from "./reasons.ts";

/** A finding with what its name means; undefined for a variable, which needs no explaining. */
export interface ExplainedFinding extends Finding {
  readonly meaning: Meaning | undefined;
}

/** An event before the diverging one, as one line of text. */
export interface EventBefore extends Place {
  readonly text: string;
}

/** The first divergence of a trace, as an engineer wants it. */
export interface Explanation {
  readonly trace: string;
  readonly file: string;
  readonly line: number;
  readonly server: string;
  readonly seq: number;
  readonly action: Divergence["action"];
  readonly kind: Divergence["kind"];
  /** The first finding's name: the rule or guard, the variable, the property; null for none. */
  readonly property: string | null;
  readonly expected: Value;
  readonly actual: Value;
  readonly findings: readonly ExplainedFinding[];
  readonly decisions: readonly (Decision & { readonly meaning: Meaning | undefined })[];
  /** What the server did, in a sentence. */
  readonly did: string;
  /** Why the spec does not have that: what speaks against it. */
  readonly because: readonly Reason[];
  /** What it should have done, in a sentence. */
  readonly instead: string;
  /** What may be wrong with the logging and not with the server. */
  readonly hints: readonly string[];
  /** The acting server before the event, by the spec; null where that is not known. */
  readonly state: ServerState | null;
  /** The same in one line. */
  readonly stateText: string | null;
  /** The diverging event as one line of text. */
  readonly event: string;
  /** The message that it received, in full; null where it received none that was sent. */
  readonly received: TraceMessage | null;
  /** Where the spec says otherwise: the guard that is false, or the action. */
  readonly spec: string | null;
  /** What the spec says there that the event does not fit, and what it came to; null for none. */
  readonly conjunct: ExplainedConjunct | null;
  /** The rules of which one, forgotten, would have made the event a step of the spec. */
  readonly looksLike: readonly { readonly rule: string; readonly sentence: string }[];
  /** Where no rule alone makes it one: those that, forgotten together, come nearest to that. */
  readonly comesNearest: readonly ComesNearest[];
  /**
   * Whether `because` has all that speaks against the event: behind a guard that is false the action
   * may have no value to compare the rest with.
   */
  readonly becauseIsAll: boolean;
  /** The other actions from which the event differs in no more than from its own. */
  readonly nearActions: readonly NearAction[];
  /** The events that led to it: the sending of what it received, and what made its server so. */
  readonly before: readonly EventBefore[];
  /** The fewest events that still diverge, in a file of their own; null where none was written. */
  readonly minimal: { readonly file: string; readonly events: number } | null;
  /** The command that makes the same trace again; null where the trace names none. */
  readonly replay: string | null;
}

/** As many events as a reader follows. */
const MOST_EVENTS_BEFORE = 10;

/**
 * Tells why a trace diverges. It decides nothing: the verdict is an engine's.
 *
 * @param loaded the trace with the places of its events in files
 * @param divergence by whichever engine
 * @param words what the names in it mean
 */
export function explain(loaded: LoadedTrace, divergence: Divergence, words: Words): Explanation {
  const { trace } = loaded;
  const event = trace.events[divergence.event];
  if (event === undefined) throw new RangeError(`${trace.name} has no event ${divergence.event}`);
  const scene = sceneAt(trace, divergence.event);
  const { state, conjunct, ...diagnosis } = diagnose(trace, divergence, rulesIn(words), scene);
  const received = receivedBy(trace.events, divergence.event);
  const plain = plainExplanation(loaded, divergence, state, (name) => words.get(name));
  const mistake = loaded.mistake ?? idOfBroadcast(divergence, trace);
  if (mistake !== null)
    return { ...plain, because: [reasonOf("the logging", mistake.what)], instead: mistake.remedy };
  const looksLike = mostSpecificFirst(diagnosis.looksLike, divergence);
  const circumstances = state && { event, received, servers: trace.header.servers, state };
  // A step of the spec, or an unknown message, has no action to compare with.
  const isCompared = divergence.kind === "mismatch" || divergence.kind === "notEnabled";
  const deviations = isCompared && circumstances ? deviationsAt(scene, circumstances) : null;
  const grounds = { divergence, looksLike, words, circumstances, deviations };
  const explanation: Explanation = {
    ...plain,
    because: reasonsFor(grounds),
    instead: expectedBehavior(divergence, state),
    hints: loggingHints(divergence, scene, state),
    spec: conjunct?.place ?? words.get(divergence.action)?.place ?? null,
    conjunct,
    looksLike: looksLike.map((rule) => ({ rule, sentence: words.get(rule)?.forgotten ?? "" })),
    becauseIsAll: divergence.kind === "violated" || deviations?.own.isWhole === true,
    comesNearest: comesNearest(grounds),
    nearActions: nearActions(grounds),
  };
  const particular = particularOf(divergence, trace, circumstances);
  return particular === null ? explanation : withParticular(explanation, particular);
}

/** What happened, of a step or of a call. Who knows why that is wrong adds the reasons. */
export function plainExplanation(
  loaded: LoadedTrace,
  { event: place, server, seq: own, action, kind, findings, decisions }: Divergence,
  state: ServerState | null,
  meaningOf: (name: string) => Meaning | undefined,
): Explanation {
  const { trace } = loaded;
  const { file, line, seq = own } = loaded.placeOf(place);
  const [first] = findings;
  const causes = causesOf(trace.events, place, MOST_EVENTS_BEFORE, trace.header.variables);
  return {
    trace: trace.name,
    file,
    line,
    server,
    seq,
    action,
    kind,
    property: first?.name ?? null,
    expected: first?.expected ?? null,
    actual: first?.actual ?? null,
    findings: findings.map((finding) => ({
      ...finding,
      meaning: kind === "mismatch" ? undefined : meaningOf(finding.name),
    })),
    decisions: decisions.map((decision) => ({ ...decision, meaning: meaningOf(decision.rule) })),
    did: `${summaryAt(trace, place)}.`,
    because: [],
    instead: "",
    hints: [],
    state,
    stateText: state && describeState(server, state),
    event: describeEvent(trace.events[place] as TraceEvent),
    received: receivedBy(trace.events, place) ?? null,
    spec: null,
    conjunct: null,
    looksLike: [],
    becauseIsAll: true,
    comesNearest: [],
    nearActions: [],
    before: causes.map((cause) => {
      const { file, line } = loaded.placeOf(cause);
      return { file, line, text: summaryAt(trace, cause) };
    }),
    minimal: null,
    replay: trace.header.replay ?? null,
  };
}

/** The explanation with what leads to the bug, beside the rule or the variable that it is about. */
function withParticular(
  explanation: Explanation,
  { name, text, instead = explanation.instead, isAll = false }: Particular,
): Explanation {
  if (isAll && explanation.looksLike.length === 0) {
    const because = [reasonOf(name, text)];
    return { ...explanation, because, instead, comesNearest: [], becauseIsAll: true };
  }
  const because = explanation.because.map((reason) => {
    if (reason.name !== name) return reason;
    const isValue = reason.meaning === undefined && name !== "sent";
    const facts = isValue || name === "IsMajority" ? `${reason.facts ?? ""} ${text}`.trim() : text;
    return { ...reason, facts };
  });
  return { ...explanation, because, instead };
}
