/**
 * The steps of a server that concern membership changes (§6). With fixed members they do nothing.
 *
 * Safety rests on `membership.ts`. This file only delays an election, drops a request, or takes an
 * action that checks its own guards. It is here for progress: a joint phase must end, a removed
 * server must not depose the leader, and a server that may be needed as leader must still campaign.
 */

import { type Configuration, isJoint, newVotersAlone } from "./configuration.ts";
import { sendTimeoutNow, stepDown } from "./leadership.ts";
import { changeConfiguration, isRemoved } from "./membership.ts";
import { matchIndexOf } from "./progress.ts";
import { sendHeartbeat, sendPending } from "./sending.ts";
import type { Server } from "./server.ts";
import type { ServerId } from "./types.ts";

/**
 * Whether the server is a voter in its configuration, or in an earlier one that may still count,
 * because the latest may never be committed.
 */
export function mayCampaign(server: Server): boolean {
  const { configurations } = server.log;
  const isVoter = ({ voters, newVoters }: Configuration): boolean =>
    voters.includes(server.id) || newVoters.includes(server.id);
  for (let position = configurations.length - 1; position >= 0; position--) {
    const placed = configurations[position];
    if (placed === undefined || isVoter(placed.configuration)) return true;
    if (placed.index <= server.commitIndex) return false;
  }
  return isVoter(server.firstConfiguration);
}

/**
 * A removed server may not know it, and ask for votes in ever larger terms. A server ignores that
 * while it knows a leader. `knownLeader` is cleared after an election timeout without a message
 * from the leader. To the spec, the request is lost.
 */
export function isDisturbance(server: Server, candidate: ServerId): boolean {
  return server.knownLeader !== null && !server.peers.includes(candidate);
}

/**
 * A leader ends the joint phase once it is committed. If the leader's own removal is committed, it
 * hands over.
 *
 * @returns whether it has appended an entry
 * @step
 * @ensures DoesNotRise(old, server)
 */
export function continueChange(server: Server): boolean {
  if (server.voterSets === null) return false;
  if (server.role !== "Leader" || !server.rules.latestChangeIsCommitted(server)) return false;
  if (isJoint(server.configuration)) {
    changeConfiguration(server, newVotersAlone(server.configuration));
    // @invariant KeepsMembers(old, server)
    for (const peer of server.peers) sendPending(server, peer);
    return true;
  }
  if (isRemoved(server)) {
    // The others learn from this last heartbeat what is committed.
    // @invariant KeepsMembers(old, server)
    for (const peer of server.peers) sendHeartbeat(server, peer);
    const successor = readiestVoter(server);
    if (successor !== undefined) sendTimeoutNow(server, successor);
    stepDown(server);
  }
  return false;
}

/** The voter with the most entries, as far as the leader knows. */
function readiestVoter(server: Server): ServerId | undefined {
  const voters = [...server.configuration.voters];
  return voters.sort((one, other) => matchIndexOf(server, other) - matchIndexOf(server, one))[0];
}
