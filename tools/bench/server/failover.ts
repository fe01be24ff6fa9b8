import { rmSync } from "node:fs";
import { setTimeout as wait } from "node:timers/promises";
import { type Benchmark, type Figure, figure } from "../benchmark.ts";
import { alternating, medianOf, repeat } from "../measuring.ts";
import { buildGoProgram } from "./cluster/peer-programs.ts";
import { hashicorpPeer, lockstepPeer, type Member, type Peer } from "./cluster/peers.ts";
import { Cluster } from "./cluster/processes.ts";
import { HashicorpCluster } from "./failover/hashicorp.ts";
import { LockstepCluster } from "./failover/lockstep.ts";
import { type ClusterWriter, pauseAfter } from "./failover/pause.ts";

/** A server's default election timeout. */
const ELECTION_MILLISECONDS = 500;

/** The interval at which a restarted server is polled, for at most half a minute. */
const POLL_MILLISECONDS = 50;
const MAX_POLLS = 600;

/** The leader stops, or is killed, and comes back. @returns how long writes paused */
async function loseLeader(
  cluster: Cluster,
  client: ClusterWriter,
  signal: "SIGTERM" | "SIGKILL",
): Promise<number> {
  const index = await client.leader();
  const leader = cluster.founders[index] as Member;
  const pause = await pauseAfter(client, () => cluster.signal(leader.id, signal));
  // Otherwise the new process would find its folder and ports in use.
  await cluster.untilEnded(leader.id);
  // After kill -9, raft-wal may not open its log: "sealed segment has no index block".
  if (signal === "SIGKILL" && client instanceof HashicorpCluster) {
    rmSync(leader.folder, { recursive: true, force: true });
  }
  cluster.start(leader);
  for (let times = 0; !(await client.isBack(index)); times++) {
    if (times === MAX_POLLS) throw new Error(`server ${leader.id} does not come back`);
    await wait(POLL_MILLISECONDS);
  }
  return pause;
}

/**
 * Restarts a follower at an address that nobody knows. It reaches the others, but they do not reach
 * it.
 */
async function makeFollowerUnreachable(cluster: Cluster, client: ClusterWriter): Promise<void> {
  const { founders, spare } = cluster;
  const index = ((await client.leader()) + 1) % founders.length;
  const moved = { ...(founders[index] as Member), address: spare.address };
  cluster.signal(moved.id, "SIGKILL");
  await cluster.untilEnded(moved.id);
  cluster.start(moved, founders.with(index, moved));
}

/** How long writes pause if one of three servers stops, is killed, or becomes unreachable. */
export const failoverBenchmark: Pick<Benchmark, "measure"> = {
  async measure(bench) {
    const start = async (peer: Peer, Client: new (cluster: Cluster) => ClusterWriter) => {
      const cluster = await Cluster.of(peer, bench);
      // They log an error for each server that is down.
      cluster.stderr = "ignore";
      cluster.startAll();
      const client = bench.closeAtEnd(new Client(cluster));
      await client.put("0");
      return { cluster, client };
    };
    bench.progress("building hashicorp/raft (Go)");
    const program = await buildGoProgram("hashicorp-raft", bench.folder);
    const ours = await start(lockstepPeer(), LockstepCluster);
    const theirs = await start(hashicorpPeer(program, ELECTION_MILLISECONDS), HashicorpCluster);
    const pausesAfter = (signal: "SIGTERM" | "SIGKILL") =>
      alternating(bench, signal, { ours, theirs }, async ({ cluster, client }) => {
        const pause = await loseLeader(cluster, client, signal);
        bench.progress(`${cluster.peer.name}: ${Math.round(pause)} ms`);
        return pause;
      });
    const stopped = await pausesAfter("SIGTERM");
    const killed = await pausesAfter("SIGKILL");
    await makeFollowerUnreachable(ours.cluster, ours.client);
    const withCutLink = await repeat(bench, "cut link", () =>
      pauseAfter(ours.client, () => undefined),
    );
    return [
      ...figuresOf("after SIGTERM of the leader", stopped.ours, { most: 200 }, { most: 50 }),
      ...figuresOf("the same, hashicorp/raft", stopped.theirs),
      ...figuresOf("after kill -9 of the leader", killed.ours, { most: 3 * ELECTION_MILLISECONDS }),
      ...figuresOf("the same, hashicorp/raft", killed.theirs),
      ...figuresOf("beside a half-reachable server", withCutLink, { most: ELECTION_MILLISECONDS }),
    ];
  },
};

function figuresOf(
  when: string,
  pauses: readonly number[] = [],
  ofLongest: Figure["asked"] = null,
  ofMedian: Figure["asked"] = null,
): readonly Figure[] {
  return [
    figure(`without writes ${when}, median`, medianOf(pauses), "ms", ofMedian),
    figure(`without writes ${when}, longest`, Math.max(...pauses), "ms", ofLongest),
  ];
}
