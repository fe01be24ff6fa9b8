/** When a server takes the actions of `reads.ts` (§8). */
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
 * @returns what the read waits for: the same object as comes out, and for all reads that wait
 *   for the same; null where this server takes no reads now: it does not lead (then
 *   `knownLeader` says whom to ask), or has not committed an entry of its term yet
 */
export function requestRead(server: Server): Read | null {
  if (!canRead(server)) return null;
  const read = readRequest(server);
  continueReads(server);
  return read;
}

/**
 * Answers the reads that have what they wait for, and begins a round for those that wait for
 * one: a round at a time, so that one serves all reads that came during the one before.
 */
export function continueReads(server: Server): void {
  for (const read of server.reads) {
    if (canAnswerRead(server, read)) answerRead(server, read);
  }
  const waits = server.reads.some((read) => read.round > server.round);
  if (!waits || !isConfirmed(server, { round: server.round, index: 0 })) return;
  confirmLeadership(server);
}

/** Asks again whether this server leads, if reads still wait for that: the question may be lost. */
export function repeatConfirmation(server: Server): void {
  if (server.reads.some((read) => !isConfirmed(server, read))) confirmLeadership(server);
}
