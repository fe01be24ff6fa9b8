/** Gives a server's state machine what a line logs as applied. */

import type { Context } from "./entries.ts";
import type { Host } from "./host.ts";
import { natural } from "./read/json.ts";
import type { Line } from "./read/read-line.ts";
import { leaveUnreadIfLower } from "./state.ts";
import { LASTING, reject } from "./verdict.ts";

/** @param indexes the certificate's indexes for the applied values, if the line has none */
export function compareApplied(
  { applied, state: { lastApplied, stateDigest, snapshotIndex } }: Line,
  indexes: readonly number[],
  host: Host,
  context: Context,
): void {
  const { spec, reader, entries } = context;
  const { machine } = host;
  if (host.isWitness) reader.leaveUnread("the entries of witnesses", applied);
  else if (applied !== undefined) {
    machine.noteAppliedList();
    const values: unknown[] = [];
    for (const [position, each] of applied.entries()) {
      const index = natural(each.index ?? indexes[position], "the index of an applied value");
      // A digest alone only describes a state. It applies nothing.
      if (each.value !== undefined || each.stateDigest === undefined) values.push(each.value);
      const isInBatch =
        each.index === undefined &&
        position + 1 < applied.length &&
        indexes[position + 1] === index;
      if (!isInBatch && values.length > 0) machine.apply(index, values.splice(0));
      compareDigest(each.stateDigest, index, host, context);
      entries.skipUncounted(index, (at) => spec.entry(host.server, at));
    }
  }
  // A program may load its snapshot before it sets lastApplied.
  compareDigest(
    stateDigest,
    lastApplied === 0 && snapshotIndex ? undefined : lastApplied,
    host,
    context,
  );
  if (lastApplied === undefined) return;
  machine.reach(lastApplied);
  leaveUnreadIfLower("lastApplied", lastApplied, spec.of("commitIndex", host.server), reader);
}

export function compareDigest(
  digest: unknown,
  index: number | undefined,
  { server, isWitness }: Host,
  context: Context,
): void {
  if (digest === undefined) return;
  const { spec, reader, entries } = context;
  if (index === 0 && !isWitness) entries.noteFirstDigest(digest);
  else if (!index || isWitness) reader.leaveUnread("digests without an applied entry", digest);
  else {
    spec.claim("ClaimCommit", server, index);
    entries.compareDigest(digest, spec.entry(server, index), index);
  }
}

/** Gives a state machine the snapshots that a line of a handler trace keeps or sends. */
export function showSnapshots({ state, sent }: Line, host: Host): void {
  const { machine } = host;
  if (host.isWitness) return;

  if (state.snapshotIndex !== undefined) machine.keepSnapshot(state.snapshotIndex);
  for (const { kind, index = 0 } of sent) if (kind === "Commit") machine.showSnapshot(index);
  if (machine.notInSnapshot !== undefined) host.earlySnapshotLine ??= host.lastLine;
}

/**
 * A snapshot has only what its state machine had applied. A trace that never logs applying says
 * nothing about that. So this is called after the last line, and moves `place` back.
 */
export function requireWholeSnapshots(
  hosts: readonly Host[],
  place: { file: string; line: number },
): void {
  const early = hosts.find(({ earlySnapshotLine }) => earlySnapshotLine !== undefined);
  if (early === undefined || !hosts.some(({ machine }) => machine.hasApplied)) return;

  Object.assign(place, { file: early.file, line: early.earlySnapshotLine });
  reject(
    `a snapshot covers entry ${early.machine.notInSnapshot}, which its state machine had not applied`,
    { ...LASTING, cause: "earlySnapshot" },
  );
}
