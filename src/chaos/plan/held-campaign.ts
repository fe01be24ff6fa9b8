/**
 * A pre-vote keeps rivals and stale candidates from asking for votes. So the plan lets a candidate
 * win its pre-vote, and holds its requests for votes until it has become one of those.
 */
import type { Cluster, Scenario, Steps } from "./cluster.ts";
import { happens } from "./rates.ts";
import type { Server } from "./server.ts";
import { COMMIT, ELECTION, waitFor } from "./traffic.ts";

/** In waits. A voter may ignore a candidate for an election timeout after it has heard a leader. */
const LOYALTY = 12;
/** In waits. A held message arrives with a later one. */
const ARRIVAL = 12;

/** Gives several terms in a row two candidates. The last one's requests meet a voter that has restarted, or gone on. */
export function* provokeRivals(cluster: Cluster, scenario: Scenario): Steps {
  const { network, random } = cluster;
  for (let left = random.between(2, 7); left > 0; left--) {
    const candidate = yield* provokeCampaign(cluster, scenario);
    if (candidate === undefined) return;
    if (left === 1) return yield* resolveCampaign(cluster, candidate);

    const { term } = candidate;
    // The winner's entries reach nobody, or only some, so that the next winner must replace them.
    const side = cluster.servers.length > 3 && happens(random, 50) ? [candidate] : [];
    scenario.leads = happens(random, 50) ? (leader) => network.split([leader, ...side]) : undefined;
    yield* cluster.restart([cluster.leader]);
    yield* waitFor(cluster, ELECTION, () => cluster.leaderTerm >= term);
    scenario.leads = undefined;
    const voters = cluster.others(candidate, cluster.leader);
    if (happens(random, 40)) yield* waitFor(cluster, COMMIT);
    else yield* cluster.restart(voters.filter(() => happens(random, 50)));
    network.release();
  }
}

/** Deposes the leader, and holds the first campaign that follows. */
function* provokeCampaign(cluster: Cluster, scenario: Scenario): Steps<Server | undefined> {
  let candidate: Server | undefined;
  cluster.network.split([cluster.leader]);
  cluster.burst = cluster.random.below(3);
  scenario.campaigns = (server) => {
    [candidate, scenario.campaigns] = [server, undefined];
    holdCampaign(cluster, server);
  };
  yield* waitFor(cluster, ELECTION, () => candidate !== undefined);
  scenario.campaigns = undefined;
  return candidate;
}

/** No voter learns of the candidate's term, so each can still vote in it. */
export function holdCampaign(cluster: Cluster, candidate: Server): void {
  cluster.network.deafen(candidate);
  for (const voter of cluster.others(candidate)) cluster.network.hold(candidate, voter);
}

/** Makes a rival or a stale candidate of it, and then lets its requests arrive. */
export function* resolveCampaign(cluster: Cluster, candidate: Server): Steps {
  const { network, random, leader } = cluster;
  const { term } = candidate;
  const voters = cluster.others(candidate);
  const hasRival = () => voters.filter((it) => it.term >= term).length > 1;
  yield* cluster.start(voters);
  if (leader !== candidate && happens(random, 50)) {
    cluster.burst = 2;
    yield* waitFor(cluster, 2 * COMMIT, hasRival);
  } else yield* cluster.restart([leader].filter((it) => it !== candidate));

  // With a leader that has gone on, the candidate now lacks a committed entry.
  if (leader.role === "leader" && !hasRival()) {
    network.cutAll();
    yield* waitFor(cluster, LOYALTY);
  } else {
    yield* waitFor(cluster, ELECTION, hasRival);
    network.cutAll();
    yield* cluster.restart(voters.filter((it) => it.term >= term && happens(random, 70)));
    if (happens(random, 30)) yield* waitFor(cluster, LOYALTY);
  }

  network.release();
  // Nobody else may campaign first, because that would end the term.
  for (const voter of voters) network.connect(candidate, voter);
  yield* waitFor(cluster, ARRIVAL);
}
