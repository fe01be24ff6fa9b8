/**
 * Phase 7: the end of a call. The invariant check, and not this phase, compares the applied
 * commands.
 */

import { canonicalJson, parseJson } from "../../../read/files/json.ts";
import type { AppliedValue, Call, LoggedEntry, LoggedState } from "../../../read/handlers/call.ts";
import { carries } from "../../../read/handlers/entries.ts";
import { findSerial } from "../../../read/handlers/retries.ts";
import type { Server } from "../cluster.ts";
import { commitThrough } from "../commits.ts";
import { mismatch } from "../faults.ts";
import { stepDown } from "../terms.ts";

/** Applies entries, compares the ends of the log, and lets a leader step down. @throws LineFails */
export function apply(server: Server, call: Call): void {
  applyLogged(server, call);
  const recorded = server.cluster.spec.call;
  if (recorded !== null && call.applied?.length) recorded.applied = indexesOf(server, call);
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

/** The index of each applied value, for a certificate. They are found from the last one back. */
function indexesOf(server: Server, { applied = [], state, isRestart }: Call): readonly number[] {
  const { commands } = server.cluster;
  const { lastApplied = 0 } = state;
  // A list may be ahead of lastApplied. If that has not grown, the list may also be behind it.
  const hasGrown = isRestart || lastApplied !== server.lastLogged.lastApplied;
  let index = Math.min(Math.max(server.listedUpTo, hasGrown ? lastApplied : 0), server.lastIndex);
  const indexes: number[] = [];
  const next = () => applied[applied.length - 1 - indexes.length];
  // By command: how many more copies the entries have than the list. A table of sessions drops
  // the later ones.
  const surplus = new Map<string, number>();
  const count = (json: string, change: number) =>
    surplus.set(json, (surplus.get(json) ?? 0) + change);
  if (applied.some(({ entry }) => entry !== undefined)) {
    for (const { json } of applied) count(json, -1);
    for (let at = server.listedFrom + 1; at <= index; at++)
      for (const json of listParts(commands.logged(server.entryAt(at)))) count(json, 1);
  }
  const take = (json: string) => {
    if ((surplus.get(json) ?? 0) > 0 && findSerial(parseJson(json))) count(json, -1);
    else if (json === next()?.json) indexes.push(index);
  };
  for (; index > 0 && indexes.length < applied.length; index--) {
    const entry = commands.logged(server.entryAt(index));
    const value = next() as AppliedValue;
    if (carries(entry, value)) take(value.json);
    else for (const json of listParts(entry).toReversed()) take(json);
  }
  return indexes.reverse();
}

/** The commands of a batch, or else the one command of an entry. */
function listParts({ command = "null" }: LoggedEntry): readonly string[] {
  return command.startsWith("[")
    ? (parseJson(command) as unknown[]).map((it) => canonicalJson(it))
    : [command];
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
