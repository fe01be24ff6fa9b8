/**
 * Matches logged messages with the messages of the spec, for their senders and for their receivers.
 */

import type { FunctionValue, Value } from "../../../src/tla/engine/values.ts";
import { joinSets } from "../../kernel/read/read-entry.ts";
import type { LoggedMessage, OtherMessage } from "../../read/handlers/call.ts";
import { entryJson } from "../../read/handlers/entries.ts";
import { votersText } from "../../violations/wire/members.ts";
import type { Cluster, Server } from "./cluster.ts";
import { type Mismatch, mismatch } from "./faults.ts";
import type { Route, Sent } from "./inbox.ts";
import { committedIn, configurationOf, entryIn, type Message, voterSets } from "./state.ts";

type FieldMismatch = Pick<Mismatch, "part" | "expected" | "actual">;

const POSITION_FIELDS = {
  Ask: ["lastLogIndex", "lastLogTerm"],
  Commit: ["lastIncludedIndex", "lastIncludedTerm"],
  Entries: ["prevLogIndex", "prevLogTerm"],
} as const;

/** The first field in which a logged message differs from the spec's. Null if there is none. */
export function firstMismatch(cluster: Cluster, logged: LoggedMessage, message: Message) {
  const { commands } = cluster;
  const { index, indexTerm, type } = message;
  if (type === "Vote" || type === "Log") return null;
  if (type === "Ack") return differs("matchIndex", index, logged.matchIndex);
  const [indexName, termName] = POSITION_FIELDS[type];
  const wrongPosition =
    differs(indexName, index, logged[indexName]) ?? differs(termName, indexTerm, logged[termName]);
  if (wrongPosition === null && type === "Commit") return compareVoters(cluster, logged, index);
  if (wrongPosition !== null || type !== "Entries") return wrongPosition;
  const { entries: loggedEntries = [], leaderCommit } = logged;
  // A line may show a lower leaderCommit and fewer entries than the spec's message has, but not
  // more.
  const tooMuch =
    differs("leaderCommit", Math.min(message.leaderCommit, leaderCommit ?? 0), leaderCommit) ??
    differs(
      "the number of entries",
      Math.min(message.count, loggedEntries.length),
      loggedEntries.length,
    );
  if (tooMuch !== null) return tooMuch;
  const own = (position: number) => message.entryAt(index + 1 + position);
  const receiver = cluster.server(logged.to);
  // `isLoggedAs` also records what the line is the first to show. So it runs last, when all other
  // fields match. It is called on the receiver, because for a witness only the terms count.
  const wrong = loggedEntries.findIndex(
    (entry, position) => !receiver.isLoggedAs(own(position), entry, "message"),
  );
  if (wrong < 0) return null;
  const expected = entryJson(commands.logged(own(wrong)));
  return {
    part: `entry ${index + 1 + wrong}`,
    expected,
    actual: entryJson(loggedEntries[wrong] ?? {}),
  };
}

/** A snapshot has the voters of its last entry. The spec lacks those from before the trace. */
function compareVoters(cluster: Cluster, { configuration }: LoggedMessage, index: number) {
  if (configuration === undefined) return null;
  const { state, start } = cluster.spec;
  const committed = state.committed as FunctionValue;
  if (index <= committedIn(start).domain.size || index > committed.domain.size) return null;
  const sets = voterSets(configurationOf(entryIn(committed.values[index - 1] as Value))).map(
    (ids) => ids.map((id) => cluster.nameOf(id) as string).sort(),
  );
  const expected = joinSets(sets);
  return differs("the configuration", votersText(expected), votersText(configuration));
}

/** The mismatch of a logged field. Null if it is as expected, or if the line leaves it out. */
export function differs(
  part: string,
  expected: FieldMismatch["expected"],
  actual?: string | number,
) {
  return actual === undefined || actual === expected ? null : { part, expected, actual };
}

/** Fails the line if a field of a sent message differs. @throws LineFails */
export function requireNoMismatch(
  message: LoggedMessage | OtherMessage,
  difference: FieldMismatch | null,
): void {
  if (difference !== null) mismatch({ name: "sent", message, ...difference });
}

/**
 * Returns the server, and fails the line unless it is in the term of the message.
 *
 * @throws LineFails
 */
export function inTerm(server: Server, logged: LoggedMessage): Server {
  requireNoMismatch(logged, differs("term", server.term, logged.term));
  return server;
}

/**
 * The index that a server has accepted from another in a term, and has not acknowledged yet.
 *
 * @param otherwise the index to assume if it owes no reply in its present term
 * @returns undefined if the term is another one, and no reply is known to be owed from it
 */
export function owedBy(
  server: Server,
  term: number,
  to: number,
  otherwise: number,
): number | undefined {
  if (term !== server.term) return server.past.get(term)?.owed?.get(to);
  return Math.min(server.heard.owed.get(to) ?? otherwise, server.confirmed);
}

/** It is below every index, so a server that owes it cannot acknowledge anything. */
const NO_INDEX = -1;

/** A message on which no step can rest. It counts as sent. */
const NO_CLAIM: Sent = { message: null, commit: null };

export function routeOf(cluster: Cluster, { type, from, to, term }: LoggedMessage): Route {
  return cluster.server(to).inbox.route(type, cluster.idOf(from), term);
}

export function isRejection({ success, voteGranted }: LoggedMessage): boolean {
  return success === false || voteGranted === false;
}

/** A reply that may acknowledge entries, and does not say which. */
export function isAckWithoutIndex({ type, success, matchIndex }: LoggedMessage): boolean {
  return type === "AppendEntriesResponse" && success !== false && matchIndex === undefined;
}

/**
 * The sent message that matches a received one. The two must agree in the fields that both lines
 * log.
 *
 * @returns undefined if no line has sent it so far. The call then waits, or `sendUnlogged` decides.
 * A result whose `message` is null is a match: that message enables no step of the spec.
 */
export function sentAs(cluster: Cluster, logged: LoggedMessage): Sent | undefined {
  // The spec lets nobody rely on a rejection, so it needs no sender. But its receiver may rely on a
  // committed entry that it names.
  if (isRejection(logged) && logged.commit === undefined) return NO_CLAIM;
  const route = routeOf(cluster, logged);
  // The last case is a message without a logged result. Its sender's line decides what it is.
  const mayClaimNothing =
    isRejection(logged) ||
    logged.type === "PreVote" ||
    (logged.success ?? logged.voteGranted) === undefined;
  const matches = ({ message }: Sent) =>
    message === null
      ? mayClaimNothing
      : !isRejection(logged) && !firstMismatch(cluster, logged, message);
  const exact = route.findExact(logged);
  // `send` has compared the same fields with the spec's message. Only entries and voters can still
  // differ, because a route does not know them.
  if (
    exact !== undefined &&
    ((logged.entries ?? logged.configuration) === undefined || matches(exact))
  )
    return exact;
  const withoutIndex = sentWithoutIndex(route, logged);
  const compatible = [...route.findCompatible(logged), ...withoutIndex].find(matches);
  return compatible && { ...compatible, isInexact: true };
}

/**
 * The acknowledgement of this matchIndex, if its sender logged it without an index. Such replies
 * all look the same, so `findCompatible` finds only the highest of them.
 */
function sentWithoutIndex(route: Route, { commit, matchIndex }: LoggedMessage): readonly Sent[] {
  // `acksWithoutIndex` does not keep the committed entry that a reply named, so it cannot confirm
  // one.
  if (commit !== undefined || matchIndex === undefined) return [];
  const message = route.acksWithoutIndex?.get(matchIndex);
  return message ? [{ message, commit: null }] : [];
}

/**
 * Whether this is a vote, or a request for one, that its sender could send and did not log. Call it
 * only if `sentAs` has found nothing.
 */
export function isUnloggedBallot(cluster: Cluster, logged: LoggedMessage): boolean {
  const { type, term, commit } = logged;
  // Only the sender's own line sends a committed entry. This also keeps out each rejection, because
  // `sentAs` accepts one that names no such entry.
  if (commit !== undefined) return false;
  // The sender does log such messages to this receiver in this term, and none of them matches.
  if (!routeOf(cluster, logged).isEmpty) return false;
  if (term <= cluster.server(logged.to).inbox.forgottenTerm) return false;
  const past = cluster.server(logged.from).past.get(term);
  if (type === "RequestVoteRequest") return past?.asCandidate !== undefined;
  return type === "RequestVoteResponse" && past?.asVoter?.has(cluster.idOf(logged.to)) === true;
}

/**
 * The index that a reply acknowledges, if its sender could send it and did not log it. Otherwise
 * null.
 */
export function unloggedAck(cluster: Cluster, logged: LoggedMessage): number | null {
  if (logged.type !== "AppendEntriesResponse" || isRejection(logged)) return null;
  const sender = cluster.server(logged.from);
  const owed = owedBy(sender, logged.term, cluster.idOf(logged.to), NO_INDEX) ?? NO_INDEX;
  // A sender that owes no reply has NO_INDEX, and fails even for index 0. A reply without
  // matchIndex acknowledges all that is owed.
  return owed >= (logged.matchIndex ?? 0) ? (logged.matchIndex ?? owed) : null;
}
