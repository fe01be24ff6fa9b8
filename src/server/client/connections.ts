import { errorText } from "../../support/unknown.ts";
import { type RequestKind, WITH_ADDRESSES } from "../codec/index.ts";
import { unlessLate } from "./abort.ts";
import type { ClusterClientOptions } from "./client-options.ts";
import type { NoConnection } from "./faults.ts";
import type { KnownServers } from "./known-servers.ts";
import { type Answer, HandshakeError, ServerConnection } from "./server-connection.ts";

/** How often an active client asks for the addresses of the members. */
const REFRESH_MILLISECONDS = 5000;

/** Why a request ends after `close`. */
const CLOSED = "the client was closed";

/** The connections of a client: one to each server, which all its requests share. */
export class Connections {
  /** Why requests end, once it is closed. */
  whyClosed: string | null = null;
  readonly #options: ClusterClientOptions;
  readonly #servers: KnownServers;
  readonly #attemptMilliseconds: number;
  readonly #connections = new Map<string, Promise<ServerConnection>>();
  /** The last connection that was opened to each server. */
  readonly #opened = new Map<string, ServerConnection>();
  /** Those that are not shared: each belongs to a backup, or waits for its last answers. */
  readonly #others = new Set<ServerConnection>();
  #refreshedAt = performance.now();

  constructor(options: ClusterClientOptions, servers: KnownServers, attemptMilliseconds: number) {
    this.#options = options;
    this.#servers = servers;
    this.#attemptMilliseconds = attemptMilliseconds;
  }

  /** The shared connection to a server, if it is open and has not gone silent. */
  find(server: string): ServerConnection | undefined {
    const connection = this.#opened.get(server);
    if (connection === undefined || connection.isDoubtful) return undefined;
    this.#refreshAddresses(connection);
    return connection;
  }

  /** Opens the shared connection to a server. */
  async open(server: string, milliseconds: number): Promise<ServerConnection | NoConnection> {
    const connection = await awaitOpening(this.#connectionTo(server, milliseconds), milliseconds);
    if (!(connection instanceof ServerConnection)) return connection;
    this.#opened.set(server, connection);
    this.#refreshAddresses(connection);
    return connection;
  }

  /** Opens a connection that only the caller uses, and ends. */
  openOwn(server: string, milliseconds: number): Promise<ServerConnection | NoConnection> {
    const opening = this.#dial(server, milliseconds).then((connection) => {
      this.#keep(connection);
      return connection;
    });
    return awaitOpening(opening, milliseconds);
  }

  /** Asks one server, and connects to it first if necessary. The time limit is for both. */
  async ask(
    server: string,
    kind: RequestKind,
    text: string,
    milliseconds: number,
  ): Promise<Answer | NoConnection> {
    const end = performance.now() + milliseconds;
    const connection = this.find(server) ?? (await this.open(server, milliseconds));
    if (!(connection instanceof ServerConnection)) return connection;
    return await connection.request(kind, text, Math.max(1, end - performance.now()));
  }

  /** Whether one of the other servers knows a leader that is not this one. */
  async isReplaced(server: string, milliseconds: number): Promise<boolean> {
    const others = this.#servers.ids.filter((id) => id !== server);
    const reports = others.map(async (id) => {
      const status = await this.ask(id, "status", "", milliseconds);
      const leader = status.status === "executed" ? JSON.parse(status.answer).knownLeader : null;
      if (leader === null || leader === server) throw new Error(`${id} knows no other leader`);
      return true;
    });
    return await Promise.any(reports).catch(() => false);
  }

  /** Keeps a connection that is not shared, so that `close` ends it. */
  #keep(connection: ServerConnection): void {
    for (const other of this.#others) if (other.isEnded) this.#others.delete(other);
    this.#others.add(connection);
    if (this.whyClosed !== null) connection.end(this.whyClosed);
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
      if (!connection.isDoubtful) return connection;
      // Another call may have replaced the doubtful connection during the `await`.
      if (this.#connections.get(server) !== known) return this.#connectionTo(server, milliseconds);
      connection.retire();
      this.#keep(connection);
      this.#opened.delete(server);
    }
    const opening = this.#dial(server, milliseconds);
    // The promise is stored before any `await`, so that concurrent calls share one connection. A
    // failed one is removed, unless another has replaced it, so that the next call tries again.
    this.#connections.set(server, opening);
    opening.catch(() => {
      if (this.#connections.get(server) === opening) this.#connections.delete(server);
    });
    return await opening;
  }

  async #dial(server: string, milliseconds: number): Promise<ServerConnection> {
    if (this.whyClosed !== null) throw new Error(this.whyClosed);
    return await ServerConnection.open({
      id: server,
      address: this.#servers.addressOf(server),
      clusterId: this.#options.clusterId ?? null,
      name: this.#options.name ?? "client",
      tls: this.#options.tls ?? null,
      connectMilliseconds: milliseconds,
    });
  }

  /** Prefers the other servers, and reconnects if this one may have moved. */
  avoid(server: string): void {
    if (!this.#servers.avoid(server)) return;
    this.#connections.get(server)?.then(
      (open) => {
        open.retire();
        this.#keep(open);
      },
      () => {},
    );
    this.#connections.delete(server);
    this.#opened.delete(server);
  }

  /** Closes all connections. Pending requests are rejected. */
  close(reason = CLOSED): void {
    this.whyClosed ??= reason;
    for (const connection of this.#connections.values()) {
      connection.then(
        (open) => open.end(reason),
        () => {},
      );
    }
    for (const connection of this.#others) connection.end(reason);
    this.#others.clear();
    this.#connections.clear();
    this.#opened.clear();
  }
}

/** Another request may have begun this connection, with a longer time limit. */
async function awaitOpening(
  opening: Promise<ServerConnection>,
  milliseconds: number,
): Promise<ServerConnection | NoConnection> {
  try {
    const late = () => new Error("it does not answer");
    const connection = await unlessLate(milliseconds, opening, late);
    // A goodbye may come together with the welcome.
    if (connection.isEnded) return { status: "unreachable", reason: "it ended the connection" };
    return connection;
  } catch (error) {
    const reason = errorText(error);
    return { status: error instanceof HandshakeError ? "misdirected" : "unreachable", reason };
  }
}
