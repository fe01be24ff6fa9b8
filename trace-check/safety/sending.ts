/** A sent message: the spec sends it, and the logged fields must be the spec's. */
import type { Call, LoggedMessage } from "../handlers/call.ts";
import type { Cluster, Server } from "./cluster.ts";
import { entryJson } from "./commands.ts";
import { reachCommit } from "./commits.ts";
import { type Mismatch, mismatch } from "./faults.ts";
import { type Message, ServerView } from "./state.ts";
import type { Route } from "./wire.ts";

type Untruth = Pick<Mismatch, "part" | "expected" | "actual">;

/** @param request what the line received, in the spec @throws LineFails */
export function send(
  cluster: Cluster,
  s: Server,
  logged: LoggedMessage,
  call: Call,
  request: Message | null,
): void {
  if (logged.from !== s.name)
    untrue(logged, { part: "from", expected: s.name, actual: logged.from });
  const to = cluster.server(logged.to).id;
  const route = cluster.server(logged.to).inbox.route(logged.type, s.id, logged.term);
  let message: Message | null = null;
  if (logged.type === "AppendEntriesRequest") message = entries(cluster, s, logged, route);
  else if (logged.type === "InstallSnapshotRequest") message = snapshot(cluster, s, logged);
  else if (logged.type === "RequestVoteResponse")
    message = vote(cluster, s, logged, route, request);
  else if (logged.type === "RequestVoteRequest") {
    message = ask(cluster, s, logged, route);
  } else if (logged.type === "AppendEntriesResponse") {
    const isRequest =
      call.received?.type === "AppendEntriesRequest" ||
      call.received?.type === "InstallSnapshotRequest";
    const answered = isRequest && call.received?.from === logged.to ? request : null;
    s.showsReplies = true;
    if (logged.success !== false)
      message = acknowledge(cluster, s, logged, route, answered, call.received?.term);
    if ((answered?.last ?? message?.index ?? 0) >= (s.heard.owed.get(to) ?? 0))
      s.heard.owed.delete(to);
  }
  const untruth = message === null ? null : untruthIn(cluster, logged, message);
  if (untruth !== null) untrue(logged, untruth);
  route.add(logged, { message, commit: committedEntry(cluster, s, logged) });
}

/** The first field that a logged message has differently from the spec's; null for none. */
export function untruthIn(
  { commands }: Cluster,
  logged: LoggedMessage,
  message: Message,
): Untruth | null {
  const { index, indexTerm, type } = message;
  if (type === "Vote") return null;
  if (type === "Ack") return differs("matchIndex", index, logged.matchIndex);
  if (type === "Ask") {
    return (
      differs("lastLogIndex", index, logged.lastLogIndex) ??
      differs("lastLogTerm", indexTerm, logged.lastLogTerm)
    );
  }
  if (type === "Commit") {
    return (
      differs("lastIncludedIndex", index, logged.lastIncludedIndex) ??
      differs("lastIncludedTerm", indexTerm, logged.lastIncludedTerm)
    );
  }
  const shown = logged.entries ?? [];
  const untruth =
    differs("prevLogIndex", index, logged.prevLogIndex) ??
    differs("prevLogTerm", indexTerm, logged.prevLogTerm) ??
    differs(
      "leaderCommit",
      Math.min(message.leaderCommit, logged.leaderCommit ?? 0),
      logged.leaderCommit,
    ) ??
    differs("the number of entries", Math.min(message.count, shown.length), shown.length);
  if (untruth !== null) return untruth;
  const wrong = shown.findIndex(
    (entry, place) => !commands.shows(message.entryAt(index + 1 + place), entry, false),
  );
  if (wrong < 0) return null;
  const expected = entryJson(commands.logged(message.entryAt(index + 1 + wrong)));
  return { part: `entry ${index + 1 + wrong}`, expected, actual: entryJson(shown[wrong] ?? {}) };
}

function differs(part: string, expected: number, actual: number | undefined): Untruth | null {
  return actual === undefined || actual === expected ? null : { part, expected, actual };
}

function untrue(message: LoggedMessage, untruth: Untruth): never {
  return mismatch({ name: "sent", message, ...untruth });
}

/** The number of the server, which must be in the term of the message. */
function inTerm(s: Server, logged: LoggedMessage): number {
  if (logged.term !== s.term)
    untrue(logged, { part: "term", expected: s.term, actual: logged.term });
  return s.id;
}

function ask(cluster: Cluster, s: Server, logged: LoggedMessage, route: Route): Message {
  const to = cluster.server(logged.to).id;
  const exact = route.ready ?? cluster.spec.send("AskForVote", inTerm(s, logged), to);
  if (untruthIn(cluster, logged, exact) === null || logged.term !== s.term) return exact;
  cluster.notes.add("ClaimsOwnLog");
  const { lastLogIndex = exact.index, lastLogTerm = exact.indexTerm } = logged;
  return cluster.spec.send("AskForVoteWith", s.id, to, lastLogIndex, lastLogTerm);
}

function vote(
  cluster: Cluster,
  s: Server,
  logged: LoggedMessage,
  route: Route,
  request: Message | null,
): Message | null {
  if (logged.voteGranted === false) return null;
  if (route.ready !== undefined || logged.voteGranted === undefined) return route.ready ?? null;
  const to = cluster.server(logged.to).id;
  const ask =
    s.heard.asks.get(to) ?? (request?.type === "Ask" && request.term !== s.term ? request : null);
  if (ask === null)
    return untrue(logged, {
      part: "the request that it answers",
      expected: null,
      actual: "a vote",
    });
  const granted = cluster.spec.use("GrantVote", s.id, ask);
  inTerm(s, logged);
  return granted;
}

function entries(cluster: Cluster, s: Server, logged: LoggedMessage, route: Route): Message {
  const { prevLogIndex = 0, leaderCommit, term } = logged;
  if (s.role !== "Leader" || s.term !== term) cluster.notes.add("FollowersIssueNoRequests");
  cluster.showsEntries ||= logged.entries !== undefined;
  const count = logged.entries?.length ?? (cluster.showsEntries ? 0 : undefined);
  const again =
    count === undefined || leaderCommit === undefined ? null : route.exactly(logged)?.message;
  if (again) return again;
  const latest = route.latest?.message;
  if (
    latest?.index === prevLogIndex &&
    latest.count === count &&
    latest.leaderCommit === leaderCommit
  )
    return latest;
  // A field that is left out is given the most that the leader may send.
  const argsOf = (leader: ServerView) => [
    cluster.server(logged.to).id,
    prevLogIndex,
    count === undefined ? leader.lastIndex : prevLogIndex + count,
    leaderCommit ?? leader.commitIndex,
  ];
  const then = s.past.get(term)?.asLeader;
  const late =
    then && cluster.spec.sendAt(then, "SendEntries", s.id, ...argsOf(new ServerView(then, s.id)));
  if (late) return late;
  if (s.role === "Leader") reachCommit(cluster, s, leaderCommit ?? 0);
  return cluster.spec.send("SendEntries", inTerm(s, logged), ...argsOf(s));
}

function snapshot(cluster: Cluster, s: Server, logged: LoggedMessage): Message | null {
  const index = logged.lastIncludedIndex ?? s.shown.snapshotIndex ?? s.commitIndex;
  if (index === 0) return null;
  const args = [cluster.server(logged.to).id, index, logged.done !== false];
  const past = s.past.get(logged.term);
  if (s.role !== "Leader" || s.term !== logged.term) cluster.notes.add("SnapshotFromFollower");
  const late = past?.end && cluster.spec.sendAt(past.end, "SendSnapshot", s.id, ...args);
  if (late) return late;
  reachCommit(cluster, s, index);
  // A snapshot with an old term is judged where it is used, by CommitIsNotAhead.
  return cluster.spec.send(
    "SendSnapshot",
    logged.term < s.term ? s.id : inTerm(s, logged),
    ...args,
  );
}

function committedEntry(cluster: Cluster, s: Server, logged: LoggedMessage): Message | null {
  if (logged.commit === undefined || logged.commit === 0) return null;
  reachCommit(cluster, s, logged.commit);
  const message = cluster.spec.send(
    "SendSnapshot",
    s.id,
    cluster.server(logged.to).id,
    logged.commit,
    false,
  );
  const untruth = differs("commitTerm", message.indexTerm, logged.commitTerm);
  return untruth === null ? message : untrue(logged, untruth);
}

/** @param answered the request of this line, if the reply goes to its sender */
function acknowledge(
  cluster: Cluster,
  s: Server,
  logged: LoggedMessage,
  route: Route,
  answered: Message | null,
  requestTerm: number | undefined,
): Message | null {
  const to = cluster.server(logged.to).id;
  let index = logged.matchIndex;
  if (index === undefined && answered !== null) {
    const claims = logged.success === true && (answered.type === "Entries" || answered.count > 0);
    const isStale = requestTerm !== logged.term;
    // The spec refuses this step: success says that the server accepted a request of another term.
    if (claims && isStale && answered.type === "Entries")
      cluster.spec.use("Agree", s.id, answered, answered.last);
    index = !isStale && (claims || answered.last <= s.confirmed) ? answered.last : 0;
  }
  // A reply in a later line is about all that the server has taken.
  index ??=
    logged.term === s.term
      ? Math.min(s.heard.owed.get(to) ?? s.agreed, s.confirmed)
      : (s.past.get(logged.term)?.owed?.get(to) ?? 0);
  const again =
    logged.matchIndex === undefined ? route.bare?.get(index) : route.exactly(logged)?.message;
  if (again) return again;
  const message =
    logged.term === s.term
      ? cluster.spec.send("Acknowledge", s.id, to, index)
      : acknowledgeLate(cluster, s, logged, index);
  if (logged.matchIndex === undefined) {
    route.bare ??= new Map();
    route.bare.set(index, message);
  }
  return message;
}

/** An acknowledgement of a term that the server has left. @throws LineFails */
export function acknowledgeLate(
  cluster: Cluster,
  s: Server,
  logged: LoggedMessage,
  index: number,
): Message {
  const then = s.past.get(logged.term)?.end;
  const late =
    then && cluster.spec.sendAt(then, "Acknowledge", s.id, cluster.server(logged.to).id, index);
  return late ?? untrue(logged, { part: "term", expected: s.term, actual: logged.term });
}
