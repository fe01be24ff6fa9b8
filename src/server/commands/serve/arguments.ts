/** The settings of `lockstep serve`: a configuration file, and flags that override it. */

import { readFileSync } from "node:fs";
import { badInput } from "../../../cli/command.ts";
import { type OptionValues, parseFlags } from "../../../cli/option-table.ts";
import type { Environment } from "../../../support/environment.ts";
import { cannotBeRead } from "../../../support/system-error.ts";
import { decodeText, parseTypedJson } from "../../../support/typed-text.ts";
import { errorText } from "../../../support/unknown.ts";
import type { TlsOptions } from "../../settings/options.ts";
import {
  ADDRESS,
  ADDRESSES,
  SEGMENT_BYTES,
  TIMING_SETTINGS,
} from "../../settings/server-settings.ts";
import {
  BOOLEAN,
  faultOf,
  group,
  isObject,
  kind,
  POSITIVE_INTEGER,
  required,
  SettingError,
  type SettingsOf,
  TEXT,
  unknownName,
} from "../../settings/settings.ts";

/** The settings by their names in the file; a flag has the same name, in kebab case. */
export interface ServeSettings {
  readonly id: string;
  readonly clusterId: string;
  /** A server that joins needs none. */
  readonly servers?: Readonly<Record<string, string>>;
  readonly folder: string;
  readonly join?: boolean;
  readonly founding?: boolean;
  readonly listen?: string;
  readonly http?: Readonly<Record<string, string>>;
  readonly health?: string;
  readonly trace?: string;
  /** Names with commas between them. */
  readonly traceLater?: string;
  /** The paths of PEM files. */
  readonly tls?: TlsOptions;
  readonly heartbeatMs?: number;
  readonly electionTimeoutMs?: number;
  readonly slowDiskHandover?: boolean;
  readonly segmentBytes?: number;
  readonly maxStoreBytes?: number;
  readonly logLevel?: LogLevelName;
}

export const LOG_LEVELS = ["info", "warn", "error"] as const;
export type LogLevelName = (typeof LOG_LEVELS)[number];

const PEM_FILE = required({ ...TEXT, expected: "the path of a PEM file is expected" });

const SETTINGS: SettingsOf<ServeSettings> = {
  id: TEXT,
  clusterId: TEXT,
  servers: ADDRESSES,
  folder: TEXT,
  join: BOOLEAN,
  founding: BOOLEAN,
  slowDiskHandover: BOOLEAN,
  listen: ADDRESS,
  http: ADDRESSES,
  health: ADDRESS,
  trace: TEXT,
  traceLater: TEXT,
  tls: group({ authority: PEM_FILE, certificate: PEM_FILE, key: PEM_FILE }),
  ...TIMING_SETTINGS,
  segmentBytes: SEGMENT_BYTES,
  maxStoreBytes: POSITIVE_INTEGER,
  logLevel: kind(`${LOG_LEVELS.join(", ")} is expected`, (given) =>
    LOG_LEVELS.some((level) => level === given),
  ),
};

/** The environment variable that names the servers if no flag and no file does. */
export const SERVERS_VARIABLE = "LOCKSTEP_SERVERS";

export const SERVE_OPTIONS = {
  "config FILE": "a JSON object with settings",
  "id NAME": "this server's name, one of the servers [id]",
  "cluster NAME": "the cluster's name, the same for all its servers [clusterId]",
  "server NAME=HOST:PORT...": `a server of the cluster and where it is reached; once for each, this
    one included, the same for all [servers: an object]; else the environment's ${SERVERS_VARIABLE}:
    NAME=HOST:PORT,NAME=HOST:PORT,...`,
  "folder DIR": "this server's folder; made if it is missing [folder]",
  join: `join an existing cluster: wait until lockstep client add or replace names this server.
    Needs --listen, but no --server. Has no effect after the first start [join]`,
  founding: `found a new cluster in an empty folder. Give it only to the first start of each of
    the first servers [founding]`,
  "no-founding": "do not start on an empty folder; this is the default [founding: false]",
  "listen HOST:PORT": "where to listen, if not at this server's address [listen]",
  "http NAME=HOST:PORT...": `where a server's HTTP API is: /kv/KEY, /status, /metrics; once for each
    server, so that this one can redirect to the leader [http: an object]`,
  "health HOST:PORT": `where /live, /ready and /leading answer without a certificate, for load
    balancers; they are part of the HTTP API too [health]`,
  "trace FILE": "trace every step into FILE, for lockstep check [trace]",
  "trace-later NAMES": `servers that may join while the cluster traces, with commas between them.
    Give this same list to every server. Name the first members with --server [traceLater]`,
  "tls-authority FILE": `mutual TLS, which addresses that are not loopback require: the
    authority. All three files are PEM. New ones are read within a minute, or at SIGHUP
    [tls: authority]`,
  "tls-certificate FILE": "this server's certificate [tls: certificate]",
  "tls-key FILE": "its private key [tls: key]",
  "heartbeat-ms MS": "the longest time between two messages of a leader (100) [heartbeatMs]",
  "election-timeout-ms MS":
    "how long a follower waits for its leader, at random from N to 2 N (500) [electionTimeoutMs]",
  "no-slow-disk-handover":
    "keep leading with a disk that is far slower than the others [slowDiskHandover: false]",
  "segment-bytes N":
    "the size of a file of the write-ahead log (16777216), 4096 to 1073741824 [segmentBytes]",
  "max-store-bytes N": `the most memory for keys and values; by default about a quarter of
    Node's heap [maxStoreBytes]`,
  "log-level info|warn|error": "the lowest level that is logged (info) [logLevel]",
  json: "one JSON document on standard output once the server takes part",
};

/** The options that name the cluster, for both a server and a client. */
type ClusterValues = Pick<
  OptionValues<typeof SERVE_OPTIONS>,
  "config" | "cluster" | "server" | "tls-authority" | "tls-certificate" | "tls-key"
>;

/** The settings of the file, overridden by these options. Their values are not checked yet. */
export function clusterSettings(
  values: ClusterValues,
  env: Environment,
): Readonly<Record<string, unknown>> {
  const file = values.config === undefined ? {} : readConfiguration(values.config);
  const { "tls-authority": authority, "tls-certificate": certificate, "tls-key": key } = values;
  const ofEnvironment = env[SERVERS_VARIABLE] || undefined;
  // The servers come from one source only: the flags, else the file, else the environment. Likewise
  // one TLS flag replaces the file's whole `tls` group.
  return overridden(file, {
    clusterId: values.cluster,
    servers:
      addressesOf("--server", values.server) ??
      file.servers ??
      addressesOf(SERVERS_VARIABLE, ofEnvironment?.split(",")),
    tls:
      (authority ?? certificate ?? key) === undefined ? undefined : { authority, certificate, key },
  });
}

/**
 * The settings, with each flag in place of its setting. A flag that is undefined changes nothing.
 */
function overridden(settings: object, flags: object): Readonly<Record<string, unknown>> {
  const given = Object.entries(flags).filter(([, value]) => value !== undefined);
  return { ...settings, ...Object.fromEntries(given) };
}

/** Throws a CommandError: what is wrong, where, and what to do. */
export function parseServeArguments(args: readonly string[], env: Environment) {
  const values = parseFlags(args, SERVE_OPTIONS);
  // A flag that is not given must be undefined here. As false, it would override the file.
  const settings = overridden(clusterSettings(values, env), {
    id: values.id,
    folder: values.folder,
    join: values.join || undefined,
    founding: values.founding || (values["no-founding"] ? false : undefined),
    slowDiskHandover: values["no-slow-disk-handover"] ? false : undefined,
    listen: values.listen,
    http: addressesOf("--http", values.http),
    health: values.health,
    trace: values.trace,
    traceLater: values["trace-later"],
    heartbeatMs: integerOf("--heartbeat-ms", values["heartbeat-ms"]),
    electionTimeoutMs: integerOf("--election-timeout-ms", values["election-timeout-ms"]),
    segmentBytes: integerOf("--segment-bytes", values["segment-bytes"]),
    maxStoreBytes: integerOf("--max-store-bytes", values["max-store-bytes"]),
    logLevel: values["log-level"],
  });
  return { settings: checkSettings(settings, values.config ?? "the flags"), json: values.json };
}

/** Reads the settings of a file. Their values are not checked yet. Throws a CommandError. */
function readConfiguration(path: string): Readonly<Record<string, unknown>> {
  let text: string;
  try {
    text = decodeText(readFileSync(path));
  } catch (error) {
    throw badInput(cannotBeRead(`the configuration ${path}`, error));
  }
  let settings: unknown;
  try {
    settings = parseTypedJson(text);
  } catch (error) {
    throw badInput(`the configuration ${path} is not JSON (${errorText(error)}).`);
  }
  if (!isObject(settings)) throw badInput(`the configuration ${path} is not a JSON object.`);
  const unknown = unknownName(SETTINGS, settings);
  if (unknown !== null) throw badInput(`${path}: ${unknown}.`);
  return settings;
}

/** `s1=127.0.0.1:7001`, as often as there are servers. */
function addressesOf(
  flag: string,
  texts: readonly string[] | undefined,
): Readonly<Record<string, string>> | undefined {
  if (texts === undefined) return undefined;
  const addresses: Record<string, string> = {};
  for (const text of texts) {
    const [, name = "", address = ""] = /^([^=]+)=(.+)$/.exec(text) ?? [];
    if (name === "") throw badInput(`${flag} ${text}: NAME=HOST:PORT is expected.`);
    if (Object.hasOwn(addresses, name)) throw badInput(`${flag} ${name} is given twice.`);
    // Only the environment variable lists several servers with commas.
    if (flag.startsWith("--") && address.includes(",")) {
      throw badInput(
        `${flag} ${text}: give it once for each server: ${flag} ${text.split(",").join(` ${flag} `)}.`,
      );
    }
    addresses[name] = address;
  }
  return addresses;
}

function integerOf(flag: string, text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  // `checkSettings` checks the upper limit.
  if (!/^[1-9]\d*$/.test(text)) throw badInput(`${flag} ${text} is not a positive integer.`);
  return Number(text);
}

const REQUIRED: readonly (readonly [keyof ServeSettings, flag: string])[] = [
  ["id", "--id NAME"],
  ["clusterId", "--cluster NAME"],
  ["servers", "--server NAME=HOST:PORT, for each server, set LOCKSTEP_SERVERS"],
  ["folder", "--folder DIR"],
];

function checkSettings(settings: Readonly<Record<string, unknown>>, where: string): ServeSettings {
  const fault = faultOf(SETTINGS, settings);
  if (fault !== null) throw badInput(`${where}: ${fault}.`);
  for (const [key, flag] of REQUIRED) {
    // A server that joins learns the members from the leader, so it needs no `servers`.
    if (settings[key] !== undefined || (key === "servers" && settings.join === true)) continue;
    throw badInput(`${key} is missing: give ${flag}, or "${key}" in the --config file.`);
  }
  return settings as unknown as ServeSettings;
}

/** Reads the PEM files that the settings name. Throws a SettingError. */
export function readTls(files: TlsOptions): TlsOptions {
  const { authority, certificate, key } = files;
  return { authority: readPem(authority), certificate: readPem(certificate), key: readPem(key) };
}

function readPem(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch (error) {
    throw new SettingError(cannotBeRead(`the file ${path} for TLS`, error));
  }
}
