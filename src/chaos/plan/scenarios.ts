/**
 * A scenario is a row of faults, each of which waits for the effect of the one before. It aims at a kind
 * of situation. Those of this file begin with a leader that is cut off, takes commands, and is deposed.
 */
import type { Cluster, Scenario, Steps } from "./cluster.ts";
import { provokeRivals } from "./held-campaign.ts";
import { replaceVoters } from "./members.ts";
import { happens } from "./rates.ts";
import type { Server } from "./server.ts";
import { disturbTransfer } from "./snapshots.ts";
import { findTearable, tearVote } from "./torn-vote.ts";
import { COMMIT, ELECTION, REPAIR, waitFor } from "./traffic.ts";

type Play = (scenario: Scenario) => Steps;

/** Plays one scenario, and leaves the network whole. */
export function* playScenario(cluster: Cluster, play: Play): Steps {
  cluster.sequel = undefined;
  cluster.scenario = {};
  yield* play(cluster.scenario);
  cluster.network.release();
  cluster.network.heal();
  cluster.scenario = undefined;
}

/** A scenario that begins with a whole cluster. */
export function chooseScenario(cluster: Cluster): Play {
  const { network, servers, random, rates, settings } = cluster;
  return function* (scenario) {
    network.heal();
    yield* cluster.start(servers);
    yield* waitFor(cluster, REPAIR);

    const mayReplace =
      servers.length > 3 && settings.voters === undefined && settings.witnesses.length === 0;
    const voter = findTearable(cluster);
    if (voter !== undefined && happens(random, 50)) yield* tearVote(cluster, scenario, voter);
    else if (cluster.usesPreVotes && happens(random, 70)) yield* provokeRivals(cluster, scenario);
    else if (cluster.isOffered("compact") && happens(random, 35))
      yield* disturbTransfer(cluster, scenario);
    else if (cluster.isOffered("members") && mayReplace && happens(random, 25))
      yield* replaceVoters(cluster);
    // Only with five servers can a majority replace entries that a follower has acknowledged.
    else if (servers.length === 5 && happens(random, 70))
      yield* replyToNextReign(cluster, scenario);
    else if (rates.tear > 0) yield* replaceAfterSearch(cluster);
    else yield* readFromDeposed(cluster);
  };
}

/** A deposed leader gets a read after its successor has committed. It must not serve that alone. */
function* readFromDeposed(cluster: Cluster): Steps {
  const old = cluster.leader;
  cluster.network.split([old]);
  cluster.burst = cluster.random.between(2, 4);
  yield* waitFor(cluster, ELECTION, () => cluster.leader !== old);
  cluster.burst = 1;
  yield* waitFor(cluster, COMMIT);
  yield* cluster.ask("read", old);
  yield* waitFor(cluster, 1);
}

/**
 * A third leader replaces the deposed leader's entries. It must search for the conflict, so its
 * request may begin before that. `disks.ts` then crashes the follower between two writes.
 */
function* replaceAfterSearch(cluster: Cluster): Steps {
  const old = cluster.leader;
  yield* readFromDeposed(cluster);
  const term = cluster.leaderTerm;
  yield* cluster.restart([...new Set([old, cluster.leader])]);
  yield* waitFor(cluster, ELECTION, () => cluster.leaderTerm > term);
  cluster.network.heal();
  yield* waitFor(cluster, 2 * REPAIR);
}

/**
 * A follower's replies wait until their receiver leads again. By then, other entries stand at the
 * indexes that they acknowledge. With one real acknowledgement, they would look like a majority.
 */
function* replyToNextReign(cluster: Cluster, scenario: Scenario): Steps {
  const { network, random, servers } = cluster;
  yield* waitFor(cluster, ELECTION, () => servers.every((it) => isUpToDate(cluster, it)));
  const old = cluster.leader;
  const friend = random.pick(cluster.others(old));
  network.hold(friend, old);
  network.split([old, friend]);
  cluster.burst = 4;
  yield* waitFor(cluster, ELECTION, () => ![old, friend].includes(cluster.leader));
  const successor = cluster.leader;
  if (successor === old || successor === friend) return;

  // One entry replaces the old ones, and keeps the log shorter than what the friend has acknowledged.
  cluster.burst = 0;
  yield* waitFor(cluster, COMMIT, () => hasAppended(cluster));
  if (!hasAppended(cluster)) cluster.burst = 1;
  yield* waitFor(cluster, COMMIT);
  yield* cluster.ask("read", old);
  network.heal();
  yield* waitFor(cluster, ELECTION, () => isUpToDate(cluster, old));
  yield* waitFor(cluster, COMMIT);

  const helper = random.pick(cluster.others(old, friend, successor));
  network.split([successor]);
  scenario.favourite = old;
  scenario.leads = () => {
    network.split([old, helper]);
    network.release();
    cluster.burst = 1;
  };
  yield* waitFor(cluster, ELECTION, () => cluster.leader === old);
  yield* waitFor(cluster, REPAIR);
}

/** Whether a server has got the last entry that the leader has sent. */
function isUpToDate({ leader, logs }: Cluster, server: Server): boolean {
  return server.entries.get(logs.lastIndex) === leader.entries.get(logs.lastIndex);
}

/** Whether the leader has sent an entry of its own term. */
function hasAppended({ leader, leaderTerm, logs }: Cluster): boolean {
  return leader.entries.get(logs.lastIndex) === leaderTerm;
}
