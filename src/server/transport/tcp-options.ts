import type { Message, ServerId } from "../../core/index.ts";
import type { Log } from "../monitoring/log.ts";
import type { TlsOptions } from "../settings/options.ts";
import type { Admission } from "./admission.ts";
import type { OwnState } from "./incoming-peer.ts";
import type { ReceiveSnapshot } from "./snapshot-arrival.ts";
import type { PreVoteMessage, TransportLimits } from "./transport.ts";

export interface TcpTransportOptions {
  /** This server. */
  readonly id: ServerId;
  /** Sent in every handshake: servers of another cluster are rejected. */
  readonly clusterId: string;
  /** `HOST:PORT` to listen on, for servers and clients; port 0 takes any that is free. */
  readonly listen: string;
  /**
   * By id, `HOST:PORT` at which to dial every other server: where it listens, or a proxy before
   * it. An entry for this server itself is not used.
   */
  readonly servers: Readonly<Record<ServerId, string>>;
  /** Mutual TLS. Null is allowed only on loopback. */
  readonly tls: TlsOptions | null;
  /** Gets each message, complete and unchanged, synchronously when its last bytes arrive. */
  onMessage(message: Message): void;
  /** What each pong says about this server. A transport with `admission` needs it. */
  readonly describeSelf?: (() => OwnState) | undefined;
  onPreVote?(message: PreVoteMessage): void;
  /** The first servers of the cluster; by default `servers`. Empty if this server joined later. */
  readonly founders?: readonly ServerId[];
  /** Whether a server is outside the cluster, as far as this server knows. */
  isOutsider?(server: ServerId): boolean;
  /** Maps the address of another server to the one to dial, such as that of a proxy. */
  through?(address: string): string;
  /** The digest of the backup that the cluster was restored from. All its servers need the same. */
  readonly restoredFrom?: string | null;
  /** Rejects servers of other histories. Absent: all are admitted. */
  readonly admission?: Admission | undefined;
  readonly log: Log;
  readonly limits?: Partial<TransportLimits>;
  /** Stores incoming snapshots. If absent, the text is delivered as the `data` of the message. */
  readonly receiveSnapshot?: ReceiveSnapshot | undefined;
}

/** Counters for the metrics. */
export interface TransportCounters {
  readonly messagesSent: number;
  readonly messagesReceived: number;
  /** Messages that found no connection, or a full queue. */
  readonly messagesDropped: number;
  /** The other servers that are connected. */
  readonly connectedTo: readonly ServerId[];
  /** Connections that were rejected because there were too many clients. */
  readonly clientsRejected: number;
  /** The most files and connections of this process; infinite if that is unknown. */
  readonly descriptorLimit: number;
}
