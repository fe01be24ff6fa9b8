/**
 * Reads without a log entry (§8): why a read sees every command that was committed before it.
 *
 * A leader's own state may be out of date in two ways.
 *
 * 1. A new leader has all committed entries, but does not know which they are. It knows once an
 *    entry of its own term is committed. From then on its commit index is the read's `index`.
 * 2. A later leader may have committed more. But then a majority has a larger term. So the leader
 *    asks a majority to confirm its term, in a `round` that begins after the read arrived. An
 *    answer to an earlier round proves nothing: the election may have come after it.
 *
 * The read is answered once its round is confirmed and its index is applied
 * (`ReadsSeeWhatWasCommitted`). No clock is trusted, so there are no leases.
 */

import { confirmedRoundOf } from "./progress.ts";
import { ActionNotEnabled, areEnough, completeStep, type Server } from "./server.ts";
import { adoptTerm, hearLeader, underLeader } from "./term.ts";
import type { ConfirmLeadershipRequest, ConfirmLeadershipResponse, Read } from "./types.ts";

/**
 * Whether the server may accept reads now: a leader that has committed an entry of its term.
 *
 * @claim LeaderKnowsWhatIsCommitted
 */
export function canRead(server: Server): boolean {
  return server.role === "Leader" && server.rules.hasCommittedInTerm(server);
}

/**
 * The leader accepts a read without a log entry.
 *
 * @action ReadRequest §8
 * @returns what the read waits for: the same object for all reads that wait for the same
 * @throws ActionNotEnabled on a server that may not take reads
 * @ensures result.round === old.round + 1 && result.index === old.commitIndex
 */
export function readRequest(server: Server): Read {
  if (!canRead(server)) {
    throw new ActionNotEnabled(
      "ReadRequest",
      server,
      "a leader reads that has committed in its term",
    );
  }
  const round = server.rules.roundOfRead(server);
  const index = server.rules.indexOfRead(server);
  const same = server.reads.find((read) => read.round === round && read.index === index);
  const read = same ?? { round, index };
  if (same === undefined) server.reads.push(read);
  completeStep(server, "ReadRequest", { round, index });
  return read;
}

/**
 * The leader begins a round: it asks all others whether it still leads.
 *
 * @action ConfirmLeadership §8
 * @claim ReadsAreLinearizable
 * @throws ActionNotEnabled on a server that is not the leader
 */
export function confirmLeadership(server: Server): void {
  if (server.role !== "Leader") {
    throw new ActionNotEnabled("ConfirmLeadership", server, "only a leader has it confirmed");
  }
  server.round++;
  for (const peer of server.peers) {
    server.output.messages.push({
      id: "",
      type: "ConfirmLeadershipRequest",
      from: server.id,
      to: peer,
      term: server.currentTerm,
      round: server.round,
    });
  }
  completeStep(server, "ConfirmLeadership", {});
}

/**
 * Answers a leader's question whether it still leads. If the question has a smaller term, the
 * answer confirms no round.
 *
 * @action HandleConfirmLeadershipRequest §8
 * @throws ActionNotEnabled on the leader of the message's term
 */
export function handleConfirmLeadershipRequest(
  server: Server,
  message: ConfirmLeadershipRequest,
): void {
  if (!server.rules.mayBeOverwritten(server, message)) {
    throw new ActionNotEnabled(
      "HandleConfirmLeadershipRequest",
      server,
      "it leads the term itself",
    );
  }
  const after = underLeader(server, message);
  hearLeader(server, message, after);
  server.output.messages.push({
    id: "",
    type: "ConfirmLeadershipResponse",
    from: server.id,
    to: message.from,
    term: after.term,
    round: after.isStale ? 0 : message.round,
  });
  completeStep(server, "HandleConfirmLeadershipRequest", { received: message });
}

/**
 * The leader counts the answer for its round.
 *
 * @action HandleConfirmLeadershipResponse §8
 * @requires server.matchIndex.has(message.from)
 */
export function handleConfirmLeadershipResponse(
  server: Server,
  message: ConfirmLeadershipResponse,
): void {
  const { rules } = server;
  if (rules.termIsLarger(server, message)) {
    adoptTerm(server, message);
  } else if (server.role === "Leader" && rules.confirmationIsOfThisTerm(server, message)) {
    const confirmed = confirmedRoundOf(server, message.from);
    server.confirmedRound.set(message.from, Math.max(confirmed, message.round));
  }
  completeStep(server, "HandleConfirmLeadershipResponse", { received: message });
}

/** Whether the read's round is confirmed by a majority. */
export function isConfirmed(server: Server, read: Read): boolean {
  return areEnough(server, server.rules.confirmersOf, read);
}

/** Whether the read may be answered now. */
export function canAnswerRead(server: Server, read: Read): boolean {
  return (
    server.role === "Leader" &&
    server.reads.includes(read) &&
    isConfirmed(server, read) &&
    server.rules.mayAnswer(server, read)
  );
}

/**
 * The leader answers a read. The host does this when it takes the output.
 *
 * @param read what `readRequest` returned
 * @action AnswerRead §8
 * @throws ActionNotEnabled if the read may not be answered yet
 */
export function answerRead(server: Server, read: Read): void {
  if (!canAnswerRead(server, read)) {
    throw new ActionNotEnabled("AnswerRead", server, `round ${read.round} index ${read.index}`);
  }
  server.reads = server.reads.filter((other) => other !== read);
  server.output.answeredReads = [...server.output.answeredReads, read];
  completeStep(server, "AnswerRead", { round: read.round, index: read.index });
}
