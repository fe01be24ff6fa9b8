import type { Server, ServerId } from "../../core/index.ts";
import { hasMajority } from "../majority.ts";
import type { PeerState } from "../transport/transport.ts";
import type { Opening } from "./session-limit.ts";

/** The `maxSessions` with which the other servers replay the openings that have no record. */
export class PeerLimits {
  readonly #core: Server;
  readonly #findPeer: (id: ServerId) => PeerState | null;

  constructor(core: Server, findPeer: (id: ServerId) => PeerState | null) {
    this.#core = core;
    this.#findPeer = findPeer;
  }

  /** The leader has sent those entries, so it has a value for them. */
  findOfLeader(owner: Opening["owner"]): number | undefined {
    const { knownLeader } = this.#core;
    return knownLeader === null ? undefined : this.#read(knownLeader, owner);
  }

  /** A value that a majority has without this server. So the cluster goes on if this server stops. */
  findOfMajority(owner: Opening["owner"]): number | undefined {
    return this.#core.peers
      .flatMap((peer) => this.#read(peer, owner) ?? [])
      .find((limit) => hasMajority(this.#core, (voter) => this.#read(voter, owner) === limit));
  }

  /** Such as "s2 has 10", for each peer whose value `differs` accepts. */
  describe(owner: Opening["owner"], differs: (limit: number) => boolean): readonly string[] {
    return this.#core.peers.flatMap((peer) => {
      const limit = this.#read(peer, owner);
      return limit !== undefined && differs(limit) ? `${peer} has ${limit}` : [];
    });
  }

  #read(id: ServerId, owner: Opening["owner"]): number | undefined {
    const peer = id === this.#core.id ? null : this.#findPeer(id);
    // A peer that is away may have been corrected since.
    return peer?.isConnected ? peer.report?.unrecordedLimits[owner] : undefined;
  }
}
