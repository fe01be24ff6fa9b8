/** The explanation of a failed call, in the same form as that of a step. */

import type { Conjunct } from "../../../../src/tla/engine/spec.ts";
import type { TraceEvent, TraceMessage } from "../../../../src/trace/format.ts";
import { messageData } from "../../../diagnosis/call-json.ts";
import { diagnosisOf } from "../../../diagnosis/diagnosis.ts";
import { findDesign } from "../../../diagnosis/find-design.ts";
import { WRONG_VALUE } from "../../../diagnosis/wrong-value.ts";
import type { LoadedTrace } from "../../../read/files/traces.ts";
import type { CallChecker, Failure } from "../../../search/calls/checker.ts";
import type { ServerState } from "../../../search/steps/plain-values.ts";
import { type ExplainedConjunct, locateConjunct } from "../diagnose.ts";
import { describeEvent } from "../event-text.ts";
import { baseExplanation, type Explanation } from "../explain.ts";
import { phrasesOf } from "../facts.ts";
import { type Ingredients, nameKnownFinding } from "../known-findings.ts";
import type { Meaning, Words } from "../meanings.ts";
import { EXPLAINED_RULES } from "../rules/index.ts";
import { explainDesign } from "../safe-designs.ts";
import { allowAdvice } from "./allow-advice.ts";
import { forgetsVote } from "./call-text.ts";
import { adviceFor } from "./logging.ts";

/** SafeRaft allows more under these names than the paper does. */
const SAFE_MEANINGS = new Map<string, Meaning>([
  [
    "IsOneVoterApart",
    {
      section: "6",
      sentence:
        "In a change without a joint phase, every old quorum must share a server with every new one.",
    },
  ],
  [
    "MayFollow",
    {
      section: "6",
      sentence:
        "In a change to or from a joint phase, every old quorum must share a server with every new one.",
    },
  ],
]);

/**
 * Puts the diagnosis of a failed call together with its causes and advice.
 *
 * @param loaded the checker's calls as events
 */
export function explainCall(
  checker: CallChecker,
  failure: Failure,
  loaded: LoadedTrace,
  words: Words,
  { namesDesigns = true } = {},
): Explanation {
  const { fault, call } = failure;
  // `asEvents` puts the failed call last.
  const position = loaded.trace.events.length - 1;
  const event = loaded.trace.events[position] as TraceEvent;
  const [rule, facts, instead, fits, details] = diagnosisOf(checker, failure);
  // `--strict` asks for the paper's rule.
  const meaning = (fault.kind === "note" ? undefined : SAFE_MEANINGS.get(rule)) ?? words.get(rule);
  const { expected = null, actual = null } = comparedValues(fault) ?? {};
  const name = fault.kind === "notSent" ? "received" : rule;
  const findings = [{ name, expected, actual, meaning }];
  // Reports know only the kinds of steps. A strict note and a wrong list count as a mismatch.
  const kind = fault.kind === "note" || rule === "applied" ? "mismatch" : fault.kind;
  const divergence = { ...event, event: position, kind, findings, decisions: [] };
  const conjunct = fault.kind === "notEnabled" ? conjunctOf(fault.guard) : null;
  // A name without a meaning is that of a variable.
  const { form = meaning ? "requires" : "value", isAmbiguous } = EXPLAINED_RULES.get(rule) ?? {};
  // Only a required guard is known to be false. With null, the report names no value for the rule.
  const holds = conjunct !== null && form === "requires" ? false : null;
  // "Looks like" suggests that the rule is missing. It is left out for a safe difference, and for a
  // rule whose failure other mistakes cause too.
  const sentence = fault.kind === "note" || isAmbiguous ? undefined : meaning?.forgotten;
  const { received } = call;
  const base = baseExplanation(loaded, divergence, stateBefore(checker, failure), () => meaning);
  const design = namesDesigns ? findDesign(checker, failure) : undefined;
  return {
    ...base,
    ...(design === undefined && nameKnownFinding(fits, findIngredients(checker))),
    stateText: base.state && describeLoggedState(failure.server, base.state),
    findings,
    because: [{ name: rule, holds, meaning, facts }],
    instead,
    ...(details?.wrongValue && { [WRONG_VALUE]: details.wrongValue }),
    ...(design && explainDesign(design)),
    hints: adviceFor(checker, failure, rule),
    ...allowAdvice(checker, failure, rule),
    ...(forgetsVote({ call, lastLogged: failure.server.lastLogged }) && { vote: "forgotten" }),
    // The id that `asEvents` gave the message is not in the user's trace, so it is not shown.
    event: describeEvent(event, received && `${received.type} from ${received.from}`),
    received: received && (messageData(received) as unknown as TraceMessage),
    spec: conjunct?.place ?? null,
    conjunct,
    looksLike: sentence === undefined || design ? [] : [{ rule, sentence }],
    replay: checker.cluster.header.replay ?? null,
  };
}

function findIngredients({ coverage }: CallChecker): Ingredients {
  return {
    // The checker keeps only recent calls, so any server's snapshot counts.
    gotSnapshot: coverage.HandleInstallSnapshotRequest > 0,
  };
}

/** The part of a fault that has an expected and an actual value. Null if it has none. */
function comparedValues(fault: Failure["fault"]) {
  if (fault.kind === "violated") return fault.violation;
  return fault.kind === "mismatch" ? fault : null;
}

/** The place and the text of a false guard in the spec. */
function conjunctOf(conjunct: Conjunct): ExplainedConjunct {
  const { place, text } = locateConjunct(conjunct);
  // The text goes on to the end of its line, which may have further guards.
  const [guard = text] = text.split(" /\\ ");
  return { place, text: guard, values: null };
}

/** The server before the call, as the lines showed it. The spec fills in the missing values. */
function stateBefore(
  { cluster }: CallChecker,
  { server: { lastLogged }, before }: Failure,
): ServerState {
  return {
    currentTerm: before.term,
    votedFor: cluster.nameOf(before.vote),
    role: lastLogged.role ?? before.role,
    logTerms: Array.from(
      { length: before.lastIndex },
      (_, position) => before.termAt(position + 1) ?? 0,
    ),
    commitIndex: lastLogged.commitIndex ?? before.commitIndex,
    lastApplied: lastLogged.lastApplied ?? before.lastApplied,
    snapshotIndex: lastLogged.snapshotIndex ?? 0,
    votesGranted: before.votes.flatMap((id) => cluster.nameOf(id) ?? []),
    nextIndex: Object.fromEntries(lastLogged.nextIndex ?? []),
    matchIndex: Object.fromEntries(lastLogged.matchIndex ?? []),
    // Only step traces have rounds of reads.
    round: 0,
    confirmedRound: {},
  };
}

/** Only what lines have logged of that state. Null if that is nothing. */
function describeLoggedState(
  { name, lastLogged, hasLoggedLog }: Failure["server"],
  state: ServerState,
): string | null {
  const { was, voted, ends } = phrasesOf(state);
  const { currentTerm, role, votedFor, commitIndex, lastApplied } = lastLogged;
  const hasTerm = currentTerm !== undefined;
  const parts = [
    hasTerm && (role === undefined ? `was in term ${currentTerm}` : was),
    hasTerm && votedFor !== undefined && `had ${voted}`,
    hasTerm && hasLoggedLog && `its log ${ends}`,
    commitIndex !== undefined && `commitIndex ${commitIndex}`,
    lastApplied !== undefined && `lastApplied ${lastApplied}`,
  ].filter((part) => part !== false);
  return parts.length === 0 ? null : `${name} ${parts.join(", ")}`;
}
