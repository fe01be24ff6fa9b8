/** Finds the causes of an event: the earlier events that wrote what it read. */

import {
  type TraceAction,
  type TraceEvent,
  type TraceVariable,
  VARIABLES,
} from "../../../src/trace/format.ts";
import {
  ACTION,
  ACTIONS,
  messageToPeer,
  ROLE_OF,
  VARIABLE,
  type VariableName,
} from "../../../src/trace/protocol/index.ts";
import { fieldsOf } from "../../read/files/fields.ts";
import { senderOf } from "../../read/files/merge.ts";

/** The actions that begin a role. They also reset the variables of that role. */
const ROLE_BEGUN_BY: Readonly<Record<string, string>> = {
  Timeout: "Candidate",
  HandleTimeoutNow: "Candidate",
  BecomeLeader: "Leader",
};

/** The actions in which a server adopts a larger term. */
const TERM_ADOPTING_ACTIONS = ACTIONS.filter((action) =>
  ACTION[action].rules.includes("TermIsLarger"),
);

/**
 * The positions, in order, of at most `limit` causes of the event at `position`. A cause sent the
 * message that the event received, or last changed a variable that it reads. Causes of causes count
 * too, the nearest first.
 */
export function causesOf(
  events: readonly TraceEvent[],
  position: number,
  limit: number,
  logged: readonly TraceVariable[] = VARIABLES,
): readonly number[] {
  // A Set iterates in insertion order, so this is a breadth-first search.
  const found = new Set([position]);
  for (const effect of found) {
    if (found.size > limit) break;
    for (const cause of directCauses(events, effect, logged)) found.add(cause);
  }
  return [...found].slice(1, limit + 1).sort((a, b) => a - b);
}

/**
 * The direct causes of an event, latest first.
 *
 * @param wholeLogs whether every change of the log counts, and not only the last one
 */
export function directCauses(
  events: readonly TraceEvent[],
  position: number,
  logged: readonly TraceVariable[],
  { wholeLogs } = { wholeLogs: false },
): readonly number[] {
  const event = events[position];
  if (event === undefined) return [];
  const ownPeer = peerOf(event);
  /** The variables that the event reads, and whose writer is not found yet. */
  const pending = new Set<VariableName>(ACTION[event.action].reads);
  const changes = writeFinder(event, logged);
  // Several events make up such a variable, so the search goes on after the first of them.
  const isAccumulated = (variable: VariableName) =>
    variable === "votesGranted" ||
    (variable === "log" && wholeLogs) ||
    (VARIABLE[variable].isByPeer && ownPeer === null);
  let { received } = event;
  const causes: number[] = [];
  for (let before = position - 1; before >= 0 && (pending.size > 0 || received); before--) {
    const cause = events[before] as TraceEvent;
    let isCause = cause.sent?.some(({ id }) => id === received) === true;
    // The sender is found, so the search for it ends.
    if (isCause) received = undefined;
    for (const variable of cause.server === event.server ? pending : []) {
      const isRestart = cause.action === "Restart";
      const isWritten = isRestart || changes(cause, variable);
      // An action that begins no role has undefined here, and a variable of no role has null. These
      // two must not compare as equal.
      const isBegun = isRestart || ROLE_BEGUN_BY[cause.action] === ROLE_OF[variable];
      // Nothing before a restart, or before the start of a role, matters for its variables.
      if (isBegun || (isWritten && !isAccumulated(variable))) pending.delete(variable);
      isCause ||= isWritten;
    }
    if (isCause) causes.push(before);
  }
  return causes;
}

/**
 * Returns a test whether an earlier event wrote a variable that `event` reads. Call it with the
 * latest events first: of a value for one peer, only the first write that it sees counts.
 */
function writeFinder(event: TraceEvent, logged: readonly TraceVariable[]) {
  const ownPeer = peerOf(event);
  // The values whose writer is found, as "matchIndex n2".
  const found = new Set<string>();
  return (cause: TraceEvent, variable: VariableName): boolean => {
    const { action, changed = {}, index, round } = cause;
    // A waiting read was written by the event that requested it.
    if (variable === "reads")
      return action === "ReadRequest" && index === event.index && round === event.round;
    const isLogged = logged.some((name) => name === variable);
    if (isLogged ? changed[variable] === undefined : !mayWrite(action, variable)) return false;
    if (!VARIABLE[variable].isByPeer) return true;
    const peers = isLogged ? Object.keys(fieldsOf(changed[variable])) : [peerOf(cause) ?? ""];
    const known = found.size;
    // An event that is not about one peer reads the values of all peers.
    for (const peer of peers) if (peer === (ownPeer ?? peer)) found.add(`${variable} ${peer}`);
    return found.size > known;
  };
}

/** The other server that an event is about. Null unless there is exactly one. */
function peerOf({ action, received, sent }: TraceEvent): string | null {
  if (received !== undefined) return senderOf(received);
  return messageToPeer(action) === null ? null : (sent?.[0]?.to ?? null);
}

/**
 * Whether an action may write a variable that the trace does not log. A reset by a larger term does
 * not count.
 */
function mayWrite(action: TraceAction, variable: VariableName): boolean {
  const { reads, writes } = ACTION[action];
  const isByTerm =
    TERM_ADOPTING_ACTIONS.includes(action) &&
    TERM_ADOPTING_ACTIONS.every((it) => ACTION[it].writes.includes(variable));
  return writes.includes(variable) && (!isByTerm || reads.includes(variable));
}
