/**
 * The states from which a cluster has most trouble to elect a leader. Faults soon destroy them
 * again, so a run may end its faults just there. For example, s1 has term 5 and a short log, s2 has
 * term 3 and a longer log, and s3 is down. Only s2 can win, and it must first learn the term of s1.
 */
import type { Minority } from "../../../moves/scheduler/cluster.ts";
import { minoritiesOf } from "../progress/quorums.ts";
import type { AdapterHost } from "../world/host.ts";
import type { AdapterWorld } from "../world/world.ts";

/** The minorities without which nobody leads, and each server of the latest term lacks entries. */
export function listHardMinorities(world: AdapterWorld): readonly Minority[] {
  const { hosts, members } = world;
  if (hosts.every(({ state }) => state.term === hosts[0]?.state.term)) return [];

  const voters = members.committed.voterSets.flat();
  return minoritiesOf(world).filter((down) => {
    const others = hosts.filter(({ id }) => voters.includes(id) && !down.includes(id));
    const term = Math.max(...others.map(({ state }) => state.term));
    const isBehind = (host: AdapterHost) => others.some((other) => hasLaterLog(other, host));
    return others.every((host) => !host.leads && (host.state.term < term || isBehind(host)));
  });
}

function hasLaterLog(one: AdapterHost, other: AdapterHost): boolean {
  const terms = (one.lastEntry?.term ?? 0) - (other.lastEntry?.term ?? 0);
  return (terms || one.state.lastIndex - other.state.lastIndex) > 0;
}
