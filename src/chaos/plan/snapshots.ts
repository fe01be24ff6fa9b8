/** Aims faults at the transfer of a snapshot. */
import type { Cluster, Scenario, Steps } from "./cluster.ts";
import { listMembers } from "./quorums.ts";
import type { Server } from "./server.ts";
import { COMMIT, ELECTION, REPAIR, waitFor } from "./traffic.ts";

const FAULTS = [
  "secondSnapshot",
  "secondSnapshot",
  "follower",
  "leader",
  "link",
  "installed",
] as const;

/** A follower falls behind the leader's snapshot. The plan then holds one message of its transfer. */
export function* disturbTransfer(cluster: Cluster, scenario: Scenario): Steps {
  const { network, random, leader } = cluster;
  const [follower] = random.shuffled(listMembers(cluster)).filter((it) => it !== leader);
  if (follower === undefined) return;
  yield* cluster.stop([follower]);
  yield* takeSnapshot(cluster, leader);

  const fault = random.pick(FAULTS);
  // A snapshot may travel in chunks, and then the second one is in the middle.
  let untilFault = cluster.usesChunks ? 2 : 1;
  scenario.snapshots = (sender, receiver) => {
    if (receiver !== follower || --untilFault > 0) return;
    scenario.snapshots = undefined;
    if (fault === "link" || fault === "installed") network.cut(follower, sender);
    else network.hold(sender, follower);
  };
  yield* cluster.start([follower]);
  yield* waitFor(cluster, ELECTION, () => untilFault <= 0);
  scenario.snapshots = undefined;

  if (fault === "secondSnapshot") yield* takeSnapshot(cluster, leader);
  if (fault === "secondSnapshot" || fault === "link") yield* waitFor(cluster, COMMIT);
  else yield* cluster.restart([fault === "leader" ? leader : follower]);
  network.heal();
  network.release();
  yield* waitFor(cluster, REPAIR);
}

function* takeSnapshot(cluster: Cluster, leader: Server): Steps {
  cluster.burst = 3;
  yield* waitFor(cluster, COMMIT);
  yield* cluster.compact(leader);
}
