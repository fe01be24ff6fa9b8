/** Which writes fail, and which are slow. */
import type { Cluster } from "./cluster.ts";
import { happens } from "./rates.ts";
import type { Server } from "./server.ts";

/** In waits. The longest outlasts an election, so that a write can end in a later term. */
const SLOW_WRITES = [2, 5, 12, 25];
/** A write that follows another, with no message between them, fails so much more often. */
const LATER_WRITE_FACTOR = 5;
/** The chance that a failed write ends a server that claims to survive it. */
const FATAL_RATE = 30;
/** The chance that the leader is cut off after that. Its next request would repair the damage. */
const NO_REPAIR_RATE = 70;

/** What happens to a write: it fails, or it comes after so many waits. */
export const FAILS = -1;

interface Aim {
  /** The number of the write since the server's last message. 0 for none. */
  readonly write: number;
  readonly fault: "none" | "failure" | "tear" | "delay";
}

const NO_AIM: Aim = { write: 0, fault: "none" };

export class Disks {
  readonly #cluster: Cluster;
  readonly #aims = new Map<Server, Aim>();

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /** Chooses at which of its next writes a server must ask, or 0. It holds until the next choice. */
  aim(server: Server): number {
    const aim = this.#chooseAim(server);
    this.#aims.set(server, aim);
    return aim.write;
  }

  /** Decides on a write that the server has asked about. */
  decide(server: Server, mayFail: boolean, mayWait: boolean): number {
    const { chance, note } = this.#cluster;
    const { fault } = this.#aims.get(server) ?? NO_AIM;
    if (server.hasCrashed) return FAILS;
    if (fault === "none" || (fault === "delay" && !mayWait)) return 0;
    if (fault === "delay") {
      note(`delay a write of ${server.name}`);
      return chance.pick(SLOW_WRITES);
    }

    note(`fail a write of ${server.name}`);
    if (fault === "tear") this.#exposeLog(server);
    if (!mayFail || happens(chance, FATAL_RATE)) this.#cluster.crash(server);
    else this.#survive(server);
    return FAILS;
  }

  #chooseAim(server: Server): Aim {
    const { chance, rates, network, scenario } = this.#cluster;
    if (server.hasCrashed) return { write: 1, fault: "failure" };
    if (!server.isReachable || server.isUnplugged || !network.isFaulty) return NO_AIM;

    // The first write may store a term, or begin the truncation. Nothing is torn before a second.
    if (happens(chance, rates.tear) && this.#hasConflict(server))
      return { write: chance.pick([2, 2, 2, 3]), fault: "tear" };
    if (scenario !== undefined) return NO_AIM;
    if (happens(chance, rates.failedWrite)) return { write: 1, fault: "failure" };
    if (happens(chance, LATER_WRITE_FACTOR * rates.failedWrite))
      return { write: chance.pick([2, 2, 3]), fault: "failure" };
    if (happens(chance, rates.slowWrite)) return { write: chance.pick([1, 1, 2]), fault: "delay" };
    return NO_AIM;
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

  #survive(server: Server): void {
    const cluster = this.#cluster;
    const { leader, rates, chance, now } = cluster;
    server.hasFailedWrite = true;
    server.silentUntil = now + 10;
    if (server === leader || rates.sparesLeader || !happens(chance, NO_REPAIR_RATE)) return;
    cluster.network.split([leader]);
    cluster.phaseEnd = now + 35;
  }
}
