/** Finds a received message in the spec, and takes the steps that it enables at once. */
import type { Call, LoggedMessage } from "../handlers/call.ts";
import type { Cluster, Server } from "./cluster.ts";
import { LineFails } from "./faults.ts";
import { grantedVoteOf, voteRequestOf } from "./past-terms.ts";
import { firstMismatch, owedBy, sendAck } from "./sending.ts";
import { type Message, NOBODY } from "./state.ts";
import type { Route, Sent } from "./wire.ts";

/** At most this many received and unused requests or snapshots are kept for a server. */
const MAX_UNUSED = 1000;

const NO_CLAIM: Sent = { message: null, commit: null };

export function routeOf(cluster: Cluster, { type, from, to, term }: LoggedMessage): Route {
  return cluster.server(to).inbox.route(type, cluster.idOf(from), term);
}

export function isRefusal({ success, voteGranted }: LoggedMessage): boolean {
  return success === false || voteGranted === false;
}

/** A reply that may acknowledge entries, and does not say which. */
export function isBareAck({ type, success, matchIndex }: LoggedMessage): boolean {
  return type === "AppendEntriesResponse" && success !== false && matchIndex === undefined;
}

/** The sent message that matches a received one. Undefined if none was sent so far. */
export function sentAs(cluster: Cluster, logged: LoggedMessage): Sent | undefined {
  if (isRefusal(logged) && logged.commit === undefined) return NO_CLAIM;
  const route = routeOf(cluster, logged);
  const claimsNothing =
    isRefusal(logged) ||
    logged.type === "PreVote" ||
    (logged.success ?? logged.voteGranted) === undefined;
  const matches = ({ message }: Sent) =>
    message === null
      ? claimsNothing
      : !isRefusal(logged) && !firstMismatch(cluster, logged, message);
  const exact = route.findExact(logged);
  if (exact !== undefined && (logged.entries === undefined || matches(exact))) return exact;
  const bare = logged.commit === undefined && route.bareAcks?.get(logged.matchIndex ?? -1);
  const others = bare ? [{ message: bare, commit: null }] : [];
  return [...route.findCompatible(logged), ...others].find(matches);
}

/** Whether this is a vote, or a request for one, that its sender could send and did not log. */
export function isUnloggedBallot(cluster: Cluster, logged: LoggedMessage): boolean {
  const { type, term, commit } = logged;
  if (commit !== undefined || !routeOf(cluster, logged).isEmpty) return false;
  const past = cluster.server(logged.from).past.get(term);
  if (type === "RequestVoteRequest") return past?.asCandidate !== undefined;
  return type === "RequestVoteResponse" && past?.asVoter?.has(cluster.idOf(logged.to)) === true;
}

/**
 * The index that a reply acknowledges, if its sender could send it and did not log it. Otherwise
 * null.
 */
export function unloggedAck(cluster: Cluster, logged: LoggedMessage): number | null {
  if (logged.type !== "AppendEntriesResponse" || isRefusal(logged)) return null;
  const owed = owedBy(cluster.server(logged.from), logged.term, cluster.idOf(logged.to), -1) ?? -1;
  return owed >= (logged.matchIndex ?? 0) ? (logged.matchIndex ?? owed) : null;
}

/** Hands a line's message to its server. @throws LineFails if nobody sent it */
export function receive(s: Server, call: Call, found: Sent | undefined): Message | null {
  const { cluster } = s;
  const logged = call.received as LoggedMessage;
  const sender = cluster.server(logged.from);
  const { message, commit } = found ?? sentAs(cluster, logged) ?? sendUnlogged(cluster, logged);
  if (commit !== null) hear(s, commit, sender.id);
  if (message === null) return null;
  // The line's matchIndex will show which of several equal-looking replies this was.
  if (isBareAck(logged) && message.term === s.term && call.state.matchIndex?.has(logged.from)) {
    const known = s.heard.bareAcks.get(sender.id)?.index ?? -1;
    if (message.index > known) s.heard.bareAcks.set(sender.id, message);
  } else hear(s, message, sender.id);
  return message;
}

function sendUnlogged(cluster: Cluster, logged: LoggedMessage): Sent {
  cluster.harmless.add("unlogged");
  if (isUnloggedBallot(cluster, logged)) {
    const send = logged.type === "RequestVoteRequest" ? voteRequestOf : grantedVoteOf;
    const message = send(cluster.server(logged.from), cluster.server(logged.to), logged.term);
    if (message !== undefined && !firstMismatch(cluster, logged, message))
      return { message, commit: null };
  }
  const index = unloggedAck(cluster, logged);
  if (index === null) throw new LineFails({ kind: "notSent" });
  return { message: sendAck(cluster.server(logged.from), logged, index), commit: null };
}

/** Receives a message. It takes only steps that enable more actions, and never forbid one. */
export function hear(s: Server, message: Message, from: number): void {
  const { type, term } = message;
  if (type === "Commit") keep(s.commits, message);
  if (type === "Commit" && message.count > 0) {
    s.snapshotReceived = message.index;
    s.unloaded = message;
  }
  if (term > s.term) {
    keep(s.early, { message, from });
    return;
  }
  if (type === "Entries" && message.leaderCommit > (s.highestCommitRequest?.leaderCommit ?? 0)) {
    s.highestCommitRequest = message;
  }
  if (term < s.term) return;
  if (type === "Ask") s.heard.asks.set(from, message);
  else if (type === "Vote") s.use("CountVote", message);
  else if (type === "Ack") {
    if (message.index > (s.matches[from - 1] ?? 0)) s.use("CountAck", message);
  } else if (type === "Entries" || message.count > 0) {
    s.heard.owed.set(from, Math.max(message.last, s.heard.owed.get(from) ?? 0));
    if (type !== "Entries") return;
    if (from !== NOBODY) s.heard.leader ??= { message, from };
    compareLogs(s, message);
  }
}

function compareLogs(s: Server, request: Message): void {
  const { index: previous, last } = request;
  if (last <= s.agreed) return;
  const end = Math.min(last, s.lastIndex);
  let index = Math.max(previous, s.agreed);
  while (index <= end && request.termAt(index) === s.termAt(index)) index++;
  if (index > previous && index - 1 > s.agreed) s.use("Agree", request, index - 1);
  if (index <= end) s.use("Release", request, index);
  if (last > Math.max(previous, s.agreed)) keep(s.heard.requests, request);
}

function keep<Item>(unused: Item[], item: Item): void {
  if (unused.at(-1) === item) return;
  unused.push(item);
  if (unused.length > MAX_UNUSED) unused.shift();
}

/** Raises the commit index in the spec as far as the received messages allow. */
export function learnCommits(s: Server): void {
  const leaderCommit =
    s.highestCommitRequest === null ? 0 : Math.min(s.highestCommitRequest.leaderCommit, s.agreed);
  if (leaderCommit > s.commitIndex)
    s.use("LearnCommit", s.highestCommitRequest as Message, leaderCommit);
  if (s.commits.length === 0) return;
  s.commits = s.commits.filter(
    (message) =>
      message.index > s.commitIndex && !s.cluster.spec.tryStep("MatchCommit", s.id, message),
  );
}
