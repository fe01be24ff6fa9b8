/**
 * Phase 7: the end of a call. The invariant check, and not this phase, compares the applied
 * commands.
 */

import type { Call, LoggedState } from "../../../read/handlers/call.ts";
import { recordAppliedIndexes } from "../applied-indexes.ts";
import type { Server } from "../cluster.ts";
import { commitThrough } from "../commits.ts";
import { mismatch } from "../faults.ts";
import { stepDown } from "../terms.ts";

/** Applies entries, compares the ends of the log, and lets a leader step down. @throws LineFails */
export function apply(server: Server, call: Call): void {
  applyLogged(server, call);
  recordAppliedIndexes(server, call);
  compareEnds(server, call.state);
  // This is last, because the commits and messages of the call need a leader.
  if (server.role === "Leader" && (call.state.role ?? "Leader") !== "Leader") stepDown(server);
}

/** Raises lastApplied as far as the line shows it, by lastApplied or by a list of commands. */
function applyLogged(server: Server, { state: { lastApplied }, applied }: Call): void {
  applyUpTo(server, lastApplied ?? 0);
  if (applied === undefined || applied.length === 0) return;
  // A list may be ahead of lastApplied, which then must not seem to go back.
  const isIndexLogged = (lastApplied ?? server.lastLogged.lastApplied) !== undefined;
  if (!isIndexLogged || server.listedUpTo > server.commitIndex)
    applyUpTo(server, server.listedUpTo);
}

/** Applying an entry shows that it is committed, also if the line has no commitIndex. */
function applyUpTo(server: Server, index: number): void {
  if (index <= server.lastApplied) return;
  commitThrough(server, index);
  server.take("ApplyMore", index);
}

/**
 * Compares lastLogIndex, lastLogTerm and snapshotTerm with the spec's log. No step checks these
 * fields.
 */
function compareEnds(server: Server, state: LoggedState): void {
  const { lastLogIndex, lastLogTerm, snapshotIndex = 0, snapshotTerm } = state;
  // Some programs say 0 for the end of a log that a snapshot has emptied.
  if (lastLogIndex === undefined || lastLogIndex >= snapshotIndex) {
    compare("lastLogIndex", server.lastIndex, lastLogIndex);
    compare("lastLogTerm", server.termAt(server.lastIndex), lastLogTerm);
  }
  if (snapshotIndex > 0) compare("snapshotTerm", server.termAt(snapshotIndex), snapshotTerm);
}

function compare(name: string, expected: number | undefined, actual: number | undefined): void {
  if (actual === undefined || actual === expected) return;
  mismatch({ name, part: name, expected: expected ?? null, actual });
}
