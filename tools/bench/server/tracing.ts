import { counted } from "../../../src/support/counted.ts";
import { type Bench, type Benchmark, type Figure, sized } from "../benchmark.ts";
import { alternating } from "../measuring.ts";
import { buildLoad, type Load } from "./cluster/drive.ts";
import { lockstepPeer } from "./cluster/peers.ts";
import { Cluster } from "./cluster/processes.ts";
import { CLIENTS, Results, TRACED_TARGET } from "./cluster.ts";

/**
 * V8 compiles a server's code while it runs. Until that is done, tracing costs more, because a
 * traced server runs more code.
 */
const WARMUP_SECONDS = 15;
const TURN_SECONDS = 2;

/** What tracing costs a cluster of three processes with fsync. */
export const tracingBenchmark: Pick<Benchmark, "measure"> = {
  async measure(bench) {
    const load = await buildLoad(bench);
    const figures: Figure[] = [];
    for (const clients of CLIENTS) {
      const results = await takeTurns(bench, load, clients);
      figures.push(
        ...results.medians(["untraced", "traced"], "perSecond"),
        ...results.ratio("traced", "untraced", "perSecond", TRACED_TARGET),
      );
    }
    return figures;
  },
};

/**
 * Two clusters stay up and take turns under load, so that other load on the machine affects both.
 */
async function takeTurns(bench: Bench, load: Load, clients: number): Promise<Results> {
  const warmedUp = async (isTraced: boolean): Promise<Cluster> => {
    const cluster = await Cluster.of(lockstepPeer({ isTraced }), bench);
    cluster.startAll();
    bench.progress("warming up");
    // One client alone would take minutes for it.
    await load(cluster, { seconds: sized(bench, WARMUP_SECONDS), clients: Math.max(64, clients) });
    return cluster;
  };
  const clusters = { untraced: await warmedUp(false), traced: await warmedUp(true) };
  const who = counted(clients, "client");
  const turn = { clients, seconds: sized(bench, TURN_SECONDS) };
  const results = await alternating(bench, who, clusters, (cluster) => load(cluster, turn));
  for (const cluster of Object.values(clusters)) await cluster.close();
  return new Results(who, results);
}
