import type { Socket } from "node:net";
import type { TLSSocket } from "node:tls";
import { errorText } from "../../support/unknown.ts";
import {
  ByteReader,
  DecodeError,
  FRAME,
  FrameReader,
  MAX_HANDSHAKE_BYTES,
  MAX_RESPONSE_BYTES,
  PROTOCOL_VERSION,
  READS_GOODBYE,
  type RequestKind,
  type ResponseOutcome,
  readHelloAnswer,
  readResponse,
  STOPPING,
  writeHello,
  writeRequest,
} from "../codec/index.ts";
import type { TlsOptions } from "../settings/options.ts";
import { parseAddress } from "../transport/address.ts";
import { watchCertificate } from "../transport/certificate-watch.ts";
import { FrameSender } from "../transport/frame-sender.ts";
import { limitHandshake } from "../transport/handshake-limit.ts";
import { connectionFault, dial } from "../transport/tls.ts";

export interface ServerConnectionOptions {
  /**
   * The intended server. Any other is rejected, and with TLS the certificate must have this name.
   */
  readonly id: string;
  /** `HOST:PORT` */
  readonly address: string;
  /** The intended cluster; null for any. */
  readonly clusterId: string | null;
  /** Sent to the server, for its log. */
  readonly name: string;
  readonly tls: TlsOptions | null;
  /** The time limit for connecting, after the look-up of the name. */
  readonly connectMilliseconds: number;
}

/** The peer is not the intended server, so a retry would not help. */
export class HandshakeError extends Error {
  constructor(reason: string) {
    super(reason);
    this.name = "HandshakeError";
  }
}

/** The server's response, or `lost` if the connection ended or the request timed out. */
export type Answer = ResponseOutcome | Lost;

/** The connection has ended before the answer. With "final", the request must not be repeated. */
interface Lost {
  readonly status: "lost";
  readonly reason: string;
  readonly code?: "final";
}

/** What a server shows while a request waits for its answer. */
export type Sign = "leads" | "follows" | "silent";

/** A connection to one server, with any number of requests in flight. */
export class ServerConnection {
  readonly #socket: Socket;
  readonly #sender: FrameSender;
  readonly #reader = new FrameReader(MAX_HANDSHAKE_BYTES);
  readonly #waiting = new Map<number, (answer: Answer) => void>();
  #lastNumber = 0;
  /** Counts the arrivals of bytes. If it has not changed, the server has been silent. */
  #piecesReceived = 0;
  /** Whether a request has timed out, and no byte has come since it was sent. */
  #isSilent = false;
  /** Whether it ends with its last answer. */
  #isRetired = false;
  #probe: { readonly sign: Promise<Sign>; readonly validUntil: number } | null = null;
  /** The server has welcomed this client. It stays true after the end. */
  #isOpen = false;
  /**
   * A retry would fail in the same way, so `open` fails with a HandshakeError.
   */
  #hasFailedForGood = false;
  /** Null until the connection has ended. */
  /** What a request gets once the connection has ended. */
  #lost: Lost | null = null;
  #stopConnectTimer: () => void = () => {};

  private constructor(socket: Socket) {
    this.#socket = socket;
    this.#sender = new FrameSender(socket, Number.POSITIVE_INFINITY);
  }

  /** Connects. Fails with a HandshakeError or another Error, whose message gives the reason. */
  static async open(options: ServerConnectionOptions): Promise<ServerConnection> {
    const address = parseAddress(options.address);
    const socket = dial(address, options.id, options.tls);
    const connection = new ServerConnection(socket);
    const { tls } = options;
    if (tls !== null) {
      const end = (reason: string): void => connection.end(reason);
      socket.on("secureConnect", () => watchCertificate(socket as TLSSocket, tls, end));
    }
    await new Promise<void>((resolve, reject) => {
      connection.#stopConnectTimer = limitHandshake(socket, address, {
        milliseconds: options.connectMilliseconds,
        onLate: () => connection.end("it does not answer"),
      });
      socket.on(options.tls === null ? "connect" : "secureConnect", () =>
        connection.#sayHello(options),
      );
      socket.on("data", (piece: Buffer) => connection.#receive(piece, resolve));
      socket.on("error", (error) => connection.end(connectionFault(error)));
      // Every failure ends here, because `end` destroys the socket. After a welcome, `reject` does
      // nothing.
      socket.on("close", () => {
        connection.#stopConnectTimer();
        connection.end(`the server ended the connection${connection.#advice(options)}`);
        const reason = connection.#lost?.reason ?? "it ended";
        reject(connection.#hasFailedForGood ? new HandshakeError(reason) : new Error(reason));
      });
    });
    return connection;
  }

  get isEnded(): boolean {
    return this.#lost !== null;
  }

  /** Whether a new request should take a new connection: this one may be broken without a reset. */
  get isDoubtful(): boolean {
    return this.isEnded || this.#isSilent;
  }

  /** Sends a request. The answer is `lost` after a timeout, or if the connection ends. */
  request(kind: RequestKind, text: string, milliseconds: number): Promise<Answer> {
    if (this.#lost !== null) return Promise.resolve(this.#lost);
    const number = ++this.#lastNumber;
    const piecesBefore = this.#piecesReceived;
    return new Promise((resolve) => {
      const onTimeout = (): void => {
        if (!this.#waiting.delete(number)) return;
        const reason = `no answer within ${Math.round(milliseconds)} ms`;
        if (this.#piecesReceived === piecesBefore) this.#isSilent = true;
        resolve({ status: "lost", reason });
        this.#endIfUnused();
      };
      // An answer still counts if it arrived in time but this process was too busy to read it.
      const timer = setTimeout(() => setImmediate(onTimeout), milliseconds);
      this.#waiting.set(number, (answer) => {
        clearTimeout(timer);
        resolve(answer);
      });
      writeRequest(this.#sender.begin(), { number, kind, text });
      this.#sender.end();
    });
  }

  /** Closes the connection. Requests in flight are lost. */
  end(reason: string, code?: Lost["code"]): void {
    this.#endWith({ status: "lost", reason, ...(code && { code }) });
  }

  #endWith(answer: Answer & { readonly reason: string }): void {
    if (this.#lost !== null) return;
    this.#lost = answer.status === "lost" ? answer : { status: "lost", reason: answer.reason };
    this.#socket.destroy();
    for (const resolve of this.#waiting.values()) resolve(answer);
    this.#waiting.clear();
  }

  /** Ends the connection once no request waits on it. A slow server may still answer these. */
  retire(): void {
    this.#isRetired = true;
    this.#endIfUnused();
  }

  #endIfUnused(): void {
    if (this.#isRetired && this.#waiting.size === 0) this.end("the connection has gone silent");
  }

  /**
   * Tells a slow server from a dead one. A server gives its status at once, also while a request is
   * slow. All slow requests share one probe.
   */
  probe(milliseconds: number): Promise<Sign> {
    const now = performance.now();
    if (this.#probe === null || now > this.#probe.validUntil) {
      this.#probe = { sign: this.#askForSign(milliseconds), validUntil: now + milliseconds / 2 };
    }
    return this.#probe.sign;
  }

  async #askForSign(milliseconds: number): Promise<Sign> {
    const status = await this.request("status", "", milliseconds);
    if (status.status === "executed") {
      return JSON.parse(status.answer).role === "Leader" ? "leads" : "follows";
    }
    // A server that has too many requests of this client reads no more, but it answers those.
    return this.isDoubtful ? "silent" : "leads";
  }

  /** A likely cause, if the server closed the connection during the handshake. */
  #advice({ tls }: ServerConnectionOptions): string {
    if (this.#isOpen) return "";
    return tls === null ? ": does it require TLS?" : ": does it accept the certificate?";
  }

  #sayHello({ id, clusterId, name }: ServerConnectionOptions): void {
    writeHello(this.#sender.begin(), {
      version: PROTOCOL_VERSION,
      role: "client",
      clusterId: clusterId ?? "",
      from: name,
      to: id,
      servers: READS_GOODBYE,
    });
    this.#sender.end();
  }

  #receive(piece: Buffer, onOpen: () => void): void {
    this.#piecesReceived++;
    this.#isSilent = false;
    try {
      this.#reader.push(piece);
      while (this.#lost === null) {
        const body = this.#reader.next();
        if (body === null) return;
        if (this.#isOpen) this.#answer(body);
        else this.#open(body, onOpen);
      }
    } catch (error) {
      // An answer to the hello that cannot be read would be the same on a retry.
      this.#hasFailedForGood = !this.#isOpen;
      this.end(errorText(error));
    }
  }

  #open(body: Buffer, onOpen: () => void): void {
    const answer = readHelloAnswer(body);
    if (answer.status === "refused") {
      this.#hasFailedForGood = answer.code !== "notNow";
      this.end(`the server rejects the connection: ${answer.reason}`);
      return;
    }
    this.#isOpen = true;
    this.#reader.maxFrameBytes = MAX_RESPONSE_BYTES;
    this.#stopConnectTimer();
    onOpen();
  }

  #answer(body: Buffer): void {
    const reader = new ByteReader(body);
    const kind = reader.byte();
    if (kind === FRAME.goodbye) {
      this.#endWith({ status: "refused", reason: STOPPING, code: "stopping" });
      return;
    }
    if (kind !== FRAME.response) throw new DecodeError("it does not answer as a server");
    const { number, outcome } = readResponse(reader);
    const resolve = this.#waiting.get(number);
    this.#waiting.delete(number);
    resolve?.(outcome);
    this.#endIfUnused();
  }
}
