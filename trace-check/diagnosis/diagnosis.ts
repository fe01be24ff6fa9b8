/** Names the rule of the paper that a failed call breaks. */

import type { LoggedMessage } from "../read/handlers/call.ts";
import type { CallChecker, Failure } from "../search/calls/checker.ts";
import type { Mismatch } from "../search/safe-raft/faults.ts";
import { NOTES, type NoteKind } from "../search/safe-raft/notes.ts";
import type { OutcomeProperty, Violation } from "../violations/invariants/violation.ts";
import { CLIENT_DIAGNOSERS } from "./clients.ts";
import type { CallContext, Diagnosis } from "./context.ts";
import { ELECTION_DIAGNOSERS } from "./elections.ts";
import { neverSent } from "./never-sent.ts";
import { contrastLogged, entriesAfter } from "./phrases.ts";
import { keptConflict, REPLICATION_DIAGNOSERS, wronglyAccepted } from "./replication.ts";

/**
 * Names the rule that a failed call breaks, with the facts and a remedy in whole sentences.
 * `--allow` takes the name, so a change of it can change a verdict.
 */
export function diagnosisOf(checker: CallChecker, failure: Failure): Diagnosis {
  const { fault, server, call } = failure;
  if (fault.kind === "notSent") return ["the logging", ...neverSent(checker, call)];
  if (fault.kind === "violated") return diagnoseViolation(fault.violation);
  if (fault.kind === "note") {
    const [, did] = NOTES[fault.name as NoteKind];
    const instead = "This is safe. Without --strict it is a note, and the check continues.";
    return [fault.name, `${server.name} ${did}.`, instead];
  }
  const step = fault.kind === "notEnabled" ? fault.step : null;
  const args = (step?.args ?? []) as readonly number[];
  const earlier = checker.history
    .map((each) => each.call)
    .filter((each) => each.server === server.name);
  const { cluster, clients } = checker;
  const context = {
    ...failure,
    cluster,
    clients,
    received: call.received,
    who: server.name,
    step,
    args,
    earlier,
  };
  const [rule, facts, remedy, fits, details] =
    fault.kind === "mismatch"
      ? diagnoseMismatch(context, fault)
      : diagnoseGuard(context, fault.guard);
  // A diagnoser returns a whole sentence, or only the words after "It should".
  return [rule, facts, remedy.endsWith(".") ? remedy : `It should ${remedy}.`, fits, details];
}

const REMEDIES: Readonly<Record<OutcomeProperty, string>> = {
  OneLeaderPerTerm:
    "Only a server with the votes of a quorum should lead, and each server has one vote in a term.",
  OneEntryPerIndex:
    "Every server should store each entry as its leader made it, and keep it once it is committed.",
  AppliedInOrder: "It should apply the committed entries of its log in order, each once.",
  OneStatePerIndex:
    "A snapshot should have the whole state after exactly its last entry, and commands should be deterministic. Equal states need equal digests, so sort the keys of a map before you hash it.",
  AcknowledgedIsCommitted:
    "A server should acknowledge a command only when the entry that it made for this request is committed.",
  AcknowledgedIsKept:
    "A server should store an entry on disk before it acknowledges it, and load it after a restart.",
  ReadsAreApplied:
    "It should wait until its state machine has applied the read's index. A witness should pass the read on.",
  RefusedNeverRuns:
    "A server should reject a command only if no entry with it can be committed. Otherwise it should not answer.",
  ReadsAreFresh:
    "It should confirm with a quorum that the leader still leads, and apply that leader's commit index, before it serves a read.",
};

/** A wrong list of applied commands is reported under the name of its field, `applied`. */
export function diagnoseViolation({ property, message }: Violation): Diagnosis {
  return [property === "AppliedInOrder" ? "applied" : property, message, REMEDIES[property]];
}

/** Tries the diagnosers of a false guard. Without a result, it quotes the spec. */
function diagnoseGuard(
  context: CallContext,
  { name, text = name }: { name: string; text?: string },
): Diagnosis {
  const diagnosers =
    ELECTION_DIAGNOSERS[name] ?? REPLICATION_DIAGNOSERS[name] ?? CLIENT_DIAGNOSERS[name] ?? [];
  // A guard has one diagnoser or a list of them. Null means that one does not apply, so their order
  // decides which rule is named.
  for (const diagnoser of [diagnosers].flat()) {
    const found = diagnoser(context);
    if (found !== null) return found;
  }
  const { who, server, args } = context;
  const action = context.step?.action ?? "";
  if (action === "SendEntries") {
    const [, prevLogIndex = 0, lastIndex = 0] = args;
    const facts = `The request reaches index ${Math.max(prevLogIndex, lastIndex)}, and ${who}'s log ends at index ${server.lastIndex}.`;
    return ["prevLogIndex", facts, "send only entries of its log"];
  }
  // A guard without a name of its own is reported under the name of its action.
  return [name || action, `${action} needs ${text}.`, "not take this step here"];
}

/** Describes a logged value that differs from the spec's: in the state, or in a sent message. */
function diagnoseMismatch(
  context: CallContext,
  { name, part, expected, actual, message }: Mismatch,
): Diagnosis {
  const { who, server } = context;
  const [right, wrong] = contrastLogged(expected, actual);
  // Without a message, the value is one of the state. Otherwise it is in a message that was sent.
  if (message === undefined) {
    const facts = `By the earlier lines and the messages, ${part} is ${right}. This line has ${wrong}.`;
    const details = { wrongValue: { part, right, wrong } };
    if (name !== "log") return [name, facts, `${part} should be ${right}.`, undefined, details];
    const should = "store each entry as its leader made it, in the leader's term";
    return (
      wronglyAccepted(context) ?? keptConflict(context) ?? [name, facts, should, undefined, details]
    );
  }
  // Of a message of an unknown type, only the term of its committed entry is compared.
  if ("isOther" in message) {
    const facts = `Its message of the type "${message.type}" names entry ${message.commit} with term ${wrong}. ${who} has term ${right} there.`;
    return [name, facts, `send ${part} ${right}`];
  }
  const unasked = `${who} has received no request of ${message.to} in term ${server.term}.`;
  // The spec expects no value if the server has no request to answer.
  if (expected === null) return [name, unasked, "send its vote to the candidate that asked"];
  const known = sentAfterLeading(context, message, part) ?? shiftedEntries(context, message, name);
  if (known !== null) return known;
  const place =
    message.prevLogIndex === undefined ? "the start of its log" : `index ${message.prevLogIndex}`;
  const where = part === "prevLogTerm" ? ` at ${place}` : "";
  const facts = `In the ${message.type} to ${message.to}, ${part} is ${wrong}. ${who} has ${right}${where}.`;
  return [name, facts, `send ${part} ${right}`];
}

/** Applies if a former leader sends a request that it could not have sent while it led. */
function sentAfterLeading(
  { who, server }: CallContext,
  { type, term }: LoggedMessage,
  part: string,
): Diagnosis | null {
  if (part !== "term" || type !== "AppendEntriesRequest" || !server.past.get(term)?.asLeader)
    return null;
  const facts = `${who} no longer leads term ${term}. While it led, its log or its commit index did not reach as far as this request says.`;
  const should = "read its term, its log and its commit index at one moment, while it leads";
  return ["FollowersIssueNoRequests", facts, should, "replacedLeaderSends"];
}

/**
 * Applies if the entries of a request are those of the log, but off by one from its prevLogIndex.
 */
function shiftedEntries(
  { server, cluster }: CallContext,
  { prevLogIndex, entries = [] }: LoggedMessage,
  name: string,
): Diagnosis | null {
  if (entries.length === 0) return null;
  const fitsAfter = (index: number) =>
    index + entries.length <= server.lastIndex &&
    entries.every((entry, at) =>
      cluster.commands.shows(server.entryAt(index + 1 + at), entry, "message"),
    );
  const shifted = entriesAfter(prevLogIndex, fitsAfter);
  return shifted && [name, ...shifted];
}
