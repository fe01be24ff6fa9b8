/**
 * A leader hands over or steps down (Ongaro's dissertation, 3.10 and 6.2).
 *
 * Neither needs a rule for safety. TimeoutNow only begins an election, and a timeout may do that at
 * any moment. The successor needs its votes like any candidate. A leader that steps down keeps its
 * term, its vote and its log, as after a crash. So it breaks no promise.
 */

import { beginElection } from "./election.ts";
import { ActionNotEnabled, completeStep, type Server, setRole } from "./server.ts";
import type { ServerId, TimeoutNow } from "./types.ts";

/**
 * The leader asks a peer to begin an election at once.
 *
 * @action SendTimeoutNow §5.2
 * @throws ActionNotEnabled on a server that is not the leader
 * @requires peer !== server.id
 */
export function sendTimeoutNow(server: Server, peer: ServerId): void {
  if (server.role !== "Leader") {
    throw new ActionNotEnabled("SendTimeoutNow", server, "only a leader hands over");
  }
  const { id: from, currentTerm: term } = server;
  server.output.messages.push({ id: "", type: "TimeoutNow", from, to: peer, term });
  completeStep(server, "SendTimeoutNow", {});
}

/**
 * The server begins an election, because the leader has asked it to.
 *
 * @action HandleTimeoutNow §5.2
 * @throws ActionNotEnabled on a leader
 * @requires KnowsMembers(server)
 */
export function handleTimeoutNow(server: Server, message: TimeoutNow): void {
  if (server.role === "Leader") {
    throw new ActionNotEnabled("HandleTimeoutNow", server, "a leader begins no election");
  }
  beginElection(server);
  completeStep(server, "HandleTimeoutNow", { received: message });
}

/**
 * The leader steps down.
 *
 * @action StepDown §5.2 §6
 * @throws ActionNotEnabled on a server that does not lead
 */
export function stepDown(server: Server): void {
  if (server.role !== "Leader") {
    throw new ActionNotEnabled("StepDown", server, "only a leader steps down");
  }
  setRole(server, "Follower");
  server.knownLeader = null;
  completeStep(server, "StepDown", {});
}
