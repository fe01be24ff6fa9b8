/** Compares the state machines and the snapshots of different servers. */

import { firstPosition } from "../../../src/support/collections.ts";
import type { LoggedEntry } from "../../read/handlers/call.ts";
import { entryJson, isEmptyCommand, maySkip } from "../../read/handlers/entries.ts";
import type { AppliedEvent } from "../../read/wire/format.ts";
import { AppliedForms } from "./command-forms.ts";
import { type Commits, commandText } from "./committed.ts";
import { contrastCommands } from "./contrast.ts";
import type { Facts } from "./facts.ts";
import type { Ended } from "./leaders.ts";
import { isSameVoters, votersText } from "./members.ts";
import { endOf } from "./requests.ts";

/** Any other broken rule may be the cause of such harm, so it comes after those of all terms. */
const LAST = Number.MAX_SAFE_INTEGER;

/** Checks OneStatePerIndex. */
export function checkDigest(facts: Facts, { server, at, index, stateDigest }: AppliedEvent): void {
  if (stateDigest === undefined) return;
  const first = facts.digests.getOrInsertComputed(index, () => ({ server, at, stateDigest }));
  facts.hasComparedDigests ||= first.at !== at;
  if (first.stateDigest === stateDigest) return;
  const [own, other] = contrastCommands(stateDigest, first.stateDigest);
  const text = `after index ${index}, the state machine of ${server} has the digest ${own}, and that of ${first.server} has ${other}`;
  facts.findings.add({
    rule: "OneStatePerIndex",
    term: LAST,
    at,
    evidence: [first.at],
    text,
    indexes: [index],
  });
}

/** Checks `SkipsNoCommand`, a part of AppliedInOrder. */
// biome-ignore lint/complexity/noExcessiveCognitiveComplexity: split it before it grows
export function checkJumps({ facts, start }: Ended, commits: Commits): void {
  if (facts.jumps.length === 0) return;
  const commands = listCommands(facts, commits);
  // Without the first election, the trace may also lack the first applied commands.
  const mayBeginLate =
    facts.header.voters.length > 1 && !facts.longestCandidate.has(facts.firstTerm);
  for (const { after, to, evidence, restart } of facts.jumps) {
    if (mayBeginLate && evidence.length === 0) continue;
    const { snapshots, receipts, unknown, appliedWithoutCommand } = facts.server(to.server);
    // A message of an unknown type may be a snapshot. It excuses the entries that never came.
    // So does a restart, because a crash may lose the last lines.
    const hasUnknown = [...unknown.received.values()].some(({ first }) => first.at < to.at);
    const mayHaveLoaded = (index: number) =>
      (hasUnknown || restart !== undefined) &&
      !receipts.some(
        ({ request }) =>
          request.at > (restart ?? -1) &&
          request.at < to.at &&
          request.index < index &&
          index <= endOf(request),
      );
    let loaded = Math.max(after, start);
    for (const { at, index } of snapshots) if (at < to.at) loaded = Math.max(loaded, index);
    const first = firstPosition(commands, ({ index }) => index > loaded);
    const end = firstPosition(commands, ({ index }) => index >= to.index);
    for (const { index, json, applied } of commands.slice(first, end)) {
      if (appliedWithoutCommand.has(index) || mayHaveLoaded(index)) continue;
      const other = applied.find(({ server }) => server !== to.server);
      // A logger may begin late. So its own lines prove a skip only between two commands.
      if (other === undefined && evidence.length === 0) continue;
      const where = other ? `where ${other.server} applies` : "whose entry has";
      const text = `${to.server} applies index ${to.index} and has skipped index ${index}, ${where} ${commandText(json)}`;
      const finding = {
        term: LAST,
        at: to.at,
        evidence: other ? [...evidence, other.at] : evidence,
        text,
        indexes: [index, to.index],
      };
      facts.findings.add({ rule: "AppliedInOrder", ...finding });
      break;
    }
  }
}

/** The indexes that a state machine must not skip, in rising order. */
function listCommands(facts: Facts, commits: Commits) {
  const indexes = new Set(facts.applied.keys());
  const listApplied = (index: number) =>
    (facts.applied.get(index) ?? []).filter(
      ({ command }) => command && !isEmptyCommand(command.json),
    );
  let forms: AppliedForms | undefined;
  const isCommand = (entry: LoggedEntry) => {
    forms ??= new AppliedForms(
      [...indexes].flatMap((index) => (listApplied(index)[0] && commits.entryAt(index)) ?? []),
    );
    return forms.isCommand(entry);
  };
  for (const { entries } of facts.logs.stretches.values())
    for (const index of entries.keys()) indexes.add(index);

  return [...indexes]
    .sort((a, b) => a - b)
    .flatMap((index) => {
      const entry = commits.entryAt(index);
      if (entry !== undefined && maySkip(entry)) return [];
      const applied = listApplied(index);
      if (applied[0] !== undefined) return { index, applied, json: applied[0].command?.json };
      return entry !== undefined && isCommand(entry)
        ? { index, applied, json: entryJson(entry) }
        : [];
    });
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
