import type { Server, ServerId } from "../../core/index.ts";
import { NO_SESSIONS } from "../codec/client.ts";
import type { MachineTurns } from "../host/machine-turns.ts";
import { hasMajority } from "../majority.ts";
import type { PeerState, Transport } from "../transport/transport.ts";
import type { OwnWrappers } from "./own-wrappers.ts";

interface SessionSupportOptions {
  readonly core: Server;
  readonly own: OwnWrappers;
  readonly turns: MachineTurns;
  findPeer(id: ServerId): PeerState | null;
}

const WRAPPER = "SessionMachine";

/**
 * Which servers can run the commands of sessions. Such a command stops each server without a
 * SessionMachine, so a leader takes the first one only if a majority would remain.
 */
export class SessionSupport {
  readonly #options: SessionSupportOptions;
  #announced: boolean | null;

  constructor(options: SessionSupportOptions) {
    this.#options = options;
    this.#announced = this.own;
  }

  /** Whether this server has a SessionMachine; null if it may hide one. */
  get own(): boolean | null {
    const { own } = this.#options;
    return own.mayHide(WRAPPER) ? null : own.has(WRAPPER);
  }

  /** Called once in each heartbeat interval. Finds out what a leader with sessions must know. */
  check(transport: Transport): void {
    const { core, own, turns, findPeer } = this.#options;
    if (this.own !== this.#announced) transport.tellFitness?.();
    this.#announced = this.own;

    if (this.own !== null || core.knownLeader === null || turns.isBusy) return;
    if (findPeer(core.knownLeader)?.report?.hasSessions !== true) return;
    turns.inspect(core.lastApplied, () => own.search(WRAPPER));
  }

  /** Why this leader rejects the commands of sessions; null if it takes them. */
  get whyNoSessions(): string | null {
    const { core, own, findPeer } = this.#options;
    if (this.own === null) return null;
    if (own.hasSessions !== false) return own.areSessionsInUse ? null : this.#whyNoMajority;

    // While the servers get the wrapper one by one, the client should try again.
    const other = core.peers.find((peer) => findPeer(peer)?.wrappers?.includes(WRAPPER));
    if (other === undefined) return NO_SESSIONS;
    return `the leader ${core.id} has no SessionMachine, and ${other} has one: restart all servers with that wrapper`;
  }

  get #whyNoMajority(): string | null {
    const { core, findPeer } = this.#options;
    const showsSessions = (id: ServerId) => findPeer(id)?.report?.hasSessions === true;
    // A transport of the user's carries no reports.
    const lacking = core.peers.filter((peer) => findPeer(peer)?.report && !showsSessions(peer));
    if (lacking.length === 0) return null;
    if (hasMajority(core, (voter) => voter === core.id || showsSessions(voter))) return null;
    return `no majority of the voters shows a SessionMachine: restart ${lacking.join(" and ")} with that wrapper`;
  }
}
