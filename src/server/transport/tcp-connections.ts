import type { ServerId } from "../../core/index.ts";
import {
  announce,
  announcedIn,
  foundersOf,
  type Hello,
  NO_CLIENTS_YET,
  NOT_A_MEMBER,
  serversDigest,
} from "../codec/index.ts";
import { type QuietLog, quietLog, shorten } from "../monitoring/log.ts";
import { areSameAddresses, assertTlsBeyondLoopback, parseAddress } from "./address.ts";
import { IncomingPeer } from "./incoming-peer.ts";
import { type Accepted, Listener, type Rejection } from "./listener.ts";
import { PeerLink } from "./peer-link.ts";
import { TOO_OLD } from "./pong.ts";
import type { TcpTransportOptions, TransportCounters } from "./tcp-options.ts";
import { DEFAULT_LIMITS, type Members, type TransportLimits } from "./transport.ts";

/** The connections of a `TcpTransport`, in either direction. */
export class Connections {
  readonly listener: Listener;
  readonly links = new Map<ServerId, PeerLink>();
  onClient: ((accepted: Accepted) => void) | null = null;
  readonly #options: TcpTransportOptions;
  readonly #limits: TransportLimits;
  readonly #log: QuietLog;
  /** The first servers of the cluster, sorted; empty if this server joined later. */
  readonly #founders: readonly ServerId[];
  readonly #foundersDigest: string;
  /** The admitted connections that peers have dialled. `links` has those that this server dials. */
  readonly #incoming = new Map<ServerId, IncomingPeer>();
  /** Connections that are not admitted. They must not displace a member of the same name. */
  readonly #unadmitted = new Set<IncomingPeer>();
  /** The counters of links that have been closed. */
  readonly #closedLinks = { sent: 0, dropped: 0 };
  #members: Members;
  #received = 0;

  constructor(options: TcpTransportOptions) {
    this.#options = options;
    this.#limits = { ...DEFAULT_LIMITS, ...options.limits };
    this.#log = quietLog(options.log);
    const { id, clusterId, tls, restoredFrom = null, servers } = options;
    const addresses = Object.entries(servers).map(([server, address]) => [server, [address]]);
    const { founders = [id, ...Object.keys(servers)] } = options;
    // A server that joined later does not know the first servers, so it announces its address.
    const announced = founders.length === 0 ? "" : null;
    this.#members = { addresses: Object.fromEntries(addresses), announced };
    if (options.admission !== undefined) options.admission.onChange = () => this.#introduce();
    this.#founders = foundersOf(founders, restoredFrom);
    this.#foundersDigest = serversDigest(this.#founders);
    this.listener = new Listener({
      id,
      clusterId,
      tls,
      address: parseAddress(options.listen),
      limits: this.#limits,
      log: this.#log,
      rejectionOf: (hello) => this.#rejectionOf(hello),
      onAccepted: (accepted) => {
        if (accepted.hello.role === "server") this.#acceptPeer(accepted);
        else this.onClient?.(accepted);
      },
    });
  }

  /** This server's history has changed: it checks its peers again, and sends them the new one. */
  #introduce(): void {
    for (const peer of this.#incoming.values()) peer.recheckAdmission();
    for (const link of this.links.values()) link.introduce();
  }

  tellFitness(): void {
    for (const peer of this.#incoming.values()) peer.tellFitness();
  }

  /** Connects to the members. Other links stay only for servers that are connected to this one. */
  follow(members: Members): void {
    this.#members = members;
    this.#endOutsiders();
    for (const server of this.links.keys()) {
      if (!Object.hasOwn(members.addresses, server) && !this.#incoming.has(server)) {
        this.#unlink(server);
      }
    }
    this.dial();
    this.#dialAnnounced();
  }

  /** Disconnects non-members and peers that are too old. When they dial again, the rejection gives the reason. */
  #endOutsiders(): void {
    for (const [server, peer] of this.#incoming) {
      const isTooOld = this.links.get(server)?.isTooOld === true;
      if (isTooOld || this.#options.isOutsider?.(server) === true) peer.end(null);
    }
  }

  dial(): void {
    for (const [peer, addresses] of Object.entries(this.#members.addresses)) {
      if (peer !== this.#options.id) this.#link(peer, addresses);
    }
  }

  /**
   * Makes sure that a link dials these addresses. An existing link stays if it has the same ones.
   */
  #link(peer: ServerId, texts: readonly string[]): void {
    const { id, clusterId, tls, admission, through = (address) => address } = this.#options;
    const addresses = [...new Set(texts.map(through))].map(parseAddress);
    const before = this.links.get(peer);
    if (before !== undefined && areSameAddresses(before.addresses, addresses)) return;
    this.#unlink(peer);
    const servers = (): string => {
      const { announced } = this.#members;
      return announced === null ? this.#foundersDigest : announce(announced);
    };
    const [limits, log] = [this.#limits, this.#log];
    this.links.set(
      peer,
      new PeerLink({
        id,
        clusterId,
        peer,
        addresses,
        servers,
        tls,
        limits,
        log,
        admission,
      }),
    );
  }

  #unlink(peer: ServerId): void {
    const link = this.links.get(peer);
    if (link === undefined) return;
    link.close();
    this.#closedLinks.sent += link.sent;
    this.#closedLinks.dropped += link.dropped;
    this.links.delete(peer);
  }

  sweep(now: number): void {
    this.#endOutsiders();
    this.#dialAnnounced();
    for (const [peer, link] of this.links) {
      // A peer that has not connected to this server may have missed its move.
      if (!this.#incoming.has(peer)) link.renewHello();
      link.sweep(now);
    }
    for (const peer of [...this.#incoming.values(), ...this.#unadmitted]) peer.sweep(now);
  }

  counters(): TransportCounters {
    const links = [...this.links];
    return {
      messagesSent: links.reduce((sum, [, link]) => sum + link.sent, this.#closedLinks.sent),
      messagesReceived: this.#received,
      messagesDropped: links.reduce(
        (sum, [, link]) => sum + link.dropped,
        this.#closedLinks.dropped,
      ),
      connectedTo: links.filter(([, link]) => link.isConnected).map(([peer]) => peer),
      clientsRejected: this.listener.rejectedClients,
      descriptorLimit: this.listener.descriptors.limit,
    };
  }

  leavePeers(): Promise<unknown> {
    this.listener.stopListening();
    for (const link of this.links.values()) link.close();
    return Promise.all(
      [...this.#incoming.values(), ...this.#unadmitted].map((peer) => peer.close()),
    );
  }

  /** Why a connection with this hello is rejected; null if it is accepted. */
  #rejectionOf(hello: Hello): Rejection | null {
    const { role, from, servers } = hello;
    if (role === "client") {
      const isEarly = this.onClient === null;
      return isEarly ? { kind: NO_CLIENTS_YET, reason: NO_CLIENTS_YET } : null;
    }
    if (this.#options.isOutsider?.(from) === true) {
      // The peer recognizes this rejection by the end of its text: see `isShutOut` in peer-link.ts.
      return { kind: NOT_A_MEMBER, reason: `${shorten(from)}${NOT_A_MEMBER}` };
    }
    // Only a pong shows the release. This server dials again, and so notices an upgrade.
    if (this.links.get(from)?.isTooOld === true) {
      return { kind: TOO_OLD, reason: `${shorten(from)}: ${TOO_OLD}` };
    }
    // A hello has either an address or a digest of the first servers. A peer with an address may be
    // a member that this server does not know yet, so only that address is checked.
    const announced = announcedIn(hello);
    if (from !== this.#options.id && announced !== null) return this.#rejectionOfAddress(announced);
    if (from === this.#options.id || !this.#knows(from)) {
      const reason = `server ${shorten(from)} is not one of this cluster's others`;
      return { kind: "unknown server", reason };
    }
    // A server that joined later has no first servers to compare.
    if (servers === this.#foundersDigest || this.#founders.length === 0) return null;
    this.#options.admission?.noteRejection(from);
    // Two ideas of what a majority is could elect two leaders for one term.
    const own = shorten(this.#founders.join(", "));
    const reason = `server ${from} was given other servers than this one, which was given ${own}`;
    return { kind: "other servers", reason };
  }

  /** Whether a server may be a member. A server that joined later cannot tell, and accepts any. */
  #knows(server: ServerId): boolean {
    if (this.#founders.length === 0 || this.#founders.includes(server)) return true;
    return Object.hasOwn(this.#members.addresses, server);
  }

  /** Validates an announced address: this server may have to dial it to answer a new peer. */
  #rejectionOfAddress(address: string): Rejection | null {
    if (address === "") return null;
    try {
      assertTlsBeyondLoopback(parseAddress(address), this.#options.tls !== null);
      return null;
    } catch {
      return { kind: "address", reason: "it says that it is reached at no address that can be" };
    }
  }

  #acceptPeer(accepted: Accepted): void {
    const { from } = accepted.hello;
    // A vote goes on the connection that this server has dialled.
    const canReach = () => this.links.get(from)?.isConnected === true;
    const peer: IncomingPeer = new IncomingPeer({
      admission: this.#options.admission,
      onAdmitted: () => this.#admit(peer, from),
      accepted,
      id: this.#options.id,
      limits: this.#limits,
      receiveSnapshot: this.#options.receiveSnapshot,
      onMessage: (message) => {
        this.#received++;
        this.#options.onMessage(message);
      },
      onPreVote: (message) => {
        if (canReach()) this.#options.onPreVote?.(message);
      },
      describeSelf: this.#options.describeSelf,
      onEnd: (reason) => {
        this.#unadmitted.delete(peer);
        // Another connection of the same name may be the admitted one.
        if (this.#incoming.get(from) === peer) {
          this.#incoming.delete(from);
          if (!Object.hasOwn(this.#members.addresses, from)) this.#unlink(from);
        }
        if (reason === null) return;
        this.#log("warn", `the connection of ${from} was ended: ${reason}`, from);
      },
    });
    this.#unadmitted.add(peer);
    peer.start();
    // Two servers that reject each other would wake each other without end.
    const link = this.links.get(from);
    if (link?.hasOtherHistory === false) link.wake();
  }

  #admit(peer: IncomingPeer, from: ServerId): void {
    this.#unadmitted.delete(peer);
    this.#incoming.get(from)?.end("it has dialled anew");
    this.#incoming.set(from, peer);
    this.#dialAnnounced();
  }

  /** A peer may have moved, and this server may have to answer it to learn that. */
  #dialAnnounced(): void {
    for (const [from, { announced }] of this.#incoming) {
      if (!announced || this.links.get(from)?.isConnected === true) continue;
      this.#link(from, [announced, ...(this.#members.addresses[from] ?? [])]);
    }
  }
}
