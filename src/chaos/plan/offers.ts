/**
 * Among the faults, a server may reject any step. So each offered kind that has had no effect yet
 * gets a try without faults. A try accuses nobody: only the whole test owes these effects.
 */
import { type Calm, findLeader } from "./calm.ts";
import type { Cluster, Steps } from "./cluster.ts";
import { SILENCE } from "./effects.ts";
import { hasTakenEffect, isVoter } from "./members.ts";
import { listMembers } from "./quorums.ts";
import { tryRetries } from "./retries.ts";
import type { Server } from "./server.ts";
import { COMMIT, ELECTION, REPAIR } from "./traffic.ts";

/** A library may keep some entries behind its snapshot. */
const COMMANDS_BEFORE_SNAPSHOT = 6;

/** Tries each offer once. It may leave servers stopped, and a change of the voters under way. */
export function* tryOffers(cluster: Cluster, calm: Calm): Steps {
  const { shown } = cluster.effects;
  const tries = new Tries(cluster, calm);
  if (cluster.isOffered("retry")) yield* tryRetries(cluster, calm);
  if (cluster.servers.length === 1) return;
  if (cluster.isOffered("compact") && !shown.has("compact")) yield* tries.compact();
  // It takes long, so the smallest cluster is enough.
  if (cluster.isOffered("unplug") && !shown.has("unplug") && cluster.servers.length === 3)
    yield* tries.unplug();
  if (cluster.isOffered("transfer")) yield* tries.transfer();
  if (cluster.isOffered("members")) yield* tries.changeMembers();
}

class Tries {
  readonly #cluster: Cluster;
  readonly #calm: Calm;

  constructor(cluster: Cluster, calm: Calm) {
    this.#cluster = cluster;
    this.#calm = calm;
  }

  *compact(): Steps {
    const cluster = this.#cluster;
    const follower = this.#listFollowers().at(-1);
    if (follower === undefined || listMembers(cluster).length < 3) return;
    yield* cluster.stop([follower]);
    for (let left = COMMANDS_BEFORE_SNAPSHOT; left > 0; left--)
      yield* cluster.ask("propose", cluster.leader);
    yield* this.#calm.waitFor(COMMIT);
    yield* cluster.compact(cluster.leader);
    yield* this.#calm.waitFor(COMMIT);
    yield* cluster.start([follower]);
    yield* this.#calm.waitFor(ELECTION, () => cluster.effects.shown.has("compact"));
  }

  *unplug(): Steps {
    const follower = this.#listFollowers().slice(-1);
    yield* this.#cluster.stop(follower, "unplug");
    yield* this.#calm.waitFor(SILENCE);
    yield* this.#cluster.start(follower);
  }

  *transfer(): Steps {
    const cluster = this.#cluster;
    yield* this.#calm.waitFor(
      ELECTION,
      () => findLeader(cluster, listMembers(cluster)) !== undefined,
    );
    const [{ leader: server, leaderTerm }, [member]] = [cluster, this.#listFollowers()];
    if (member === undefined || !server.runs) return;
    this.#calm.awaitLeader();
    yield { kind: "transfer", server, member };
    yield* this.#calm.waitFor(ELECTION, () => cluster.leaderTerm > leaderTerm);
    if (cluster.leader === member) cluster.effects.shown.add("transfer");
  }

  *changeMembers(): Steps {
    const cluster = this.#cluster;
    const { shown } = cluster.effects;
    for (let left = 2; left > 0 && !(shown.has("add") && shown.has("remove")); left--) {
      const voters = cluster.servers.filter((it) => isVoter(cluster, it));
      const [outsider] = cluster.others(...listMembers(cluster));
      const mustAdd = outsider !== undefined && (!shown.has("add") || voters.length < 3);
      const [kind, member] = mustAdd
        ? (["add", outsider] as const)
        : (["remove", this.#listFollowers().at(-1)] as const);
      if (member === undefined || (kind === "remove" && voters.length < 3)) return;

      cluster.network.heal();
      yield* cluster.start([member]);
      const isDone = () => hasTakenEffect(cluster, kind, member);
      for (let tries = 0; tries < 3 && !isDone(); tries++) {
        yield* cluster.ask("propose", cluster.leader);
        yield* cluster.change(kind, cluster.leader, member);
        yield* this.#calm.waitFor(REPAIR, isDone);
      }
      if (!isDone()) return;
    }
  }

  /** The voters that could lead, and do not. */
  #listFollowers(): readonly Server[] {
    const cluster = this.#cluster;
    return cluster
      .others(cluster.leader)
      .filter((it) => isVoter(cluster, it) && !cluster.settings.witnesses.includes(it.name));
  }
}
