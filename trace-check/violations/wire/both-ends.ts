/**
 * Compares what a server has received with what its peer has sent: "The two ends of a message" in
 * spec/checker/Wire.tla. The two may use different ids for a request, so no id of one is looked up at the
 * other.
 */

import { firstPosition } from "../../../src/support/collections.ts";
import type { LoggedMessage } from "../../read/handlers/call.ts";
import type { At, MessageEvent } from "../../read/wire/format.ts";
import { NO_INDEX } from "../../read/wire/format.ts";
import type { Exchange } from "./exchange.ts";
import { type Claim, type Credit, eventsOf, type Facts, type WireServer } from "./facts.ts";
import { findReach } from "./hidden-commits.ts";
import { nameOf } from "./logs.ts";
import { endOf, isBetter, namedBy, type WireRequest } from "./requests.ts";

const rejectionKey = ({ type, to }: Pick<LoggedMessage, "type" | "to">, term: number) =>
  `${type} ${term} ${to}`;

/** Notes that a server logs the replies that it sends. A rejection may be evidence later. */
export function noteSentReply(
  server: WireServer,
  { message, at }: MessageEvent,
  isPositive: boolean,
) {
  server.replyTypes.add(message.type);
  if (!isPositive)
    server.rejections.getOrInsertComputed(rejectionKey(message, message.term), () => []).push(at);
}

/** @param requests those that the reply may answer */
export function noteSentPositiveReply(
  server: WireServer,
  { message, at }: MessageEvent,
  requests: readonly WireRequest[],
): void {
  const exchange = server.tenure(message.term).exchange(message.to);
  if (message.type === "RequestVoteResponse") {
    exchange.sentVote = at;
    return;
  }
  const ends = requests.map(endOf);
  const reach = ends.reduce((a, b) => Math.max(a, b), message.matchIndex ?? NO_INDEX);
  if (exchange.sentAcknowledgement === undefined || reach > exchange.reach)
    exchange.sentAcknowledgement = at;
  exchange.reach = Math.max(exchange.reach, reach);
  if (message.id === undefined || message.matchIndex !== undefined)
    exchange.bareReach = Math.max(exchange.bareReach, reach);
  else for (const end of ends) exchange.accepted.add(end);
}

/** Call it only for a positive reply that has the term of each request that it may answer. */
export function noteReceivedPositiveReply(
  server: WireServer,
  { message, at }: MessageEvent,
  requests: readonly WireRequest[],
): void {
  const exchange = server.tenure(message.term).exchange(message.from);
  if (message.type === "RequestVoteResponse") {
    exchange.vote ??= at;
    return;
  }
  exchange.acknowledgement ??= at;
  const { id, matchIndex } = message;
  const [request] = requests;
  if (matchIndex !== undefined) addIfHigher(exchange.matched, matchIndex, at);
  else if (id !== undefined && request && requests.every((it) => endOf(it) === endOf(request))) {
    const index = endOf(request);
    const best = server.route(true, message.from).ofTerm(false, message.term)?.best ?? request;
    const sentUpTo = endOf(best);
    exchange.confirmed.getOrInsertComputed(index, () => ({
      index,
      at,
      request: request.at,
      sentUpTo,
    }));
  }
}

/** Notes how far a received AppendEntries reaches. */
export function noteReceivedEntries(
  server: WireServer,
  { from, leaderCommit = NO_INDEX }: LoggedMessage,
  request: WireRequest,
): void {
  const exchange = server.tenure(request.term).exchange(from);
  addIfHigher(exchange.ends, endOf(request), request.at);
  addIfHigher(exchange.commits, leaderCommit, request.at);
}

/** Notes the log that a received RequestVote claims. */
export function noteReceivedVoteRequest(
  server: WireServer,
  { from }: LoggedMessage,
  request: WireRequest,
): void {
  const { voteRequests } = server.tenure(request.term).exchange(from);
  const last = voteRequests.at(-1);
  if (last === undefined || isBetter(request, last)) voteRequests.push(request);
}

function addIfHigher(claims: Claim[], index: number, at: At): void {
  if (index > (claims.at(-1)?.index ?? NO_INDEX)) claims.push({ index, at });
}

/**
 * Whether the lines of a sender reach up to a receipt. They may be cut at their end, also in a file
 * that was merged from several. A handler logs its sends only when it returns, so in a handler
 * trace this is never certain.
 */
export function isWholeAt(facts: Facts, sender: WireServer, receiver: WireServer, at: At): boolean {
  const shareFile = sender.firstAt < receiver.lastAt && receiver.firstAt < sender.lastAt;
  if (facts.header.isByHandler || !shareFile || !facts.lineOrder.isInTimeOrder) return false;
  return at < sender.lastAt || at === sender.answeredAt;
}

/**
 * The highest index that a follower's own lines let it acknowledge. Infinite if they may be cut.
 */
export function reachOf(
  facts: Facts,
  { from, at }: Credit,
  leader: WireServer,
  term: number,
): number {
  const sender = facts.server(from);
  // A logger may leave out all replies that a server sends.
  if (!sender.replyTypes.has("AppendEntriesResponse") || !isWholeAt(facts, sender, leader, at))
    return Number.POSITIVE_INFINITY;
  return findReach(sender, leader, term);
}

/** The two servers of an exchange, and its term. */
interface Link {
  readonly facts: Facts;
  readonly sender: WireServer;
  readonly receiver: WireServer;
  readonly term: number;
}

/** Checks WasSent for all that a server has received. */
export function checkReceipts(facts: Facts, receiver: WireServer): void {
  for (const [term, { exchanges }] of receiver.tenures) {
    for (const [peer, received] of exchanges) {
      const link = { facts, sender: facts.server(peer), receiver, term };
      checkReplies(link, received);
      checkRequests(link, received);
      checkEntries(link, received);
    }
  }
}

/** A receipt without a logged send, and whether missing lines of its sender may have that. */
interface Unsent {
  readonly at: At;
  readonly isHidden: boolean;
}

/** Reports a receipt without a send, unless the lines of the sender may end before that send. */
function accuse(
  link: Link,
  { at, isHidden }: Unsent,
  evidence: readonly At[],
  what: string,
  why: string,
): void {
  const { facts, sender, receiver, term } = link;
  if (!isWholeAt(facts, sender, receiver, at)) return;
  if (isHidden) {
    facts.hasExcusedReceipt = true;
    return;
  }
  const text = `${receiver.name} receives from ${sender.name} in term ${term} ${what}, but ${sender.name} ${why}`;
  facts.findings.add({ rule: "WasSent", term, at, evidence, text });
}

function checkReplies(link: Link, received: Exchange): void {
  const { facts, sender, receiver, term } = link;
  const sent = sender.tenures.get(term)?.exchanges.get(receiver.name);
  const accuseOf = (type: LoggedMessage["type"], claim: Claim, what: string, other?: At) => {
    if (!isWholeAt(facts, sender, receiver, claim.at)) return;
    // The rejection that was changed is most likely the last one before the receipt.
    const rejections = sender.rejections.get(rejectionKey({ type, to: receiver.name }, term)) ?? [];
    const isFirst = facts.findings.wouldBeFirst({ rule: "WasSent", term, at: claim.at });
    const rejection = isFirst ? rejections.findLast((it) => it < claim.at) : undefined;
    const evidence = [...eventsOf(claim), rejection ?? other ?? claim.at];
    const why =
      rejection === undefined ? "has sent none" : "has sent a rejection, and no such reply";
    // A follower may also answer with its commit index.
    const { missing, tenures, announcedCommit } = sender;
    const received = Math.max(tenures.get(term)?.compared ?? NO_INDEX, announcedCommit);
    const isHidden = missing.hides(term) && claim.index <= missing.findAcknowledged(term, received);
    accuse(
      link,
      { at: claim.at, isHidden },
      evidence.filter((it) => it !== claim.at),
      what,
      why,
    );
  };
  const isVoteUnsent = received.vote !== undefined && sent?.sentVote === undefined;
  if (isVoteUnsent && sender.replyTypes.has("RequestVoteResponse"))
    accuseOf("RequestVoteResponse", { index: NO_INDEX, at: received.vote as At }, "a vote");
  const type = "AppendEntriesResponse";
  if (received.acknowledgement === undefined || !sender.replyTypes.has(type)) return;
  const accepted = [...(sent?.accepted ?? [])].sort((a, b) => a - b);
  // One reply may also complete the requests below its own, if the leader has sent that by then.
  const unsent: Claim[] = [...received.confirmed.values()].filter(({ index, sentUpTo }) => {
    const next = accepted[firstPosition(accepted, (it) => it >= index)];
    return (next === undefined || next > sentUpTo) && index > (sent?.bareReach ?? NO_INDEX);
  });
  unsent.push(
    ...listUnsent(received.matched, sent?.reach ?? NO_INDEX, findReach(sender, receiver, term)),
  );
  for (const claim of unsent) {
    const what = `an acknowledgement up to index ${claim.index}`;
    accuseOf(type, claim, what, sent?.sentAcknowledgement);
  }
  const isReported = unsent.some(({ at }) => at === received.acknowledgement);
  if (!isReported && sent?.sentAcknowledgement === undefined)
    accuseOf(type, { index: NO_INDEX, at: received.acknowledgement }, "an acknowledgement");
}

/** Of rising claims, the first beyond the logged sends, and the first that missing lines cannot have either. */
function listUnsent(claims: readonly Claim[], logged: number, hidden: number): Set<Claim> {
  const limits = [logged, Math.max(logged, hidden)];
  return new Set(limits.flatMap((limit) => claims.find(({ index }) => index > limit) ?? []));
}

function checkRequests(link: Link, { voteRequests }: Exchange): void {
  const sent = link.sender.sent.get(link.receiver.name)?.ofTerm(true, link.term)?.best;
  const ask = sent && voteRequests.find((it) => isBetter(it, sent));
  if (sent === undefined || ask === undefined) return;
  const what = `a RequestVote that claims ${nameOf(namedBy(ask))}`;
  accuse(
    link,
    { at: ask.at, isHidden: link.sender.missing.hides(link.term) },
    [sent.at],
    what,
    `has claimed only ${nameOf(namedBy(sent))}`,
  );
}

function checkEntries(link: Link, { ends, commits }: Exchange): void {
  const { sender, receiver, term } = link;
  const sent = sender.sent.get(receiver.name)?.ofTerm(false, term)?.best;
  if (sent === undefined) return;
  const hidden = sender.missing.findSent(term, receiver.name);
  const describe = ({ at, index }: Claim) => ({ at, isHidden: index <= hidden });
  for (const end of listUnsent(ends, endOf(sent), hidden)) {
    const why = `has sent it none beyond index ${endOf(sent)}`;
    accuse(link, describe(end), [sent.at], `a request up to index ${end.index}`, why);
  }
  const called = sender.tenures.get(term)?.commits.at(-1);
  if (called === undefined) return;
  for (const commit of listUnsent(commits, called.index, hidden)) {
    const why = `has sent none above ${called.index}`;
    accuse(link, describe(commit), [called.at], `the commit index ${commit.index}`, why);
  }
}
