/** The first part of a run: phases with one fault each, small faults between them, and scenarios. */
import type { Cluster, Steps } from "./cluster.ts";
import { grow } from "./members.ts";
import { chooseRates, happens } from "./rates.ts";
import { chooseScenario, playScenario } from "./scenarios.ts";
import { ELECTION, waitBusily, waitFor } from "./traffic.ts";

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

/** A follower handles some requests, and their replies are lost. Then the connection breaks, and comes back. */
function* reset(cluster: Cluster): Steps {
  const { network, random, leader } = cluster;
  const follower = random.pick(cluster.others(leader));
  const { replies } = follower;
  network.cut(follower, leader);
  cluster.burst = 3;
  yield* waitFor(cluster, random.between(2, 4));
  if (follower.replies > replies && leader === cluster.leader && network.isCut(follower, leader))
    cluster.effects.count("resetWithReplies");
  network.cut(leader, follower);
  yield* waitFor(cluster, 1);
  network.connect(leader, follower);
  network.connect(follower, leader);
}

const NETWORK_FAULTS = [none, none, isolate, isolate, deafen, split];
const ALL_FAULTS = [reset, none, isolate, isolate, deafen, split, stop, restartAll];
const FAULTS_OF_FOLLOWERS = [reset, stopFollower];

/** The chance that a stopped server starts again at the next phase. */
const START_RATE = 80;
/** A pre-vote makes elections rare, and each aim needs one. So at least this chance of a scenario. */
const PRE_VOTE_SCENARIO_RATE = 60;
/** In waits: how long a sole voter lives, before a cluster grows from it. */
const TIME_ALONE = 100;

/** Makes faults for 40 election timeouts. */
export function* makeFaults(cluster: Cluster): Steps {
  const { random, rates, servers, founders } = cluster;
  if (cluster.isOffered("alone") && founders.all.length === 1) yield* beginAlone(cluster);
  // The longest scenario needs five servers, and succeeds most often while the logs are short.
  else if (servers.length === 5 && !rates.sparesLeader)
    yield* playScenario(cluster, chooseScenario(cluster));

  while (cluster.hasFaultsLeft) {
    const scenarioRate = Math.max(
      rates.scenario,
      cluster.usesPreVotes ? PRE_VOTE_SCENARIO_RATE : 0,
    );
    if (cluster.sequel !== undefined) yield* playScenario(cluster, cluster.sequel);
    else if (cluster.now < cluster.phaseEnd) yield* waitBusily(cluster);
    else if (!rates.sparesLeader && happens(random, scenarioRate))
      yield* playScenario(cluster, chooseScenario(cluster));
    else {
      yield* cluster.start(servers.filter(() => happens(random, START_RATE)));
      yield* beginPhase(cluster, rates.sparesLeader ? FAULTS_OF_FOLLOWERS : ALL_FAULTS);
    }
  }
}

/** A sole voter has its own paths: it leads without votes, and reads without a round of heartbeats. */
function* beginAlone(cluster: Cluster): Steps {
  const { random, servers, leader } = cluster;
  const end = servers.length === 1 ? Infinity : TIME_ALONE;
  while (cluster.now < end && cluster.hasFaultsLeft) {
    yield* waitFor(cluster, random.between(15, 30));
    cluster.burst = random.between(1, 3);
    yield* waitFor(cluster, random.between(1, 5));
    yield* cluster.restart([leader]);
    // A read must not come before its state has the committed commands again.
    cluster.readBurst = ELECTION / 2;
    if (cluster.isOffered("read")) cluster.effects.count("soleVoterReads");
  }
  if (servers.length === 1) return;
  yield* playScenario(cluster, () => grow(cluster));
  // Each server must find the new voters on its disk.
  if (happens(random, 50)) yield* cluster.restart(servers);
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
