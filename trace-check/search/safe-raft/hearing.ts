/** What a received message does at once, and what the server remembers of it for later steps. */
import type { Server } from "./cluster.ts";
import { type Message, NOBODY } from "./state.ts";

/** At most this many received and unused requests or snapshots are kept for a server. */
const MAX_UNUSED = 1000;

/**
 * Receives a message. It takes only steps that enable more actions, and never forbid one. `from` is
 * NOBODY for a message of an unlogged call: its sender is then not noted as the leader.
 */
export function hear(server: Server, message: Message, from: number): void {
  const { type, term } = message;
  // A snapshot has only committed entries, so it counts in any term.
  const isSnapshot = type === "Commit" && message.count > 0;
  if (type === "Commit") keep(server.commits, message);
  if (isSnapshot) {
    server.snapshotReceived = message.index;
    server.snapshotReceivedAt = server.lastLine;
    server.unloaded = message;
  }
  // `raiseTerm` hears the message again when the server enters a new term.
  if (term > server.term) {
    keep(server.early, { message, from });
    return;
  }
  // A request of an earlier term is still kept for its leaderCommit, so this comes before the
  // return.
  if (type === "Entries" && message.leaderCommit > (server.highestCommitRequest?.leaderCommit ?? 0))
    server.highestCommitRequest = message;
  if (term < server.term) return;
  if (type === "Ask") hearCandidate(server, message, from);
  else if (type === "Vote") server.use("CountVote", message);
  else if (type === "Ack") {
    if (message.index > server.matchOf(from)) server.use("CountAck", message);
  } else if (type === "Entries" || message.count > 0) hearLeader(server, message, from);
}

/** A candidate may claim less than it has. A vote then rests on its highest claim. */
function hearCandidate({ heard }: Server, ask: Message, from: number): void {
  const known = heard.voteRequests.get(from) ?? ask;
  if ((ask.indexTerm - known.indexTerm || ask.index - known.index) >= 0)
    heard.voteRequests.set(from, ask);
}

/** Receives entries or a snapshot of the present term. The server now owes its sender a reply. */
function hearLeader(server: Server, message: Message, from: number): void {
  const { heard } = server;
  heard.owed.set(from, Math.max(message.last, heard.owed.get(from) ?? 0));
  if (message.type !== "Entries") return;
  if (from !== NOBODY) heard.leader ??= { message, from };
  if (message.last > server.agreed) compareLogs(server, message);
  if (mayStillTake(server, message)) keep(heard.requests, message);
}

/**
 * Notes how far the log agrees with a request, and ends the promise to keep entries from the first
 * conflict on. The log itself changes only when a line shows that, so the request is kept.
 */
function compareLogs(server: Server, request: Message): void {
  const { index: previous, last } = request;
  const end = Math.min(last, server.lastIndex);
  let index = Math.max(previous, server.agreed);
  while (index <= end && request.termAt(index) === server.termAt(index)) index++;
  // `index` is now the first conflict, or is past `end`. If it is `previous`, nothing agrees.
  if (index > previous && index - 1 > server.agreed) server.use("Agree", request, index - 1);
  if (index <= end) server.use("Release", request, index);
}

/** A server may drop what it has not acknowledged, and take it again from the same request. */
export function mayStillTake({ agreed, promised }: Server, { index, last }: Message): boolean {
  return last > Math.max(index, Math.min(agreed, promised));
}

/** Adds an item to a list of bounded length, unless it is the last one. The oldest is dropped. */
function keep<Item>(unused: Item[], item: Item): void {
  if (unused.at(-1) === item) return;
  unused.push(item);
  if (unused.length > MAX_UNUSED) unused.shift();
}
