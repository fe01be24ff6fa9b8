/**
 * Adds a positive reply to the facts: a granted vote, or an acknowledgement of entries. A rejection
 * promises nothing. A positive reply counts in the term of its request, because a thread may read the
 * term of the reply at any time.
 *
 * A reply may fit several requests. Its sender is then held only to what all of them demand, and
 * its receiver may rely on any.
 */
import { FormatError } from "../../../src/trace/error.ts";
import type { LoggedMessage } from "../../read/handlers/call.ts";
import type { At, MessageEvent } from "../../read/wire/format.ts";
import { NO_INDEX } from "../../read/wire/format.ts";
import { noteReceivedPositiveReply, noteSentPositiveReply } from "./both-ends.ts";
import { type Claim, type Facts, heartbeatKey, type WireServer } from "./facts.ts";
import type { Gaps } from "./gaps.ts";
import { endOf, isBetter, isChecked, type WireRequest } from "./requests.ts";

/** A positive reply, and the requests that it may answer. */
export interface PositiveReply {
  readonly message: LoggedMessage;
  readonly at: At;
  /** Without an id, these are only the first and the best request of the reply's term. */
  readonly requests: readonly WireRequest[];
  /** Undefined if the requests are of different terms, or if the reply may answer a pre-vote. */
  readonly term: number | undefined;
}

/** Go and protobuf leave out a field that is false. */
export function isPositiveReply({ type, voteGranted, success }: LoggedMessage): boolean {
  return (type === "RequestVoteResponse" ? voteGranted : success) === true;
}

/**
 * A positive reply binds its sender. Once received, it counts for the candidate or the leader.
 *
 * @returns the reply with its requests, unless it binds nobody
 * @throws FormatError
 */
export function collectPositiveReply(
  facts: Facts,
  gaps: Gaps,
  server: WireServer,
  event: MessageEvent,
): PositiveReply | undefined {
  const reply = pair(server, event);
  const isSent = event.kind === "sent";
  if (reply === undefined) {
    // Such a reply binds nobody. But it was sent, so WasSent must not report its receipt.
    if (isSent && !mayGrantPreVote(server, event)) noteSentPositiveReply(server, event, []);
    return undefined;
  }
  gaps.notePositiveReply(event, reply.requests.length > 0 || server.missing.isAny);
  if (isSent) noteSentPositiveReply(server, event, reply.requests);
  else if (reply.term === reply.message.term)
    noteReceivedPositiveReply(server, event, reply.requests);
  if (reply.message.type === "RequestVoteResponse") {
    recordVote(facts, reply);
    if (isSent) grant(facts, server, reply);
    else countVote(server, reply);
  } else if (isSent) acknowledge(facts, server, reply);
  else countAcknowledgement(server, reply);
  return reply;
}

/** Whether a sent reply is a vote whose id names a pre-vote. In Wire.tla, that is not an event. */
function mayGrantPreVote(server: WireServer, { message: { type, to, id } }: MessageEvent): boolean {
  if (type !== "RequestVoteResponse" || id === undefined) return false;
  const named = server.route(false, to).named(id);
  return named.some(({ kind }) => kind === "preVote");
}

/** Of the messages that a server sends to itself, only a vote binds it. */
export function collectOwnVote(
  facts: Facts,
  server: WireServer,
  { message, at }: MessageEvent,
): void {
  const reply = { message, at, requests: [], term: message.term };
  recordVote(facts, reply);
  grant(facts, server, reply);
}

/**
 * Finds the requests that a positive reply may answer: by its id, or else by its term. Undefined
 * for the reply to a pre-vote.
 *
 * @throws FormatError
 */
function pair(server: WireServer, { kind, message, at }: MessageEvent): PositiveReply | undefined {
  const isSent = kind === "sent";
  const peer = isSent ? message.to : message.from;
  // A sent reply answers a received request, and a received reply a sent one.
  const route = server.route(!isSent, peer);
  const isVote = message.type === "RequestVoteResponse";
  if (message.id === undefined) {
    const all = route.ofTerm(isVote, message.term);
    return { message, at, requests: all ? [all.first, all.best] : [], term: message.term };
  }
  const named = route.named(message.id);
  const fits = (it: WireRequest) => isChecked(it) && (it.kind === "vote") === isVote;
  // The facts keep this list, and a filtered one needs more memory.
  const requests = named.every(fits) ? named : named.filter(fits);
  const [first] = requests;
  if (first === undefined) {
    // The id names no request of the reply's kind. That is an error, unless it names a pre-vote or
    // a message that Raft does not have.
    if (!named.every(isChecked)) return undefined;
    if (server.missing.isAny) return pairWithMissing(server, { kind, message, at });
    const how = isSent ? `received no request from ${peer}` : `sent no request to ${peer}`;
    const problem = `${server.name} has ${how} with the id ${message.id}`;
    const remedy =
      "Give a reply the id of its request. Log a request before it leaves, and before the Raft gets it";
    throw new FormatError("id", problem, remedy);
  }
  // Without a certain term, the reply does not bind its sender. Its receiver may still count it.
  const mayBePreVote = isVote && named.some((it) => it.kind === "preVote");
  const isSure = !mayBePreVote && requests.every((it) => it.term === first.term);
  const term = isSure ? first.term : undefined;
  return { message, at, requests, term };
}

/** Its request may be in a missing line. Then it binds nobody, and its receiver may count it. */
function pairWithMissing(
  server: WireServer,
  { kind, message, at }: Pick<MessageEvent, "kind" | "message" | "at">,
): PositiveReply | undefined {
  if (kind === "sent") return undefined;
  const { type, from, term, matchIndex } = message;
  if (type === "RequestVoteResponse")
    countVote(server, { message: { ...message, id: undefined }, at, requests: [], term });
  else if (matchIndex === undefined) server.missing.receiveAcknowledgement(from, term, undefined);
  else return { message: { ...message, id: undefined }, at, requests: [], term: undefined };
  return undefined;
}

/** Checks VoteIsFree. The lines of the voter and those of the candidate both show a vote. */
function recordVote(facts: Facts, { message: { from, to }, at, term }: PositiveReply): void {
  if (term === undefined) return;
  const tenure = facts.server(from).tenure(term);
  tenure.vote ??= { to, at };
  if (tenure.vote.to === to) return;
  const text = `${from} votes for ${tenure.vote.to} and for ${to} in term ${term}`;
  facts.findings.add({ rule: "VoteIsFree", term, at, evidence: [tenure.vote.at], text });
}

/**
 * Records a sent vote. `checkPromises` later compares the voter's log with the best log that the
 * vote may be for.
 */
function grant(facts: Facts, server: WireServer, reply: PositiveReply): void {
  const { message, at, requests, term } = reply;
  if (term === undefined) return;
  checkAndShowTerm(facts, server, reply, term);
  if (requests.length === 0) return;
  const request = requests.reduce((best, each) => (isBetter(each, best) ? each : best));
  server.tenure(term).ballots.push({ request, at, candidate: message.to });
}

/** A candidate has received a vote. It counts in the term of each request that it may answer. */
function countVote(server: WireServer, { message, at, requests }: PositiveReply): void {
  for (const { term } of message.id === undefined ? [message] : requests) {
    const { voters } = server.tenure(term);
    if (!voters.has(message.from)) voters.set(message.from, at);
  }
}

/**
 * Checks KeepsShownTerm: a server that had shown a later term when the request came must reject it.
 * Then records that the reply shows this term.
 */
function checkAndShowTerm(
  facts: Facts,
  server: WireServer,
  { message, at, requests }: PositiveReply,
  term: number,
): void {
  const [request] = requests;
  const shown = request?.shownBefore;
  // The reply may answer any of the requests. So it is wrong only if each came after a later term.
  if (request && shown && requests.every((it) => (it.shownBefore?.term ?? 0) > term)) {
    const text = `${server.name} showed term ${shown.term}, and then received and accepted a request of term ${term}`;
    const evidence = [shown.at, request.at];
    facts.findings.add({ rule: "KeepsShownTerm", term: shown.term, at, evidence, text });
  } else if (server.restart && requests.some((it) => server.staleSinceRestart.has(it))) {
    // A thread may answer an earlier copy late, but no thread survives a restart.
    const { shown: before, at: restart } = server.restart;
    const text = `${server.name} showed term ${before.term}, restarted, and then received and accepted a request of term ${term}`;
    const evidence = [before.at, restart];
    facts.findings.add({ rule: "KeepsShownTerm", term: before.term, at, evidence, text });
  }
  for (const each of server.missing.isAny ? requests : [])
    if (isAnsweredBy(each, message)) server.missing.showTerm(term, each.at);
  if (term > (server.shown?.term ?? 0)) server.shown = { term, at };
}

/** Whether a reply is to this very request, and not to one in a missing line. */
function isAnsweredBy(request: WireRequest, { id, matchIndex }: LoggedMessage): boolean {
  return (
    id !== undefined ||
    request.kind === "vote" ||
    (request.count > 0 && endOf(request) === matchIndex)
  );
}

/**
 * Records what a sent acknowledgement promises. The rules in followers.ts check that at the end.
 */
function acknowledge(facts: Facts, server: WireServer, reply: PositiveReply): void {
  const { message, at, requests, term } = reply;
  const { id, matchIndex, to } = message;
  if (server.missing.isAny && matchIndex !== 0) server.missing.acknowledge(message.term);
  // Some Rafts acknowledge a heartbeat without checking their log. So only entries are promised.
  const hasEntries = id !== undefined && requests.every((it) => it.count > 0);
  if (id !== undefined && !hasEntries && matchIndex === undefined) {
    // `#isValidCredit` in leaders.ts withdraws the leader's credit if the server lacked the entry.
    server.heartbeats.set(heartbeatKey(to, id), { at, requests });
  }
  const isInstalled = ({ kind, index }: WireRequest) =>
    kind === "snapshot" && matchIndex !== undefined && matchIndex >= index;
  if (id !== undefined && requests.length > 0 && requests.every(isInstalled))
    server.installations.push({ at, term: message.term, requests });
  if (term === undefined || (!hasEntries && matchIndex === undefined)) return;
  // A snapshot has only committed entries, so a server may install it in any later term.
  if (id !== undefined && requests.some((it) => it.kind === "snapshot")) return;
  // Without matchIndex, the server is held only to the shortest request that it may answer.
  const index = matchIndex ?? requests.reduce((low, it) => Math.min(low, endOf(it)), Infinity);
  // As in SafeRaft, an acknowledgement of 0 does not bind its sender to the term.
  if (index > 0) checkAndShowTerm(facts, server, reply, term);
  // A matchIndex below the entry that a request names does not claim to have that entry.
  if (hasEntries && requests.every((it) => index >= it.index))
    server.acceptances.push({ at, requests });
  recordPromise(server, term, {
    index,
    at,
    request: id === undefined ? undefined : requests[0]?.at,
  });
}

/**
 * Keeps the highest acknowledgement of a term, and each that goes beyond what any request
 * has shown.
 */
function recordPromise(server: WireServer, term: number, claim: Claim): void {
  const tenure = server.tenure(term);
  if (claim.index > (tenure.promise?.index ?? NO_INDEX)) {
    tenure.promise = claim;
    tenure.acknowledgements.push(claim);
  }
  const explained = Math.max(
    tenure.compared,
    server.highestNamed,
    tenure.uncompared.at(-1)?.index ?? NO_INDEX,
  );
  if (claim.index > explained) tenure.uncompared.push(claim);
}

/**
 * Gives a leader credit for a received acknowledgement, for each request that it may answer. Credit
 * for a heartbeat may be withdrawn at the end.
 */
function countAcknowledgement(server: WireServer, { message, at, requests }: PositiveReply): void {
  const { id, matchIndex, from } = message;
  const isBare = id === undefined && matchIndex === undefined;
  const credit = (term: number, index: number, request?: At, heartbeat?: string) => {
    const tenure = server.tenure(term);
    if (!isBare) server.missing.receiveAcknowledgement(from, term, index);
    server.acknowledged = Math.max(server.acknowledged, index);
    // Only the count of a leader is checked. A design may also send acknowledgements to followers.
    if (tenure.led === undefined) server.announcedCommit = Math.max(server.announcedCommit, index);
    const credited = isBare ? tenure.creditedBare : tenure.credited;
    const highest = credited.get(from) ?? NO_INDEX;
    // A bare credit may count for more than an equal one before it: see `reachOf`.
    if (index < highest || (index === highest && !isBare)) return;
    tenure.credits.push({ from, index, at, request, heartbeat, isBare });
    // A credit that may be withdrawn must not hide a later one for the same or a lower index.
    if (heartbeat === undefined) credited.set(from, index);
  };
  // Such a reply counts even if no request of its term is logged.
  if (id === undefined && matchIndex !== undefined) credit(message.term, matchIndex);
  for (const request of requests) {
    const isHeartbeat = request.kind === "entries" && request.count === 0;
    // Some Rafts acknowledge a heartbeat without checking their log. Only an id can find the
    // sender's line, so a reply without one keeps its credit.
    const isDoubtful = isHeartbeat && matchIndex === undefined;
    const named = id === undefined ? undefined : request.at;
    credit(request.term, matchIndex ?? endOf(request), named, isDoubtful ? id : undefined);
  }
}
