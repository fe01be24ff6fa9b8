import type { Message, Rules, ServerId } from "../../core/index.ts";
import type { Log } from "../monitoring/log.ts";
import type { ServerEvent } from "../running-server.ts";
import type { AnyStateMachine, CursorStateMachine } from "../state-machine.ts";
import type { Files } from "../storage/files.ts";
import type { OpenedStorage, StorageOptions } from "../storage/storage.ts";
import {
  MAX_COMMAND_CHARACTERS,
  type PreVoteMessage,
  type Transport,
} from "../transport/transport.ts";

/** What `startServer` takes. */
export type AnyServerOptions = NodeServerOptions<AnyStateMachine | CursorStateMachine>;

/** The options of a server. If `snapshot` gives a cursor, `Machine` is `CursorStateMachine`. */
export interface NodeServerOptions<Machine = AnyStateMachine> {
  /** This server's name: one of `servers`, unless it joins. */
  readonly id: ServerId;
  /** The cluster's name. Servers of other clusters are rejected. */
  readonly clusterId: string;
  /** The first servers of the cluster: the `HOST:PORT` of each, by id. */
  readonly servers: Readonly<Record<ServerId, string>>;
  /**
   * The server joins later: it waits until `changeMembers` adds it. Then `servers` may name
   * members, or be empty. Only the first start uses this option.
   */
  readonly joins?: boolean;
  /**
   * True founds a new cluster if the folder is empty. Give it only to the first start of the first
   * servers: with it, servers that have lost their folders would found a second, empty cluster.
   */
  readonly founding?: boolean;
  /** This server's own folder. The first start makes it. */
  readonly folder: string;
  /** The replicated state machine, in its state before the first command. */
  readonly machine: Machine;
  /**
   * The code from a StateMachineFault that asks whether the state is right. It answers that question
   * for one start, and does nothing at any other.
   */
  readonly acceptStateOnce?: string | undefined;
  /** `HOST:PORT` to listen on, if it differs from the address in `servers`. */
  readonly listen?: string;
  /** Required unless all addresses are loopback. */
  readonly tls?: TlsOptions | null;
  /**
   * The `HOST:PORT` of the servers' HTTP APIs, by id. This server listens at its own. By default
   * there is no HTTP. The routes are those of the key-value store.
   */
  readonly http?: Readonly<Record<ServerId, string>> | null;
  /**
   * `HOST:PORT` that serves `/live`, `/ready` and `/leading` over HTTP without a certificate, for
   * load balancers. By default only the HTTP API has them.
   */
  readonly health?: string | null;
  /**
   * A file for the trace of this server's steps, for `lockstep check`. By default there is none.
   */
  readonly traceFile?: string | null;
  /**
   * All servers that may ever be members, if members change while the servers trace: the first
   * members, and those that join later.
   */
  readonly traceMembers?: {
    readonly first: readonly ServerId[];
    readonly later: readonly ServerId[];
  };
  /** Gets each line of the server's log. By default nothing is logged. */
  readonly log?: Log;
  /**
   * Called when another server leads, the majority is lost, a snapshot is there, or the server has
   * stopped. It must not throw.
   */
  readonly onEvent?: (event: ServerEvent) => void;
  /** Other times than the defaults, such as `{ electionTimeoutMs: 2000 }`. */
  readonly timing?: Partial<Timing>;
  /** Whether a leader hands over if its disk stays far slower than a majority's; by default true. */
  readonly slowDiskHandover?: boolean;
  /** Other limits than the defaults, which docs/reference/sizes.md lists. */
  readonly limits?: Partial<HostLimits>;
  /** The size of a file of the write-ahead log: 16 MiB; from 4 KiB to 1 GiB. */
  readonly segmentBytes?: number;

  // The following options let tests replace parts of the server.
  /** The file system. */
  readonly files?: Files;
  /** What must survive a crash. */
  readonly openStorage?: (options: StorageOptions) => Promise<OpenedStorage>;
  /**
   * How messages reach the other servers. The default is TCP, which also serves clients.
   *
   * With your own, servers do not compare their cluster identities. A leader also cannot know
   * which voters are ready, so a transfer may need a second attempt. Pre-votes need its method
   * `sendPreVote`.
   */
  readonly openTransport?: (
    onMessage: (message: Message | PreVoteMessage) => void,
  ) => Promise<Transport>;
  /** Maps the address of another server to the one to dial, such as that of a proxy. */
  readonly through?: (address: string) => string;
  /** The rules of Raft. A test can replace one. */
  readonly rules?: Rules;
}

/** The limits of a server. */
export interface HostLimits {
  /**
   * The most commands that are accepted and still unanswered. More are rejected. Reads have the same
   * limit.
   * @limit requests
   */
  readonly maxCommands: number;
  /**
   * The most characters of these commands together. For a server that traces, the most bytes that
   * they take in the trace.
   * @limit requests
   */
  readonly maxCharacters: number;
  /** The most characters of one command. */
  readonly maxCommandCharacters: number;
  /**
   * How much the log grows before a snapshot replaces it. If the last snapshot is larger, the log
   * grows by that size instead, unless the server traces. The value has no upper bound. If it is
   * larger than the memory, no snapshot is taken in time. Only if it is not set do the first two
   * snapshots come earlier.
   * @limit storage
   */
  readonly snapshotBytes: number;
}

/**
 * The certificates of a server or client, as PEM. Both sides of every connection show a certificate
 * that the cluster's authority has signed (mutual TLS). The certificate of a server has its id as a
 * DNS name among its subject alternative names: `DNS:s1`. Use one authority for each cluster,
 * because every certificate that it signed is accepted.
 */
export interface TlsOptions {
  /** The certificate of the authority that signed all others. */
  readonly authority: string;
  /** The certificate of this server or client. */
  readonly certificate: string;
  /** The private key of that certificate. */
  readonly key: string;
}

/** The times of a server, in milliseconds. */
export interface Timing {
  /** A leader sends each follower a message at least this often; by default 100. */
  readonly heartbeatMs: number;
  /**
   * The shortest time that a follower waits for its leader; by default 500. Each time it waits up to
   * twice as long, at random.
   */
  readonly electionTimeoutMs: number;
}

export const DEFAULT_TIMING: Timing = { heartbeatMs: 100, electionTimeoutMs: 500 };

export const DEFAULT_HOST_LIMITS: HostLimits = {
  maxCommands: 16_384,
  maxCharacters: 64 * 1024 * 1024,
  maxCommandCharacters: MAX_COMMAND_CHARACTERS,
  snapshotBytes: 32 * 1024 * 1024,
};

/** The most characters of a command of a server with these options. */
export function commandCharactersOf({ limits }: AnyServerOptions): number {
  return limits?.maxCommandCharacters ?? DEFAULT_HOST_LIMITS.maxCommandCharacters;
}

/**
 * A restart traces the whole log in one line of at most 16 MiB. That log has up to five quarters of
 * `snapshotBytes`, plus the commands in flight. Both limits count bytes in the trace.
 */
export const LIMITS_WHEN_TRACED = {
  /**
   * The most bytes that unanswered commands take in the trace.
   * @limit tracing
   */
  maxCharacters: 3 * 1024 * 1024,
  /**
   * With a trace, the most that the log grows before a snapshot replaces it.
   * @limit tracing
   */
  snapshotBytes: 7 * 1024 * 1024,
} as const;

/**
 * The size of a file of the write-ahead log, unless `segmentBytes` is set.
 * @limit storage
 */
export const DEFAULT_SEGMENT_BYTES = 16 * 1024 * 1024;
