/** Compares the state machines and the snapshots of different servers. */
import { isEmptyCommand, maySkip } from "../../read/handlers/entries.ts";
import type { AppliedEvent } from "../../read/wire/format.ts";
import { byKey, firstPosition, obtain } from "./collections.ts";
import { type Commits, commandText } from "./committed.ts";
import type { Facts } from "./facts.ts";
import type { Ended } from "./leaders.ts";
import { isSameVoters, votersText } from "./members.ts";
import { endOf } from "./requests.ts";

/** Any other broken rule may be the cause of such harm, so it comes after those of all terms. */
const LAST = Number.MAX_SAFE_INTEGER;

/** Checks OneStatePerIndex. */
export function checkDigest(facts: Facts, { server, at, index, stateDigest }: AppliedEvent): void {
  if (stateDigest === undefined || index === 0) return;
  const first = obtain(facts.digests, index, () => ({ server, at, stateDigest }));
  facts.hasComparedDigests ||= first.at !== at;
  if (first.stateDigest === stateDigest) return;
  const text = `after index ${index}, the state machine of ${server} has the digest ${commandText(stateDigest)}, and that of ${first.server} has ${commandText(first.stateDigest)}`;
  facts.findings.add({ rule: "OneStatePerIndex", term: LAST, at, evidence: [first.at], text });
}

/** Checks `SkipsNoCommand`, a part of AppliedInOrder. */
export function checkJumps({ facts, start }: Ended, commits: Commits): void {
  if (facts.jumps.length === 0) return;
  const applied = byKey(facts.applied);
  for (const { after, to, evidence } of facts.jumps) {
    const { snapshots, receipts, unknown, appliedWithoutCommand } = facts.server(to.server);
    // A message of an unknown type may be a snapshot. It excuses the entries that never came.
    const mayHaveLoaded = (index: number) =>
      [...unknown.received.values()].some(({ first }) => first.at < to.at) &&
      !receipts.some(
        ({ request }) => request.at < to.at && request.index < index && index <= endOf(request),
      );
    let loaded = Math.max(after, start);
    for (const { at, index } of snapshots) if (at < to.at) loaded = Math.max(loaded, index);
    const first = firstPosition(applied, ([index]) => index > loaded);
    const end = firstPosition(applied, ([index]) => index >= to.index);
    for (const [index, all] of applied.slice(first, end)) {
      const other = all.find(
        (it) => it.server !== to.server && it.command && !isEmptyCommand(it.command.json),
      );
      const isListed = appliedWithoutCommand.has(index);
      const entry = commits.entryAt(index);
      if (other === undefined || isListed || (entry !== undefined && maySkip(entry))) continue;
      if (mayHaveLoaded(index)) continue;
      const text = `${to.server} applies index ${to.index} and has skipped index ${index}, where ${other.server} applies ${commandText(other.command?.json)}`;
      const finding = { term: LAST, at: to.at, evidence: [...evidence, other.at], text };
      facts.findings.add({ rule: "AppliedInOrder", ...finding });
      break;
    }
  }
}

/** Checks SnapshotHasVoters. */
export function checkSnapshotVoters({ facts, members, start }: Ended): void {
  for (const { at, message } of facts.snapshotVoters) {
    const {
      from,
      term,
      configuration,
      lastIncludedIndex: index = 0,
      lastIncludedTerm = 0,
    } = message;
    const phase =
      index > start && lastIncludedTerm > 0
        ? members.at({ index, term: lastIncludedTerm })
        : undefined;
    if (!phase?.members || !configuration || isSameVoters(phase.members, configuration)) continue;
    const text = `the snapshot of ${from} up to index ${index} has the voters ${votersText(configuration)}, but the log has ${votersText(phase.members)} there`;
    const evidence = phase.shown ? [phase.shown.at] : [];
    facts.findings.add({ rule: "SnapshotHasVoters", term, at, evidence, text });
  }
}
