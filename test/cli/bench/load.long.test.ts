/** The program that puts a cluster under load. small.test.ts has the benchmarks that use it. */
import { expect, test, vi } from "vitest";
import { StoreClient } from "../../../src/server/client/index.ts";
import { type Bench, figure, runBenchmark } from "../../../tools/bench/benchmark.ts";
import { buildLoad } from "../../../tools/bench/server/cluster/drive.ts";
import { lockstepPeer } from "../../../tools/bench/server/cluster/peers.ts";
import { Cluster } from "../../../tools/bench/server/cluster/processes.ts";

const PATIENCE_MILLISECONDS = 120_000;
const SETTINGS = {
  runs: 1,
  commands: undefined,
  seconds: undefined,
  megabytes: undefined,
  samplesFile: undefined,
};

/** Transfers the leadership during the warm-up, as soon as the load has begun. */
async function measure(bench: Bench) {
  const load = await buildLoad(bench);
  const cluster = await Cluster.of(lockstepPeer(), bench);
  cluster.stderr = "ignore";
  cluster.startAll();
  const { servers } = cluster;
  const client = bench.closeAtEnd(
    new StoreClient({ servers, timeoutMilliseconds: PATIENCE_MILLISECONDS }),
  );
  const transfer = async () => {
    expect((await client.status("s1")).commitIndex).toBeGreaterThan(20);
    await client.transferLeadership();
  };
  await client.get("any");
  const [{ perSecond }] = await Promise.all([
    load(cluster, { clients: 4, warmup: 5, seconds: 1 }),
    vi.waitFor(transfer, PATIENCE_MILLISECONDS),
  ]);
  return [figure("commits", perSecond, "a second")];
}

test("the load follows a new leader", async () => {
  const [commits] = await runBenchmark({ name: "load", summary: "", measure }, SETTINGS, () => {});
  expect(commits?.value).toBeGreaterThan(0);
});
