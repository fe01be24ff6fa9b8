/**
 * Compares what a server has received with what its peer has sent: "The two ends of a message" in
 * spec/Wire.tla. The two may use different ids for a request, so no id of one is looked up at the other.
 */
import type { LoggedMessage } from "../handlers/call.ts";
import { obtain } from "./collections.ts";
import { type Claim, eventsOf, type Facts, type WireServer } from "./facts.ts";
import type { At, MessageEvent } from "./format.ts";
import { NO_INDEX } from "./format.ts";
import { nameOf } from "./logs.ts";
import { endOf, isBetter, namedBy, type WireRequest } from "./requests.ts";

/** What one server has logged of its exchange with one peer, in the messages of one term. */
export class Exchange {
  /** Its last vote for the peer, and its last acknowledgement. */
  sentVote: At | undefined;
  sentAcknowledgement: At | undefined;
  /** The highest index that it may have acknowledged, and the same for replies without an id. */
  reach = NO_INDEX;
  bareReach = NO_INDEX;
  /** The last index of each request that it has accepted by id. */
  readonly accepted = new Set<number>();
  /** The first vote and the first acknowledgement that it has received. */
  vote: At | undefined;
  acknowledgement: At | undefined;
  /** The highest matchIndex that it has received. */
  matched: Claim | undefined;
  /** By the last index of the request: the first received yes that has an id and no matchIndex. */
  readonly confirmed = new Map<number, Claim>();
  /** Of the AppendEntries that it has received: the highest last index, and the highest commit. */
  end: Claim | undefined;
  commit: Claim | undefined;
}

const refusalKey = ({ type, to }: Pick<LoggedMessage, "type" | "to">, term: number) =>
  `${type} ${term} ${to}`;

/** Notes that a server logs the replies that it sends. A refusal may be evidence later. */
export function noteSentReply(server: WireServer, { message, at }: MessageEvent, isYes: boolean) {
  server.replyTypes.add(message.type);
  if (!isYes) obtain(server.refusals, refusalKey(message, message.term), () => []).push(at);
}

/** @param requests those that the yes may answer */
export function noteSentYes(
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
  if (message.id === undefined) exchange.bareReach = Math.max(exchange.bareReach, reach);
  else for (const end of ends) exchange.accepted.add(end);
}

/** Call it only for a yes that has the term of each request that it may answer. */
export function noteReceivedYes(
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
  if (matchIndex !== undefined) exchange.matched = higher(exchange.matched, matchIndex, at);
  else if (id !== undefined && request && requests.every((it) => endOf(it) === endOf(request))) {
    const index = endOf(request);
    obtain(exchange.confirmed, index, () => ({ index, at, request: request.at }));
  }
}

/** Notes how far a received AppendEntries reaches. */
export function noteReceivedEntries(
  server: WireServer,
  { from, leaderCommit = NO_INDEX }: LoggedMessage,
  request: WireRequest,
): void {
  const exchange = server.tenure(request.term).exchange(from);
  exchange.end = higher(exchange.end, endOf(request), request.at);
  exchange.commit = higher(exchange.commit, leaderCommit, request.at);
}

const higher = (claim: Claim | undefined, index: number, at: At) =>
  index > (claim?.index ?? NO_INDEX) ? { index, at } : claim;

/**
 * Whether the trace has each send of one server whose receipt the other has logged. A file may be
 * cut at its end, so that is certain only if their lines are mixed in one file. A handler logs its
 * sends only when it returns, so it is never certain by handler.
 */
function shareFile({ header }: Facts, one: WireServer, other: WireServer): boolean {
  return !header.isByHandler && one.firstAt < other.lastAt && other.firstAt < one.lastAt;
}

/** A logger may leave out all replies that a server sends. */
function hasSends(facts: Facts, sender: WireServer, receiver: WireServer, type: string): boolean {
  return shareFile(facts, sender, receiver) && sender.replyTypes.has(type);
}

/** The highest index that a follower's own lines let it acknowledge. Infinite if they may be cut. */
export function reachOf(facts: Facts, follower: string, leader: WireServer, term: number): number {
  const sender = facts.server(follower);
  if (!hasSends(facts, sender, leader, "AppendEntriesResponse")) return Number.POSITIVE_INFINITY;
  return sender.tenures.get(term)?.exchanges.get(leader.name)?.reach ?? NO_INDEX;
}

/** The two servers of an exchange, and its term. */
interface Link {
  readonly facts: Facts;
  readonly sender: WireServer;
  readonly receiver: WireServer;
  readonly term: number;
}

/** Checks WasSent for all that a server has received. */
export function judgeReceipts(facts: Facts, receiver: WireServer): void {
  for (const [term, { exchanges }] of receiver.tenures) {
    for (const [peer, received] of exchanges) {
      const link = { facts, sender: facts.server(peer), receiver, term };
      judgeReplies(link, received);
      judgeEntries(link, received);
    }
  }
  for (const [peer, route] of receiver.received) {
    const sender = facts.server(peer);
    if (!shareFile(facts, sender, receiver)) continue;
    for (const [term, { best }] of route.requestsForVotes) {
      const sent = sender.sent.get(receiver.name)?.ofTerm(true, term)?.best;
      if (sent === undefined || !isBetter(best, sent)) continue;
      const what = `a request for votes that claims ${nameOf(namedBy(best))}`;
      const why = `has claimed only ${nameOf(namedBy(sent))}`;
      accuse({ facts, sender, receiver, term }, best.at, [sent.at], what, why);
    }
  }
}

function accuse(link: Link, at: At, evidence: readonly At[], what: string, why: string): void {
  const { facts, sender, receiver, term } = link;
  const text = `${receiver.name} receives from ${sender.name} in term ${term} ${what}, but ${sender.name} ${why}`;
  facts.findings.add({ rule: "WasSent", term, at, evidence, text });
}

function judgeReplies(link: Link, received: Exchange): void {
  const { facts, sender, receiver, term } = link;
  const sent = sender.tenures.get(term)?.exchanges.get(receiver.name);
  const accuseOf = (type: LoggedMessage["type"], claim: Claim, what: string, other?: At) => {
    // The refusal that was changed is most likely the last one before the receipt.
    const refusals = sender.refusals.get(refusalKey({ type, to: receiver.name }, term)) ?? [];
    const isFirst = facts.findings.wouldBeFirst({ rule: "WasSent", term, at: claim.at });
    const refusal = isFirst ? refusals.findLast((it) => it < claim.at) : undefined;
    const evidence = [...eventsOf(claim), refusal ?? other ?? claim.at];
    const why = refusal === undefined ? "has sent none" : "has sent a refusal, and no such reply";
    accuse(
      link,
      claim.at,
      evidence.filter((it) => it !== claim.at),
      what,
      why,
    );
  };
  const isVoteUnsent = received.vote !== undefined && sent?.sentVote === undefined;
  if (isVoteUnsent && hasSends(facts, sender, receiver, "RequestVoteResponse"))
    accuseOf("RequestVoteResponse", { index: NO_INDEX, at: received.vote as At }, "a vote");
  const type = "AppendEntriesResponse";
  if (received.acknowledgement === undefined || !hasSends(facts, sender, receiver, type)) return;
  const unsent = [...received.confirmed.values()].filter(
    ({ index }) => !sent?.accepted.has(index) && index > (sent?.bareReach ?? NO_INDEX),
  );
  if (received.matched && received.matched.index > (sent?.reach ?? NO_INDEX))
    unsent.push(received.matched);
  for (const claim of unsent) {
    const what = `an acknowledgement up to index ${claim.index}`;
    accuseOf(type, claim, what, sent?.sentAcknowledgement);
  }
  if (unsent.length === 0 && sent?.sentAcknowledgement === undefined)
    accuseOf(type, { index: NO_INDEX, at: received.acknowledgement }, "an acknowledgement");
}

function judgeEntries(link: Link, { end, commit }: Exchange): void {
  const { facts, sender, receiver, term } = link;
  const sent = sender.sent.get(receiver.name)?.ofTerm(false, term)?.best;
  if (sent === undefined || !shareFile(facts, sender, receiver)) return;
  if (end !== undefined && end.index > endOf(sent)) {
    const why = `has sent it none beyond index ${endOf(sent)}`;
    accuse(link, end.at, [sent.at], `a request up to index ${end.index}`, why);
  }
  const called = sender.tenures.get(term)?.commits.at(-1);
  if (commit !== undefined && called !== undefined && commit.index > called.index) {
    const why = `has sent none above ${called.index}`;
    accuse(link, commit.at, [called.at], `the commit index ${commit.index}`, why);
  }
}
