/** What may come before any wait while the faults last: requests, offered steps, and quick restarts. */
import type { Cluster, Steps } from "./cluster.ts";
import { happens } from "./rates.ts";

/** How long the faults of a run last. */
export const FAULTY_WAITS = 400;

/** A change must often commit before the next one is asked for. */
const MEMBERS_RATE = 3;
/** Each transfer ends a term, and other faults need some long ones. */
const TRANSFER_RATE = 1;

/** One wait, after the steps that chance puts before it. */
export function* waitBusily(cluster: Cluster): Steps {
  // A scenario needs its servers and its logs as it has arranged them.
  if (cluster.scenario === undefined) {
    yield* bounceVoters(cluster);
    yield* disturbRoles(cluster);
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
  const { random, rates } = cluster;
  const server = cluster.chooseServer();
  if (happens(random, rates.offer) && cluster.isOffered("compact") && server.runs)
    yield { kind: "compact", server };
  if (happens(random, rates.offer)) yield* cluster.ask("inspect", random.pick(cluster.servers));
  if (cluster.scenario !== undefined || !happens(random, rates.offer)) return;
  // The previous leader may not know yet that it is deposed.
  yield* cluster.ask("read", happens(random, 30) ? cluster.previousLeader : cluster.chooseServer());
}

function* disturbRoles(cluster: Cluster): Steps {
  const { random, rates, leader: server } = cluster;
  if (!server.runs) return;
  if (cluster.isOffered("members") && happens(random, MEMBERS_RATE)) {
    // The first two servers stay, because a single voter sends no messages that could be checked.
    const member = random.pick(cluster.servers.slice(2));
    member.isRemoved = !member.isRemoved;
    member.wasRemoved = true;
    yield {
      kind: member.isRemoved ? "remove" : "add",
      server,
      member,
      command: `m${++cluster.requests}`,
    };
  }
  if (cluster.isOffered("transfer") && !rates.sparesLeader && happens(random, TRANSFER_RATE))
    yield { kind: "transfer", server, member: random.pick(cluster.others(server)) };
}
