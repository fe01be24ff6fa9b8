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
  NO_CLIENTS_YET,
  PROTOCOL_VERSION,
  READS_GOODBYE,
  type RequestKind,
  type ResponseOutcome,
  readHelloAnswer,
  readResponse,
  STOPPING,
  TOO_MANY_CLIENTS,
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
  /** The time limit of the probe that follows a timeout. By default that for connecting. */
  readonly probeMilliseconds?: number;
}

/** The peer is not the intended server, so a retry would not help. */
export class HandshakeError extends Error {
  constructor(reason: string) {
    super(reason);
    this.name = "HandshakeError";
  }
}

/** The server's response, or `lost` if the connection ended or the request timed out. */
export type Answer = ResponseOutcome | { readonly status: "lost"; readonly reason: string };

/** A connection to one server, with any number of requests in flight. */
export class ServerConnection {
  readonly #socket: Socket;
  readonly #sender: FrameSender;
  readonly #reader = new FrameReader(MAX_HANDSHAKE_BYTES);
  readonly #waiting = new Map<number, (answer: Answer) => void>();
  readonly #probeMilliseconds: number;
  #lastNumber = 0;
  /** Counts the arrivals of bytes. If it has not changed, the server has been silent. */
  #piecesReceived = 0;
  /** The latest time at which a request times out. */
  #lastDeadline = 0;
  #isProbing = false;
  /** The server has welcomed this client. It stays true after the end. */
  #isOpen = false;
  /**
   * A retry would fail in the same way, so `open` fails with a HandshakeError.
   */
  #hasFailedForGood = false;
  /** Null until the connection has ended. */
  #endReason: string | null = null;
  #stopConnectTimer: () => void = () => {};

  private constructor(socket: Socket, probeMilliseconds: number) {
    this.#probeMilliseconds = probeMilliseconds;
    this.#socket = socket;
    this.#sender = new FrameSender(socket, Number.POSITIVE_INFINITY);
  }

  /** Connects. Fails with a HandshakeError or another Error, whose message gives the reason. */
  static async open(options: ServerConnectionOptions): Promise<ServerConnection> {
    const address = parseAddress(options.address);
    const socket = dial(address, options.id, options.tls);
    const { probeMilliseconds = options.connectMilliseconds } = options;
    const connection = new ServerConnection(socket, probeMilliseconds);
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
      socket.on("data", (piece) => connection.#receive(piece, resolve));
      socket.on("error", (error) => connection.end(connectionFault(error)));
      // Every failure ends here, because `end` destroys the socket. After a welcome, `reject` does
      // nothing.
      socket.on("close", () => {
        connection.#stopConnectTimer();
        connection.end(`the server ended the connection${connection.#advice(options)}`);
        const reason = connection.#endReason ?? "it ended";
        reject(connection.#hasFailedForGood ? new HandshakeError(reason) : new Error(reason));
      });
    });
    return connection;
  }

  get isEnded(): boolean {
    return this.#endReason !== null;
  }

  /** Sends a request. The answer is `lost` after a timeout, or if the connection ends. */
  request(kind: RequestKind, text: string, milliseconds: number): Promise<Answer> {
    if (this.#endReason !== null) {
      return Promise.resolve({ status: "lost", reason: this.#endReason });
    }
    const number = ++this.#lastNumber;
    const piecesBefore = this.#piecesReceived;
    this.#lastDeadline = Math.max(this.#lastDeadline, performance.now() + milliseconds);
    return new Promise((resolve) => {
      const onTimeout = (): void => {
        if (!this.#waiting.delete(number)) return;
        const reason = `no answer within ${Math.round(milliseconds)} ms`;
        resolve({ status: "lost", reason });
        if (this.#piecesReceived === piecesBefore) this.#probe();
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
  end(reason: string): void {
    this.#endWith({ status: "lost", reason });
  }

  #endWith(answer: Answer & { readonly reason: string }): void {
    if (this.#endReason !== null) return;
    this.#endReason = answer.reason;
    this.#socket.destroy();
    for (const resolve of this.#waiting.values()) resolve(answer);
    this.#waiting.clear();
  }

  /**
   * Ends the connection if it is silent. A server gives its status at once, also while a request is
   * slow, so any byte shows that the connection works.
   */
  #probe(): void {
    if (this.#isProbing) return;
    this.#isProbing = true;
    const piecesBefore = this.#piecesReceived;
    // Requests in flight keep their whole time limits.
    const limit = Math.max(this.#probeMilliseconds, this.#lastDeadline - performance.now());
    this.request("status", "", limit).then(() => {
      this.#isProbing = false;
      if (this.#piecesReceived === piecesBefore) this.end("the connection has gone silent");
    });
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
    try {
      this.#reader.push(piece);
      while (this.#endReason === null) {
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
      this.#hasFailedForGood = ![NO_CLIENTS_YET, TOO_MANY_CLIENTS].includes(answer.reason);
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
      this.#endWith({ status: "refused", reason: STOPPING });
      return;
    }
    if (kind !== FRAME.response) throw new DecodeError("it does not answer as a server");
    const { number, outcome } = readResponse(reader);
    const resolve = this.#waiting.get(number);
    this.#waiting.delete(number);
    resolve?.(outcome);
  }
}

/** The request was not sent: the server is unreachable, or is not the intended one. */
export interface NoConnection {
  readonly status: "unreachable" | "misdirected";
  readonly reason: string;
}

/** Any answer other than `executed`. */
export type Fault = Exclude<Answer, { readonly status: "executed" }> | NoConnection;

/** The order of faults in a message: the most informative comes first. */
const RANKS: Readonly<Record<Fault["status"], number>> = {
  misdirected: 0,
  refused: 1,
  notLeader: 2,
  unknown: 3,
  lost: 3,
  unreachable: 4,
};

/** The latest fault of each server, for the error message of a failed request. */
export class Faults {
  readonly #byServer = new Map<string, { readonly fault: Fault; readonly text: string }>();

  /** Records a fault and returns its description. `name` is the server's name in that text. */
  note(server: string, name: string, fault: Fault): string {
    const text = `${name}${textOf(fault)}`;
    this.#byServer.set(server, { fault, text });
    return text;
  }

  /** Whether none of the servers is the intended one, so that a retry would not help. */
  areAllMisdirected(servers: readonly string[]): boolean {
    return servers.every((server) => this.#byServer.get(server)?.fault.status === "misdirected");
  }

  /** Describes all faults, the most informative first. */
  toString(): string {
    const found = [...this.#byServer.values()];
    found.sort((a, b) => RANKS[a.fault.status] - RANKS[b.fault.status]);
    return found.map(({ text }) => text).join("; ");
  }
}

function textOf(fault: Fault): string {
  switch (fault.status) {
    case "notLeader":
      return " does not lead";
    case "refused":
      return ` rejects it: ${fault.reason}`;
    default:
      return `: ${fault.reason}`;
  }
}
