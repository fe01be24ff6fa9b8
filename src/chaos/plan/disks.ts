/** Which writes fail, and which are slow. */
import type { Cluster } from "./cluster.ts";
import { happens } from "./rates.ts";
import type { Server } from "./server.ts";
import type { WriteFault } from "./tape.ts";
import { askByOldVote } from "./torn-vote.ts";

/** In waits. The longest outlasts an election, so that a write can end in a later term. */
const SLOW_WRITES = [2, 5, 12, 25];
/** A write that follows another, with no message between them, fails so much more often. */
const LATER_WRITE_FACTOR = 5;
/** The chance that a failed write ends a server that claims to survive it. */
const FATAL_RATE = 30;
/** The chance that the leader is cut off after that. Its next request would repair the damage. */
const NO_REPAIR_RATE = 70;
/** The chance that a server crashes while its disk is doubtful. */
const DOUBT_RATE = 40;

/** One fault for one of a server's next writes. */
export interface Aim {
  /** The number of the write since the server's last message. */
  readonly write: number;
  /** Decides when the server asks. Undefined lets the write pass. */
  readonly strike: (may: { fail: boolean; wait: boolean }) => WriteFault | undefined;
  /** Whether it waits for a later write if it lets one pass. */
  readonly isLasting?: boolean;
}

export class Disks {
  /** Each holds until it has struck, or until the next choice. */
  readonly aims = new Map<Server, Aim>();
  readonly #cluster: Cluster;
  /** The lowest number of a write that has ended a doubtful disk, since its server's last message. */
  #doubtfulWrite: number | undefined;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /** Chooses the faults of the next step. */
  chooseAims(): void {
    this.aims.clear();
    if (!this.#cluster.network.isFaulty) return;
    for (const server of this.#cluster.servers) {
      const aim = this.#chooseAim(server);
      if (aim !== undefined) this.aims.set(server, aim);
    }
  }

  /** At which of its next writes a server must ask, or 0. */
  findWrite(server: Server): number {
    if (server.hasCrashed) return 1;
    return server.isReachable ? (this.aims.get(server)?.write ?? 0) : 0;
  }

  /** The number by which a replay finds the write that a server asks about now. */
  numberWrite(server: Server): number {
    return this.aims.get(server)?.isLasting ? server.disk.writes + 1 : this.findWrite(server);
  }

  /** Decides on a write that the server has asked about. Undefined if it passes. */
  decide(server: Server, may: { fail: boolean; wait: boolean }): WriteFault | undefined {
    const cluster = this.#cluster;
    const aim = this.aims.get(server);
    const fault = server.isReachable ? aim?.strike(may) : undefined;
    if (fault !== undefined || !aim?.isLasting) this.aims.delete(server);
    if (fault === undefined) return undefined;

    cluster.note(`${typeof fault === "number" ? "delay" : "fail"} a write of ${server.name}`);
    if (fault === "crash") cluster.crash(server);
    if (fault === "fail")
      Object.assign(server, { hasFailedWrite: true, silentUntil: cluster.now + 10 });
    return fault;
  }

  /** Takes a line `stored`. */
  noteStored(server: Server, changes: unknown): void {
    const { disk, name } = server;
    const wasDoubtful = disk.findDoubt(name) !== undefined;
    disk.store(changes);
    if (wasDoubtful || disk.findDoubt(name) === undefined) return;
    this.#doubtfulWrite = Math.min(disk.writes + 1, this.#doubtfulWrite ?? Infinity);
  }

  #chooseAim(server: Server): Aim | undefined {
    const { chance, rates, scenario } = this.#cluster;
    if (!server.isReachable || server.isUnplugged) return undefined;

    if (scenario?.doubter === server) return this.#aimAtDoubt(server, 1);
    // The first write may store a term, or begin the truncation. Nothing is torn before a second.
    if (happens(chance, rates.tear) && this.#hasConflict(server))
      return this.#aimFailure(server, chance.pick([2, 2, 2, 3]), { isTear: true });
    if (scenario !== undefined) return undefined;
    if (happens(chance, rates.failedWrite)) return this.#aimFailure(server, 1);
    if (happens(chance, LATER_WRITE_FACTOR * rates.failedWrite))
      return this.#aimFailure(server, chance.pick([2, 2, 3]));
    if (happens(chance, rates.slowWrite)) {
      const waits = chance.pick(SLOW_WRITES);
      return { write: chance.pick([1, 1, 2]), strike: (may) => (may.wait ? waits : undefined) };
    }
    if (this.#doubtfulWrite !== undefined && happens(chance, DOUBT_RATE))
      return this.#aimAtDoubt(server, this.#doubtfulWrite);
    return undefined;
  }

  #aimAtDoubt(server: Server, write: number): Aim {
    return { write, strike: () => this.#crashInDoubt(server), isLasting: true };
  }

  #aimFailure(server: Server, write: number, { isTear = false } = {}): Aim {
    const strike: Aim["strike"] = (may) => {
      if (isTear) this.#exposeLog(server);
      if (!may.fail || happens(this.#cluster.chance, FATAL_RATE)) return "crash";
      this.#preventRepair(server);
      return "fail";
    };
    return { write, strike };
  }

  #crashInDoubt(server: Server): WriteFault | undefined {
    const cluster = this.#cluster;
    const doubt = server.disk.findDoubt(server.name);
    if (doubt === undefined) return undefined;
    cluster.effects.count("crashInDoubt");
    const [candidate] = doubt.is === "vote" ? cluster.named([doubt.candidate]) : [];
    if (cluster.scenario !== undefined) cluster.scenario.doubter = undefined;
    else if (candidate === undefined) this.#exposeLog(server);
    else {
      // That candidate must not learn of the new term, or it would ask for a later one.
      cluster.network.split([candidate]);
      cluster.sequel = (scenario) => askByOldVote(cluster, scenario, candidate, server);
    }
    return "crash";
  }

  /** Whether the leader will replace one of this server's entries. */
  #hasConflict(server: Server): boolean {
    const { leader, leaderTerm } = this.#cluster;
    if (server === leader) return false;
    for (const [index, term] of server.entries)
      if (term < leaderTerm && leader.entries.get(index) !== term) return true;
    return false;
  }

  /** A server that hears nobody campaigns, and so shows what the crash has left of its log. */
  #exposeLog(server: Server): void {
    const cluster = this.#cluster;
    cluster.network.deafen(server);
    cluster.phaseEnd = cluster.now + 20;
    server.entries.clear();
  }

  #preventRepair(server: Server): void {
    const cluster = this.#cluster;
    const { leader, rates, chance, now } = cluster;
    if (server === leader || rates.sparesLeader || !happens(chance, NO_REPAIR_RATE)) return;
    cluster.network.split([leader]);
    cluster.phaseEnd = now + 35;
  }
}
