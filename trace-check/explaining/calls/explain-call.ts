/** The explanation of a failed call, in the same form as that of a step. */

import type { Conjunct } from "../../../src/engine/spec.ts";
import type { TraceEvent, TraceMessage } from "../../../src/trace/format.ts";
import type { ServerState } from "../../judging/plain-values.ts";
import type { LoadedTrace } from "../../reading/traces.ts";
import type { CallJudge, Failure } from "../../safety/judge.ts";
import type { ExplainedConjunct } from "../diagnose.ts";
import { describeEvent } from "../event-text.ts";
import { type Explanation, plainExplanation } from "../explain.ts";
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

/** Too few votes or replies do not show how the server counted. */
const NOT_GUESSED = /^(IsMajority|VoterSets|Recovered|AcknowledgedIndex|CommitIndexWithin)/;

/** @param loaded the judge's calls as events */
export function explainCall(
  judge: CallJudge,
  failure: Failure,
  loaded: LoadedTrace,
  words: Words,
): Explanation {
  const { fault, call } = failure;
  const place = loaded.trace.events.length - 1;
  const event = loaded.trace.events[place] as TraceEvent;
  const [rule, facts, instead] = diagnosisOf(judge, failure);
  const meaning = words.get(rule) ?? SAFE_RULES[rule];
  const { expected, actual } = fault.kind === "mismatch" ? fault : { expected: null, actual: null };
  const findings = [
    { name: fault.kind === "notSent" ? "received" : rule, expected, actual, meaning },
  ];
  const kind = fault.kind === "note" ? "mismatch" : fault.kind;
  const divergence = { ...event, event: place, kind, findings, decisions: [] };
  const conjunct = fault.kind === "notEnabled" ? conjunctOf(fault.guard) : null;
  const holds = conjunct === null || NOT_CONDITIONS.test(rule) ? null : false;
  const sentence = fault.kind === "note" || NOT_GUESSED.test(rule) ? undefined : meaning?.forgotten;
  const { received } = call;
  return {
    ...plainExplanation(loaded, divergence, stateBefore(judge, failure), () => meaning),
    findings,
    because: [{ name: rule, holds, meaning, facts }],
    instead,
    hints: hintsOf(judge, failure, rule),
    // The event's id of a message is not in the trace.
    event: describeEvent(event, received && `${received.type} from ${received.from}`),
    received: received && (messageData(received) as unknown as TraceMessage),
    spec: conjunct?.place ?? null,
    conjunct,
    looksLike: sentence === undefined ? [] : [{ rule, sentence }],
    replay: judge.cluster.header.replay,
  };
}

function conjunctOf({ place, name, text = name }: Conjunct): ExplainedConjunct {
  const [, module, line] = /^module (\w+), line (\d+)/.exec(place) ?? [];
  const file = `spec/${module === "SafeRaft" ? "" : "traces/"}${module}.tla`;
  const guard = text.replace(" /\\ UNCHANGED vars", "");
  const isWhole = name === "" || guard.includes(name);
  return {
    place: `${file}:${line}`,
    text: isWhole ? guard : `${guard}, a part of ${name}`,
    values: null,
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
