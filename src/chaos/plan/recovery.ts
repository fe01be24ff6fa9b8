/** The second part of a run: a majority must commit, and then each member must catch up. */
import type { Cluster, Steps } from "./cluster.ts";
import { listNames } from "./network.ts";
import { chooseMinority, listMembers } from "./quorums.ts";
import { happens } from "./rates.ts";
import type { Server } from "./server.ts";
import { diagnoseIdleness, STARVED, type Stall } from "./stalls.ts";
import { Watch } from "./watch.ts";

/** A new leader's empty entry may be the first, so only the second shows that commands commit. */
const FRESH_ENTRIES = 2;
/** In waits: how often the leader gets a command, and how often every server does. */
const COMMAND_PAUSE = 4;
const ROUND_PAUSE = 40;
/** In waits. A server may shut itself down when it learns of an earlier removal. */
const REVIVALS = [100, 200, 300];

/** Undefined if all has gone well. */
export type Setback = Stall | typeof STARVED | undefined;

export class Recovery {
  /** Present in a calm phase. */
  watch: Watch | undefined;
  readonly #cluster: Cluster;
  readonly #readSeconds: () => number;
  /** The index that each member must apply, while the members catch up. */
  #goal = Number.NEGATIVE_INFINITY;
  /** A state with a later command shows whether all that were acknowledged before it have stayed. */
  #faultyRequests = 0;

  constructor(cluster: Cluster, readSeconds: () => number) {
    this.#cluster = cluster;
    this.#readSeconds = readSeconds;
  }

  /** Ends the faults, and takes the calm phases. */
  *steps(): Steps<Setback> {
    const cluster = this.#cluster;
    cluster.network.isFaulty = false;
    cluster.network.release();
    cluster.note("end the faults");
    this.#faultyRequests = cluster.requests;

    // The voters are known only after a commit. And a witness has no entries to give to a new leader.
    const mustSettle = cluster.isOffered("members") || cluster.settings.witnesses.length > 0;
    const setback = mustSettle ? yield* this.#settle() : undefined;
    return setback ?? (yield* this.#commitWithoutMinority()) ?? (yield* this.#catchUp());
  }

  /** Takes an applied index, before the server's own record has it. */
  noteApplied(server: Server, index: number): void {
    if (server.applied < index && index <= this.#goal) this.watch?.noteProgress();
  }

  *#settle(): Steps<Setback> {
    const { network, servers, logs } = this.#cluster;
    network.heal();
    yield* this.#cluster.start(servers);
    const isChanging = () =>
      logs.showsCommit && (logs.findConfiguration()?.index ?? 0) > logs.commit;
    return (yield* this.#commit(servers, isChanging)) ?? (yield* this.#catchUp());
  }

  *#commitWithoutMinority(): Steps<Setback> {
    const cluster = this.#cluster;
    const { network, random, logs } = cluster;
    const minority = chooseMinority(cluster);
    const group = listMembers(cluster).filter((server) => !minority.includes(server));
    cluster.note(`let only ${listNames(group)} reach each other`);
    yield* cluster.start(group);
    network.split(cluster.others(...group));
    if (happens(random, 50)) yield* cluster.stop(minority);

    const { changes } = logs;
    const setback = yield* this.#commit(group);
    // An old request has changed the voters, so the group may be no quorum.
    return setback !== undefined && logs.changes > changes ? STARVED : setback;
  }

  *#commit(group: readonly Server[], isPending = () => false): Steps<Setback> {
    const { logs } = this.#cluster;
    const [size, before] = [logs.size, findHighestApplied(group)];
    const hasCommitted = () => {
      const applied = findHighestApplied(group);
      const committed = logs.showsCommit ? logs.commit : applied;
      return applied > before && logs.countFresh(committed, size) >= FRESH_ENTRIES;
    };
    return yield* this.#persist(group, () => (hasCommitted() && !isPending() ? null : []));
  }

  *#catchUp(): Steps<Setback> {
    const cluster = this.#cluster;
    const { witnesses } = cluster.settings;
    const members = listMembers(cluster);
    // A removed server may disturb the elections for ever, so an operator takes it away.
    cluster.network.split(cluster.others(...members));
    yield* cluster.start(members);

    const { changes } = cluster.logs;
    this.#goal = findHighestApplied(members);
    const showsOld = ({ shown = Infinity }: Server) => shown <= this.#faultyRequests;
    const isBehind = (it: Server) => it.applied < this.#goal || showsOld(it);
    const setback = yield* this.#persist(members, () => {
      const behind = members.filter((it) => isBehind(it) && !witnesses.includes(it.name));
      return behind.length > 0 ? behind : null;
    });
    this.#goal = Number.NEGATIVE_INFINITY;
    return setback !== undefined && cluster.logs.changes > changes ? STARVED : setback;
  }

  /** @param listBehind null when the phase is over. Otherwise the servers that it waits for, if any. */
  *#persist(group: readonly Server[], listBehind: () => readonly Server[] | null): Steps<Setback> {
    const cluster = this.#cluster;
    const watch = new Watch(cluster, group, this.#readSeconds);
    this.watch = watch;
    for (let waits = 0, behind = listBehind(); behind !== null; waits++, behind = listBehind()) {
      const setback = diagnoseIdleness(cluster, watch, behind, this.#goal);
      if (setback !== undefined) return setback;

      if (REVIVALS.includes(waits)) yield* this.#revive(watch, waits);
      const proposers = this.#chooseProposers(group, waits);
      for (const server of proposers) yield* cluster.ask("propose", server);
      for (const server of proposers.length > 0 ? behind : [])
        yield* cluster.ask("inspect", server);
      yield* cluster.wait();
    }
    return undefined;
  }

  *#revive(watch: Watch, waits: number): Steps {
    const cluster = this.#cluster;
    const isSilent = (server: Server) =>
      server !== cluster.leader && watch.exchangesOf(server).replyAt < cluster.now - waits / 4;
    yield* cluster.restart(watch.group.filter((server) => server.wasRemoved && isSilent(server)));
  }

  /** The plan may not know the leader. A long stall gets few commands, so that the log stays short. */
  #chooseProposers(group: readonly Server[], waits: number): readonly Server[] {
    if (waits % ROUND_PAUSE === ROUND_PAUSE - 1) return group;
    const isDue = waits % COMMAND_PAUSE === 0 && waits < 5 * ROUND_PAUSE;
    return isDue ? group.filter((server) => server === this.#cluster.leader) : [];
  }
}

function findHighestApplied(servers: readonly Server[]): number {
  return Math.max(...servers.map(({ applied }) => applied));
}
