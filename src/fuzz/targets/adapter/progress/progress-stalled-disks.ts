/**
 * A minority of slow servers must not stop the others (Raft, section 2). With the offer
 * `stalledDisks`, the writes of a minority never end, while its clocks and messages go on. For
 * example, the leader's disk stalls, and its heartbeats keep the followers from an election. It must
 * then commit by their copies, or make way.
 */

import type { Stall } from "../world/checks/stall-causes.ts";
import type { AdapterHost } from "../world/host.ts";
import type { Phase } from "./phase.ts";
import { listSpareVoters } from "./quorums.ts";
import { awaitSteadyLeader } from "./steady-leader.ts";

export const HEALTHY_DISKS_COMMIT = "HealthyDisksCommit";

/** The first commands may get through before a window or a queue is full. */
const COMMANDS = 10;

/** Each command has the whole time of a phase. */
export async function expectCommitsWithStalledDisks(
  phase: Phase,
  kind: "stalledLeader" | "stalledFollowers",
): Promise<void> {
  const { world, run } = phase;
  if (!world.offers.stalledDisks || world.parameters.clients === 0) return;
  if (world.skips.skipDemand(HEALTHY_DISKS_COMMIT)) return;
  const leader = await awaitSteadyLeader(phase);
  if (leader === undefined) return;
  const minorities = listSpareVoters(world).filter(
    (ids) => ids.includes(leader.id) === (kind === "stalledLeader"),
  );
  const ids = minorities[world.seed % minorities.length];
  if (ids === undefined) return;

  const stalled = run.running.filter(({ id }) => ids.includes(id));
  const healthy = phase.serving.filter((host) => !stalled.includes(host) && phase.isVoter(host));
  const servers = ids.join(" and ");
  run.fault = { stalled };
  world.lastingFault = `Once ${leader.id} has led for a while, no write of ${servers} ends.`;

  let committed = 0;
  let length = readLongestLog(run.running);
  const findMissing = (): Stall | null => {
    if (stalled.some(({ pendingWrites }) => pendingWrites > 0)) world.situations.add(kind);
    // Only a healthy server counts, because a stalled one may show only what it has stored.
    if (healthy.some(({ state }) => state.commitIndex > length)) {
      length = Math.max(...healthy.map(({ state }) => state.commitIndex));
      committed++;
      phase.renewDeadline();
      phase.commands.length = 0;
    }
    return committed >= COMMANDS ? null : { kind, servers };
  };
  phase.renewDeadline();
  await phase.expect(HEALTHY_DISKS_COMMIT, findMissing);
}

function readLongestLog(hosts: readonly AdapterHost[]): number {
  return Math.max(...hosts.map(({ state }) => state.lastIndex));
}
