/** What may come before any wait while the faults last: requests, offered steps, and quick restarts. */
import type { Cluster, Steps } from "./cluster.ts";
import { findCommitted } from "./quorums.ts";
import { happens } from "./rates.ts";
import { isShown } from "./requests.ts";

/** In waits: long enough for an election with a few split votes. */
export const ELECTION = 40;
/** In waits: long enough for a leader to repair a short log. */
export const REPAIR = 14;
/** In waits: long enough for one commit. */
export const COMMIT = 5;

/** A change must often commit before the next one is asked for. */
const MEMBERS_RATE = 3;
/** Each transfer ends a term, and other faults need some long ones. */
const TRANSFER_RATE = 1;
/** Half of the retries are of one of so many latest commands. */
const RECENT = 4;

/** Waits so long, or until the condition holds or the faults end. */
export function* waitFor(cluster: Cluster, waits: number, isDone = () => false): Steps {
  const end = cluster.now + waits;
  while (cluster.now < end && cluster.hasFaultsLeft && !isDone()) yield* waitBusily(cluster);
}

/** One wait, after the steps that chance puts before it. */
export function* waitBusily(cluster: Cluster): Steps {
  // A scenario needs its servers and its logs as it has arranged them.
  if (cluster.scenario === undefined) {
    yield* bounceVoters(cluster);
    yield* changeMembers(cluster);
    yield* transfer(cluster);
    yield* retry(cluster);
    if (happens(cluster.random, cluster.rates.propose))
      yield* cluster.ask("propose", cluster.chooseServer());
  }
  if (cluster.readBurst-- > 0) yield* cluster.ask("read", cluster.leader);
  if (cluster.burst-- > 0) yield* cluster.ask("propose", cluster.leader);
  yield* takeOffers(cluster);
  yield* cluster.wait();
}

function* bounceVoters(cluster: Cluster): Steps {
  const { servers, chance, rates } = cluster;
  const voters = servers.filter((it) => it.hasNewTerm && it.runs && happens(chance, rates.bounce));
  for (const server of servers) server.hasNewTerm = false;
  yield* cluster.restart(voters);
}

function* takeOffers(cluster: Cluster): Steps {
  const { random, rates, scenario } = cluster;
  const server = cluster.chooseServer();
  if (happens(random, rates.offer) && cluster.isOffered("compact") && server.runs) {
    yield* cluster.compact(server);
    // A snapshot and the deletion of its entries are two writes, which may still be under way.
    const mayRestart = scenario === undefined && !(rates.sparesLeader && server === cluster.leader);
    if (mayRestart && happens(random, rates.bounce / 2)) yield* cluster.restart([server]);
  }
  if (happens(random, rates.offer)) yield* cluster.ask("inspect", random.pick(cluster.servers));
  if (scenario !== undefined || !happens(random, rates.offer)) return;
  // The previous leader may not know yet that it is deposed.
  yield* cluster.ask("read", happens(random, 30) ? cluster.previousLeader : cluster.chooseServer());
}

function* changeMembers(cluster: Cluster): Steps {
  const { random, leader, anchors } = cluster;
  if (!cluster.isOffered("members") || cluster.servers.length === 1) return;
  if (!happens(random, MEMBERS_RATE) || !leader.runs) return;
  const { all } = findCommitted(cluster);
  const absent = anchors.find(
    ({ name }) => !all.includes(name) && cluster.founders.all.length === 1,
  );
  const member = absent ?? random.pick(cluster.others(...anchors));
  const isNew = !member.wasAdded && !all.includes(member.name);
  yield* cluster.change(absent || isNew || member.isRemoved ? "add" : "remove", leader, member);
}

function* transfer(cluster: Cluster): Steps {
  const { random, rates, leader: server } = cluster;
  const others = cluster.others(server);
  if (!cluster.isOffered("transfer") || rates.sparesLeader || others.length === 0) return;
  if (server.runs && happens(random, TRANSFER_RATE))
    yield { kind: "transfer", server, member: random.pick(others) };
}

/** A client that has missed its answer tries the next server. */
function* retry(cluster: Cluster): Steps {
  const { random, rates, requests } = cluster;
  if (!cluster.isOffered("retry") || !happens(random, rates.propose / 3)) return;
  const earlier = requests.all.filter((it) => it.kind === "propose" && !it.isRefused);
  // A snapshot or a restart may have lost the session of an old one.
  const choice = happens(random, 50) ? earlier.slice(-RECENT) : earlier.filter(isShown);
  if (choice.length === 0) return;
  const [{ id, server: first }, server] = [random.pick(choice), cluster.chooseServer()];
  if (server !== first && server.runs) cluster.effects.count("retryElsewhere");
  yield* cluster.ask("propose", server, id);
}
