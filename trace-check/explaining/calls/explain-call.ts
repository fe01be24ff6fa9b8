/** The explanation of a failed call, in the same form as that of a step. */
import type { TraceEvent, TraceMessage } from "../../../src/trace/format.ts";
import type { ServerState } from "../../judging/plain-values.ts";
import type { LoadedTrace } from "../../reading/traces.ts";
import type { CallJudge, Failure } from "../../safety/judge.ts";
import { describeEvent } from "../event-text.ts";
import { type Explanation, eventsBefore } from "../explain.ts";
import { describeState } from "../facts.ts";
import type { Meaning, Words } from "../meanings.ts";
import { diagnosisOf } from "./diagnosis.ts";
import { hintsOf } from "./logging.ts";
import { messageData } from "./written.ts";

/** The rules that only SafeRaft has. */
const SAFE_RULES: Readonly<Record<string, Meaning>> = {
  VoteIsRecorded: {
    section: "5.2",
    sentence: "A server grants only the vote that it has recorded.",
  },
  IsCandidate: {
    section: "5.2",
    sentence: "Only a candidate asks for votes and becomes leader, once in a term.",
  },
  ClaimsOwnLog: { section: "5.4.1", sentence: "A candidate claims no newer log than it has." },
  KeepsPromise: {
    section: "5.3",
    sentence:
      "A server keeps the entries that it has acknowledged, until a leader shows a conflict.",
  },
  IsCommitted: {
    section: "5.3",
    sentence: "An index is committed only if a leader has counted a majority for it.",
  },
  ContinuesStart: {
    section: "5.4",
    sentence: "A leader has all committed entries, and is the only one of its term.",
  },
  UsesMajorities: {
    section: "6",
    sentence: "Changes of the voters are proved safe for majorities only.",
  },
};

/** Rules that are true when they forbid something, or that give a value. */
const NOT_CONDITIONS =
  /^(Recovered|TermIs|TermOf|Role|EntriesAgree|LogBefore|SnapshotMatches|[a-z])/;

/** @param loaded the judge's calls as events */
export function explainCall(
  judge: CallJudge,
  failure: Failure,
  loaded: LoadedTrace,
  words: Words,
): Explanation {
  const { fault, call } = failure;
  const { name, events, summaries = [] } = loaded.trace;
  const event = events.at(-1) as TraceEvent;
  const [rule, facts, instead] = diagnosisOf(judge, failure);
  const meaning = rule === "received" ? undefined : (words.get(rule) ?? SAFE_RULES[rule]);
  const property = fault.kind === "notSent" ? "received" : rule;
  const { expected, actual } = fault.kind === "mismatch" ? fault : { expected: null, actual: null };
  const guard = fault.kind === "notEnabled" ? fault.guard : null;
  const [, module, line] = /^module (\w+), line (\d+)/.exec(guard?.place ?? "") ?? [];
  const place = `spec/${module === "SafeRaft" ? "" : "traces/"}${module}.tla:${line}`;
  const state = stateBefore(judge, failure);
  // Too few votes or replies do not show how the server counted.
  const forgotten =
    fault.kind === "note" ||
    /^(IsMajority|VoterSets|Recovered|AcknowledgedIndex|CommitIndexWithin)/.test(rule)
      ? undefined
      : meaning?.forgotten;
  return {
    trace: name,
    file: call.file,
    line: call.line,
    server: call.server,
    seq: event.seq,
    action: event.action,
    kind: fault.kind === "note" ? "mismatch" : fault.kind,
    property,
    expected,
    actual,
    findings: [{ name: property, expected, actual, meaning }],
    decisions: [],
    did: `${summaries.at(-1)}.`,
    because: [
      {
        name: rule,
        holds: guard === null || NOT_CONDITIONS.test(rule) ? null : false,
        meaning,
        facts,
      },
    ],
    instead,
    hints: hintsOf(judge, failure, rule),
    state,
    stateText: describeState(call.server, state),
    // The event's id of a message is not in the trace.
    event: describeEvent(
      event,
      call.received && `${call.received.type} from ${call.received.from}`,
    ),
    received: call.received && (messageData(call.received) as unknown as TraceMessage),
    spec: guard && place,
    conjunct: guard && { place, text: guard.text ?? guard.name, values: null },
    looksLike: forgotten === undefined ? [] : [{ rule, sentence: forgotten }],
    comesNearest: [],
    becauseIsAll: true,
    nearActions: [],
    before: eventsBefore(loaded, events.length - 1),
    minimal: null,
    replay: judge.cluster.header.replay,
  };
}

/** As the lines showed it. The spec fills in only what they did not show. */
function stateBefore({ cluster }: CallJudge, { s: { shown }, before }: Failure): ServerState {
  return {
    currentTerm: before.term,
    votedFor: cluster.nameOf(before.vote),
    role: shown.role ?? before.role,
    logTerms: Array.from({ length: before.lastIndex }, (_, place) => before.termAt(place + 1) ?? 0),
    commitIndex: shown.commitIndex ?? before.commitIndex,
    lastApplied: shown.lastApplied ?? before.lastApplied,
    snapshotIndex: shown.snapshotIndex ?? 0,
    votesGranted: before.votes.flatMap((id) => cluster.nameOf(id) ?? []),
    nextIndex: Object.fromEntries(shown.nextIndex ?? []),
    matchIndex: Object.fromEntries(shown.matchIndex ?? []),
    round: 0,
    confirmedRound: {},
  };
}
