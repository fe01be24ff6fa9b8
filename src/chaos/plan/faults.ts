/** The first part of a run: phases with one fault each, small faults between them, and scenarios. */
import type { Cluster, Steps } from "./cluster.ts";
import { chooseRates, happens } from "./rates.ts";
import { playScenario } from "./scenarios.ts";
import { FAULTY_WAITS, waitBusily } from "./traffic.ts";

type Fault = (cluster: Cluster) => Steps | undefined;

const none: Fault = () => undefined;

/** A leader that is cut off still takes commands, which a later leader must replace. */
const isolate: Fault = (cluster) => {
  cluster.network.split([cluster.chooseServer()]);
  cluster.burst = cluster.random.below(5);
};

/** A server that hears nothing campaigns, and so shows its log. A deaf leader replicates, and never commits. */
const deafen: Fault = (cluster) => {
  cluster.network.deafen(cluster.chooseServer());
  cluster.burst = cluster.random.below(5);
};

const split: Fault = ({ network, servers, random }) => {
  network.split(servers.filter(() => happens(random, 50)));
};

const stop: Fault = (cluster) => cluster.stop([cluster.chooseServer()]);

/** Only what is on the disks survives this. */
const restartAll: Fault = (cluster) => cluster.restart(cluster.servers);

/** The follower must then catch up, perhaps by a snapshot. */
const stopFollower: Fault = (cluster) =>
  cluster.stop([cluster.random.pick(cluster.others(cluster.leader))]);

const NETWORK_FAULTS = [none, none, isolate, isolate, deafen, split];
const ALL_FAULTS = [...NETWORK_FAULTS, stop, restartAll];
const FAULTS_OF_FOLLOWERS = [none, stopFollower];

/** The chance that a stopped server starts again at the next phase. */
const START_RATE = 80;

/** Makes faults for 40 election timeouts. */
export function* makeFaults(cluster: Cluster): Steps {
  const { random, rates, servers } = cluster;
  // The longest scenario needs five servers, and succeeds most often while the logs are short.
  if (servers.length === 5 && !rates.sparesLeader) yield* playScenario(cluster);
  while (cluster.now < FAULTY_WAITS) {
    if (cluster.now < cluster.phaseEnd) yield* waitBusily(cluster);
    else if (!rates.sparesLeader && happens(random, rates.scenario)) yield* playScenario(cluster);
    else {
      yield* cluster.start(servers.filter(() => happens(random, START_RATE)));
      yield* beginPhase(cluster, rates.sparesLeader ? FAULTS_OF_FOLLOWERS : ALL_FAULTS);
    }
  }
}

/** For a test that starts and stops its servers itself. It never ends. */
export function* disturbNetwork(cluster: Cluster): Steps {
  for (const server of cluster.servers) server.runs = true;
  for (;;) {
    if (cluster.now >= cluster.phaseEnd) {
      // Such a test has only one seed, so each phase needs its own mix.
      cluster.network.rates = chooseRates(cluster.random, cluster.settings.isOrdered);
      yield* beginPhase(cluster, NETWORK_FAULTS);
    }
    yield* cluster.wait();
  }
}

function* beginPhase(cluster: Cluster, faults: readonly Fault[]): Steps {
  cluster.phaseEnd = cluster.now + cluster.random.between(5, 34);
  cluster.network.heal();
  yield* cluster.random.pick(faults)(cluster) ?? [];
}
