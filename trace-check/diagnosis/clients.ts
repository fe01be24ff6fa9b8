/** Diagnoses a rejected answer to a client, by the name of the false guard. */
import { describeValue } from "../../src/trace/shape.ts";
import type { Subject } from "../search/safe-clients/clients.ts";
import { commandAt } from "../search/safe-clients/entries.ts";
import { configurationIn, type Status } from "../search/safe-clients/evidence.ts";
import type { ReadBasis } from "../search/safe-clients/reads.ts";
import type { Request } from "../search/safe-clients/requests.ts";
import { voterSets } from "../search/safe-raft/state.ts";
import {
  type CallContext,
  type Diagnosers,
  type Diagnosis,
  describeSets,
  namesOf,
} from "./context.ts";
import { contrastLogged } from "./phrases.ts";

/**
 * The answer that was rejected, with its request. Only AnswerIsCommitted can be false without a
 * request, so its diagnoser does not call this.
 */
function subjectOf({ clients }: CallContext) {
  return clients.subject as Subject & { readonly request: Request };
}

function lineOf({ call }: CallContext, { file, line }: { file: string; line: number }): string {
  if (file !== call.file) return `${file}:${line}`;
  return line === call.line ? "this line" : `line ${line}`;
}

function nameOf({ id, command }: Request): string {
  return `the ${command === null ? "read" : "command"} ${describeValue(id)}`;
}

/** The two sentences with which a diagnosis begins: the answer, and where its request was taken. */
function answerText(context: CallContext): string {
  const { id, request, index } = context.clients.subject as Subject;
  if (request === undefined)
    return `${context.who} answered ${describeValue(id)} at index ${index}.`;
  const { asked } = request;
  const what = request.command === null ? "served" : "acknowledged";
  return `${context.who} ${what} ${nameOf(request)} at index ${index}. ${asked.server} took it on ${lineOf(context, asked)}.`;
}

/** The index of an answer is not known to be committed. */
function notCommitted(context: CallContext): Diagnosis {
  const { who, server } = context;
  const facts = `${answerText(context)} The messages that ${who} has received show only index ${server.commitIndex} to be committed.`;
  const should =
    context.clients.subject?.request?.command === null
      ? "serve reads from a state machine that has applied only committed entries"
      : "answer the client only when the entry is committed";
  return ["AnswerIsCommitted", facts, should];
}

/** The entry at the acknowledged index has another command. */
function otherCommand(context: CallContext): Diagnosis {
  const { server } = context;
  const { request, index } = subjectOf(context);
  const logged = commandAt(server, index);
  const [stored, requested] = contrastLogged(logged, request.command ?? "");
  const entry = `That entry is of term ${server.termAt(index)}${logged === undefined ? "" : `, with the command ${stored}`}.`;
  const found = index === 0 ? "No entry has index 0." : entry;
  const facts = `${answerText(context)} Its command is ${requested}. ${found}`;
  const should =
    "check that the committed entry is the one that it appended for this client: another leader may have replaced it";
  return ["AnswerHoldsCommand", facts, should];
}

/** A command was rejected, although an entry with it is committed or still may be. */
function rejectedTooEarly(context: CallContext): Diagnosis {
  const { who, server } = context;
  const { request } = subjectOf(context);
  const isCommitted = ({ index, term }: Request["carriers"][number]) =>
    index <= server.commitIndex && server.termAt(index) === term;
  const entry =
    request.carriers.find(isCommitted) ??
    request.carriers.findLast(({ index }) => index > server.commitIndex);
  const fate =
    entry && isCommitted(entry)
      ? "That entry is committed."
      : `${who} knows only index ${server.commitIndex} to be committed, so a leader with a copy of that entry may still commit it.`;
  const facts = `${who} rejected ${nameOf(request)}. It was appended at index ${entry?.index} in term ${entry?.term}. ${fate}`;
  const should =
    "tell the client that the outcome is unknown, or wait until another entry is committed at that index";
  return ["RefusedCannotCommit", facts, should];
}

/** A leader has appended a command after its rejection. */
function rejectedAndAppended(context: CallContext): Diagnosis {
  const { request, index } = subjectOf(context);
  const rejection = request.rejection as NonNullable<Request["rejection"]>;
  const facts = `${rejection.server} rejected ${nameOf(request)} on ${lineOf(context, rejection)}. ${context.who} appended it at index ${index}, before any client asked for it again.`;
  return [
    "RefusedStaysOut",
    facts,
    "not append a command that was rejected, or not reject one that is on its way",
  ];
}

/** The statuses that the answering server has heard of. */
function knownStatuses(
  { clients, server }: CallContext,
  { statuses }: ReadBasis,
): readonly Status[] {
  const clock = clients.spec.clockOf(server.id);
  return statuses.filter((status) => status.time <= (clock[status.server - 1] ?? 0));
}

/** No leader has heard of the read. */
function noLeader(context: CallContext): Diagnosis {
  const facts = `${answerText(context)} No server that has heard of the read since then was a leader, as far as ${context.who} can know.`;
  const should = "ask the leader for a read index after the read arrives, or reject the read";
  return ["ReadHasLeader", facts, should];
}

/** The servers whose replies the answering server has received since it took the read. */
function repliersSinceRead(
  { cluster, server, earlier, call }: CallContext,
  { read }: ReadBasis,
): readonly number[] {
  const { start } = read;
  const calls = [...earlier, call].filter(
    ({ line }) => line === call.line || (start.server === server.id && line >= start.line),
  );
  const replies = calls.flatMap(({ received }) =>
    received?.type === "AppendEntriesResponse" ? received : [],
  );
  return [...new Set(replies.map(({ from }) => cluster.idOf(from)))];
}

/** Too few servers have confirmed the leader's term since the read began. */
function notConfirmed(context: CallContext): Diagnosis {
  const basis = subjectOf(context).basis as ReadBasis;
  const { leader } = basis;
  const heard = knownStatuses(context, basis);
  const serversOf = (some: readonly Status[]) =>
    [...new Set(some.map((it) => it.server))].sort((a, b) => a - b);
  // Three groups: those that confirm, those in a later term, and those whose replies are too old.
  const confirmers = serversOf(heard.filter(({ term }) => term <= leader.term));
  const later = serversOf(heard).filter((server) => !confirmers.includes(server));
  const early = repliersSinceRead(context, basis).filter(
    (server) => !serversOf(heard).includes(server),
  );
  const facts = [
    answerText(context),
    `Since then, messages show only ${namesOf(context, confirmers)} to be still in term ${leader.term}, which ${namesOf(context, [leader.server])} leads.`,
    later.length > 0 && `A later term has reached ${namesOf(context, later)}.`,
    `The voters are ${describeSets(context, voterSets(configurationIn(leader)))}.`,
    early.length > 0 &&
      `The reply of ${namesOf(context, early)} came after the read began, but was sent before its sender had heard of the read.`,
  ];
  const should =
    "wait for a quorum of replies to messages that the leader sent after the read arrived: until then, another leader may have acknowledged a write";
  const [voters = [], ...newVoters] = voterSets(configurationIn(leader));
  const hasNonVoter = newVoters.length === 0 && confirmers.some((it) => !voters.includes(it));
  const ofReply = early.length > 0 ? "oldReplyConfirmsRead" : undefined;
  const text = facts.filter((fact) => fact !== false).join(" ");
  return ["LeaderIsConfirmed", text, should, hasNonVoter ? "nonVoterConfirmsRead" : ofReply];
}

/** The leader's status for the read, and the start of a sentence about it. */
function whenLeaderHeard(context: CallContext): { readonly leader: Status; readonly text: string } {
  const { leader } = subjectOf(context).basis as ReadBasis;
  const text = `${answerText(context)} On ${lineOf(context, leader)}, the leader ${namesOf(context, [leader.server])}`;
  return { leader, text };
}

const WAIT_FOR_OWN_COMMIT = "delay reads until the leader has committed an entry of its own term";

/** A read lacks an entry that was committed when its leader heard of it. */
function belowCommitIndex(context: CallContext): Diagnosis {
  const { leader, text } = whenLeaderHeard(context);
  // The spec knows of commits that a new leader may not know of yet.
  const termOfCommit = context.cluster.servers[leader.server - 1]?.termAt(leader.commitIndex);
  if (termOfCommit !== leader.term) {
    const facts = `${text} heard of the read, and had not committed an entry of its term ${leader.term}. An earlier leader had committed index ${leader.commitIndex}.`;
    return ["ReadSeesCommitIndex", facts, WAIT_FOR_OWN_COMMIT];
  }
  const facts = `${text} heard of the read, and had committed index ${leader.commitIndex}.`;
  const should = `wait until its state machine has applied index ${leader.commitIndex}`;
  return ["ReadSeesCommitIndex", facts, should];
}

/** A read lacks entries of earlier terms, which a new leader cannot yet know to be committed. */
function belowEarlierTerms(context: CallContext): Diagnosis {
  const { leader, text } = whenLeaderHeard(context);
  const facts = `${text} had not committed an entry of its term ${leader.term}. Its entries up to index ${leader.earlierTermsEnd} are of earlier terms, and an earlier leader may have acknowledged them.`;
  return ["ReadSeesEarlierTerms", facts, WAIT_FOR_OWN_COMMIT];
}

export const CLIENT_DIAGNOSERS: Diagnosers = {
  AnswerIsCommitted: notCommitted,
  AnswerHoldsCommand: otherCommand,
  RefusedCannotCommit: rejectedTooEarly,
  RefusedStaysOut: rejectedAndAppended,
  ReadHasLeader: noLeader,
  LeaderIsConfirmed: notConfirmed,
  ReadSeesCommitIndex: belowCommitIndex,
  ReadSeesEarlierTerms: belowEarlierTerms,
};
