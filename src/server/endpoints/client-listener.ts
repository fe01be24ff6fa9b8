import type { Socket } from "node:net";
import type { ServerId } from "../../core/index.ts";
import { WITH_PIECES } from "../codec/client.ts";
import {
  ANSWERS_TOO_LONG,
  ByteReader,
  DecodeError,
  FRAME,
  FrameTooLong,
  MAX_RESPONSE_BYTES,
  READS_GOODBYE,
  type Request,
  type ResponseOutcome,
  readRequest,
  WITH_ADDRESSES,
  writeResponse,
} from "../codec/index.ts";
import { waitWhile } from "../host/before-stop.ts";
import { type Log, type QuietLog, quietLog, shorten } from "../monitoring/log.ts";
import type { Outcome, RunningServer } from "../running-server.ts";
import { FrameSender } from "../transport/frame-sender.ts";
import type { Accepted } from "../transport/listener.ts";
import type { TcpTransport } from "../transport/tcp.ts";
import { BackupParts, type BackupsInProgress } from "./backup-parts.ts";
import { ClientMemory, HOLDS_MOST, type Holder, MAX_CLIENT_BUFFER_BYTES } from "./client-memory.ts";
import { type KnowsLeader, QUIET_MILLISECONDS, redirectIfStopping } from "./drain.ts";
import { handoverOutcome } from "./leader-route.ts";
import { membersOutcome } from "./members-request.ts";

export interface ClientListenerOptions extends KnowsLeader {
  /** Clients connect to the same address as the other servers do. */
  readonly transport: TcpTransport;
  readonly server: RunningServer;
  /** The `HOST:PORT` for clients of each other server, by id. It is sent with a redirect. */
  readonly addresses: Readonly<Record<ServerId, string>>;
  readonly log: Log;
  /**
   * The most requests in flight of one TCP client. At the limit, reading from the client pauses.
   * @limit requests
   */
  readonly maxUnderWay?: number;
  /** How much a client may leave unread before no more is read from it. */
  readonly maxUnreadBytes?: number;
  /**
   * The limit of buffered answers for one TCP client. Above it, the client must retry.
   * @limit requests
   */
  readonly maxGatheredBytes?: number;
  /** The limit of the buffers of all clients together, for requests and for answers. */
  readonly maxBufferBytes?: number;
  /**
   * A TCP client that reads none of its answers for this long is dropped.
   * @limit requests
   */
  readonly slowMilliseconds?: number;
}

const DEFAULT_BOUNDS = {
  maxUnderWay: 1024,
  maxUnreadBytes: 1024 * 1024,
  maxGatheredBytes: 64 * 1024 * 1024,
  maxBufferBytes: MAX_CLIENT_BUFFER_BYTES,
  slowMilliseconds: 10_000,
} as const;

/** The buffers of a connection are counted again when their size has changed by this much. */
const NOTED_BYTES = 8 * 1024;

/** Room for the fields of a response beside its answer. */
const ENVELOPE_BYTES = 64;

/** Counters for the metrics. */
export interface ClientListenerCounters {
  readonly connections: number;
  readonly requests: number;
}

/**
 * Serves clients over TCP. A client may send many requests at a time, and gets each answer as soon
 * as its outcome is known. A server that is not the leader redirects the client.
 */
export class ClientListener {
  readonly #options: Required<ClientListenerOptions>;
  readonly #log: QuietLog;
  readonly #connections = new Set<ClientConnection>();
  readonly #memory: ClientMemory;
  readonly #backups: BackupsInProgress = { count: 0 };
  readonly #timer: NodeJS.Timeout;
  #requests = 0;

  /** Begins to accept the transport's clients. */
  constructor(options: ClientListenerOptions) {
    this.#options = { ...DEFAULT_BOUNDS, otherLeader: () => null, ...options };
    this.#log = quietLog(options.log);
    this.#memory = new ClientMemory(this.#options.maxBufferBytes);
    this.#timer = setInterval(() => this.#sweep(), 1000).unref();
    options.transport.acceptClients((accepted) => this.#accept(accepted));
  }

  counters(): ClientListenerCounters {
    return { connections: this.#connections.size, requests: this.#requests };
  }

  /**
   * For a server that has stopped, and gets no new clients: waits until its clients have left.
   *
   * @param end the latest time of `performance.now()`
   */
  async drain(end: number): Promise<void> {
    await waitWhile(() => {
      for (const connection of this.#connections) connection.dismiss();
      return this.#connections.size > 0;
    }, end);
  }

  /** Closes all connections. Clients do not learn the outcomes of their requests in flight. */
  close(): void {
    clearInterval(this.#timer);
    this.#options.transport.acceptClients(({ socket }) => socket.destroy());
    for (const connection of this.#connections) connection.end(null);
  }

  #accept(accepted: Accepted): void {
    const connection = new ClientConnection({
      ...this.#options,
      accepted,
      memory: this.#memory,
      backups: this.#backups,
      onRequest: () => {
        this.#requests++;
      },
      onEnd: (reason) => {
        this.#connections.delete(connection);
        if (reason === null) return;
        const remote = accepted.socket.remoteAddress ?? "";
        const from = shorten(accepted.hello.from);
        this.#log("warn", `a client was dropped: ${reason}`, remote, { remote, from });
      },
    });
    this.#connections.add(connection);
    connection.start();
  }

  #sweep(): void {
    const sweeps = Math.ceil(this.#options.slowMilliseconds / 1000);
    for (const connection of this.#connections) connection.sweep(sweeps);
  }
}

interface ConnectionOptions extends Required<ClientListenerOptions> {
  readonly accepted: Accepted;
  readonly memory: ClientMemory;
  readonly backups: BackupsInProgress;
  onRequest(): void;
  /** `reason` is set if the client is at fault. */
  onEnd(reason: string | null): void;
}

class ClientConnection implements Holder {
  readonly #options: ConnectionOptions;
  readonly #socket: Socket;
  readonly #sender: FrameSender;
  readonly #backup: BackupParts;
  /** The size of its buffers, as last reported to `ClientMemory`. */
  #heldBytes = 0;
  #inFlight = 0;
  #isEnded = false;
  #hasSaidGoodbye = false;
  /** Since when a stopped server has seen no request on it; null if it has not looked since one. */
  #quietSince: number | null = null;
  /** The number of sweeps in a row in which answers waited and the client read none. */
  #sweepsWithoutReading = 0;
  #writesDoneBefore = 0;

  constructor(options: ConnectionOptions) {
    this.#options = options;
    this.#backup = new BackupParts(options.server, options.backups);
    this.#socket = options.accepted.socket;
    this.#sender = new FrameSender(this.#socket, options.maxUnreadBytes);
    this.#sender.onWritten = () => this.#resume();
  }

  /** Starts reading, first the bytes that arrived together with the handshake. */
  start(): void {
    this.#socket.on("data", (piece: Buffer) => {
      // The socket is still read: closing it with unread bytes would reset it, and lose the goodbye.
      if (this.#hasSaidGoodbye) return;
      this.#options.accepted.reader.push(piece);
      this.#readRequests();
      this.#noteMemory();
    });
    this.#socket.on("close", () => this.end(null));
    this.#readRequests();
  }

  /** Called once a second. Drops a client that has read nothing for `maxSweeps` calls. */
  sweep(maxSweeps: number): void {
    this.#backup.sweep();
    const { writesDone, isIdle } = this.#sender;
    const isStalled = !isIdle && writesDone === this.#writesDoneBefore;
    this.#writesDoneBefore = writesDone;
    this.#sweepsWithoutReading = isStalled ? this.#sweepsWithoutReading + 1 : 0;
    if (this.#sweepsWithoutReading >= maxSweeps) this.end("it does not read its answers");
    else this.#resume();
  }

  /**
   * Called again and again after the stop. A client that reads no goodbye cannot know whether its
   * last request was taken. So it gets redirects until it is quiet.
   */
  dismiss(): void {
    if (this.#inFlight > 0 || this.#hasSaidGoodbye) return;
    if (this.#options.accepted.hello.servers === READS_GOODBYE) {
      this.#hasSaidGoodbye = true;
      this.#sender.begin().byte(FRAME.goodbye);
      this.#sender.end();
      return;
    }
    this.#quietSince ??= performance.now();
    const isQuiet = performance.now() - this.#quietSince >= QUIET_MILLISECONDS;
    if (isQuiet && this.#sender.isIdle) this.end(null);
  }

  end(reason: string | null): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    this.#socket.destroy();
    // Its requests may wait much longer, and they keep this object.
    this.#options.accepted.reader.release();
    this.#sender.release();
    this.#options.memory.note(this, 0);
    this.#backup.close();
    this.#options.onEnd(reason);
  }

  shrink(): void {
    const { reader } = this.#options.accepted;
    if (reader.isEmpty) reader.release();
    if (this.#sender.isIdle) this.#sender.release();
    this.#noteMemory();
  }

  drop(): void {
    this.end(HOLDS_MOST);
  }

  #noteMemory(): void {
    const bytes = this.#options.accepted.reader.heldBytes + this.#sender.heldBytes;
    // Small changes come with each request, and are not worth the time.
    if (Math.abs(bytes - this.#heldBytes) < NOTED_BYTES || this.#isEnded) return;
    this.#heldBytes = bytes;
    this.#options.memory.note(this, bytes);
  }

  get #isBusy(): boolean {
    return this.#inFlight >= this.#options.maxUnderWay || this.#sender.isFull;
  }

  #readRequests(): void {
    while (!this.#isEnded && !this.#hasSaidGoodbye) {
      if (this.#isBusy) {
        this.#socket.pause();
        return;
      }
      const request = this.#nextRequest();
      if (request === null) return;
      if (request === "tooLong") continue;
      this.#handle(request);
    }
  }

  /** Resumes reading if it was paused and there is room again. */
  #resume(): void {
    if (this.#isEnded || this.#isBusy || !this.#socket.isPaused()) return;
    this.#socket.resume();
    this.#readRequests();
  }

  /**
   * `tooLong` for a request that was rejected already: others may follow it. Null if no request is
   * complete, or if an invalid frame has ended the connection.
   */
  #nextRequest(): Request | "tooLong" | null {
    try {
      const body = this.#options.accepted.reader.next();
      return body === null ? null : readRequest(requestReader(body));
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
      if (error instanceof FrameTooLong && this.#rejectTooLong(error)) return "tooLong";
      this.end(error.message);
      return null;
    }
  }

  /** Returns false if the frame was not a request. */
  #rejectTooLong({ beginning, message: reason }: FrameTooLong): boolean {
    try {
      this.#respond(requestReader(beginning).integer(), { status: "refused", reason });
      return true;
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
      return false;
    }
  }

  #handle({ number, kind, text }: Request): void {
    const { server, onRequest } = this.#options;
    onRequest();
    this.#quietSince = null;
    switch (kind) {
      case "status": {
        const addresses = text === WITH_ADDRESSES ? addressesOf(server) : undefined;
        const cursorPieces = text === WITH_PIECES ? server.cursorPieces : undefined;
        const answer = JSON.stringify({ ...server.status(), addresses, cursorPieces });
        this.#respond(number, { status: "executed", index: 0, answer });
        return;
      }
      case "members":
        this.#respondLater(number, membersOutcome(server, text));
        return;
      case "backup":
        this.#respondLater(number, this.#backup.answer(text));
        return;
      case "handover":
        this.#respondLater(number, handoverOutcome(server, text));
        return;
      case "propose":
      case "read":
        this.#inFlight++;
        server[kind](text, (outcome) => {
          this.#inFlight--;
          const response = this.#withAddress(redirectIfStopping(outcome, this.#options));
          this.#respond(number, this.#bounded(kind, response));
          this.#resume();
        });
    }
  }

  #respondLater(number: number, answer: Promise<Outcome>): void {
    this.#inFlight++;
    answer.then((outcome) => {
      this.#inFlight--;
      this.#respond(number, this.#withAddress(outcome));
      this.#resume();
    });
  }

  #withAddress(outcome: Outcome): ResponseOutcome {
    if (outcome.status !== "notLeader") return outcome;
    const { leader } = outcome;
    const addresses = { ...this.#options.addresses, ...addressesOf(this.#options.server) };
    const isKnown = leader !== null && Object.hasOwn(addresses, leader);
    return { ...outcome, address: isKnown ? (addresses[leader] ?? null) : null };
  }

  /** Limits the size of answers: many short requests at once can have very long answers. */
  #bounded(kind: "propose" | "read", outcome: ResponseOutcome): ResponseOutcome {
    if (outcome.status !== "executed") return outcome;
    // The command was executed, so its client must not get `refused`, which promises the opposite.
    const status = kind === "read" ? "refused" : "unknown";
    if (isTooLong(outcome.answer)) return { status, reason: ANSWERS_TOO_LONG[kind] };
    const isTooMuch = this.#sender.bufferedBytes > this.#options.maxGatheredBytes;
    return isTooMuch ? { status, reason: "too many answers wait to be read: try again" } : outcome;
  }

  #respond(number: number, outcome: ResponseOutcome): void {
    if (this.#isEnded) return;
    writeResponse(this.#sender.begin(), { number, outcome });
    this.#sender.end();
    this.#noteMemory();
  }
}

/** Whether the answer exceeds the client's frame limit, so that the client would disconnect. */
function isTooLong(answer: string): boolean {
  const max = MAX_RESPONSE_BYTES - ENVELOPE_BYTES;
  // A character has at most three bytes, so a short answer need not be measured.
  return 3 * answer.length > max && Buffer.byteLength(answer) > max;
}

/** The addresses of the members, from the server's configuration. */
function addressesOf(server: RunningServer): Readonly<Record<ServerId, string>> {
  const { members = [] } = server.members?.() ?? {};
  return Object.fromEntries(
    members.flatMap(({ id, address }) => (address === null ? [] : [[id, address]])),
  );
}

/** Checks that the frame is a request, and returns a reader for the rest of it. */
function requestReader(body: Buffer): ByteReader {
  const reader = new ByteReader(body);
  const kind = reader.byte();
  if (kind === FRAME.request) return reader;
  throw new DecodeError(`a frame of kind ${kind} is not allowed between client and server`);
}
