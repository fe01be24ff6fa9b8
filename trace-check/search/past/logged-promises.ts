/** The faults of a late handler trace that two lines of one server prove, whatever its past was. */
import type { Line } from "../../kernel/read/read-line.ts";
import type { Call } from "../../read/handlers/call.ts";
import { type CallOpening, placeLine } from "./read-calls.ts";

/**
 * Whether a restart has lost a term or a vote with which an earlier line leads, or which it sends.
 * SafeRaft keeps both in `shown`.
 */
export function breaksLoggedPromise({ opening, names }: CallOpening, call: Call): boolean {
  const { currentTerm, votedFor } = call.state;
  if (!call.isRestart || currentTerm === undefined) return false;

  const { lines } = opening.get(names.indexOf(call.server) + 1);
  const promise = lines.findLast((it) => it.position < placeLine(0, call.line) && showsVote(it));
  const { currentTerm: term = -1, votedFor: vote = 0 } = promise?.state ?? {};
  return currentTerm < term || (currentTerm === term && vote !== 0 && votedFor === null);
}

function showsVote({ state, sent }: Line): boolean {
  const grants = sent.some(
    (it) => it.kind === "Vote" && it.isPositive && it.term === state.currentTerm,
  );
  return grants || state.role === "Leader";
}
