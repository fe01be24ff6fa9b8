/**
 * The conformance check sees one run, and allows a step that earlier messages happen to justify.
 * The lab checks code. That takes the same step in a run without that luck, and loses data there.
 */
import {
  type Summary,
  withNormalizedNames,
} from "../../../fuzz/targets/adapter/protocol/answer.ts";
import type { AdvisedViolation } from "../../../fuzz/targets/adapter/world/checks/extra-checker.ts";
import type { MoveRecord } from "../../../fuzz/targets/adapter/world/move-record.ts";

const HARM = "That did no harm in this run, but it can lose committed entries in another.";

/**
 * The checker's notes that fail in the lab: what the server did, and the advice. The other notes
 * cost only time, or belong to a correct design.
 */
const RISKY_NOTES: Readonly<Record<string, readonly [did: string, advice: string]>> = {
  EntriesAgree: [
    "removed entries that conflict with nothing. A server may remove entries only from a conflict on",
    "Keep the entries that match the request or the snapshot, and all behind them (chapter 6b; §5.3, §7).",
  ],
  EntryIsOfThisTerm: [
    "committed up to an entry of an earlier term. A leader may count copies only of an entry of its own term",
    "Raise {commitIndex} only to an entry of {currentTerm} (chapter 6; §5.4.2).",
  ],
  MayCompact: [
    "took a snapshot of entries that it has not applied. A snapshot must end at the last applied entry",
    "In {onSnapshotDue}, drop the entries only up to {lastApplied} (chapter 7b; §7).",
  ],
  SnapshotIsNews: [
    "took its state machine back to an older snapshot. A server may load only a snapshot that is ahead of it",
    "In {onInstallSnapshot}, load only a snapshot that is ahead of {commitIndex} (chapter 7b; §7).",
  ],
};

/**
 * @param noted the kinds of the checker's notes so far. A risky one has ended the run, so it is of this move.
 * @param terms by index, the terms of the server's entries after the move
 */
export function checkLuck(
  record: MoveRecord,
  before: Summary,
  noted: readonly { readonly kind: string }[],
  terms: readonly number[],
): AdvisedViolation | null {
  return checkNotes(noted, record.host.id) ?? checkCovered(record, before, terms);
}

/** The first of the checker's notes that is a risk. @param server the one that has taken it */
export function checkNotes(
  noted: readonly { readonly kind: string }[],
  server = "A server",
): AdvisedViolation | null {
  for (const { kind } of noted) {
    const [did, advice] = RISKY_NOTES[kind] ?? [];
    if (advice !== undefined)
      return { property: kind, explanation: `${server} ${did}. ${HARM}`, advice };
  }
  return null;
}

/**
 * A follower knows that its leader has the request's entries and the committed ones. The leader also
 * has each entry of its own term, with all before it.
 */
function checkCovered(
  { host: { id, state }, received, sent = [] }: MoveRecord,
  before: Summary,
  terms: readonly number[],
): AdvisedViolation | null {
  const request = received && coveredBy(withNormalizedNames(received.content));
  if (!request) return null;
  const { end, leaderCommit } = request;
  // The terms come from the checker. They are missing only when a run that has passed is repeated.
  const isLeadersOwn = (index: number) =>
    index > state.snapshotIndex &&
    index <= state.lastIndex &&
    (terms[index] ?? state.term) === state.term;
  const committed = isLeadersOwn(state.commitIndex) ? leaderCommit : Math.min(leaderCommit, end);
  if (state.commitIndex > Math.max(before.commitIndex, committed)) {
    return {
      property: "CommitIndexWithin",
      explanation: `${id} committed entry ${state.commitIndex}, but the request shows a commit only up to entry ${committed}. A follower may commit only what the request covers. ${HARM}`,
      advice:
        "Commit up to {leaderCommit}, but not beyond the last index of the request. The entries behind it may be those of a replaced leader (chapter 6b; Figure 2).",
    };
  }
  for (const { content } of sent) {
    const { success, matchindex: index } = withNormalizedNames(content);
    if (success !== true || typeof index !== "number") continue;
    if (index <= Math.max(end, state.commitIndex) || isLeadersOwn(index)) continue;
    return {
      property: "AcknowledgedIndex",
      explanation: `${id} acknowledged entry ${index}, but the request ends at entry ${end}. A follower may acknowledge only what the request covers, or what it has committed. ${HARM}`,
      advice:
        "Answer with the last index of the request. The entries behind it may be those of a replaced leader (chapter 6b; §5.3).",
    };
  }
  return null;
}

/** The last index of a leader's request, and the last one that the leader has committed. Null for another message. */
function coveredBy(fields: Readonly<Record<string, unknown>>) {
  const { prevlogindex, entries, leadercommit, lastincludedindex } = fields;
  if (typeof lastincludedindex === "number")
    return { end: lastincludedindex, leaderCommit: lastincludedindex };
  if (typeof prevlogindex !== "number" || typeof leadercommit !== "number") return null;
  // Go writes an empty list as null. An adapter of one's own may have another name for the list.
  if (entries !== null && !Array.isArray(entries)) return null;
  const end = prevlogindex + (entries?.length ?? 0);
  return { end, leaderCommit: leadercommit };
}
