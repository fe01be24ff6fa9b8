import type { Server } from "node:http";
import type { Socket } from "node:net";
import type { TLSSocket } from "node:tls";
import { TOO_MANY_CLIENTS } from "../codec/index.ts";
import { type Log, type QuietLog, quietLog } from "../monitoring/log.ts";
import type { TlsOptions } from "../settings/options.ts";
import { watchCertificate } from "../transport/certificate-watch.ts";
import { Descriptors } from "../transport/descriptors.ts";
import { Handshakes } from "../transport/handshakes.ts";
import { certificateFault } from "../transport/tls.ts";

/**
 * The most connections of clients to the HTTP API. More get 503, but probes are answered.
 * @limit connections
 */
export const MAX_HTTP_CLIENTS = 1024;

/** The time limit of a connection that is in its TLS handshake, or that may only probe. */
export const HANDSHAKE_MILLISECONDS = 5000;
/**
 * The most HTTP connections that are in their TLS handshake, or that may only probe, up to a
 * quarter of `ulimit -n`. The oldest from the busiest address is dropped first.
 * @limit connections
 */
const MAX_HANDSHAKES = 1024;

interface HttpAdmissionOptions {
  readonly tls: TlsOptions | null;
  readonly log: Log;
  readonly maxClients: number;
  readonly requestMilliseconds: number;
}

/**
 * Decides which connections to the HTTP API are clients, which may stay. Any other connection gets
 * a few seconds for one request, so that probes of health and metrics pass a crowd of clients.
 */
export class HttpAdmission {
  /** The number of requests that were rejected because there were too many clients. */
  rejected = 0;
  readonly #log: QuietLog;
  readonly #maxClients: number;
  readonly #descriptors = new Descriptors();
  /** `node:https` tracks a connection only after its handshake, and would keep these for ever. */
  readonly #handshakes: Handshakes;
  readonly #clients = new Set<Socket>();

  constructor(server: Server, options: HttpAdmissionOptions) {
    const { tls, log, maxClients, requestMilliseconds } = options;
    this.#log = quietLog(log);
    this.#maxClients = maxClients;
    this.#handshakes = new Handshakes({
      most: MAX_HANDSHAKES,
      milliseconds: Math.min(HANDSHAKE_MILLISECONDS, requestMilliseconds),
      descriptors: this.#descriptors,
      onEnded: ({ remoteAddress: remote = "" }, reason) => {
        const message = `a connection over ${tls === null ? "HTTP" : "HTTPS"} was rejected: ${reason}`;
        this.#log("warn", message, remote, { remote });
      },
    });
    server.on("connection", (socket: Socket) => {
      // With TLS a client is admitted only after its handshake. Without, it is admitted now if there is room.
      if (tls !== null || !this.#admit(socket)) this.#handshakes.begin(socket);
    });
    if (tls === null) return;
    server.on("secureConnection", (socket: TLSSocket) => {
      watchCertificate(socket, tls, (reason) => {
        const { remoteAddress: remote = "" } = socket;
        this.#log("warn", `a connection over HTTPS was ended: ${reason}`, remote, { remote });
        socket.destroy();
      });
      if (socket.destroyed || certificateFault(socket) !== null) socket.destroy();
      else if (this.#admit(socket)) this.#handshakes.end(socket);
    });
    server.on("tlsClientError", (_, socket: Socket) => socket.destroy());
  }

  get clients(): ReadonlySet<Socket> {
    return this.#clients;
  }

  isClient(socket: Socket): boolean {
    return this.#clients.has(socket);
  }

  /** Counts and logs that a request on this connection was rejected. */
  noteRejected(socket: Socket): void {
    this.rejected++;
    const reason = this.#descriptors.isReserved(socket)
      ? this.#descriptors.shortage
      : `the HTTP API takes ${this.#maxClients} clients`;
    this.#log("warn", `a request over HTTP was rejected: ${TOO_MANY_CLIENTS}`, "", { reason });
  }

  close(): void {
    this.#handshakes.close();
  }

  /** Counts the socket as a client. Returns false if there is no room for it. */
  #admit(socket: Socket): boolean {
    if (this.#clients.size >= this.#maxClients || this.#descriptors.isReserved(socket)) {
      return false;
    }
    this.#clients.add(socket);
    socket.on("close", () => this.#clients.delete(socket));
    return true;
  }
}
