import type { Server, ServerId } from "../core/index.ts";

/**
 * Whether the servers that `counts` accepts are more than half of the voters. In a joint phase (§6)
 * that must hold for the old voters and for the new ones. The core counts its own votes and commits:
 * this is for the decisions around it.
 */
export function hasMajority(core: Server, counts: (voter: ServerId) => boolean): boolean {
  const sets = core.voterSets ?? [core.servers];
  return sets.every((voters) => 2 * voters.filter(counts).length > voters.length);
}
