/**
 * A line that leaves out a field may hide a change of it, and the mapping then allows for that
 * change. An idle line must not have that effect, or adding one would change the verdict.
 */
import type { Call } from "../../read/handlers/call.ts";
import type { Server } from "./cluster.ts";

/** Whether a line has no message and nothing of clients. */
export function isIdle({
  received,
  sent,
  otherReceived,
  otherSent,
  asked,
  answered,
}: Call): boolean {
  const hasMessage = received !== null || sent.length > 0 || Boolean(otherReceived ?? otherSent);
  return !hasMessage && !asked?.length && !answered?.length;
}

/** Whether an idle line has only values that its server has logged before, and still has. */
export function repeatsOnly(server: Server, call: Call): boolean {
  if (!isIdle(call) || call.isRestart || call.applied?.length) return false;
  const { currentTerm, role, commitIndex, votedFor, lastApplied, snapshotIndex, log, ...others } =
    call.state;
  const { lastLogged } = server;
  // A line that left the field out may have changed the spec's value since it was last logged.
  const isSame = <Value>(logged: Value | undefined, before: Value | undefined, now = before) =>
    logged === undefined || (logged === before && logged === now);
  return (
    isSame(currentTerm, lastLogged.currentTerm, server.term) &&
    isSame(role, lastLogged.role, server.role) &&
    isSame(commitIndex, lastLogged.commitIndex, server.commitIndex) &&
    isSame(votedFor, lastLogged.votedFor, server.cluster.nameOf(server.vote)) &&
    isSame(lastApplied, lastLogged.lastApplied) &&
    isSame(snapshotIndex, lastLogged.snapshotIndex) &&
    // `[from, []]` just behind the end of the log changes nothing.
    (log === undefined || (log.entries.length === 0 && log.from === server.lastIndex + 1)) &&
    // The remaining fields are not compared here, so a line with one of them takes its steps.
    Object.values(others).every((value) => value === undefined)
  );
}
