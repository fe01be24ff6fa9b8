/**
 * The promise of pre-votes, on the real code: a timeout begins a new term only if each server of a
 * majority has lacked a leader at some moment since the candidate last asked.
 */
import type { Message, Server, ServerId } from "../../core/index.ts";
import { calls } from "../host/core-calls.ts";
import { hasMajority } from "../majority.ts";
import { TcpTransport } from "../transport/tcp.ts";
import type { Clock, Process } from "./clock.ts";
import type { Cluster } from "./contract/cluster.ts";

/** What this check needs of its run. */
interface World {
  readonly clock: Clock;
  countOutcome(outcome: string): void;
  fail(property: "ElectionsHaveCause", what: string): void;
}

/** One process. Only its messages, its role and its term count, and not what its host has noted. */
interface Watched {
  readonly cluster: Cluster;
  readonly timeout: number;
  core: Server | null;
  heard: { readonly term: number; readonly at: number };
  /** When a message last found it without a leader. */
  lackedAt: number;
  askedAt: number | null;
  campaignedAt: number;
}

/** Taken before `tap` replaces it. */
const { sendPreVote } = TcpTransport.prototype;

export class ElectionCauses {
  readonly #world: World;
  readonly #watched = new Map<Process, Watched>();

  constructor(world: World) {
    this.#world = world;
  }

  /** A server with this election timeout is about to start. */
  watch(process: Process, cluster: Cluster, timeout: number): void {
    for (const old of this.#watched.keys()) if (!old.isAlive) this.#watched.delete(old);
    const heard = { term: 0, at: -Infinity };
    const times = { lackedAt: this.#world.clock.now, askedAt: null, campaignedAt: -Infinity };
    this.#watched.set(process, { cluster, timeout, core: null, heard, ...times });
  }

  /** When a timeout of that process last began a term. */
  findLast(process: Process): number {
    return this.#watched.get(process)?.campaignedAt ?? -Infinity;
  }

  /** Call this after the monitor's `tap`, which renews `calls` for each run. */
  tap(): void {
    const { receive, electionTimeout, stepDown } = calls;
    const { clock } = this.#world;
    // A leader steps down and campaigns at once, before a removed learner returns. That is no timeout.
    const steppedDownAt = new WeakMap<Server, number>();
    Object.assign(calls, {
      stepDown: (core: Server) => {
        steppedDownAt.set(core, clock.now);
        return stepDown(core);
      },
      receive: (core: Server, message: Message) => {
        this.#noteMessage(core, message);
        return receive(core, message);
      },
      electionTimeout: (core: Server) => {
        const term = core.currentTerm;
        electionTimeout(core);
        if (core.currentTerm > term && steppedDownAt.get(core) !== clock.now)
          this.#checkElection(core);
      },
    });

    const watched = this.#watched;
    TcpTransport.prototype.sendPreVote = function (message) {
      const own = watched.get(clock.current);
      if (own !== undefined && message.type === "PreVoteRequest") own.askedAt = clock.now;
      sendPreVote.call(this, message);
    };
  }

  #noteMessage(core: Server, { type, term }: Message): void {
    const { now, current } = this.#world.clock;
    const own = this.#watched.get(current);
    if (own === undefined) return;
    own.core = core;
    if (!this.#hasLeader(own)) own.lackedAt = now;
    if (type === "AppendEntriesRequest" && term >= core.currentTerm) own.heard = { term, at: now };
  }

  #hasLeader({ core, heard, timeout }: Watched): boolean {
    if (core?.role === "Leader") return true;
    return heard.term === core?.currentTerm && this.#world.clock.now < heard.at + timeout;
  }

  #checkElection(core: Server): void {
    const { now, current } = this.#world.clock;
    const own = this.#watched.get(current);
    if (own === undefined) return;
    const askedAt = own.askedAt ?? now;
    own.askedAt = null;
    own.campaignedAt = now;

    const hasLacked = (voter: ServerId) =>
      voter === core.id || !this.#hasKeptLeader(voter, own.cluster, askedAt);
    this.#world.countOutcome("an election follows a pre-vote");
    if (own.heard.term === core.currentTerm - 1 && now < own.heard.at + own.timeout)
      this.#world.fail("ElectionsHaveCause", `${core.id} begins a term, but it hears its leader`);
    if (hasMajority(core, hasLacked)) return;
    const content = core.peers.filter((peer) => !hasLacked(peer)).join(", ");
    const what = `${core.id} begins term ${core.currentTerm}, but these have had a leader ever since it asked: ${content}`;
    this.#world.fail("ElectionsHaveCause", what);
  }

  /** False for a server that does not run. After a mistake, two may run under one name. */
  #hasKeptLeader(id: ServerId, cluster: Cluster, since: number): boolean {
    const running = [...this.#watched]
      .filter(([process]) => process.isAlive && process.name === id)
      .map(([, watched]) => watched);
    const hasKept = (watched: Watched) => this.#hasLeader(watched) && watched.lackedAt < since;
    return running.some((watched) => watched.cluster === cluster) && running.every(hasKept);
  }
}
