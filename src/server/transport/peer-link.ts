import type { Socket } from "node:net";
import type { TLSSocket } from "node:tls";
import type { InstallSnapshotRequest, Message, ServerId } from "../../core/index.ts";
import { errorText } from "../../support/unknown.ts";
import {
  FRAME,
  FrameReader,
  longSnapshot,
  MAX_HANDSHAKE_BYTES,
  PROTOCOL_VERSION,
  readHelloAnswer,
  type SnapshotText,
  textOf,
  writeHello,
  writeMessage,
} from "../codec/index.ts";
import { type QuietLog, shorten } from "../monitoring/log.ts";
import { Pace } from "../pace.ts";
import type { TlsOptions } from "../settings/options.ts";
import type { Address } from "./address.ts";
import type { Admission } from "./admission.ts";
import { watchCertificate } from "./certificate-watch.ts";
import { OutgoingFragments, SnapshotPacing } from "./fragments.ts";
import { FrameSender } from "./frame-sender.ts";
import { limitHandshake } from "./handshake-limit.ts";
import { readPong, TooOldError } from "./pong.ts";
import { writePreVote } from "./pre-vote-frames.ts";
import { ReadAhead } from "./read-ahead.ts";
import { connectionFault, dial } from "./tls.ts";
import type { PeerReport, PeerState, PreVoteMessage, TransportLimits } from "./transport.ts";

export interface PeerLinkOptions {
  readonly id: ServerId;
  readonly clusterId: string;
  readonly peer: ServerId;
  /** The peer's addresses. After a failure the next one is tried. */
  readonly addresses: readonly Address[];
  /** The value for `Hello.servers`. */
  servers(): string;
  readonly tls: TlsOptions | null;
  readonly limits: TransportLimits;
  readonly log: QuietLog;
  readonly admission: Admission | undefined;
}

/** A server that is not a member waits this many times longer before it dials again. */
const NON_MEMBER_BACKOFF_FACTOR = 10;

interface Connection {
  readonly socket: Socket;
  readonly sender: FrameSender;
  readonly fragments: OutgoingFragments;
  readonly pacing: SnapshotPacing;
  readonly reader: FrameReader;
  stopTimer(): void;
  /** `Hello.servers`, as it was sent. */
  servers: string;
  /** The peer has answered the hello. */
  isWelcome: boolean;
  /** The peer also has the same history, so messages may go. */
  isOpen: boolean;
  /** When the peer last gave a sign of life. */
  heardAt: number;
}

/**
 * The outgoing connection to one peer. After a failure it is dialled again, with exponential
 * backoff and jitter. Messages go only to the peer, which sends back only short control frames.
 * Messages are dropped while there is no connection or the queue is full.
 */
export class PeerLink implements PeerState {
  sent = 0;
  dropped = 0;
  /** Whether the last connection has ended because the peer's release is too old. */
  isTooOld = false;
  /** Whether the peer has rejected this server because it is not a member. */
  isShutOut = false;
  /** Whether the last server that answered had another history. */
  hasOtherHistory = false;
  whyUnfitToLead: string | null = null;
  isBacklogFull = false;
  wrappers: readonly string[] | null = null;
  report: PeerReport | null = null;
  readonly #options: PeerLinkOptions;
  #connection: Connection | null = null;
  /** The failures in a row. They decide the delay, and which address is dialled next. */
  #failures = 0;
  #redial: NodeJS.Timeout | null = null;
  #isClosed = false;

  constructor(options: PeerLinkOptions) {
    this.#options = options;
    this.#dial();
  }

  get isConnected(): boolean {
    return this.#connection?.isOpen === true;
  }

  get getsSnapshot(): boolean {
    return this.#connection?.pacing.isInFlight === true;
  }

  send(message: Message): void {
    const { maxFrameBytes } = this.#options.limits;
    if (message.type === "InstallSnapshotRequest" && message.data.length > maxFrameBytes) {
      this.sendSnapshot(message, textOf(message.data));
      return;
    }
    const connection = this.#connection;
    const hasRoom = connection?.isOpen === true && !connection.sender.isFull;
    if (hasRoom && this.#write(connection, message)) this.sent++;
    else this.dropped++;
  }

  /** Sends a snapshot, unless one is on its way or has just arrived. */
  sendSnapshot(message: InstallSnapshotRequest, text: SnapshotText): void {
    const connection = this.#connection;
    const isSent = connection?.isOpen === true && this.#writeSnapshot(connection, message, text);
    if (isSent) this.sent++;
    else this.dropped++;
  }

  /** Returns false if there is no room for the message, or a copy is already queued. */
  #write({ sender, fragments }: Connection, message: Message): boolean {
    const { maxFrameBytes } = this.#options.limits;
    // A leader resends unacknowledged entries. One queued copy of a long message is enough.
    const name = fragments.isBusy ? nameOf(message) : "";
    if (name !== "" && fragments.has(name)) return false;
    const writer = sender.begin();
    writer.byte(FRAME.message);
    writeMessage(writer, message);
    if (sender.bodyLength <= maxFrameBytes) {
      sender.end();
      return true;
    }
    const body = sender.cancelFrame();
    const isQueued = fragments.add({ length: body.length, next: () => body }, nameOf(message));
    sender.schedule();
    return isQueued;
  }

  /**
   * Begins to send a snapshot in fragments. Returns false if it is dropped: another one is under
   * way or has just arrived, or another long message is under way.
   */
  #writeSnapshot(
    connection: Connection,
    message: InstallSnapshotRequest,
    text: SnapshotText,
  ): boolean {
    const { sender, fragments, pacing } = connection;
    const now = performance.now();
    const { lastIncludedIndex } = message;
    if (fragments.isBusy || pacing.hasJustArrived(lastIncludedIndex, now)) return false;
    pacing.begin(lastIncludedIndex, now);
    const reading = new ReadAhead({
      ...longSnapshot(message, text),
      pace: new Pace(),
      onReady: () => sender.schedule(),
      onFailure: (error) => {
        const reason = errorText(error);
        this.#end(connection, `the snapshot cannot be read: ${reason}`);
      },
    });
    // The limit is for messages in memory. A snapshot is read piece by piece.
    return fragments.add(reading, "", Number.POSITIVE_INFINITY);
  }

  /** Called when the peer has been heard. A pending redial happens at once. */
  wake(): void {
    if (this.#redial === null) return;
    clearTimeout(this.#redial);
    this.#redial = null;
    this.#failures = 0;
    this.#dial();
  }

  /** The addresses at which it dials. */
  get addresses(): readonly Address[] {
    return this.#options.addresses;
  }

  /** Called about once a second. Sends a ping, or closes the connection if the peer is silent. */
  sweep(now: number): void {
    const connection = this.#connection;
    if (connection === null || !connection.isOpen) return;
    if (now - connection.heardAt > this.#options.limits.silenceMilliseconds) {
      this.#end(connection, "it gives no sign of life");
      return;
    }
    if (!connection.sender.isFull) this.introduce();
  }

  /** Dials again if this server would now announce another address. Only a hello can do that. */
  renewHello(): void {
    const connection = this.#connection;
    if (connection?.isOpen !== true || connection.servers === this.#options.servers()) return;
    this.#end(connection, "this server connects again, to announce its address");
  }

  sendPreVote(message: PreVoteMessage): void {
    const connection = this.#connection;
    if (connection?.isOpen !== true || connection.sender.isFull) return;
    writePreVote(connection.sender, message);
  }

  /** Sends a ping with this server's history. It is never dropped: later messages rely on it. */
  introduce(): void {
    if (this.#connection?.isWelcome !== true) return;
    const { sender } = this.#connection;
    const { admission } = this.#options;
    const writer = sender.begin();
    writer.byte(FRAME.ping);
    if (admission !== undefined) writer.text(JSON.stringify(admission.introduction()));
    sender.end();
  }

  close(): void {
    this.#isClosed = true;
    if (this.#redial !== null) clearTimeout(this.#redial);
    this.#redial = null;
    if (this.#connection !== null) this.#end(this.#connection, "closed");
  }

  #dial(): void {
    const { addresses, tls, peer, limits, log } = this.#options;
    const address = addresses[this.#failures % addresses.length] as Address;
    const socket = dial(address, peer, tls);
    const fragments = new OutgoingFragments(limits.maxMessageBytes);
    const connection: Connection = {
      socket,
      fragments,
      pacing: new SnapshotPacing(),
      sender: new FrameSender(socket, limits.maxQueueBytes, fragments),
      reader: new FrameReader(MAX_HANDSHAKE_BYTES),
      stopTimer: limitHandshake(socket, address, {
        milliseconds: limits.handshakeMilliseconds,
        onLate: () => this.#end(connection, "the handshake took too long"),
        onSlowLookUp: () =>
          log("warn", `the look-up of ${address.host} is slow: check the name servers`, peer),
      }),
      servers: "",
      isWelcome: false,
      isOpen: false,
      heardAt: 0,
    };
    this.#connection = connection;
    if (tls !== null) {
      const end = (reason: string): void => this.#end(connection, reason);
      socket.on("secureConnect", () => watchCertificate(socket as TLSSocket, tls, end));
    }
    socket.on(tls === null ? "connect" : "secureConnect", () => this.#sayHello(connection));
    socket.on("data", (piece: Buffer) => this.#receive(connection, piece));
    socket.on("error", (error) => this.#end(connection, connectionFault(error)));
    socket.on("close", () => {
      // Only the side that rejects a certificate knows the reason, so add advice here.
      const isInDoubt = tls !== null && !connection.isWelcome;
      const advice = isInDoubt ? ": does it accept this server's certificate?" : "";
      this.#end(connection, `the other side ended it${advice}`);
    });
  }

  #sayHello(connection: Connection): void {
    const { id, clusterId, peer, servers } = this.#options;
    const { sender } = connection;
    connection.servers = servers();
    writeHello(sender.begin(), {
      version: PROTOCOL_VERSION,
      role: "server",
      clusterId,
      from: id,
      to: peer,
      servers: connection.servers,
    });
    sender.end();
  }

  #receive(connection: Connection, piece: Buffer): void {
    try {
      connection.reader.push(piece);
      for (;;) {
        // The previous frame may have ended this connection.
        const body = this.#connection === connection ? connection.reader.next() : null;
        if (body === null) return;
        if (connection.isWelcome) this.#handleFrame(connection, body);
        else this.#handleHelloAnswer(connection, body);
      }
    } catch (error) {
      this.#end(connection, errorText(error), { isTooOld: error instanceof TooOldError });
    }
  }

  #handleHelloAnswer(connection: Connection, body: Buffer): void {
    const { peer, clusterId, admission, limits } = this.#options;
    const answer = readHelloAnswer(body);
    this.isShutOut = answer.status === "refused" && answer.code === "notAMember";
    if (answer.status === "refused") {
      this.#end(connection, `it rejects the connection: ${shorten(answer.reason)}`, {
        kind: "it rejects",
      });
      return;
    }
    if (answer.id !== peer || answer.clusterId !== clusterId) {
      const [other, cluster] = [shorten(answer.id), shorten(answer.clusterId)];
      this.#end(connection, `server ${other} of cluster ${cluster} answers there`, {
        kind: "another server",
      });
      return;
    }
    connection.isWelcome = true;
    // Until now the other side could send only frames of the size of a handshake.
    connection.reader.maxFrameBytes = Math.max(MAX_HANDSHAKE_BYTES, limits.maxFrameBytes);
    this.introduce();
    // With an admission, the link opens only after the two servers have accepted each other's
    // history.
    if (admission === undefined) this.#open(connection);
  }

  #open(connection: Connection): void {
    const { peer, log } = this.#options;
    connection.stopTimer();
    connection.isOpen = true;
    this.isTooOld = false;
    connection.heardAt = performance.now();
    this.#failures = 0;
    log("info", `connected to ${peer}`, peer);
  }

  /** Reads the peer's answer to a ping. The link opens only if each server admits the other. */
  #handlePong(connection: Connection, body: Buffer): void {
    const { admission, peer } = this.#options;
    if (admission === undefined) return;
    const { introduction, isAdmitted, ...state } = readPong(body, peer);
    this.whyUnfitToLead = state.whyUnfitToLead && shorten(state.whyUnfitToLead);
    this.isBacklogFull = state.isBacklogFull;
    this.wrappers = state.wrappers;
    this.report = state.report;
    const admits = admission.admits(introduction);
    if (admits && !isAdmitted) admission.noteRejection(peer);
    this.hasOtherHistory = !admits || !isAdmitted;
    if (this.hasOtherHistory)
      this.#end(connection, "the two servers have different cluster identities");
    else if (!connection.isOpen) this.#open(connection);
  }

  #handleFrame(connection: Connection, body: Buffer): void {
    connection.heardAt = performance.now();
    if (body[0] === FRAME.pong) this.#handlePong(connection, body);
    if (body[0] !== FRAME.fragmentTaken) return;
    connection.fragments.acknowledge();
    if (!connection.fragments.isBusy) connection.pacing.arrived(connection.heardAt);
    connection.sender.schedule();
  }

  /** @param kind the reason without text from the peer, for the rate limit of the log */
  #end(connection: Connection, reason: string, { kind = reason, isTooOld = false } = {}): void {
    if (this.#connection !== connection) return;
    this.#connection = null;
    connection.stopTimer();
    connection.fragments.close();
    connection.socket.destroy();
    if (this.#isClosed) return;
    const { peer, log } = this.#options;
    this.isTooOld = isTooOld;
    log(
      this.isTooOld ? "error" : "warn",
      `no connection to ${peer}: ${reason}`,
      peer,
      {},
      `no connection: ${kind}`,
    );
    this.#redial = setTimeout(() => {
      this.#redial = null;
      this.#dial();
    }, this.#nextDelay());
  }

  /** Exponential backoff with jitter, so that servers do not dial at the same moment. */
  #nextDelay(): number {
    const [first, longest] = this.#options.limits.redialMilliseconds;
    const max = this.isShutOut ? NON_MEMBER_BACKOFF_FACTOR * longest : longest;
    const delay = Math.min(max, first * 2 ** this.#failures++);
    return delay * (0.5 + Math.random() / 2);
  }
}

/** A name that is equal for requests with the same entries; empty for other messages. */
function nameOf(message: Message): string {
  if (message.type !== "AppendEntriesRequest" || message.entries.length === 0) return "";
  return `${message.term} ${message.prevLogIndex} ${message.entries.length}`;
}
