import { createServer, type Server, type Socket } from "node:net";
import { createServer as createTlsServer, type TLSSocket } from "node:tls";
import { errorText } from "../../support/unknown.ts";
import {
  ByteWriter,
  beginFrame,
  endFrame,
  FrameReader,
  type Hello,
  MAX_HANDSHAKE_BYTES,
  PROTOCOL_VERSION,
  readHello,
  TOO_MANY_CLIENTS,
  writeHelloAnswer,
} from "../codec/index.ts";
import { type LogFields, type QuietLog, shorten } from "../monitoring/log.ts";
import type { TlsOptions } from "../settings/options.ts";
import { type Address, bindTo } from "./address.ts";
import { watchCertificate } from "./certificate-watch.ts";
import { Descriptors } from "./descriptors.ts";
import { Handshakes } from "./handshakes.ts";
import { keepRenewed } from "./renewable-tls.ts";
import { certificateFault, connectionFault, isCertificateOf, serverTlsOf } from "./tls.ts";
import { MAX_REJECTED_BYTES, type TransportLimits } from "./transport.ts";

/** A connection whose handshake has succeeded. */
export interface Accepted {
  readonly socket: Socket;
  readonly hello: Hello;
  /** Holds the bytes that followed the handshake. The socket has no `data` listener any more. */
  readonly reader: FrameReader;
}

/** Why a connection is rejected. */
export interface Rejection {
  /** A fixed category, for the rate limit of the log. It must not contain the peer's input. */
  readonly kind: string;
  /** The text that is sent to the peer. */
  readonly reason: string;
}

export interface ListenerOptions {
  readonly id: string;
  readonly clusterId: string;
  readonly address: Address;
  readonly tls: TlsOptions | null;
  readonly limits: TransportLimits;
  readonly log: QuietLog;
  /** The reason to reject a connection; null to accept it. Called after all other checks pass. */
  rejectionOf(hello: Hello): Rejection | null;
  /** Called for each accepted connection. */
  onAccepted(accepted: Accepted): void;
}

/** An idle connection is probed after this time, so that a dead peer is noticed. */
const KEEP_ALIVE_MILLISECONDS = 30_000;

/**
 * Accepts connections. A peer must send a short hello in time, name this cluster, and prove its
 * identity with its certificate. Otherwise it is rejected, and one line is logged.
 */
export class Listener {
  readonly descriptors = new Descriptors();
  /** The number of connections that were rejected because there were too many clients. */
  rejectedClients = 0;
  readonly #options: ListenerOptions;
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();
  readonly #handshakes: Handshakes;
  #clients = 0;
  #closed: Promise<void> | null = null;
  /** With TLS, this takes over the connections that `#server` accepts. */
  readonly #tlsServer: Server | null;

  constructor(options: ListenerOptions) {
    this.#options = options;
    const { limits } = options;
    this.#handshakes = new Handshakes({
      most: limits.maxHandshakes,
      milliseconds: limits.handshakeMilliseconds,
      descriptors: this.descriptors,
      onEnded: (socket, reason) =>
        this.#warn(`a connection was rejected: ${reason}`, remoteOf(socket)),
    });
    this.#server = createServer(
      { noDelay: true, keepAlive: true, keepAliveInitialDelay: KEEP_ALIVE_MILLISECONDS },
      (socket) => this.#connection(socket),
    );
    this.#server.maxConnections = limits.maxConnections;
    this.#server.on("drop", (data) =>
      this.#warn("a connection was rejected: there are too many", data?.remoteAddress ?? ""),
    );
    this.#tlsServer = options.tls === null ? null : this.#createTls(options.tls);
  }

  /** Begins to listen, and returns the address. Throws a SettingError if it cannot. */
  async listen(): Promise<Address> {
    const { address, tls } = this.#options;
    const bound = await bindTo(this.#server, address, { hasTls: tls !== null });
    this.#server.on("error", (error) => this.#warn(`accepting failed: ${error.message}`, ""));
    return bound;
  }

  /** Only the accepted connections stay. */
  stopListening(): void {
    this.#closed ??= new Promise<void>((resolve) => this.#server.close(() => resolve()));
    this.#handshakes.close();
  }

  /** Closes all connections and stops listening. */
  async close(): Promise<void> {
    this.stopListening();
    for (const socket of this.#sockets) socket.destroy();
    await this.#closed;
  }

  #createTls(tls: TlsOptions): Server {
    const server = createTlsServer(serverTlsOf(tls, this.#options.limits.handshakeMilliseconds));
    keepRenewed(server, tls);
    server.on("secureConnection", (socket) => {
      watchCertificate(socket, tls, (reason) => {
        this.#warn(`a connection was ended: ${reason}`, remoteOf(socket));
        socket.destroy();
      });
      this.#handshake(socket);
    });
    server.on("tlsClientError", (error, socket) => {
      // Node drops a peer with an invalid certificate, and the error does not say why.
      const fault = socket.authorizationError ? certificateFault(socket) : connectionFault(error);
      this.#warn(`a connection was rejected: ${fault}`, socket.remoteAddress ?? "");
      socket.destroy();
    });
    return server;
  }

  #connection(socket: Socket): void {
    this.#sockets.add(socket);
    socket.on("error", () => socket.destroy());
    socket.on("close", () => this.#sockets.delete(socket));
    this.#handshakes.begin(socket);
    // With TLS, the hello is read only after the event `secureConnection`.
    if (this.#tlsServer === null) this.#handshake(socket);
    else this.#tlsServer.emit("connection", socket);
  }

  /** Reads the hello, which is the first frame, and answers it. */
  #handshake(socket: Socket): void {
    const reader = new FrameReader(MAX_HANDSHAKE_BYTES);
    const onData = (piece: Buffer): void => {
      let hello: Hello | null;
      try {
        reader.push(piece);
        const body = reader.next();
        hello = body === null ? null : readHello(body);
      } catch (error) {
        const reason = errorText(error);
        this.#reject(socket, { kind: reason.replaceAll(/\d+/g, "#"), reason }, null);
        return;
      }
      if (hello === null) return;
      socket.off("data", onData);
      this.#answer({ socket, hello, reader });
    };
    socket.on("error", () => socket.destroy());
    socket.on("data", onData);
  }

  #answer(accepted: Accepted): void {
    const { socket, hello, reader } = accepted;
    const fault = this.#faultOf(socket, hello);
    if (fault !== null) {
      this.#reject(socket, fault, hello);
      return;
    }
    const shortage = hello.role === "server" ? null : this.#shortageFor(socket);
    if (shortage !== null) {
      this.rejectedClients++;
      // One line for all addresses: a crowd has many.
      const message = `a connection was rejected: ${TOO_MANY_CLIENTS}`;
      this.#options.log("warn", message, "", { remote: remoteOf(socket), reason: shortage });
      endWithRejection(socket, TOO_MANY_CLIENTS);
      return;
    }
    this.#handshakes.end(socket);
    const { id, clusterId, limits } = this.#options;
    if (hello.role === "server") {
      reader.maxFrameBytes = limits.maxFrameBytes;
    } else {
      reader.maxFrameBytes = limits.maxRequestBytes;
      reader.maxSkippedBytes = MAX_REJECTED_BYTES;
      this.#clients++;
      socket.on("close", () => this.#clients--);
    }
    socket.write(answerFrame({ status: "welcome", clusterId, id }));
    this.#options.onAccepted(accepted);
  }

  /** Why there is no room for another client; null if there is. */
  #shortageFor(socket: Socket): string | null {
    const { maxClients } = this.#options.limits;
    if (this.#clients >= maxClients) return `a server takes ${maxClients} clients`;
    return this.descriptors.isReserved(socket) ? this.descriptors.shortage : null;
  }

  /** The reason to reject the peer; null if there is none. */
  #faultOf(socket: Socket, hello: Hello): Rejection | null {
    const { id, clusterId, tls } = this.#options;
    const isServer = hello.role === "server";
    // The certificate comes first, because the later rejections reveal the names of cluster and
    // server.
    const fault = tls === null ? null : certificateFault(socket as TLSSocket);
    if (fault !== null) return { kind: fault, reason: fault };
    if (hello.version !== PROTOCOL_VERSION) {
      const reason = `version ${hello.version} of the protocol: this server speaks ${PROTOCOL_VERSION}`;
      return { kind: "version", reason };
    }
    // Only a client may leave a name empty, to accept any.
    const acceptsAny = (name: string): boolean => !isServer && name === "";
    if (hello.clusterId !== clusterId && !acceptsAny(hello.clusterId)) {
      const reason = `cluster ${shorten(hello.clusterId)}: this is cluster ${clusterId}`;
      return { kind: "cluster", reason };
    }
    if (hello.to !== id && !acceptsAny(hello.to)) {
      return { kind: "to", reason: `server ${shorten(hello.to)} is meant: this is server ${id}` };
    }
    // The same authority signs for clients and other servers, so a server's name must be checked
    // too.
    if (tls !== null && isServer) {
      const certificate = (socket as TLSSocket).getPeerX509Certificate();
      if (!isCertificateOf(certificate, hello.from)) {
        const reason = `the certificate is not that of server ${shorten(hello.from)}`;
        return { kind: "certificate", reason };
      }
    }
    return this.#options.rejectionOf(hello);
  }

  #reject(socket: Socket, { kind, reason }: Rejection, hello: Hello | null): void {
    const from = hello === null ? {} : { from: shorten(hello.from) };
    this.#warn(`a connection was rejected: ${reason}`, remoteOf(socket), from, kind);
    socket.removeAllListeners("data");
    // Only a peer that speaks our protocol gets an answer.
    if (hello === null) socket.destroy();
    else endWithRejection(socket, reason);
  }

  #warn(message: string, remote: string, fields: LogFields = {}, kind?: string): void {
    this.#options.log("warn", message, remote, { remote, ...fields }, kind);
  }
}

function endWithRejection(socket: Socket, reason: string): void {
  socket.end(answerFrame({ status: "refused", reason }), () => socket.destroy());
}

function answerFrame(answer: Parameters<typeof writeHelloAnswer>[1]): Buffer {
  const writer = new ByteWriter(256);
  const start = beginFrame(writer);
  writeHelloAnswer(writer, answer);
  endFrame(writer, start);
  return writer.written();
}

function remoteOf(socket: Socket): string {
  return socket.remoteAddress ?? "";
}
