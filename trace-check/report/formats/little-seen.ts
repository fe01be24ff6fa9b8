/** The warning for a pass that shows little. It stands alone, so that the page can have it too. */

/** @param has whether the traces have a step of an action */
export function describeLittleSeen(
  has: (action: "BecomeLeader" | "AdvanceCommitIndex") => boolean,
): readonly string[] {
  const missing = [
    ...(has("BecomeLeader") ? [] : ["no election"]),
    ...(has("AdvanceCommitIndex") ? [] : ["no commit"]),
  ];
  if (missing.length === 0) return [];
  return [`little was seen: ${missing.join(" and ")}, so this verdict says little about the Raft`];
}
