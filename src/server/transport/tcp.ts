import type { InstallSnapshotRequest, Message, ServerId } from "../../core/index.ts";
import type { SnapshotText } from "../codec/index.ts";
import { addressText } from "./address.ts";
import { addressOf } from "./address-rules.ts";
import type { Accepted } from "./listener.ts";
import { Connections } from "./tcp-connections.ts";
import type { TcpTransportOptions, TransportCounters } from "./tcp-options.ts";
import type { Members, PeerState, PreVoteMessage, Transport } from "./transport.ts";

export type { TcpTransportOptions, TransportCounters };

/**
 * Sends messages over TCP. Each server dials every other one, and sends on the connection that it
 * has dialled. Clients connect to the same address: see `acceptClients`.
 */
export class TcpTransport implements Transport {
  /** Where it listens, `HOST:PORT`. */
  readonly address: string;
  readonly #connections: Connections;
  readonly #timer: NodeJS.Timeout;
  #leaving: Promise<unknown> | null = null;

  private constructor(connections: Connections, address: string) {
    this.#connections = connections;
    this.address = address;
    // If this process was busy for long, it first reads what has arrived meanwhile.
    const sweep = (): void => connections.sweep(performance.now());
    this.#timer = setInterval(() => setImmediate(sweep), 1000).unref();
  }

  /** Begins to listen and to dial. Throws a SettingError for invalid options. */
  static async open(options: TcpTransportOptions): Promise<TcpTransport> {
    // Called for its checks of all addresses.
    addressOf(options);
    const connections = new Connections(options);
    const address = addressText(await connections.listener.listen());
    connections.dial();
    return new TcpTransport(connections, address);
  }

  send(message: Message): void {
    this.#connections.links.get(message.to)?.send(message);
  }

  sendSnapshot(message: InstallSnapshotRequest, text: SnapshotText): void {
    this.#connections.links.get(message.to)?.sendSnapshot(message, text);
  }

  follow(members: Members): void {
    this.#connections.follow(members);
  }

  peer(server: ServerId): PeerState | null {
    return this.#connections.links.get(server) ?? null;
  }

  sendPreVote(message: PreVoteMessage): void {
    this.#connections.links.get(message.to)?.sendPreVote(message);
  }

  tellFitness(): void {
    this.#connections.tellFitness();
  }

  /** Begins to accept clients. Until then they are rejected. */
  acceptClients(onClient: (accepted: Accepted) => void): void {
    this.#connections.onClient = onClient;
  }

  counters(): TransportCounters {
    return this.#connections.counters();
  }

  /** Stops listening, and leaves the other servers. Clients stay connected until `close`. */
  leavePeers(): Promise<unknown> {
    clearInterval(this.#timer);
    this.#leaving ??= this.#connections.leavePeers();
    return this.#leaving;
  }

  async close(): Promise<void> {
    await this.leavePeers();
    await this.#connections.listener.close();
  }
}
