/**
 * The log of a server whose lines never have it. Its messages show that log only later: an entry
 * that it appended and never sent, or one that it lost in a crash.
 */
import type { Call, LoggedMessage } from "../../read/handlers/call.ts";
import type { LogEnd } from "../../read/handlers/learned-entries.ts";
import type { Server } from "./cluster.ts";
import { firstOfOwnTerm } from "./commits.ts";
import { countUnlogged, propose, recoverLog } from "./logs.ts";
import { ServerView } from "./state.ts";
import { lead, stepDown } from "./terms.ts";
import { formerLog } from "./unlogged-calls.ts";

/**
 * A server is about to leave its term, its role or its incarnation. If it has won this term, it now
 * appends the entries of this term that its later messages name. Nobody else can have made them.
 *
 * @throws LineFails
 */
export function appendUnsentEntries(
  server: Server,
  call: Call,
  { mayResume }: { mayResume: boolean },
): void {
  const { cluster } = server;
  if (server.hasLoggedLog || server.role === "Follower") return;

  const learned = cluster.learned.findTerm(server.name, server.term);
  if (learned === undefined || (mayResume && learned.lastRequestLine >= call.line)) return;
  const end = learned.end + cluster.indexing.shift;
  if (end <= server.lastIndex) return;

  const mayHaveWon = server.lastLogged.role === undefined && server.holds("MayElect");
  if (server.role === "Candidate" && !mayHaveWon) return;

  lead(server);
  countUnlogged(cluster, end - server.lastIndex);
  while (server.lastIndex < end) propose(server, {}, call);
}

/**
 * A leader counts by a change of the voters before it has sent that change. If a commit of this
 * line lacks its quorum, this appends the entries up to the next change that a later line sends.
 *
 * @throws LineFails
 */
export function appendUnsentChange(server: Server, call: Call): void {
  const { cluster, name, term, lastIndex } = server;
  if (server.hasLoggedLog || server.role !== "Leader") return;

  const { state, sent, answered = [] } = call;
  const shown = [
    state.commitIndex,
    server.listedUpTo,
    ...sent.map((it) => it.leaderCommit),
    ...answered.map((it) => it.index),
  ];
  const committed = shown.reduce<number>((most, index) => Math.max(most, index ?? 0), 0);
  if (committed <= server.commitIndex || committed > lastIndex) return;
  const isOnAll = server.matches.every(
    (match, position) => match >= committed || position + 1 === server.id,
  );
  if (isOnAll || cluster.spec.couldCommit(server.id, firstOfOwnTerm(server, committed))) return;

  for (const [logged, { configuration }] of cluster.learned.findTerm(name, term)?.sent ?? []) {
    const index = logged + cluster.indexing.shift;
    if (configuration === undefined || index <= lastIndex || cluster.header.goesByApplied) continue;
    countUnlogged(cluster, index - lastIndex);
    while (server.lastIndex < index) propose(server, {}, call);
    return;
  }
}

/** The most of its log that a leader may have committed before this restart. */
export function limitCommitBeforeRestart(server: Server, call: Call): number {
  const { learned, indexing } = server.cluster;
  const limit = learned.findLimit(call);
  if (limit === undefined) return server.lastIndex;
  return findLastWithin(server, { term: limit.term, index: limit.index + indexing.shift });
}

/**
 * A vote, or a request for one, may be the first sign that a server lacks entries which it has not
 * acknowledged. This gives it the log that the message needs, if it breaks no promise by that.
 */
export function settleLog(server: Server, { sent }: Call, term: number): void {
  if (server.hasLoggedLog || !server.guesses.mayHaveOtherLog || server.role === "Leader") return;

  // A message that waited for the disk is older than what the leader of its term has brought.
  if (term === server.term && server.heard.leader !== null) return;

  const ask = sent.find(
    (it) => it.type === "RequestVoteRequest" && it.term === term && term > server.shownTerm,
  );
  const vote = sent.find((it) => it.voteGranted && it.term === term);
  const end = ask ? readLogEnd(ask) : vote && findGrantedEnd(server, vote);
  if (end === undefined) return;

  if (ask !== undefined && server.termAt(end.index) !== end.term) undoTruncation(server, end);

  const kept = findLastWithin(server, end);
  if (kept === server.lastIndex || kept < server.promised) return;
  stepDown(server);
  server.take("Drop", kept);
}

/** A crash brings back entries whose removal had not reached the disk. */
function undoTruncation(server: Server, { index, term }: LogEnd): void {
  const moment = server.hasRestarted ? formerLog(server, index, term) : undefined;
  if (moment === undefined) return;

  const former = new ServerView(moment, server.id);
  if (former.termAt(server.promised) === server.termAt(server.promised)) recoverLog(server, moment);
}

/** The log of the candidate that gets this vote. Its request may be in an earlier line. */
function findGrantedEnd(
  { cluster, heard, early, term }: Server,
  vote: LoggedMessage,
): LogEnd | undefined {
  const candidate = cluster.idOf(vote.to);
  const ask =
    vote.term === term
      ? heard.voteRequests.get(candidate)
      : early.find(
          ({ message, from }) =>
            from === candidate && message.type === "Ask" && message.term === vote.term,
        )?.message;
  return ask && { index: ask.index, term: ask.indexTerm };
}

function readLogEnd({ lastLogIndex: index, lastLogTerm: term }: LoggedMessage): LogEnd | undefined {
  return index === undefined || term === undefined ? undefined : { index, term };
}

/** The length of the longest prefix of a log that is no more up to date than `end`. */
function findLastWithin(server: Server, end: LogEnd): number {
  for (let index = server.lastIndex; index > 0; index--) {
    const term = server.termAt(index) as number;
    if (term < end.term || (term === end.term && index <= end.index)) return index;
  }
  return 0;
}
