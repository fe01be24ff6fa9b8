/**
 * When a server takes the actions of `reads.ts` (§8).
 *
 * A read needs some round that began after it arrived, not a round of its own. So it is safe to let
 * reads wait and share the next round. It is also safe to replace a lost round by a new one,
 * because a later round confirms all that an earlier one would have.
 */

import {
  answerRead,
  canAnswerRead,
  canRead,
  confirmLeadership,
  isConfirmed,
  readRequest,
} from "./reads.ts";
import type { Server } from "./server.ts";
import type { Read } from "./types.ts";

/**
 * A client asks for a read without a log entry (§8); one call may serve several. The read comes
 * back in the output's `answeredReads`, or in `droppedReads` if this server does not lead long
 * enough.
 *
 * @returns what the read waits for: the object that later appears in the output, shared by all
 * reads that wait for the same round and index. Null if this server does not lead (then
 * `knownLeader` says whom to ask), or has not committed an entry of its term yet.
 * @step
 * @ensures result === null || (result.round === old.round + 1 && result.index === old.commitIndex)
 */
export function requestRead(server: Server): Read | null {
  if (!canRead(server)) return null;
  const read = readRequest(server);
  continueReads(server);
  return read;
}

/**
 * Answers the reads that are ready, and begins a round if others need one. Only one round runs at a
 * time, so the next serves all reads that arrived meanwhile.
 *
 * @step
 * @ensures KeepsMembers(old, server)
 */
export function continueReads(server: Server): void {
  // @invariant KeepsMembers(old, server)
  for (const read of server.reads) {
    if (canAnswerRead(server, read)) answerRead(server, read);
  }
  const waits = server.reads.some((read) => read.round > server.round);
  if (!waits || !isConfirmed(server, { round: server.round, index: 0 })) return;
  confirmLeadership(server);
}

/**
 * Repeats the leader's question while reads wait for it, because it may have been lost.
 *
 * @step
 * @ensures KeepsMembers(old, server)
 */
export function repeatConfirmation(server: Server): void {
  if (server.reads.some((read) => !isConfirmed(server, read))) confirmLeadership(server);
}
