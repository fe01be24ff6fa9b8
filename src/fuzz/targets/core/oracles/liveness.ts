import { isJoint, membersOf } from "../../../../core/index.ts";
import type { Host } from "../host.ts";
import type { World } from "../world.ts";

/** Whether messages pass between two servers, in both directions. */
export type AreLinked = (one: number, other: number) => boolean;

/**
 * The servers that must catch up: those that are up, in the leader's configuration, and linked to
 * it.
 */
export function membersUp(world: World, areLinked: AreLinked): readonly Host[] {
  const up = world.hosts.filter((host) => host.server !== null);
  const leader = leaderOf(up);
  if (leader?.server == null) return up;
  const members = membersOf(leader.server.configuration);
  return up.filter(
    ({ id, serverIndex }) => members.includes(id) && areLinked(leader.serverIndex, serverIndex),
  );
}

/** The leader of the latest term. */
export function leaderOf(hosts: readonly Host[]): Host | undefined {
  const leaders = hosts.filter((host) => host.server?.role === "Leader");
  const term = (host: Host): number => host.server?.currentTerm ?? 0;
  return leaders.sort((a, b) => term(b) - term(a))[0];
}

/**
 * The goal after the faults have healed: there is a leader, and every server that is up has
 * executed every command.
 *
 * @returns what is still missing; null if the goal is reached
 */
export function whatIsMissing(world: World, areLinked: AreLinked): string | null {
  const up = membersUp(world, areLinked);
  const leader = leaderOf(up)?.server ?? null;
  if (leader === null) return "no server leads";
  if (isJoint(leader.configuration)) return "a change of the members is under way";
  const length = Math.max(...up.map((host) => host.disk.log.length));
  for (const host of up) {
    if (host.disk.log.length !== length) {
      return `the log of ${host.id} ends at ${host.disk.log.length}, another's at ${length}`;
    }
    if (host.executed !== length) {
      return `${host.id} has executed no more than ${host.executed} of ${length} entries`;
    }
  }
  return null;
}
