/** The command line of `lockstep client`: the action, and the servers. */

import { existsSync } from "node:fs";
import { badInput } from "../../../cli/command.ts";
import { JSON_OPTION, parseWords } from "../../../cli/option-table.ts";
import { isKey, KEY_FORM } from "../../../store/index.ts";
import { withCommas } from "../../../support/counted.ts";
import type { Environment } from "../../../support/environment.ts";
import { suggestion } from "../../../support/suggest.ts";
import { SERVER_NAME } from "../../../trace/format.ts";
import type { MemberChange } from "../../members/types.ts";
import type { TlsOptions } from "../../settings/options.ts";
import { isObject } from "../../settings/settings.ts";
import { isAddress } from "../../transport/address.ts";
import { clusterSettings, SERVERS_VARIABLE } from "../serve/arguments.ts";

export const CLIENT_OPTIONS = {
  "server NAME=HOST:PORT...": `a server of the cluster, as in lockstep serve; name several, in case
    one is down. By default those of the environment's ${SERVERS_VARIABLE}:
    NAME=HOST:PORT,NAME=HOST:PORT,...`,
  "config FILE": "the file of lockstep serve: its servers, clusterId and tls",
  "cluster NAME": "the name of the cluster; servers of other clusters are rejected",
  "tls-authority FILE":
    "mutual TLS, which addresses that are not loopback require: the authority, as PEM",
  "tls-certificate FILE": "this client's certificate",
  "tls-key FILE": "its private key",
  "timeout SECONDS": `when to give up (10). Without it, a backup continues while it makes progress,
    and a change of the members until it made none for 30 seconds`,
  absent: "with cas: set the key only if it has no value",
  learner: "with add: the new server stays a learner",
  "copy-of ID": "with backup: copy what this server has applied",
  ...JSON_OPTION,
};

/** What to ask of the cluster. */
export type ClientAction =
  | { readonly type: "get" | "delete"; readonly key: string }
  | { readonly type: "put"; readonly key: string; readonly value: string }
  | {
      readonly type: "cas";
      readonly key: string;
      /** Null if the key must have no value. */
      readonly expected: string | null;
      readonly value: string;
    }
  | { readonly type: "status" }
  | { readonly type: "backup"; readonly file: string }
  | { readonly type: "members" }
  /** Null for any voter. */
  | { readonly type: "transfer"; readonly to: string | null }
  | { readonly type: "change"; readonly change: MemberChange };

export type ClientArguments = Readonly<ReturnType<typeof parseClientArguments>>;

/** Throws a CommandError: what is wrong, where, and what to do. */
export function parseClientArguments(args: readonly string[], env: Environment) {
  const { values, positionals } = parseWords(args, CLIENT_OPTIONS);
  const { servers, clusterId, tls } = clusterSettings(values, env);
  const action = parseAction(positionals, { isAbsent: values.absent, isLearner: values.learner });
  const copyOf = values["copy-of"];
  if (copyOf !== undefined && action.type !== "backup")
    throw badInput("--copy-of goes with backup only.");
  if (copyOf !== undefined && !Object.hasOwn(checkServers(servers), copyOf)) {
    throw badInput(`--copy-of ${copyOf}: give its address with --server ${copyOf}=HOST:PORT.`);
  }
  const isLong = action.type === "change" || action.type === "backup";
  return {
    action,
    copyOf,
    /** Without --timeout, a change and a backup continue as long as they make progress. */
    hasDeadline: values.timeout !== undefined || !isLong,
    servers: checkServers(servers),
    clusterId: typeof clusterId === "string" ? clusterId : null,
    /** The paths of PEM files. */
    tls: checkTls(tls),
    timeoutMilliseconds: millisecondsOf(values.timeout ?? "10"),
    /** How long a change of the members may make no progress. */
    patienceMilliseconds: millisecondsOf(values.timeout ?? "30"),
    json: values.json,
  };
}

export const ACTIONS = [
  "get",
  "put",
  "delete",
  "cas",
  "status",
  "backup",
  "members",
  "add",
  "remove",
  "demote",
  "replace",
  "move",
  "transfer",
];

function parseAction(
  positionals: readonly string[],
  { isAbsent, isLearner }: { readonly isAbsent: boolean; readonly isLearner: boolean },
): ClientAction {
  const [type = "", ...rest] = positionals;
  // For the actions on members and for a backup, `key` is a server or a file.
  const [key = "", first = "", second = ""] = rest;
  if (isLearner && type !== "add") throw badInput("--learner goes with add only.");
  if (isAbsent && type !== "cas") throw badInput("--absent goes with cas only.");
  const requireOperands = (count: number, usage: string): void => {
    if (rest.length === count) return;
    throw badInput(`${type} takes ${count === 0 ? "nothing" : usage}: ${rest.length} given.`);
  };
  switch (type) {
    case "get":
    case "delete":
      requireOperands(1, "KEY");
      requireKey(key);
      return { type, key };
    case "put":
      requireOperands(2, "KEY VALUE");
      requireKey(key);
      return { type, key, value: first };
    case "cas":
      requireOperands(isAbsent ? 2 : 3, isAbsent ? "KEY --absent VALUE" : "KEY EXPECTED VALUE");
      requireKey(key);
      return isAbsent
        ? { type, key, expected: null, value: first }
        : { type, key, expected: first, value: second };
    case "status":
    case "members":
      requireOperands(0, "");
      return { type };
    case "add":
      requireOperands(1, "ID=HOST:PORT");
      return { type: "change", change: { type, ...memberIn(key), learner: isLearner } };
    case "move":
      requireOperands(1, "ID=HOST:PORT");
      return { type: "change", change: { type, ...memberIn(key) } };
    case "remove":
    case "demote":
      requireOperands(1, "ID");
      return { type: "change", change: { type, id: key } };
    case "replace":
      requireOperands(2, "OLD NEW=HOST:PORT");
      return { type: "change", change: { type, old: key, ...memberIn(first) } };
    case "transfer":
      // The ID is optional. With more than one operand, this call always throws.
      if (rest.length > 1) requireOperands(1, "ID, or nothing");
      return { type, to: rest[0] ?? null };
    case "backup":
      requireOperands(1, "FILE");
      if (existsSync(key)) throw badInput(`${key} already exists: name another file.`);
      return { type, file: key };
    case "":
      throw badInput(`name an action: ${ACTIONS.join(", ")}.`);
    default:
      throw badInput(
        `there is no action ${type}${suggestion(type, ACTIONS)}; there are: ${ACTIONS.join(", ")}.`,
      );
  }
}

/** A server and its address, as in `s4=127.0.0.1:7004`. */
function memberIn(text: string): { readonly id: string; readonly address: string } {
  const [, id = "", address = ""] = /^([^=]+)=(.+)$/.exec(text) ?? [];
  if (!SERVER_NAME.test(id) || !isAddress(address)) {
    throw badInput(`${text} is not a server: ID=HOST:PORT is expected, such as s4=127.0.0.1:7004.`);
  }
  return { id, address };
}

/** Rejects an invalid key before any server is asked. */
function requireKey(key: string): void {
  const { length } = key;
  if (isKey(key)) return;
  const what = length === 0 ? "is empty" : `has ${withCommas(length)} characters`;
  throw badInput(`the key ${what}: ${KEY_FORM} is expected.`);
}

function checkServers(servers: unknown): Readonly<Record<string, string>> {
  if (servers === undefined) {
    throw badInput(
      `no server is named: give --server NAME=HOST:PORT, --config FILE, or ${SERVERS_VARIABLE}.`,
    );
  }
  if (isObject(servers) && Object.values(servers).every((text) => typeof text === "string")) {
    return servers as Readonly<Record<string, string>>;
  }
  throw badInput('servers: an object is expected, such as {"s1": "127.0.0.1:7001"}.');
}

function checkTls(tls: unknown): TlsOptions | null {
  if (tls === undefined) return null;
  if (isObject(tls)) {
    const { authority, certificate, key } = tls;
    const all = [authority, certificate, key];
    if (all.every((file) => typeof file === "string")) return tls as unknown as TlsOptions;
  }
  throw badInput("TLS takes three PEM files: --tls-authority, --tls-certificate and --tls-key.");
}

function millisecondsOf(text: string): number {
  const seconds = Number(text);
  if (text.trim() !== "" && seconds > 0 && seconds <= 86_400) return seconds * 1000;
  throw badInput(`--timeout ${text} is not a number of seconds from above 0 to 86400.`);
}
