/**
 * The steps that raise a commit index. A leader that counts itself promises to keep the entry. So
 * the mapping lets it commit only as far as a line shows.
 */
import type { Server } from "./cluster.ts";
import { indexOf, type Message } from "./state.ts";

const MAX_USED_COMMITS = 64;

/** Takes the steps by which a server learns that an index is committed. @throws LineFails */
export function reachCommit(server: Server, index: number): void {
  if (index <= server.commitIndex) return;
  // No step can commit this index now. ClaimCommit is not enabled, and its guard names the rule.
  if (server.role !== "Leader" || index > server.lastIndex) {
    server.take("ClaimCommit", index);
    return;
  }
  const ownTermIndex = firstOfOwnTerm(server, index);
  // One step Commit may not do. An entry of an earlier term needs a later entry of this term. And a
  // change of the voters may have to be committed first.
  if (ownTermIndex > index || indexOf(server.configuration()) > server.commitIndex) {
    commitUpTo(server, ownTermIndex);
  }
  commitOnAll(server, index);
  // This is the usual step. If no quorum has the entry, the line fails here.
  if (index > server.commitIndex) commit(server, index);
}

/**
 * The first index from `from` on whose entry is of the server's term. An entry of an earlier term
 * is committed together with that one. If there is none, the search stops at the end of the log.
 */
export function firstOfOwnTerm(server: Server, from: number): number {
  let index = from;
  while (index < server.lastIndex && server.termAt(index) !== server.term) index++;
  return index;
}

/**
 * Commits an index that a line treats as committed, if the spec allows it. Unlike `reachCommit`, it
 * takes no step to report that the index is not committed. The caller's own step then fails.
 */
export function commitThrough(server: Server, index: number): void {
  if (index <= server.commitIndex) return;
  commitUpTo(server, server.termAt(index) === server.term ? index : server.lastIndex);
  commitOnAll(server, index);
}

/**
 * Commits an entry of an earlier term, if all other servers have acknowledged it to this leader.
 */
function commitOnAll(server: Server, index: number): void {
  if (
    server.role !== "Leader" ||
    index <= server.commitIndex ||
    server.termAt(index) === server.term
  )
    return;
  // The leader is not among those that must have acknowledged it. It counts itself in the next
  // step.
  if (
    index > server.lastIndex ||
    server.matches.some((match, position) => match < index && position + 1 !== server.id)
  )
    return;
  server.use("CountAck", server.take("Acknowledge", server.id, index));
  server.take("CommitOnAll", index);
  // A server that joins later would not have the entry, so `Cluster` adds none from now on.
  server.cluster.hasCountedAll = true;
  server.cluster.notes.add("AllServersHold");
}

/** Commits all that the spec allows, up to a limit. */
export function commitUpTo(server: Server, limit: number): void {
  const end = Math.min(limit, server.lastIndex);
  while (server.role === "Leader" && server.commitIndex < end) {
    // The result can change only at a matchIndex, at the latest configuration, or at the end.
    // A commit may change the voters, so the loop then tries again.
    const highest = [end, indexOf(server.configuration()), ...server.matches]
      .filter(
        (index) =>
          index > server.commitIndex && index <= end && server.termAt(index) === server.term,
      )
      .sort((a, b) => b - a)
      .find((index) => server.cluster.spec.couldCommit(server.id, index));
    if (highest === undefined) return;
    commit(server, highest);
  }
}

/** A leader commits an index. The spec requires a quorum. @throws LineFails */
function commit(server: Server, index: number): void {
  const { notes, header } = server.cluster;
  const isOnlyOnWitnesses =
    header.witnesses !== undefined && !server.holds("CommandIsStored", index);
  // The leader counts itself only if it must, because that is a promise to keep the entry.
  if (isOnlyOnWitnesses || !server.holds("MayCommit", index)) {
    server.use("CountAck", server.take("Acknowledge", server.id, index));
  }
  server.take("Commit", index);
  // The paper counts by the latest configuration. SafeRaft may also count by the one before it.
  const change = indexOf(server.configuration());
  const isInForce = change > 0 && (!header.goesByApplied || change <= server.lastApplied);
  if (isInForce && !server.holds("LatestCommits", index)) notes.add("ConfigurationOf");
}

/** Raises the commit index in the spec as far as the received messages allow. */
export function learnCommits(server: Server): void {
  const leaderCommit =
    server.highestCommitRequest === null
      ? 0
      : Math.min(server.highestCommitRequest.leaderCommit, server.agreed);
  if (leaderCommit > server.commitIndex)
    server.use("LearnCommit", server.highestCommitRequest as Message, leaderCommit);
  if (server.commits.length === 0) return;
  // Keep a message only if its entry is still not committed here, and does not match the log yet.
  for (const message of server.commits.splice(0)) {
    const isUsed =
      message.index <= server.commitIndex ||
      server.cluster.spec.tryStep("MatchCommit", server.id, message);
    if (!isUsed) server.commits.push(message);
    else if (message.index > server.promised && server.usedCommits.push(message) > MAX_USED_COMMITS)
      server.usedCommits.shift();
  }
}
