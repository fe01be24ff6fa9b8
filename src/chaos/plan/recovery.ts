/** The second part of a run: a majority must commit and serve its clients, and each member must catch up. */
import { Calm, type Hindrance, VOTERS_CHANGED } from "./calm.ts";
import { Clients } from "./clients.ts";
import type { Cluster, Steps } from "./cluster.ts";
import { listNames } from "./network.ts";
import { tryOffers } from "./offers.ts";
import { chooseMinority, findCommitted, findMembers, listMembers, listRemoved } from "./quorums.ts";
import { happens } from "./rates.ts";
import { isShown } from "./requests.ts";
import type { Server } from "./server.ts";
import type { STARVED, Stall } from "./stalls.ts";

/** A new leader's empty entry may be the first, so only the second shows that commands commit. */
const FRESH_ENTRIES = 2;
/** The steps of a run ask for fewer changes of the voters. */
const MAX_BEGINNINGS = 100;

/** Undefined if all has gone well. */
export type Setback = Stall | typeof STARVED | undefined;

export class Recovery {
  readonly calm: Calm;
  readonly clients: Clients;
  readonly #cluster: Cluster;
  /** A state with a later command shows whether all that were acknowledged before it have stayed. */
  #faultyRequests = 0;
  #hasDoneWithoutMinority = false;
  #hasTriedOffers = false;

  constructor(cluster: Cluster, readSeconds: () => number) {
    this.#cluster = cluster;
    this.calm = new Calm(cluster, readSeconds);
    this.clients = new Clients(cluster, this.calm);
  }

  /** Ends the faults, and takes the calm phases. */
  *steps(): Steps<Setback> {
    const cluster = this.#cluster;
    cluster.network.isFaulty = false;
    cluster.network.release();
    cluster.note("end the faults");
    this.#faultyRequests = cluster.requests.newest;

    for (let left = MAX_BEGINNINGS; left > 0; left--) {
      const hindrance = yield* this.#takePhases();
      if (hindrance !== VOTERS_CHANGED) return hindrance;
    }
    const text = "The voters kept changing, although nobody asked for that";
    return { name: "MajorityCommits", server: cluster.leader, text };
  }

  *#takePhases(): Steps<Hindrance> {
    const cluster = this.#cluster;
    this.calm.awaitLeader();
    // The voters are known only after a commit. And a witness has no entries to give to a new leader.
    const mustSettle = cluster.isOffered("members") || cluster.settings.witnesses.length > 0;
    return (
      (mustSettle ? yield* this.#settle() : undefined) ??
      (yield* this.#doWithoutMinority()) ??
      (yield* this.#catchUp()) ??
      (yield* this.#tryOffers()) ??
      (yield* this.#finish())
    );
  }

  *#settle(): Steps<Hindrance> {
    const cluster = this.#cluster;
    const { network, logs } = cluster;
    const removed = listRemoved(cluster);
    const members = cluster.named([...findCommitted(cluster).all, ...findMembers(cluster).all]);
    const needed = members.filter((it) => !removed.includes(it));
    network.heal();
    yield* cluster.stop(removed);
    yield* cluster.start(cluster.others(...removed));
    const isChanging = () =>
      logs.showsCommit && (logs.findConfiguration()?.index ?? 0) > logs.everCommitted;
    return (yield* this.#commit(needed, isChanging)) ?? (yield* this.#catchUp());
  }

  *#doWithoutMinority(): Steps<Hindrance> {
    if (this.#hasDoneWithoutMinority) return undefined;
    const cluster = this.#cluster;
    const minority = chooseMinority(cluster);
    const group = listMembers(cluster).filter((server) => !minority.includes(server));
    cluster.note(`let only ${listNames(group)} reach each other`);
    yield* cluster.start(group);
    cluster.network.split(cluster.others(...group));
    if (happens(cluster.random, 50)) yield* cluster.stop(minority);

    this.calm.awaitLeader();
    const hindrance = (yield* this.#commit(group)) ?? (yield* this.clients.serve(group));
    this.#hasDoneWithoutMinority = hindrance === undefined;
    return hindrance;
  }

  *#tryOffers(): Steps<Hindrance> {
    if (this.#hasTriedOffers) return undefined;
    this.#hasTriedOffers = true;
    const { newest } = this.#cluster.requests;
    yield* tryOffers(this.#cluster, this.calm);
    const mayChange = this.#cluster.requests.all.some(
      ({ number, kind }) => number > newest && (kind === "add" || kind === "remove"),
    );
    return mayChange ? VOTERS_CHANGED : yield* this.#catchUp();
  }

  /** The last reads and states must show each acknowledged command. */
  *#finish(): Steps<Hindrance> {
    const cluster = this.#cluster;
    const { requests } = cluster;
    const members = listMembers(cluster);
    const hindrance = yield* this.clients.serve(members);
    if (hindrance !== undefined) return hindrance;

    // A Raft may answer at the commit, and apply later.
    const unshown = requests.newestShown === 0 ? [] : requests.listUnshown();
    const isKnown = () =>
      unshown.every((it) => isShown(it) || it.isUnclear || requests.isOvertaken(it));
    const late = yield* this.calm.persist(members, {
      listBehind: () => (isKnown() ? null : [cluster.leader]),
    });
    for (const server of late ? [] : cluster.servers) yield* cluster.ask("inspect", server);
    return late;
  }

  *#commit(group: readonly Server[], isPending = () => false): Steps<Hindrance> {
    const { logs, requests } = this.#cluster;
    const [size, before, { newest }] = [logs.size, findHighestApplied(group), requests];
    const countFresh = () => {
      // A sole voter sends no entries.
      if (group.length === 1)
        return requests.all.filter(
          (it) => it.number > newest && it.kind === "propose" && (it.answer ?? isShown(it)),
        ).length;
      return logs.countFresh(logs.showsCommit ? logs.commit : findHighestApplied(group), size);
    };
    const hasCommitted = () => findHighestApplied(group) > before && countFresh() >= FRESH_ENTRIES;
    return yield* this.calm.persist(group, {
      listBehind: () => (hasCommitted() && !isPending() ? null : []),
    });
  }

  *#catchUp(): Steps<Hindrance> {
    const cluster = this.#cluster;
    const { witnesses } = cluster.settings;
    const members = listMembers(cluster);
    cluster.network.split(cluster.others(...members));
    yield* cluster.start(members);

    const index = findHighestApplied(members);
    const showsOld = ({ shown = Infinity }: Server) => shown <= this.#faultyRequests;
    const isBehind = (it: Server) => it.applied < index || showsOld(it);
    const listBehind = () => {
      const behind = members.filter((it) => isBehind(it) && !witnesses.includes(it.name));
      return behind.length > 0 ? behind : null;
    };
    return yield* this.calm.persist(members, { listBehind, index });
  }
}

function findHighestApplied(servers: readonly Server[]): number {
  return Math.max(...servers.map(({ applied }) => applied));
}
