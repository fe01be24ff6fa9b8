/**
 * Phase 6: sends each logged message in the spec, and compares its fields with the spec's message.
 * A message may be logged long after the step that allowed it. It is then sent at that earlier
 * moment.
 */
import type { Call, LoggedMessage, OtherMessage } from "../../../read/handlers/call.ts";
import type { Server } from "../cluster.ts";
import { reachCommit } from "../commits.ts";
import { mismatch } from "../faults.ts";
import type { Route } from "../inbox.ts";
import {
  differs,
  firstMismatch,
  inTerm,
  isRejection,
  owedBy,
  requireNoMismatch,
} from "../matching.ts";
import { asLogged, routeOfOther, serversAt } from "../other-messages.ts";
import { grantedVoteOf, sendAck, voteRequestOf } from "../past-terms.ts";
import { type Message, ServerView } from "../state.ts";

/** A message that a server has logged as sent. */
interface Sending {
  readonly server: Server;
  readonly logged: LoggedMessage;
  /** The number of its receiver. */
  readonly to: number;
  readonly route: Route;
}

/**
 * Sends all messages of a call.
 *
 * @param request what the line received, in the spec
 * @throws LineFails
 */
export function send(server: Server, call: Call, request: Message | null): void {
  for (const logged of call.sent) sendKnown(server, logged, call, request);
  sendOthers(server, call);
}

/** Sends a message of a type that Raft has, and puts it where its receiver finds it. */
function sendKnown(
  server: Server,
  logged: LoggedMessage,
  call: Call,
  request: Message | null,
): void {
  const { type } = logged;
  requireNoMismatch(logged, differs("from", server.name, logged.from));
  const { id: to, inbox } = server.cluster.server(logged.to);
  const sending = { server, logged, to, route: inbox.route(type, server.id, logged.term) };
  // It stays null for a message that claims nothing, such as a rejection or a pre-vote.
  let message: Message | null = null;
  if (type === "AppendEntriesRequest") message = sendEntries(sending);
  else if (type === "InstallSnapshotRequest") message = sendSnapshot(sending);
  else if (type === "RequestVoteResponse") message = sendVote(sending, request);
  else if (type === "RequestVoteRequest") message = requestVote(sending);
  else if (type === "AppendEntriesResponse") message = sendReply(sending, call, request);
  requireNoMismatch(logged, message && firstMismatch(server.cluster, logged, message));
  if (type !== "PreVote" && !isRejection(logged)) server.cluster.spec.call?.sent.push(message);
  sending.route.add(logged, { message, commit: sendCommittedEntry(server, logged, to) });
}

/** Sends the reply to entries or to a snapshot. The server then no longer owes that reply. */
function sendReply(sending: Sending, { received }: Call, request: Message | null): Message | null {
  const { server, logged, to } = sending;
  const isRequest =
    received?.type === "AppendEntriesRequest" || received?.type === "InstallSnapshotRequest";
  // Null if the reply is not to the request of this line. It then answers that of an earlier line.
  const answered = isRequest && received.from === logged.to ? request : null;
  const hasOtherTerm = received?.term !== logged.term;
  const { owed } = server.heard;
  // From now on, `waitOf` lets a receiver wait for this server's replies to be logged.
  server.hasLoggedReplies = true;
  const message = logged.success === false ? null : acknowledge(sending, answered, hasOtherTerm);
  // A reply to an earlier, shorter request leaves the reply to the longer one owed.
  if ((answered?.last ?? message?.index ?? 0) >= (owed.get(to) ?? 0)) owed.delete(to);
  return message;
}

/**
 * Sends a RequestVote. It may claim another log than the candidate has, and the spec allows
 * an older one.
 */
function requestVote({ server, logged, to }: Sending): Message {
  const exact =
    voteRequestOf(server, server.cluster.server(logged.to), logged.term) ??
    inTerm(server, logged).take("AskForVote", to);
  if (firstMismatch(server.cluster, logged, exact) === null || logged.term !== server.term)
    return exact;
  server.cluster.notes.add("ClaimsOwnLog");
  const { lastLogIndex = exact.index, lastLogTerm = exact.indexTerm } = logged;
  return server.take("AskForVoteWith", to, lastLogIndex, lastLogTerm);
}

/** Sends the reply to a RequestVote. Null if the reply grants none. */
function sendVote({ server, logged, to }: Sending, request: Message | null): Message | null {
  if (logged.voteGranted === false) return null;
  // A reply that does not say whether it grants the vote shows no vote by itself.
  if (logged.voteGranted === undefined && server.past.get(logged.term)?.asVoter === undefined)
    return null;
  const recorded = grantedVoteOf(server, server.cluster.server(logged.to), logged.term);
  if (recorded !== undefined || logged.voteGranted === undefined) return recorded ?? null;
  // With a request of another term, the step is not enabled, and its guard names the rule.
  const isOfOtherTerm = request?.type === "Ask" && request.term !== server.term;
  const voteRequest = server.heard.voteRequests.get(to) ?? (isOfOtherTerm ? request : undefined);
  if (voteRequest === undefined) {
    const part = "the request that it answers";
    mismatch({ name: "sent", message: logged, part, expected: null, actual: "a vote" });
  }
  const granted = server.use("GrantVote", voteRequest);
  // This only compares the term. It comes after the step, so that a false rule is reported first.
  inTerm(server, logged);
  return granted;
}

/**
 * Sends entries or a heartbeat. The step is taken at the last moment at which the server led that
 * term, or else now.
 */
function sendEntries({ server, logged, to, route }: Sending): Message {
  const { cluster } = server;
  const { prevLogIndex = 0, leaderCommit, term } = logged;
  if (server.role !== "Leader" || server.term !== term)
    cluster.notes.add("FollowersIssueNoRequests");
  cluster.showsEntries ||= logged.entries !== undefined;
  // Undefined if no request of the trace shows its entries.
  const count = logged.entries?.length ?? (cluster.showsEntries ? 0 : undefined);
  const repeated = repeatedRequest(route, logged, count);
  if (repeated) return repeated;
  // A field that is left out is given the most that the leader may send.
  const argsOf = (leader: ServerView) => {
    const last = count === undefined ? leader.lastIndex : prevLogIndex + count;
    return [to, prevLogIndex, last, leaderCommit ?? leader.commitIndex];
  };
  const moment = server.past.get(term)?.asLeader;
  // There is none if the server has not stepped down from that term, or could not send this then.
  // The step is then tried in the present state, which names the rule if it fails.
  const late =
    moment &&
    cluster.spec.sendAt(
      moment,
      "SendEntries",
      server.id,
      argsOf(new ServerView(moment, server.id)),
    );
  if (late) return late;
  // The message may be the first sign of a commit that the state in the line leaves out.
  if (server.role === "Leader") reachCommit(server, leaderCommit ?? 0);
  return inTerm(server, logged).take("SendEntries", ...argsOf(server));
}

/**
 * An earlier request with the same fields, or null. Most heartbeats have one, and need no step of
 * their own.
 */
function repeatedRequest(route: Route, logged: LoggedMessage, count: number | undefined) {
  const { prevLogIndex = 0, leaderCommit } = logged;
  // A field that is left out depends on the leader's state, which may have changed since.
  if (count === undefined || leaderCommit === undefined) return null;
  const exact = route.findExact(logged)?.message;
  if (exact) return exact;
  // If each message has an id of its own, `findExact` finds no repeat.
  const latest = route.latest?.message;
  const isSame = latest?.index === prevLogIndex && latest.count === count;
  return isSame && latest.leaderCommit === leaderCommit ? latest : null;
}

/**
 * Sends a snapshot, or a part of one. Null for an empty one. Any server may send what is committed.
 */
function sendSnapshot({ server, logged, to }: Sending): Message | null {
  const index = logged.lastIncludedIndex ?? server.lastLogged.snapshotIndex ?? server.commitIndex;
  if (index === 0) return null;
  const args = [to, index, logged.done !== false];
  if (server.role !== "Leader" || server.term !== logged.term)
    server.cluster.notes.add("SnapshotFromFollower");
  const late = server.cluster.spec.sendAt(
    server.past.get(logged.term)?.end,
    "SendSnapshot",
    server.id,
    args,
  );
  if (late) return late;
  reachCommit(server, index);
  // A snapshot with an old term is checked where it is used, by CommitIsNotAhead.
  return (logged.term < server.term ? server : inTerm(server, logged)).take(
    "SendSnapshot",
    ...args,
  );
}

/** Sends the committed entry that a message names, if it names one. @throws LineFails */
function sendCommittedEntry(server: Server, logged: LoggedMessage | OtherMessage, to: number) {
  if (!logged.commit) return null;
  reachCommit(server, logged.commit);
  // In the spec, it is the first part of a snapshot: it has no entries.
  const isDone = false;
  const message = server.take("SendSnapshot", to, logged.commit, isDone);
  requireNoMismatch(logged, differs("commitTerm", message.indexTerm, logged.commitTerm));
  server.cluster.spec.call?.commits.push(message);
  return message;
}

/**
 * Sends an acknowledgement. Without matchIndex, the request that it answers gives its index.
 *
 * @param answered the request of this line, if the reply goes to its sender
 * @param hasOtherTerm whether the reply has another term than that request
 */
function acknowledge(
  { server, logged, to, route }: Sending,
  answered: Message | null,
  hasOtherTerm: boolean,
) {
  let index = logged.matchIndex;
  if (index === undefined && answered !== null)
    index = impliedIndex(server, logged, answered, hasOtherTerm);
  // A reply in a later line acknowledges everything that the server has accepted.
  index ??= owedBy(server, logged.term, to, server.agreed || server.snapshotReceived) ?? 0;
  const omitsIndex = logged.matchIndex === undefined;
  // Without an index, different acknowledgements look the same. `findExact` has only the highest.
  const sentBefore = omitsIndex
    ? route.acksWithoutIndex?.get(index)
    : route.findExact(logged)?.message;
  if (sentBefore) return sentBefore;
  const message = sendAck(server, logged, index);
  if (omitsIndex)
    route.acksWithoutIndex = (route.acksWithoutIndex ?? new Map()).set(index, message);
  return message;
}

/**
 * The index that a reply without matchIndex acknowledges: the end of its request, or else 0. An
 * acknowledgement of 0 promises nothing.
 *
 * @throws LineFails
 */
function impliedIndex(
  server: Server,
  reply: LoggedMessage,
  request: Message,
  hasOtherTerm: boolean,
): number {
  // Only the last part of a snapshot has entries in the spec. Success for another part claims none.
  const claimsRequest = reply.success === true && (request.type === "Entries" || request.count > 0);
  // Success means that the server accepted entries of another term than that of its reply. This
  // step is enabled only if the server is in the request's term. Otherwise its guard names the
  // rule.
  if (claimsRequest && hasOtherTerm && request.type === "Entries")
    server.use("Agree", request, request.last);
  if (hasOtherTerm) return 0;
  // A reply that makes no claim counts only if the spec allows the index, so it fails no line.
  return claimsRequest || request.last <= server.confirmed ? request.last : 0;
}

/** Sends the committed entries that a line's messages of unknown types name. @throws LineFails */
function sendOthers(server: Server, { otherSent }: Call): void {
  for (const other of otherSent ?? []) {
    if (!other.commit) continue;
    for (const to of serversAt(server.cluster, other.to)) {
      const commit = sendCommittedEntry(server, other, to.id);
      routeOfOther(other, server, to).add(asLogged(other, server, to), { message: null, commit });
    }
  }
}
