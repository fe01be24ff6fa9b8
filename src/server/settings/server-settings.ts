/** The valid options of a server: for `startServer`, and for the file of `lockstep serve`. */
import { SERVER_NAME } from "../../trace/format.ts";
import { checkMachine } from "../machine/checks.ts";
import type { Files } from "../storage/files.ts";
import { isAddress } from "../transport/address.ts";
import { checkOwnCertificate } from "../transport/tls.ts";
import {
  type AnyServerOptions,
  DEFAULT_TIMING,
  type HostLimits,
  type Timing,
  type TlsOptions,
} from "./options.ts";
import {
  BOOLEAN,
  checkSettings,
  group,
  isObject,
  isPositiveInteger,
  kind,
  LONGEST_MILLISECONDS,
  onlyGiven,
  orNull,
  POSITIVE_INTEGER,
  positiveIntegerUpTo,
  required,
  type Setting,
  SettingError,
  type SettingsOf,
  TEXT,
} from "./settings.ts";

export const ADDRESS = kind(
  "HOST:PORT is expected, such as 127.0.0.1:7001 or [::1]:7001",
  isAddress,
);

/** Addresses by server name. */
export const ADDRESSES: Setting = {
  type: "each",
  expected: 'an object is expected, such as {"s1": "127.0.0.1:7001"}',
  each: ADDRESS,
};

const PEM = required(
  kind("a text is expected, in the form of PEM", (given) => typeof given === "string"),
);

const TLS_SETTINGS: SettingsOf<TlsOptions> = { authority: PEM, certificate: PEM, key: PEM };
export const TLS = orNull(group(TLS_SETTINGS));

/** Half the limit of a timer, because the random election timeout is up to twice as long. */
const LONGEST_TIMEOUT = positiveIntegerUpTo(Math.floor(LONGEST_MILLISECONDS / 2));

export const TIMING_SETTINGS: SettingsOf<Timing> = {
  heartbeatMs: LONGEST_TIMEOUT,
  electionTimeoutMs: LONGEST_TIMEOUT,
};

const LIMITS: SettingsOf<HostLimits> = {
  maxCommands: POSITIVE_INTEGER,
  maxCharacters: POSITIVE_INTEGER,
  maxCommandCharacters: POSITIVE_INTEGER,
  snapshotBytes: POSITIVE_INTEGER,
};

/**
 * The smallest `segmentBytes`. A segment has to have room for more than its header and a
 * checkpoint.
 * @limit storage
 */
const MIN_SEGMENT_BYTES = 4096;

/**
 * The largest `segmentBytes`. A segment is filled with zeros before it is used. A first start waits
 * for that, which takes from seconds to a minute for 1 GiB. The disk also holds up to five spare
 * segments. And a start reads each segment into one buffer, which Node limits to 2 GiB for one
 * read.
 * @limit storage
 */
const MAX_SEGMENT_BYTES = 1024 * 1024 * 1024;

export const SEGMENT_BYTES = kind(
  `an integer is expected, ${MIN_SEGMENT_BYTES} at the least and ${MAX_SEGMENT_BYTES} at the most`,
  (given) => isPositiveInteger(given) && isSegmentSize(Number(given)),
);

function isSegmentSize(bytes: number): boolean {
  return bytes >= MIN_SEGMENT_BYTES && bytes <= MAX_SEGMENT_BYTES;
}

const FUNCTION = kind("a function is expected", (given) => typeof given === "function");

const FILE_METHODS: readonly (keyof Files)[] = [
  "open",
  "list",
  "makeFolder",
  "rename",
  "remove",
  "syncFolder",
];

/** Looks up each method instead of listing the object's keys, so that inherited methods count. */
const FILES = kind(
  `an object is expected that has the methods ${FILE_METHODS.join(", ")}`,
  (given) => FILE_METHODS.every((name) => typeof (given as Partial<Files>)?.[name] === "function"),
);

const RULES = kind("an object is expected, with the rules of the core", isObject);

const NAMES = required(
  kind(
    "a list of servers' names is expected",
    (given) =>
      Array.isArray(given) &&
      given.every((name) => typeof name === "string" && SERVER_NAME.test(name)),
  ),
);

/** `checkMachine` validates the state machine, because it can name the missing method. */
const MACHINE = kind("", () => true);

export const SERVER_SETTINGS: SettingsOf<AnyServerOptions> = {
  id: required(TEXT),
  clusterId: required(TEXT),
  servers: required(ADDRESSES),
  joins: BOOLEAN,
  founding: BOOLEAN,
  acceptStateOnce: TEXT,
  slowDiskHandover: BOOLEAN,
  folder: required(TEXT),
  machine: MACHINE,
  listen: ADDRESS,
  tls: TLS,
  http: orNull(ADDRESSES),
  health: orNull(ADDRESS),
  traceFile: orNull(TEXT),
  traceMembers: group({ first: NAMES, later: NAMES }),
  log: FUNCTION,
  onEvent: FUNCTION,
  timing: group(TIMING_SETTINGS),
  limits: group(LIMITS),
  segmentBytes: SEGMENT_BYTES,
  files: FILES,
  openStorage: FUNCTION,
  openTransport: FUNCTION,
  through: FUNCTION,
  rules: RULES,
};

/** Throws a SettingError for the first invalid option, before anything has been changed. */
export function checkOptions(options: AnyServerOptions): void {
  checkSettings(SERVER_SETTINGS, options);
  checkServers(options);
  checkMachine(options.machine, "(machine)");
  if ((options.tls ?? null) !== null) checkOwnCertificate(options.tls as TlsOptions, options.id);
  const { heartbeatMs, electionTimeoutMs } = { ...DEFAULT_TIMING, ...onlyGiven(options.timing) };
  if (electionTimeoutMs >= 2 * heartbeatMs) return;
  throw new SettingError(
    `an election timeout of ${electionTimeoutMs} ms (electionTimeoutMs) with a heartbeat every ${heartbeatMs} ms (heartbeatMs) elects leaders all the time: it must be at least twice as long.`,
  );
}

function checkServers({ id, servers, http, joins, listen }: AnyServerOptions): void {
  const names = Object.keys(servers);
  if (joins === true) {
    if (listen === undefined && !names.includes(id)) {
      throw new SettingError(`server ${id} joins a cluster: say where it listens (listen).`);
    }
  } else if (!names.includes(id)) {
    throw new SettingError(
      `server ${id} is not in the cluster: ${names.join(", ") || "no servers are named"}. Correct its name. A new server needs --join, or the option joins.`,
    );
  }
  for (const name of [id, ...names]) {
    if (SERVER_NAME.test(name)) continue;
    throw new SettingError(
      `"${name}" is not a name for a server: use 1 to 64 letters, digits and . _ : @ / -, beginning with a letter or digit.`,
    );
  }
  // Other names may be members that joined later. Without its own name it is a typing error.
  const unknownServer = Object.keys(http ?? {}).find((name) => !names.includes(name));
  if (unknownServer === undefined || http?.[id] !== undefined) return;
  throw new SettingError(
    `http names server ${unknownServer}, which is not in the cluster: ${names.join(", ")}.`,
  );
}
