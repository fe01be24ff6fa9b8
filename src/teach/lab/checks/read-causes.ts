/** Two usual mistakes in reads. The general advice asks for what the student already does. */
import { withNormalizedNames } from "../../../fuzz/targets/adapter/protocol/answer.ts";
import type { LikelyCause } from "../../../fuzz/targets/adapter/world/checks/extra-checker.ts";
import type { MoveRecord } from "../../../fuzz/targets/adapter/world/move-record.ts";

/** Null unless the last move has served a read, and one of the two mistakes shows. */
export function causeOfWrongRead(
  property: string,
  moves: readonly MoveRecord[],
): LikelyCause | null {
  const last = moves.at(-1);
  if (last?.state === undefined || !last.answered?.length) return null;
  if (property === "LeaderIsConfirmed") return echoedRound(last, moves);
  const { role, commitIndex, lastApplied } = last.state;
  if (!/^Read/.test(property) || role !== "Leader") return null;
  // The second mistake: the leader has served the read before it applied what it had committed.
  if (lastApplied === null || lastApplied >= commitIndex) return null;
  return {
    explanation: `${last.host.id} had committed ${commitIndex} entries when it served the read, but had applied only ${lastApplied}.`,
    instead: "It should apply up to the read's index first.",
  };
}

/**
 * The first mistake: a server answers a request of an earlier term with its current term and the old
 * round. The leader of the current term then counts that as a confirmation of its own round.
 */
function echoedRound(last: MoveRecord, moves: readonly MoveRecord[]): LikelyCause | null {
  const arrived = new Set(moves.map(({ received }) => received));
  for (const [at, { host, received, sent = [] }] of moves.entries()) {
    // Only a response that has reached the server of the last move can have misled it.
    const response = sent.find((each) => each.to === last.host.id && arrived.has(each));
    if (received?.type !== "ConfirmLeadershipRequest" || response === undefined) continue;
    const asked = withNormalizedNames(received.content);
    const answered = withNormalizedNames(response.content);
    const isEcho = answered.round === asked.round && answered.term !== asked.term;
    // A leader counts only responses of its own term.
    if (!isEcho || answered.term !== last.state?.term) continue;
    return {
      diagnosis: `In move ${at + 1}, ${host.id} answered a request of term ${asked.term} with term ${answered.term} and the old round. That looks like an answer to a request of term ${answered.term}.`,
      instead: "A server should not repeat the round of a request from an earlier term.",
    };
  }
  return null;
}
