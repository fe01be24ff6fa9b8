/**
 * A Raft may store a vote's term before its candidate. A crash between them leaves a vote of the new
 * term for an old candidate. If that candidate then asks, the voter must still compare the logs.
 */
import type { Cluster, Scenario, Steps } from "./cluster.ts";
import { holdCampaign } from "./held-campaign.ts";
import type { Server } from "./server.ts";
import { COMMIT, ELECTION, REPAIR, waitFor } from "./traffic.ts";

/** A voter of the present leader, whose next vote can be torn. A rival must win without those two. */
export function findTearable(cluster: Cluster): Server | undefined {
  const { leader, servers } = cluster;
  if (servers.length < 5) return undefined;
  return cluster.others(leader).find(({ disk }) => disk.mayTearVote && disk.vote === leader.name);
}

/**
 * The leader restarts and campaigns, and its requests are held. That needs a pre-vote, which it could
 * not win later. The voter then crashes while it votes for a rival in the same term.
 */
export function* tearVote(cluster: Cluster, scenario: Scenario, voter: Server): Steps {
  const { network, random, leader: candidate } = cluster;
  const { term } = candidate;
  scenario.favourite = candidate;
  scenario.campaigns = () => holdCampaign(cluster, candidate);
  yield* cluster.restart([candidate]);
  yield* waitFor(cluster, ELECTION, () => candidate.term > term);
  scenario.campaigns = undefined;
  if (candidate.term === term) return;

  scenario.favourite = random.pick(cluster.others(candidate, voter));
  scenario.doubter = voter;
  yield* waitFor(cluster, ELECTION, () => scenario.doubter === undefined);
  if (scenario.doubter !== undefined) return;
  yield* leaveBehind(cluster, candidate, voter);
  network.release();
  yield* waitFor(cluster, REPAIR);
}

/** The voter has crashed by chance. Its old candidate knows nothing of the new term, and campaigns for it later. */
export function* askByOldVote(
  cluster: Cluster,
  scenario: Scenario,
  candidate: Server,
  voter: Server,
): Steps {
  const { term } = candidate;
  yield* cluster.stop([candidate]);
  yield* leaveBehind(cluster, candidate, voter);
  scenario.favourite = candidate;
  yield* cluster.start([candidate]);
  yield* waitFor(cluster, ELECTION, () => candidate.term > term);
  yield* waitFor(cluster, COMMIT);
}

/** Gives the voter an entry that the candidate lacks. Then it forgets its leader, and hears only the candidate. */
function* leaveBehind(cluster: Cluster, candidate: Server, voter: Server): Steps {
  const isAhead = () => voter.disk.lastTerm > candidate.disk.lastTerm;
  yield* waitFor(cluster, REPAIR, () => cluster.leader !== candidate);
  cluster.burst = 1;
  yield* waitFor(cluster, REPAIR, isAhead);
  cluster.network.split([candidate, voter]);
  yield* cluster.restart([voter]);
}
