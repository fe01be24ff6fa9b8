/**
 * Leader election (§5.2) and the election restriction (§5.4.1): why a term has at most one leader,
 * and why it has every committed entry.
 *
 * A server gives one vote a term, and stores it before it answers. A candidate needs a majority of
 * the votes of one term. Any two majorities share a server, and that server voted only once. So two
 * candidates cannot both win a term (`ElectionSafety`).
 *
 * A committed entry is on a majority, so at least one of the winner's voters has it. That voter
 * rejects a candidate whose log is less up to date than its own. So the winner has the entry too
 * (`LeaderCompleteness`), and never needs to fetch one. `commitment.ts` has the other half of this.
 *
 * Nothing here depends on time. A timeout at a bad moment costs an election, never safety.
 */

import type { Term } from "./entries.ts";
import { hasQuorum } from "./quorum.ts";
import { countedOf } from "./rules.ts";
import {
  ActionNotEnabled,
  completeStep,
  resetLeaderState,
  type Server,
  setRole,
  setTermAndVote,
  type VoterSet,
} from "./server.ts";
import { adoptTerm, roleAfter, termAfter, voteAfter } from "./term.ts";
import type { RequestVoteRequest, RequestVoteResponse } from "./types.ts";

/**
 * The election timeout elapses: the server becomes a candidate of a new term, votes for
 * itself and asks all others for their votes.
 *
 * @action Timeout §5.2
 * @claim ElectionsEnd TermsBeginWithElections
 * @throws ActionNotEnabled on a leader
 * @requires KnowsMembers(server)
 */
export function timeout(server: Server): void {
  if (server.role === "Leader") {
    throw new ActionNotEnabled("Timeout", server, "a leader has no election timeout");
  }
  beginElection(server);
  completeStep(server, "Timeout", {});
}

/**
 * Begins an election, after a timeout or a TimeoutNow. The term is new, so the server's own vote is
 * free. Votes from an earlier election do not count in it.
 */
export function beginElection(server: Server): void {
  setTermAndVote(server, server.rules.termOfElection(server), server.id);
  setRole(server, "Candidate");
  server.votesGranted.clear();
  server.votesGranted.add(server.id);
  server.knownLeader = null;
  server.output.electionTimerReset = true;
  for (const peer of server.peers) {
    server.output.messages.push({
      id: "",
      type: "RequestVoteRequest",
      from: server.id,
      to: peer,
      term: server.currentTerm,
      lastLogIndex: server.log.lastIndex,
      lastLogTerm: server.log.lastTerm,
    });
  }
}

/**
 * Answers a candidate's request for this server's vote. It grants the vote if the term is not old,
 * it has voted for nobody else in that term, and the candidate's log is at least as up to date. It
 * adopts a larger term even if it denies the vote. Then its election timeout does not restart: a
 * candidate that cannot win must not hold back one that can.
 *
 * @action HandleRequestVoteRequest §5.2 §5.4.1
 * @claim OneVoteATerm ElectionRestriction LeaderCompleteness
 */
export function handleRequestVoteRequest(server: Server, message: RequestVoteRequest): void {
  const { rules } = server;
  const vote = voteAfter(server, message);
  const voteGranted =
    !rules.termIsStale(server, message) &&
    rules.voteIsFree(server, message, vote) &&
    rules.logIsUpToDate(server, message);
  const term: Term = termAfter(server, message);
  const role = roleAfter(server, message);
  if (rules.termIsLarger(server, message)) server.knownLeader = null;
  setTermAndVote(server, term, voteGranted ? message.from : vote);
  setRole(server, role);
  if (voteGranted) server.output.electionTimerReset = true;
  server.output.messages.push({
    id: "",
    type: "RequestVoteResponse",
    from: server.id,
    to: message.from,
    term,
    voteGranted,
  });
  completeStep(server, "HandleRequestVoteRequest", { received: message });
}

/**
 * Counts the answer to this server's RequestVote.
 *
 * @action HandleRequestVoteResponse §5.2
 * @requires server.matchIndex.has(message.from)
 */
export function handleRequestVoteResponse(server: Server, message: RequestVoteResponse): void {
  const { rules } = server;
  if (rules.termIsLarger(server, message)) {
    adoptTerm(server, message);
  } else if (
    server.role === "Candidate" &&
    rules.voteIsOfThisTerm(server, message) &&
    rules.voteIsGranted(message)
  ) {
    server.votesGranted.add(message.from);
  }
  completeStep(server, "HandleRequestVoteResponse", { received: message });
}

/**
 * Whether the candidate has the votes of a majority.
 *
 * @claim AvailableWithAMajority
 */
export function canBecomeLeader(server: Server): boolean {
  return server.role === "Candidate" && hasQuorum(server, votesIn);
}

/** The number of votes that the candidate has from these voters, or from all servers. */
function votesIn(server: Server, voters?: VoterSet): number {
  const { votesGranted: votes } = server;
  return voters === undefined ? votes.size : countedOf(server, voters, (peer) => votes.has(peer));
}

/**
 * The candidate has won the election and leads its term.
 *
 * @action BecomeLeader §5.2
 * @claim ElectionSafety
 * @throws ActionNotEnabled without the votes of a majority
 */
export function becomeLeader(server: Server): void {
  if (!canBecomeLeader(server)) {
    throw new ActionNotEnabled("BecomeLeader", server, "it needs the votes of a majority");
  }
  setRole(server, "Leader");
  resetLeaderState(server, server.log.lastIndex + 1);
  server.knownLeader = server.id;
  completeStep(server, "BecomeLeader", {});
}
