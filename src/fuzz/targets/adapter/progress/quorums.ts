/** Which servers a cluster can do without. No progress is demanded of fewer. */

import type { Minority } from "../../../moves/scheduler/cluster.ts";
import { switchesIn } from "../../../moves/scheduler/switches.ts";
import type { AdapterWorld } from "../world/world.ts";

/** The first stages of the lab have no crashes, since a student's Raft cannot restart yet. */
export function canCrash({ hasDisk, parameters }: AdapterWorld): boolean {
  return hasDisk && switchesIn(parameters).hasCrashes;
}

/** The largest sets of voters that can be down. */
export function minoritiesOf(world: AdapterWorld): readonly Minority[] {
  return canCrash(world) ? listSpareVoters(world) : [];
}

/** The largest sets of voters that the others can do without. */
export function listSpareVoters(world: AdapterWorld): readonly Minority[] {
  const voters = [...new Set(world.members.committed.voterSets.flat())].sort();
  for (let size = Math.floor((voters.length - 1) / 2); size > 0; size--) {
    const sets = subsetsOf(voters, size).filter((down) => canDoWithout(world, down));
    if (sets.length > 0) return sets;
  }
  return [];
}

/** All subsets of one size. */
export function subsetsOf<Item>(items: readonly Item[], size: number): Item[][] {
  if (size === 0) return [[]];
  return items.flatMap((item, index) =>
    subsetsOf(items.slice(index + 1), size - 1).map((rest) => [item, ...rest]),
  );
}

/** Whether the others can elect a leader, and are a quorum in every configuration that it may need. */
export function canDoWithout(world: AdapterWorld, down: readonly string[]): boolean {
  const { hosts, members, commitQuorum } = world;
  const up = hosts.filter(({ id }) => !down.includes(id));
  // An election must meet each set of voters that can commit.
  if (commitQuorum !== null && (up.length < commitQuorum || down.length >= commitQuorum))
    return false;
  return members.isQuorum(up) && members.hasElectable(members.possibleMembers(up));
}
