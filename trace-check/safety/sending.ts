/**
 * Sends a logged message in the spec, and checks that the logged fields match the spec's message.
 */
import type { Call, LoggedMessage, OtherMessage } from "../handlers/call.ts";
import { entryJson } from "../handlers/entries.ts";
import type { Cluster, Server } from "./cluster.ts";
import { reachCommit } from "./commits.ts";
import { type Mismatch, mismatch } from "./faults.ts";
import { grantedVoteOf, voteRequestOf } from "./past-terms.ts";
import { type Message, ServerView } from "./state.ts";
import type { Route } from "./wire.ts";

type FieldMismatch = Pick<Mismatch, "part" | "expected" | "actual">;

/** A message that a server has logged as sent. */
interface Sending {
  readonly s: Server;
  readonly logged: LoggedMessage;
  /** The number of its receiver. */
  readonly to: number;
  readonly route: Route;
}

/** @param request what the line received, in the spec @throws LineFails */
export function send(s: Server, logged: LoggedMessage, call: Call, request: Message | null): void {
  const { type } = logged;
  requireNoMismatch(logged, differs("from", s.name, logged.from));
  const { id: to, inbox } = s.cluster.server(logged.to);
  const sending = { s, logged, to, route: inbox.route(type, s.id, logged.term) };
  let message: Message | null = null;
  if (type === "AppendEntriesRequest") message = sendEntries(sending);
  else if (type === "InstallSnapshotRequest") message = sendSnapshot(sending);
  else if (type === "RequestVoteResponse") message = sendVote(sending, request);
  else if (type === "RequestVoteRequest") message = ask(sending);
  else if (type === "AppendEntriesResponse") {
    const { type: receivedType, from, term } = call.received ?? {};
    const isRequest =
      receivedType === "AppendEntriesRequest" || receivedType === "InstallSnapshotRequest";
    const answered = isRequest && from === logged.to ? request : null;
    const { owed } = s.heard;
    s.showsReplies = true;
    if (logged.success !== false) message = acknowledge(sending, answered, term !== logged.term);
    if ((answered?.last ?? message?.index ?? 0) >= (owed.get(to) ?? 0)) owed.delete(to);
  }
  requireNoMismatch(logged, message && firstMismatch(s.cluster, logged, message));
  sending.route.add(logged, { message, commit: sendCommittedEntry(s, logged, to) });
}

/** The first field in which a logged message differs from the spec's. Null if there is none. */
export function firstMismatch(cluster: Cluster, logged: LoggedMessage, message: Message) {
  const { commands } = cluster;
  const { index, indexTerm, type } = message;
  if (type === "Vote" || type === "Log") return null;
  if (type === "Ack") return differs("matchIndex", index, logged.matchIndex);
  const [indexName, termName] = POSITION_FIELDS[type];
  const wrongPosition =
    differs(indexName, index, logged[indexName]) ?? differs(termName, indexTerm, logged[termName]);
  if (wrongPosition !== null || type !== "Entries") return wrongPosition;
  const { entries: shown = [], leaderCommit } = logged;
  const tooMuch =
    differs("leaderCommit", Math.min(message.leaderCommit, leaderCommit ?? 0), leaderCommit) ??
    differs("the number of entries", Math.min(message.count, shown.length), shown.length);
  if (tooMuch !== null) return tooMuch;
  const own = (position: number) => message.entryAt(index + 1 + position);
  const receiver = cluster.server(logged.to);
  const wrong = shown.findIndex(
    (entry, position) => !receiver.isShownAs(own(position), entry, false),
  );
  if (wrong < 0) return null;
  const expected = entryJson(commands.logged(own(wrong)));
  return { part: `entry ${index + 1 + wrong}`, expected, actual: entryJson(shown[wrong] ?? {}) };
}

const POSITION_FIELDS = {
  Ask: ["lastLogIndex", "lastLogTerm"],
  Commit: ["lastIncludedIndex", "lastIncludedTerm"],
  Entries: ["prevLogIndex", "prevLogTerm"],
} as const;

function differs(part: string, expected: FieldMismatch["expected"], actual?: string | number) {
  return actual === undefined || actual === expected ? null : { part, expected, actual };
}

function requireNoMismatch(
  message: LoggedMessage | OtherMessage,
  difference: FieldMismatch | null,
): void {
  if (difference !== null) mismatch({ name: "sent", message, ...difference });
}

/** The server, which must be in the term of the message. */
function inTerm(s: Server, logged: LoggedMessage): Server {
  requireNoMismatch(logged, differs("term", s.term, logged.term));
  return s;
}

function ask({ s, logged, to }: Sending): Message {
  const exact =
    voteRequestOf(s, s.cluster.server(logged.to), logged.term) ??
    inTerm(s, logged).take("AskForVote", to);
  if (firstMismatch(s.cluster, logged, exact) === null || logged.term !== s.term) return exact;
  s.cluster.notes.add("ClaimsOwnLog");
  const { lastLogIndex = exact.index, lastLogTerm = exact.indexTerm } = logged;
  return s.take("AskForVoteWith", to, lastLogIndex, lastLogTerm);
}

function sendVote({ s, logged, to }: Sending, request: Message | null): Message | null {
  if (logged.voteGranted === false) return null;
  // A reply that does not say whether it grants the vote shows no vote by itself.
  if (logged.voteGranted === undefined && s.past.get(logged.term)?.asVoter === undefined)
    return null;
  const recorded = grantedVoteOf(s, s.cluster.server(logged.to), logged.term);
  if (recorded !== undefined || logged.voteGranted === undefined) return recorded ?? null;
  const ask =
    s.heard.asks.get(to) ?? (request?.type === "Ask" && request.term !== s.term && request);
  requireNoMismatch(logged, ask ? null : differs("the request that it answers", null, "a vote"));
  const granted = s.use("GrantVote", ask as Message);
  inTerm(s, logged);
  return granted;
}

function sendEntries({ s, logged, to, route }: Sending): Message {
  const { cluster } = s;
  const { prevLogIndex = 0, leaderCommit, term } = logged;
  if (s.role !== "Leader" || s.term !== term) cluster.notes.add("FollowersIssueNoRequests");
  cluster.showsEntries ||= logged.entries !== undefined;
  const count = logged.entries?.length ?? (cluster.showsEntries ? 0 : undefined);
  const sentBefore =
    count !== undefined && leaderCommit !== undefined && route.findExact(logged)?.message;
  if (sentBefore) return sentBefore;
  const latest = route.latest?.message;
  const isSame = latest?.index === prevLogIndex && latest.count === count;
  if (isSame && latest.leaderCommit === leaderCommit) return latest;
  // A field that is left out is given the most that the leader may send.
  const argsOf = (leader: ServerView) => {
    const last = count === undefined ? leader.lastIndex : prevLogIndex + count;
    return [to, prevLogIndex, last, leaderCommit ?? leader.commitIndex];
  };
  const moment = s.past.get(term)?.asLeader;
  const late =
    moment &&
    cluster.spec.sendAt(moment, "SendEntries", s.id, argsOf(new ServerView(moment, s.id)));
  if (late) return late;
  if (s.role === "Leader") reachCommit(s, leaderCommit ?? 0);
  return inTerm(s, logged).take("SendEntries", ...argsOf(s));
}

function sendSnapshot({ s, logged, to }: Sending): Message | null {
  const index = logged.lastIncludedIndex ?? s.shown.snapshotIndex ?? s.commitIndex;
  if (index === 0) return null;
  const args = [to, index, logged.done !== false];
  if (s.role !== "Leader" || s.term !== logged.term) s.cluster.notes.add("SnapshotFromFollower");
  const late = s.cluster.spec.sendAt(s.past.get(logged.term)?.end, "SendSnapshot", s.id, args);
  if (late) return late;
  reachCommit(s, index);
  // A snapshot with an old term is judged where it is used, by CommitIsNotAhead.
  return (logged.term < s.term ? s : inTerm(s, logged)).take("SendSnapshot", ...args);
}

/** Sends the committed entry that a message names, if it names one. @throws LineFails */
export function sendCommittedEntry(s: Server, logged: LoggedMessage | OtherMessage, to: number) {
  if (!logged.commit) return null;
  reachCommit(s, logged.commit);
  const message = s.take("SendSnapshot", to, logged.commit, false);
  requireNoMismatch(logged, differs("commitTerm", message.indexTerm, logged.commitTerm));
  return message;
}

/** @param answered the request of this line, if the reply goes to its sender */
function acknowledge(
  { s, logged, to, route }: Sending,
  answered: Message | null,
  isStale: boolean,
) {
  let index = logged.matchIndex;
  if (index === undefined && answered !== null) {
    const claims = logged.success === true && (answered.type === "Entries" || answered.count > 0);
    // The spec refuses this step: success says that the server accepted a request of another term.
    if (claims && isStale && answered.type === "Entries") s.use("Agree", answered, answered.last);
    index = !isStale && (claims || answered.last <= s.confirmed) ? answered.last : 0;
  }
  // A reply in a later line acknowledges everything that the server has accepted.
  index ??= owedBy(s, logged.term, to, s.agreed) ?? 0;
  const isBare = logged.matchIndex === undefined;
  const sentBefore = isBare ? route.bareAcks?.get(index) : route.findExact(logged)?.message;
  if (sentBefore) return sentBefore;
  const message = sendAck(s, logged, index);
  if (isBare) route.bareAcks = (route.bareAcks ?? new Map()).set(index, message);
  return message;
}

/** The index that a server has accepted from another in a term, and has not acknowledged yet. */
export function owedBy(s: Server, term: number, to: number, otherwise: number): number | undefined {
  if (term !== s.term) return s.past.get(term)?.owed?.get(to);
  return Math.min(s.heard.owed.get(to) ?? otherwise, s.confirmed);
}

/** An acknowledgement may be of a term that the server has left. @throws LineFails */
export function sendAck(s: Server, logged: LoggedMessage, index: number): Message {
  const args = [s.cluster.idOf(logged.to), index];
  const moment = logged.term === s.term ? undefined : s.past.get(logged.term)?.end;
  const late = s.cluster.spec.sendAt(moment, "Acknowledge", s.id, args);
  return late ?? inTerm(s, logged).take("Acknowledge", ...args);
}
