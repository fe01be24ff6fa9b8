/**
 * What a leader sends a peer next (§5.3).
 *
 * Any slice of the leader's log is safe to send at any time, because the follower checks the entry
 * before it. So the spec allows any choice, and this file decides only speed. It sends one request
 * at a time until the logs are known to match, and then keeps a pipeline full.
 */

import { progressOf } from "./progress.ts";
import { sendAppendEntries } from "./replication.ts";
import type { Server } from "./server.ts";
import { sendInstallSnapshot } from "./snapshot.ts";
import type { ServerId } from "./types.ts";

/**
 * Sends the peer the entries that it lacks, in batches, until the pipeline is full. If they are
 * compacted, it sends the snapshot.
 *
 * @param probeSize the most entries after a rejection. Each heartbeat repeats that request, so it
 * asks for few.
 * @step
 * @requires server.role !== "Leader" || server.matchIndex.has(peer)
 * @ensures KeepsMembers(old, server)
 */
export function sendPending(
  server: Server,
  peer: ServerId,
  probeSize = server.maxEntriesPerRequest,
): boolean {
  if (server.role !== "Leader" || server.getsSnapshot(peer)) return false;
  let sent = false;
  // @invariant KeepsMembers(old, server)
  for (;;) {
    const { nextIndex, isProbed, wentBack, requestsInFlight } = progressOf(server, peer);
    if (requestsInFlight >= (isProbed ? 1 : server.maxRequestsInFlight)) break;
    const prevLogIndex = nextIndex - 1;
    if (prevLogIndex < server.snapshotIndex) {
      sendInstallSnapshot(server, peer);
      return true;
    }
    const most = wentBack ? probeSize : server.maxEntriesPerRequest;
    const count = Math.min(server.log.lastIndex - prevLogIndex, most);
    if (count <= 0) break;
    const within = server.log.countWithin(prevLogIndex + 1, count, server.maxCharactersPerRequest);
    sendAppendEntries(server, peer, prevLogIndex, within);
    sent = true;
  }
  return sent;
}

/**
 * Sends a request without entries, which also carries the commit index.
 *
 * @step
 * @requires server.role === "Leader" && server.matchIndex.has(peer)
 * @ensures KeepsMembers(old, server)
 */
export function sendHeartbeat(server: Server, peer: ServerId): void {
  const prevLogIndex = progressOf(server, peer).nextIndex - 1;
  sendAppendEntries(server, peer, Math.max(prevLogIndex, server.snapshotIndex), 0);
}
