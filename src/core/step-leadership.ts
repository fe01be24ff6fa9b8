/**
 * When a leader gives up or transfers its leadership, by the actions of `leadership.ts`.
 *
 * Those are safe at any time, so the conditions here are for progress. A leader that hears no
 * majority cannot commit, and its clients should look for another. A successor may be denied votes
 * unless it has the whole log, so the leader stops taking commands and lets it catch up.
 */

import { sendTimeoutNow, stepDown } from "./leadership.ts";
import { matchIndexOf } from "./progress.ts";
import { hasQuorum } from "./quorum.ts";
import { countedOf } from "./rules.ts";
import { sendPending } from "./sending.ts";
import type { Server, VoterSet } from "./server.ts";
import type { ServerId } from "./types.ts";

/**
 * The election timeout of a leader elapsed. It steps down if it has not heard a majority meanwhile
 * (Ongaro's dissertation, 6.2). If its successor has not taken over, it remains the leader.
 *
 * @step
 */
export function leaderTimeout(server: Server): void {
  if (server.role !== "Leader") return;
  server.successor = null;
  const hearsMajority = hasQuorum(server, heardIn);
  server.heard.clear();
  if (!hearsMajority) stepDown(server);
}

/** A message of `sender` has arrived. */
export function noteHeard(server: Server, sender: ServerId): void {
  if (server.role === "Leader" && server.peers.includes(sender)) server.heard.add(sender);
}

/** How many of these voters, or of all servers, the leader has heard, including itself. */
function heardIn(server: Server, voters?: VoterSet): number {
  const { heard } = server;
  return voters === undefined
    ? heard.size + 1
    : countedOf(server, voters, (peer) => heard.has(peer));
}

/**
 * Asks the leader to transfer its leadership. It accepts no commands until another server leads, or
 * until its election timeout elapses, which begins anew.
 *
 * @returns false if it does not lead, or if the successor is not another voter
 * @step
 */
export function transferLeadership(server: Server, successor: ServerId): boolean {
  const { voters, newVoters } = server.configuration;
  const isVoter = (newVoters.length === 0 ? voters : newVoters).includes(successor);
  if (server.role !== "Leader" || successor === server.id || !isVoter) return false;
  server.successor = successor;
  server.output.electionTimerReset = true;
  sendPending(server, successor);
  handOver(server);
  return true;
}

/**
 * Asks the successor to begin an election, once it has the whole log. The leader first commits what
 * it can, so that waiting clients get their answers.
 *
 * @step
 * @ensures KeepsMembers(old, server)
 */
export function handOver(server: Server): void {
  const { successor, role, log, commitIndex, currentTerm } = server;
  if (successor === null || role !== "Leader") return;
  if (matchIndexOf(server, successor) < log.lastIndex) return;
  if (commitIndex < log.lastIndex && log.lastTerm === currentTerm) return;
  sendTimeoutNow(server, successor);
}
