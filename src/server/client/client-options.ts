import type { Index } from "../../core/index.ts";
import type { TlsOptions } from "../settings/options.ts";
import { ADDRESSES, TLS } from "../settings/server-settings.ts";
import {
  BOOLEAN,
  kind,
  MILLISECONDS,
  POSITIVE_INTEGER,
  required,
  type SettingsOf,
  TEXT,
} from "../settings/settings.ts";
import type { Abort } from "./abort.ts";

/** Which cluster a client uses, and how long it waits. */
export interface ClusterClientOptions {
  /** The `HOST:PORT` of the servers, by id. One is enough if it is up. */
  readonly servers: Readonly<Record<string, string>>;
  /**
   * The name of the cluster. Servers of other clusters are rejected. By default any cluster is
   * accepted.
   */
  readonly clusterId?: string;
  /** Mutual TLS; required for addresses other than loopback. */
  readonly tls?: TlsOptions | null;
  /**
   * The time limit of a call, with all attempts: 10 s. While a command waits in this client's queue,
   * each answer to another starts its time again. Once it is sent, its wait at the server counts.
   */
  readonly timeoutMilliseconds?: number;
  /**
   * How long a server may be silent before another is tried: 2 s. A leader that is only slow gets
   * the whole time of the call.
   */
  readonly attemptMilliseconds?: number;
  /**
   * The longest command or query that the servers accept, in characters. Longer ones are not sent.
   */
  readonly maxCommandCharacters?: number;
  /** The client's name in the logs of the servers. */
  readonly name?: string;
}

export const CLUSTER_SETTINGS: SettingsOf<ClusterClientOptions> = {
  servers: required(ADDRESSES),
  clusterId: TEXT,
  tls: TLS,
  timeoutMilliseconds: MILLISECONDS,
  attemptMilliseconds: MILLISECONDS,
  maxCommandCharacters: POSITIVE_INTEGER,
  name: TEXT,
};

/** The state of a cluster after one of its entries. */
export interface ClusterBackup {
  readonly clusterId: string;
  readonly index: Index;
  readonly term: number;
  /** Present in a copy of what this one server had applied, which may lack acknowledged writes. */
  readonly copyOf?: string;
  /** Present if the state machine has shown that its `snapshot` is no stub. A restored cluster keeps that. */
  readonly hasRealSnapshots?: true;
  /** The state machine's text, in parts that the server gives when they are asked for. */
  readonly texts: AsyncIterable<string>;
}

/** The result of a command. */
export interface Executed<Answer = string> {
  readonly index: Index;
  /** The state machine's answer. */
  readonly answer: Answer;
  /** Whether the command was sent before with an unknown outcome. Then it may have run twice. */
  readonly wasRepeated: boolean;
}

/** How to send one query. */
export interface ReadOptions {
  /** An AbortSignal: when it aborts, the call rejects at once with the code `aborted`. */
  readonly signal?: Abort;
}

/** How to send one command. */
export interface SendOptions extends ReadOptions {
  /**
   * Whether to send the command again if its outcome is unknown. Use it for commands that may run
   * twice.
   */
  readonly mayRepeat?: boolean;
}

/** Checked for each command, which takes a tenth of a microsecond. */
export const READ_SETTINGS: SettingsOf<ReadOptions> = {
  signal: kind("an AbortSignal is expected", (given) => given instanceof AbortSignal),
};
export const SEND_SETTINGS: SettingsOf<SendOptions> = { ...READ_SETTINGS, mayRepeat: BOOLEAN };
