/** Whether two servers may exchange messages, and what one learns from the other. */
import { isSameSet } from "../../core/index.ts";
import { compareLogs, type History, type HistoryRecovery, type Introduction } from "./history.ts";

/** Why two servers must stay apart. */
export type Conflict =
  | "otherHistory"
  /** One was recovered. The other is to follow it, but would lose entries that may be committed. */
  | "betterLog";

/** The conflict between two servers, in either order; null if they have the same history. */
export function conflictOf(one: Introduction, other: Introduction): Conflict | null {
  if (one.isSettled && other.isSettled) return one.id === other.id ? null : "otherHistory";
  if (isBlank(one) || isBlank(other)) return null;
  // An unknown origin fits any other, unless one side was restored from a backup.
  const areKnown = one.origin !== null && other.origin !== null;
  if (one.origin !== other.origin && (areKnown || one.isRestored || other.isRestored)) {
    return "otherHistory";
  }
  const [ahead, behind] = isAhead(one, other) ? [one, other] : [other, one];
  if (ahead.recovery !== null) return conflictInRecovery(ahead, ahead.recovery, behind);
  // An id that is not settled may still be replaced, and an earlier release has stored none.
  if (!ahead.isSettled || behind.isMigrating || behind.id === ahead.id) return null;
  // Once a majority has stored an id, the leaders of all later terms propose the same one.
  return behind.term < ahead.term ? null : "otherHistory";
}

/**
 * What a server stores after it has met a peer without a conflict. It is `own` itself if nothing
 * changes: the keeper saves every other object.
 */
export function merged(own: History, peer: History): History {
  if (own.isSettled && peer.isSettled) {
    const more = peer.voters.filter((voter) => !own.voters.includes(voter));
    return more.length === 0 ? own : { ...own, voters: [...own.voters, ...more] };
  }
  if (!isAhead(peer, own)) return own;
  const { id, term, isSettled, origin, isRestored, voters, recovery } = peer;
  return { id, term, isSettled, origin: origin ?? own.origin, isRestored, voters, recovery };
}

/** Whether the first history comes later: by recovery, then by being settled, then by term. */
export function isAhead(one: History, other: History): boolean {
  // A history comes after the one that it was recovered from, whatever the keys below say.
  if (continues(one, other) || continues(other, one)) return continues(one, other);
  const order =
    compareLogs(one.recovery ?? NEVER, other.recovery ?? NEVER) ||
    Number(one.isSettled) - Number(other.isSettled) ||
    one.term - other.term;
  return order > 0;
}

/** Stands for no recovery. It comes before every recovery, also that of an empty log. */
const NEVER = { lastTerm: -1, lastIndex: -1 };

/** Whether the first history was recovered from the second. */
function continues({ recovery }: History, { id }: History): boolean {
  return id !== null && recovery?.ancestors.includes(id) === true;
}

/** A server that waits to be added belongs to the first cluster that asks for it. */
function isBlank({ id, origin, recovery, logEnd }: Introduction): boolean {
  return id === null && origin === null && recovery === null && logEnd.lastIndex === 0;
}

/**
 * The conflict between a server that has recorded a recovery and one that is behind it; null if
 * that one may take part.
 */
function conflictInRecovery(
  ahead: History,
  recovery: HistoryRecovery,
  behind: Introduction,
): Conflict | null {
  const { members, ancestors } = recovery;
  if (!members.includes(behind.server)) return "otherHistory";
  // Each has a recovery of its own. They may meet only if those are one recovery, run on two folders.
  if (behind.recovery !== null && !continues(ahead, behind)) {
    return !behind.isSettled && areAlike(recovery, behind.recovery) ? null : "otherHistory";
  }
  // All members record a recovery before it is settled, unless they run an earlier release.
  if (ahead.isSettled) return behind.isMigrating ? null : "otherHistory";
  // Its name is among the members, but its data are of a history that was not recovered. Without
  // ancestors, the recovered folder had no id of a history, so that cannot be decided.
  if (behind.isSettled && ancestors.length > 0 && !continues(ahead, behind)) return "otherHistory";
  return compareLogs(behind.logEnd, recovery) > 0 ? "betterLog" : null;
}

/** Whether the same `recover` was run on two folders of one cluster. */
function areAlike(one: HistoryRecovery, other: HistoryRecovery): boolean {
  const isUnknown = one.ancestors.length === 0 || other.ancestors.length === 0;
  const areRelated = isUnknown || one.ancestors.some((id) => other.ancestors.includes(id));
  return areRelated && isSameSet(one.members, other.members);
}
