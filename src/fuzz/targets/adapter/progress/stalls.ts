/**
 * Decides which stalls have the same cause. One bug may stall a cluster in several ways. For
 * example, a leader never goes back after a rejection. One run then misses `CommandsCommit`, and
 * another `FollowersCatchUp`. In both, the same rejection repeats at the end, so they get one
 * cause.
 */
import type { Stall } from "../world/checks/stall-causes.ts";
import { findReplicationSymptom } from "../world/checks/symptoms.ts";
import type { AdapterWorld } from "../world/world.ts";

/** If a follower gets no entries, chance decides which of these is missed first. */
const NEED_REPLICATION = [
  "LastEntryCommits",
  "CommandsCommit",
  "FollowersCatchUp",
  "ChangesComplete",
];

/** A stall is known by what repeats at its end, or else by what is missing. */
export function identifyStall(
  { records, healedAt }: AdapterWorld,
  property: string,
  { kind }: Stall,
): string {
  const ending = records.slice(Math.ceil(((healedAt ?? 0) + records.length) / 2));
  const needsReplication = NEED_REPLICATION.includes(property);
  // Any other demand can do without one follower, but not without all.
  const isCutOff = !ending.some(({ lines }) => lines?.[0]?.received?.success);
  const loop = needsReplication || isCutOff ? findReplicationSymptom(ending) : null;
  if (loop !== null) return `${loop.kind} ${loop.message}`;

  if (!needsReplication) return `${property}: ${kind}`;
  if (kind === "notApplied" || kind === "commitNotLearned") return "FollowersCatchUp";
  if (kind === "lastEntryNotCommitted") return "leaderCommitsNothing";

  const leader = ending.findLast(({ state }) => state?.role === "Leader");
  const [first, last] = [ending.find(({ host }) => host === leader?.host)?.state, leader?.state];
  if (first?.commitIndex !== last?.commitIndex) return property;
  return first?.lastIndex === last?.lastIndex ? "leaderAppendsNothing" : "leaderCommitsNothing";
}
