import type { Socket } from "node:net";
import { performance } from "node:perf_hooks";
import type { Message, ServerId } from "../../core/index.ts";
import { errorText } from "../../support/unknown.ts";
import {
  announcedIn,
  ByteReader,
  DecodeError,
  FRAME,
  isSnapshot,
  readMessage,
} from "../codec/index.ts";
import type { Introduction } from "../history/history.ts";
import { type Admission, readIntroduction } from "./admission.ts";
import { type ArrivedFragment, IncomingFragments } from "./fragments.ts";
import { FrameSender } from "./frame-sender.ts";
import type { Accepted } from "./listener.ts";
import { type Pong, TooOldError, writePong } from "./pong.ts";
import { readPreVote } from "./pre-vote-frames.ts";
import { type ReceiveSnapshot, receiveInMemory, SnapshotArrival } from "./snapshot-arrival.ts";
import type { PreVoteMessage, TransportLimits } from "./transport.ts";

/** What a pong says about its sender, beside its cluster identity. */
export type OwnState = Omit<Pong, "introduction" | "isAdmitted">;

export interface IncomingPeerOptions {
  readonly accepted: Accepted;
  readonly id: ServerId;
  readonly limits: TransportLimits;
  /** If absent, the text of a snapshot is delivered as the `data` of its message. */
  readonly receiveSnapshot: ReceiveSnapshot | undefined;
  readonly admission: Admission | undefined;
  /** The peer has the same history. Called once, before its first message. */
  onAdmitted(): void;
  onMessage(message: Message): void;
  onPreVote(message: PreVoteMessage): void;
  readonly describeSelf: (() => OwnState) | undefined;
  /** The connection has ended. `reason` is set if the peer is at fault. */
  onEnd(reason: string | null): void;
}

/** The limit of buffered responses for a peer that does not read them. */
const MAX_ANSWER_BYTES = 64 * 1024;

/** The connection that a peer has dialled: its messages come here. */
export class IncomingPeer {
  readonly #options: IncomingPeerOptions;
  readonly #socket: Socket;
  readonly #sender: FrameSender;
  readonly #fragments = new IncomingFragments();
  /** The fragments of a long message other than a snapshot. */
  #parts: Buffer[] = [];
  /** The latest incoming snapshot; null if another long message has begun since. */
  #snapshot: SnapshotArrival | null = null;
  /** Resolves when all received fragments of a snapshot are stored. */
  #storing: Promise<void> = Promise.resolve();
  #heardAt = performance.now();
  #isEnded = false;
  /**
   * Whether the peer has this server's history; `unknown` until its first frame. Rejection is final
   * for this connection.
   */
  #standing: "unknown" | "admitted" | "rejected" = "unknown";
  /** From the peer's last ping. Null before the first. */
  #introduction: Introduction | null = null;

  constructor(options: IncomingPeerOptions) {
    this.#options = options;
    const { socket } = options.accepted;
    this.#socket = socket;
    this.#sender = new FrameSender(socket, MAX_ANSWER_BYTES);
  }

  /** Starts reading, first the bytes that arrived together with the handshake. */
  start(): void {
    this.#socket.on("data", (piece: Buffer) => {
      this.#options.accepted.reader.push(piece);
      this.#readFrames();
    });
    this.#socket.on("close", () => this.end(null));
    if (this.#options.admission === undefined) this.#checkAdmission();
    this.#readFrames();
  }

  /**
   * The address that the peer has announced. Null if its hello has the digest of the founders
   * instead; empty if the peer does not know its address.
   */
  get announced(): string | null {
    return announcedIn(this.#options.accepted.hello);
  }

  /** This server's history has changed: the peer may no longer belong to it. */
  recheckAdmission(): void {
    if (!this.#checkAdmission()) this.end(null);
  }

  /** Decides whether the peer is admitted. A rejected peer learns that, and disconnects itself. */
  #checkAdmission(): boolean {
    if (this.#standing === "rejected") return false;
    const { admission, onAdmitted } = this.#options;
    const introduction = this.#introduction;
    const isAdmitted =
      admission === undefined || (introduction !== null && admission.admits(introduction));
    const isFirst = this.#standing === "unknown";
    this.#standing = isAdmitted ? "admitted" : "rejected";
    if (isAdmitted && isFirst) onAdmitted();
    return isAdmitted;
  }

  #handlePing(reader: ByteReader): void {
    const { admission, accepted } = this.#options;
    if (admission !== undefined) {
      if (reader.remaining === 0) throw new TooOldError();
      this.#introduction = readIntroduction(reader, accepted.hello.from);
    }
    this.#sendPong(this.#checkAdmission());
  }

  /** Sends a pong without a ping. */
  tellFitness(): void {
    if (this.#isEnded || this.#introduction === null || this.#sender.isFull) return;
    this.#sendPong(this.#standing === "admitted");
  }

  #sendPong(isAdmitted: boolean): void {
    const { admission, describeSelf } = this.#options;
    const writer = this.#beginAnswer();
    writer.byte(FRAME.pong);
    if (admission !== undefined && describeSelf !== undefined) {
      writePong(writer, { introduction: admission.introduction(), isAdmitted, ...describeSelf() });
    }
    this.#sender.end();
  }

  /** Called about once a second. Closes the connection if the peer has been silent for too long. */
  sweep(now: number): void {
    const { silenceMilliseconds } = this.#options.limits;
    if (now - this.#heardAt > 2 * silenceMilliseconds) this.end("it gives no sign of life");
  }

  end(reason: string | null): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    this.#socket.destroy();
    this.#storing = this.#storing.then(() => this.#snapshot?.abandon());
    this.#options.onEnd(reason);
  }

  /** Closes the connection, and waits for the last write of a snapshot. */
  async close(): Promise<void> {
    this.end(null);
    await this.#storing;
  }

  #readFrames(): void {
    this.#heardAt = performance.now();
    while (!this.#isEnded) {
      const message = this.#nextMessage();
      if (message === null) return;
      this.#options.onMessage(message);
    }
  }

  /** The next complete message; null if there is none. */
  #nextMessage(): Message | null {
    try {
      for (;;) {
        const body = this.#options.accepted.reader.next();
        if (body === null) return null;
        const message = this.#messageOf(body);
        // A frame such as a ping or an early fragment gives no message, so the next frame is read.
        if (message !== null) return message;
      }
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
      this.end(error.message);
      return null;
    }
  }

  /** Handles one frame. Null unless it completes a message that can be delivered now. */
  #messageOf(body: Buffer): Message | null {
    const reader = new ByteReader(body);
    const kind = reader.byte();
    // A peer introduces itself in a ping before any other frame.
    if (kind !== FRAME.ping && this.#standing !== "admitted") return null;
    switch (kind) {
      case FRAME.message:
        return this.#decode(reader);
      case FRAME.fragment:
        return this.#handleFragment(this.#fragments.take(reader));
      case FRAME.preVote:
        this.#options.onPreVote(
          readPreVote(reader, this.#options.accepted.hello.from, this.#options.id),
        );
        return null;
      case FRAME.ping:
        this.#handlePing(reader);
        return null;
      default:
        throw new DecodeError(`a frame of kind ${kind} is not allowed between servers`);
    }
  }

  /**
   * Returns a long message with its last fragment. A snapshot is delivered later, when it is
   * stored.
   */
  #handleFragment({ bytes, total, isFirst, isLast }: ArrivedFragment): Message | null {
    const { receiveSnapshot, limits, accepted, id } = this.#options;
    const { maxMessageBytes } = limits;
    if (isFirst) {
      const receive = receiveSnapshot ?? receiveInMemory(maxMessageBytes);
      const { from } = accepted.hello;
      this.#snapshot = isSnapshot(bytes) ? new SnapshotArrival(receive, from, id) : null;
    }
    const snapshot = this.#snapshot;
    if (snapshot !== null) {
      // The chain stores the fragments in order. It uses the local `snapshot`, since the next
      // message may replace the field meanwhile.
      this.#storing = this.#storing.then(() =>
        this.#storeSnapshotFragment(snapshot, bytes, isLast),
      );
      return null;
    }
    // Any other message is collected in memory, so its length is limited.
    if (total > maxMessageBytes) {
      throw new DecodeError(`a message of ${total} bytes in fragments is too long`);
    }
    this.#parts.push(bytes);
    this.#acknowledgeFragment();
    if (!isLast) return null;
    const reader = new ByteReader(Buffer.concat(this.#parts.splice(0)));
    if (reader.byte() !== FRAME.message) throw new DecodeError("no message in fragments");
    return this.#decode(reader);
  }

  /** Acknowledges a fragment only after it is written, so that the sender waits for the disk. */
  async #storeSnapshotFragment(
    snapshot: SnapshotArrival,
    bytes: Buffer,
    isLast: boolean,
  ): Promise<void> {
    if (this.#isEnded) return;
    try {
      const message = await snapshot.take(bytes, isLast);
      // The connection may have ended during the write, or the peer may have been rejected.
      if (this.#isEnded || this.#standing !== "admitted") return;
      this.#acknowledgeFragment();
      if (message !== null) this.#options.onMessage(message);
    } catch (error) {
      await snapshot.abandon();
      this.end(errorText(error));
    }
  }

  #decode(reader: ByteReader): Message {
    return readMessage(reader, this.#options.accepted.hello.from, this.#options.id);
  }

  #beginAnswer() {
    if (this.#sender.isFull) throw new DecodeError("it does not read its responses");
    return this.#sender.begin();
  }

  #acknowledgeFragment(): void {
    this.#beginAnswer().byte(FRAME.fragmentTaken);
    this.#sender.end();
  }
}
