/** One calm phase: the plan waits for something, and gives the leader commands meanwhile. */
import type { Cluster, Steps } from "./cluster.ts";
import { findCommitted, findMembers, listRemoved } from "./quorums.ts";
import type { Server } from "./server.ts";
import { diagnoseIdleness, type STARVED, type Stall } from "./stalls.ts";
import { Watch } from "./watch.ts";

/** In waits: how often the leader gets a command, and how often every server does. */
const COMMAND_PAUSE = 4;
const ROUND_PAUSE = 40;
/** In waits. A server may shut itself down when it learns of an earlier removal. */
const REVIVALS = [100, 200, 300];
/** A Raft may keep only one of several requests. So a leader gets these with no wait between them. */
const BURST = ["read", "propose", "read", "propose", "read"] as const;

/** A change that was asked for earlier has taken effect, so the phase has the wrong servers. */
export const VOTERS_CHANGED = "votersChanged";

/** Why a phase has not reached its goal. Undefined if it has. */
export type Hindrance = Stall | typeof STARVED | typeof VOTERS_CHANGED | undefined;

export interface Goal {
  /** Null when the phase is over. Otherwise the servers that it waits for, if any. */
  readonly listBehind: () => readonly Server[] | null;
  /** The index that those must apply. */
  readonly index?: number;
  /** The requests before each wait. By default, the leader gets a command now and then. */
  readonly ask?: () => Steps;
}

export class Calm {
  /** Present in a phase. */
  watch: Watch | undefined;
  readonly #cluster: Cluster;
  readonly #readSeconds: () => number;
  #index = Number.NEGATIVE_INFINITY;
  /** A leader that has got no request yet. */
  #newLeader: Server | undefined;

  constructor(cluster: Cluster, readSeconds: () => number) {
    this.#cluster = cluster;
    this.#readSeconds = readSeconds;
  }

  /** Nobody hears the next new leader until it has got a burst. That then comes before its first commit. */
  awaitLeader(): void {
    const { network } = this.#cluster;
    let isFirst = true;
    this.#cluster.scenario = {
      leads: (leader) => {
        this.#newLeader = leader;
        if (isFirst) network.muted = leader;
        isFirst = false;
      },
    };
  }

  /** Takes an applied index, before the server's own record has it. */
  noteApplied(server: Server, index: number): void {
    if (server.applied < index && index <= this.#index) this.watch?.noteProgress();
  }

  /** Several reads and commands at once. */
  *burst(server: Server): Steps {
    for (const kind of BURST) yield* this.#cluster.ask(kind, server);
  }

  /** One wait, after the requests for a new leader. */
  *wait(): Steps {
    const cluster = this.#cluster;
    const { network } = cluster;
    const leader = this.#newLeader;
    this.#newLeader = undefined;
    if (leader === undefined) network.muted = undefined;
    else if (leader === network.muted) yield* this.burst(leader);
    else yield* cluster.ask("propose", leader);
    yield* cluster.wait();
  }

  /** Waits so long, or until the condition holds. */
  *waitFor(waits: number, isDone = () => false): Steps {
    for (let left = waits; left > 0 && !isDone(); left--) yield* this.wait();
  }

  /** Waits until the group has reached the goal, or until it is clear that it will not. */
  *persist(group: readonly Server[], { listBehind, index, ask }: Goal): Steps<Hindrance> {
    const cluster = this.#cluster;
    const watch = new Watch(cluster, group, this.#readSeconds);
    [this.watch, this.#index] = [watch, index ?? Number.NEGATIVE_INFINITY];
    const voters = this.#describeVoters();
    for (let waits = 0, behind = listBehind(); behind !== null; waits++, behind = listBehind()) {
      const setback = diagnoseIdleness(cluster, watch, behind, index);
      if (setback !== undefined) return setback;

      if (REVIVALS.includes(waits)) yield* this.#revive(watch, waits);
      yield* ask?.() ?? this.#propose(group, behind, waits);
      yield* this.wait();
      if (this.#describeVoters() !== voters) return VOTERS_CHANGED;
    }
    return undefined;
  }

  #describeVoters(): string {
    const cluster = this.#cluster;
    if (!cluster.isOffered("members")) return "";
    return JSON.stringify([
      findCommitted(cluster),
      findMembers(cluster),
      listRemoved(cluster).length,
    ]);
  }

  *#revive(watch: Watch, waits: number): Steps {
    const cluster = this.#cluster;
    const isSilent = (server: Server) =>
      server !== cluster.leader && watch.exchangesOf(server).replyAt < cluster.now - waits / 4;
    yield* cluster.restart(watch.group.filter((server) => server.wasRemoved && isSilent(server)));
  }

  *#propose(group: readonly Server[], behind: readonly Server[], waits: number): Steps {
    const proposers = this.#chooseProposers(group, waits);
    for (const server of proposers) yield* this.#cluster.ask("propose", server);
    for (const server of proposers.length > 0 ? behind : [])
      yield* this.#cluster.ask("inspect", server);
  }

  /** The plan may not know the leader. A long stall gets few commands, so that the log stays short. */
  #chooseProposers(group: readonly Server[], waits: number): readonly Server[] {
    if (waits % ROUND_PAUSE === ROUND_PAUSE - 1) return group;
    const isDue = waits % COMMAND_PAUSE === 0 && waits < 5 * ROUND_PAUSE;
    return isDue ? group.filter((server) => server === this.#cluster.leader) : [];
  }
}

/** The leader of a group, unless one of its servers has gone on to a later term. */
export function findLeader(
  { leader, leaderTerm }: Cluster,
  group: readonly Server[],
): Server | undefined {
  // A sole voter leads without a message.
  if (group.length === 1) return group[0];
  const isLatest = group.every(({ term }) => term <= leaderTerm);
  return isLatest && leader.role === "leader" && group.includes(leader) ? leader : undefined;
}
