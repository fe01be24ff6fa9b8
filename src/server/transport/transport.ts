import type { InstallSnapshotRequest, Message, ServerId } from "../../core/index.ts";
import type { SnapshotText } from "../codec/index.ts";
import type { SessionLimits } from "../state-machine.ts";

/**
 * Brings messages to the other servers. Messages may be lost, repeated, delayed and reordered (§2),
 * but never changed.
 */
export interface Transport {
  /**
   * Sends a message, or drops it if the queue to its receiver is full.
   *
   * @param texts for a snapshot message: the same data in parts, if they are available
   */
  send(message: Message, texts?: readonly string[]): void;
  /**
   * Sends a snapshot with the given text, unless one is already in flight to that server. If this
   * method is absent, `send` gets the whole text. It is left out of the published types, which must
   * not depend on Node's.
   *
   * @internal
   */
  sendSnapshot?(message: InstallSnapshotRequest, text: SnapshotText): void;
  /** Closes all connections. */
  close(): Promise<void>;
  /** Connects to these members from now on. May be absent. */
  follow?(members: Members): void;
  /** The state of the connection to a server; null if there is none. */
  peer?(server: ServerId): PeerState | null;
  /**
   * Sends a question or an answer of a pre-vote. Use the same connection as for `send`, and give it
   * to the receiver's `onMessage`. A server that still lacks it answers through `send`.
   *
   * Without pre-votes, a server that was cut off deposes the leader when it returns.
   */
  sendPreVote?(message: PreVoteMessage): void;
  /**
   * Tells the peers that this server has become fit or unfit to lead.
   *
   * @internal
   */
  tellFitness?(): void;
}

/** The last entry of a log, which decides a server's vote (§5.4.1). */
export interface LogEnd {
  readonly lastIndex: number;
  readonly lastTerm: number;
}

/**
 * Asks whether a server would vote for the sender, or answers that. It changes no term and no vote.
 * An answer has the `round` of its question.
 */
export type PreVoteMessage = {
  readonly from: ServerId;
  readonly to: ServerId;
  readonly round: number;
} & (
  | { readonly type: "PreVoteRequest"; readonly logEnd: LogEnd }
  | { readonly type: "PreVoteResponse"; readonly wouldVote: boolean }
);

/** What a server knows of its connection to another one. */
export interface PeerState {
  readonly isConnected: boolean;
  /** Whether it rejects this server because this server is not a member. */
  readonly isShutOut: boolean;
  /** Whether it has another cluster identity than this server. May be absent. */
  readonly hasOtherHistory?: boolean;
  /** Whether a snapshot is on its way to it. May be absent. */
  readonly getsSnapshot?: boolean;
  /** Why it would not take over the leadership now, in its own words. May be absent. */
  readonly whyUnfitToLead?: string | null;
  /** Whether it asks for no more entries, because its state machine is behind. May be absent. */
  readonly isBacklogFull?: boolean;
  /** Those that its state machine declares; null until it was heard. May be absent. */
  readonly wrappers?: readonly string[] | null;
  /**
   * Null until it was heard.
   *
   * @internal
   */
  readonly report?: PeerReport | null;
}

/**
 * What a server has found out about itself.
 *
 * @internal
 */
export interface PeerReport {
  /** The most that its disk has usually cost a command, in milliseconds; null for too few writes. */
  readonly diskCosts: { readonly recent: number | null; readonly lasting: number | null };
  /** Whether it has a SessionMachine, even a hidden one; null if it has not looked. */
  readonly hasSessions: boolean | null;
  /** Its `maxSessions` for the entries of its log that have no record of it. */
  readonly unrecordedLimits: SessionLimits;
  /** Whether its state machine has shown that `snapshot` is no stub. */
  readonly hasRealSnapshots?: boolean;
  /** The largest key-value store that it has room for; null if it has none, or has not said. */
  readonly storeBytes?: number | null;
}

/** The servers to connect to. */
export interface Members {
  /** By id, `HOST:PORT` to dial, the most likely first. */
  readonly addresses: Readonly<Record<ServerId, readonly string[]>>;
  /** This server's own address, or empty if it is unknown. Null until the members have changed. */
  readonly announced: string | null;
}

/** Limits of the memory and the time that connections may use. */
export interface TransportLimits {
  /** The longest frame; a longer message goes in fragments. */
  readonly maxFrameBytes: number;
  /** The longest request of a client; a longer one is rejected, and not kept. */
  readonly maxRequestBytes: number;
  /**
   * The longest message in fragments that is kept in memory. A snapshot that goes from file to file
   * may be longer.
   */
  readonly maxMessageBytes: number;
  /** The limit of the queued bytes for one receiver. Above it, messages are dropped. */
  readonly maxQueueBytes: number;
  /**
   * The most TCP connections at a time, including unauthenticated ones. More are closed at once.
   * @limit connections
   */
  readonly maxConnections: number;
  /**
   * The most TCP clients. More are rejected, because the remaining connections are for servers.
   * @limit connections
   */
  readonly maxClients: number;
  /**
   * The most TCP handshakes in progress, up to a quarter of `ulimit -n`. The oldest from the busiest address is dropped first.
   * @limit connections
   */
  readonly maxHandshakes: number;
  /**
   * The time limit of a TCP handshake. It begins after the look-up of the name.
   * @limit connections
   */
  readonly handshakeMilliseconds: number;
  /** A connection is closed if the peer is silent for this long. */
  readonly silenceMilliseconds: number;
  /** The first and the longest delay before dialling again. */
  readonly redialMilliseconds: readonly [first: number, most: number];
}

/**
 * The most characters of a command or query, unless `limits.maxCommandCharacters` is set. A command
 * of the store is counted as its JSON, with the key.
 * @limit requests
 */
export const MAX_COMMAND_CHARACTERS = 1024 * 1024;

/** The reason for rejecting a longer command or query. */
export function commandTooLong(characters: number): string {
  return `the command is longer than ${characters} characters`;
}

/**
 * The largest HTTP body for a command of this length: \uXXXX for each character, and some spaces.
 */
export function bodyBytes(characters: number): number {
  return 6 * characters + 1024;
}

/** The largest request for a text of this length: three bytes for each character, and a header. */
export function requestBytes(characters: number): number {
  return 3 * characters + 64;
}

/** An overlong request of up to this size is rejected. After a longer one the client is dropped. */
export const MAX_REJECTED_BYTES = 256 * 1024 * 1024;

export const DEFAULT_LIMITS: TransportLimits = {
  maxFrameBytes: 1024 * 1024,
  maxRequestBytes: requestBytes(MAX_COMMAND_CHARACTERS),
  maxMessageBytes: 512 * 1024 * 1024,
  maxQueueBytes: 8 * 1024 * 1024,
  maxConnections: 5056,
  maxClients: 3968,
  maxHandshakes: 1024,
  handshakeMilliseconds: 5000,
  silenceMilliseconds: 5000,
  redialMilliseconds: [20, 1000],
};
