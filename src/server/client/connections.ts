import { errorText } from "../../support/unknown.ts";
import { type RequestKind, WITH_ADDRESSES } from "../codec/index.ts";
import { unlessLate } from "./abort.ts";
import type { ClusterClientOptions } from "./client-options.ts";
import type { KnownServers } from "./known-servers.ts";
import {
  type Answer,
  HandshakeError,
  type NoConnection,
  ServerConnection,
} from "./server-connection.ts";

/** How often an active client asks for the addresses of the members. */
const REFRESH_MILLISECONDS = 5000;

/** The connections of a client: one to each server, which all its requests share. */
export class Connections {
  isClosed = false;
  readonly #options: ClusterClientOptions;
  readonly #servers: KnownServers;
  readonly #attemptMilliseconds: number;
  readonly #connections = new Map<string, Promise<ServerConnection>>();
  /** The last connection that was opened to each server. */
  readonly #opened = new Map<string, ServerConnection>();
  #refreshedAt = performance.now();

  constructor(options: ClusterClientOptions, servers: KnownServers, attemptMilliseconds: number) {
    this.#options = options;
    this.#servers = servers;
    this.#attemptMilliseconds = attemptMilliseconds;
  }

  /** Asks one server, and connects to it first if necessary. The time limit is for both. */
  async ask(
    server: string,
    kind: RequestKind,
    text: string,
    milliseconds: number,
  ): Promise<Answer | NoConnection> {
    let connection = this.#opened.get(server);
    let left = milliseconds;
    if (connection === undefined || connection.isEnded) {
      const begunAt = performance.now();
      try {
        // Another request may have begun this connection, with a longer time limit.
        const opening = this.#connectionTo(server, milliseconds);
        connection = await unlessLate(milliseconds, opening, () => new Error("it does not answer"));
      } catch (error) {
        const reason = errorText(error);
        return { status: error instanceof HandshakeError ? "misdirected" : "unreachable", reason };
      }
      // A goodbye may come together with the welcome. The request was not sent then.
      if (connection.isEnded) return { status: "unreachable", reason: "it ended the connection" };
      this.#opened.set(server, connection);
      left = Math.max(1, milliseconds - (performance.now() - begunAt));
    }
    this.#refreshAddresses(connection);
    return await connection.request(kind, text, left);
  }

  /**
   * Refreshes the members' addresses periodically: all the initial servers may leave the cluster.
   */
  #refreshAddresses(connection: ServerConnection): void {
    const now = performance.now();
    if (now - this.#refreshedAt < REFRESH_MILLISECONDS) return;
    this.#refreshedAt = now;
    connection.request("status", WITH_ADDRESSES, this.#attemptMilliseconds).then((answer) => {
      if (answer.status !== "executed") return;
      const { addresses = {} } = JSON.parse(answer.answer);
      this.#servers.learn(
        Object.entries(addresses).map(([id, address]) => ({ id, address: `${address}` })),
      );
    });
  }

  async #connectionTo(server: string, milliseconds: number): Promise<ServerConnection> {
    const known = this.#connections.get(server);
    if (known !== undefined) {
      const connection = await known;
      if (!connection.isEnded) return connection;
      // Another call may have replaced the ended connection during the `await`.
      if (this.#connections.get(server) !== known) return this.#connectionTo(server, milliseconds);
    }
    if (this.isClosed) throw new Error("the client was closed");
    const opening = ServerConnection.open({
      id: server,
      address: this.#servers.addressOf(server),
      clusterId: this.#options.clusterId ?? null,
      name: this.#options.name ?? "client",
      tls: this.#options.tls ?? null,
      connectMilliseconds: milliseconds,
      probeMilliseconds: this.#attemptMilliseconds,
    });
    // The promise is stored before any `await`, so that concurrent calls share one connection. A
    // failed one is removed, unless another has replaced it, so that the next call tries again.
    this.#connections.set(server, opening);
    opening.catch(() => {
      if (this.#connections.get(server) === opening) this.#connections.delete(server);
    });
    return await opening;
  }

  /** Prefers the other servers, and reconnects if this one may have moved. */
  avoid(server: string): void {
    if (!this.#servers.avoid(server)) return;
    this.#connections.get(server)?.then(
      (open) => open.end("the server has moved"),
      () => {},
    );
    this.#connections.delete(server);
    this.#opened.delete(server);
  }

  /** Closes all connections. Pending requests are rejected. */
  close(): void {
    this.isClosed = true;
    for (const connection of this.#connections.values()) {
      connection.then(
        (open) => open.end("the client was closed"),
        () => {},
      );
    }
    this.#connections.clear();
    this.#opened.clear();
  }
}
