/** `lockstep serve`: one server of a cluster, in this process. */

import {
  type Command,
  CommandError,
  type CommandIo,
  EXIT,
  type ExitCode,
} from "../../../cli/command.ts";
import type { Help } from "../../../cli/help.ts";
import { jsonText } from "../../../cli/io.ts";
import { stopSignal } from "../../../cli/signals.ts";
import { tuneForServer } from "../../../cli/tune-v8.ts";
import { codeOf } from "../../../support/system-error.ts";
import type { Log } from "../../monitoring/log.ts";
import type { NodeServer } from "../../node-server.ts";
import type { NodeServerOptions } from "../../settings/options.ts";
import { SettingError } from "../../settings/settings.ts";
import { startServer } from "../../start-server.ts";
import { KeyValueMachine } from "../../state-machine.ts";
import { blockingFiles } from "../../storage/node-files.ts";
import { LogDamage } from "../../storage/storage.ts";
import { TraceNotResumable } from "../../trace/trace-file.ts";
import { parseServeArguments, readTls, SERVE_OPTIONS, type ServeSettings } from "./arguments.ts";
import { watchCertificates } from "./certificate-files.ts";
import { explainFolderError } from "./folder-errors.ts";
import { Hangups } from "./hangups.ts";
import { giveUpUnreadOutput, logTo } from "./log-lines.ts";

const HELP: Help = {
  summary: [
    `Runs one server of a cluster: a replicated key-value store, in a folder of its own. It runs until
SIGTERM or SIGINT, then takes no more commands, answers those it has taken, and ends. Without TLS,
SIGHUP does the same. Give --founding only to the first start of a new cluster.`,
  ],
  usages: [
    "lockstep serve --config FILE [OPTIONS]",
    "lockstep serve --id NAME --cluster NAME --server NAME=HOST:PORT... --folder DIR [OPTIONS]",
  ],
  sections: [
    {
      heading:
        "Options. Each is also a setting in the file, with the name in brackets. Flags override the file:",
      table: SERVE_OPTIONS,
    },
  ],
  details: [
    `The log goes to standard error, one JSON object a line. Lines for which its disk or pipe has no room
are left out and counted.`,
  ],
  examples: [
    "lockstep serve --founding --id s1 --cluster demo --folder s1 --server s1=127.0.0.1:7001 \\\n--server s2=127.0.0.1:7002 --server s3=127.0.0.1:7003",
    "lockstep serve --config s1.json --trace traces/s1.ndjson",
    "lockstep serve --id s4 --cluster demo --folder s4 --join --listen 127.0.0.1:7004",
  ],
  exitCodes: `0 stopped by a signal; 2 bad usage, a path of the wrong kind, or a folder that is not
this server's or is damaged; 3 another start may succeed: the disk failed or is full, the folder or
an address is in use, or a name or an address is not there yet.`,
};

export const serveCommand: Command = {
  name: "serve",
  help: HELP,
  options: SERVE_OPTIONS,
  run: (args, io) => serve(args, io).finally(giveUpUnreadOutput),
};

async function serve(args: readonly string[], io: CommandIo): Promise<ExitCode> {
  const { settings, json } = parseServeArguments(args, io.env);
  tuneForServer();
  // Before the start, so that a signal during the start also stops the server in order.
  const signalled = stopSignal();
  const hangups = new Hangups();
  const log = logTo(io, settings.id, settings.logLevel);
  const server = await start(settings, log);
  const renewals = settings.tls === undefined ? null : watchCertificates(server, settings.tls, log);
  const hungUp = new Promise<void>((stop) => hangups.handle(renewals?.renew ?? stop));
  if (json) {
    const { address, httpAddress } = server;
    io.stdout(jsonText({ ...server.status(), address, httpAddress }));
  }
  await Promise.race([server.stopped, signalled, hungUp]);
  hangups.handle(() => {});
  renewals?.end();
  await server.stop();
  const failure = await server.stopped;
  if (failure === null) return EXIT.holds;
  throw new CommandError(exitCodeOf(failure), failureText(failure));
}

async function start(settings: ServeSettings, log: Log): Promise<NodeServer> {
  try {
    return await startServer({ ...optionsOf(settings, log), files: blockingFiles });
  } catch (error) {
    if (!(error instanceof Error)) throw error;
    if ("syscall" in error) throw explainFolderError(error, settings.folder);
    throw new CommandError(exitCodeOf(error), error.message);
  }
}

const DISK_ERRORS = ["EIO", "EROFS", "EDQUOT", "EFBIG"];

function failureText(failure: Error): string {
  const { message } = failure;
  // A state machine's own write may be the cause.
  const code = codeOf(failure) || codeOf(failure.cause);
  const isFull = code === "ENOSPC";
  const advice = isFull
    ? "Make room on the disk and start it again"
    : "Check the disk, then start it again";
  const isDisk = isFull || DISK_ERRORS.includes(code);
  const known = "all that it has acknowledged is on the disk";
  return isDisk ? `${message}: ${known}. ${advice}.` : message;
}

function exitCodeOf(error: Error): ExitCode {
  const isInput =
    error instanceof SettingError ||
    error instanceof LogDamage ||
    error instanceof TraceNotResumable;
  return isInput ? EXIT.badInput : EXIT.environment;
}

function optionsOf(settings: ServeSettings, log: Log): NodeServerOptions {
  const { id, clusterId, servers = {}, folder, join = false, founding = false } = settings;
  const { listen, http, health, trace, tls, maxStoreBytes } = settings;
  const { heartbeatMs, electionTimeoutMs, segmentBytes, slowDiskHandover = true } = settings;
  const later = settings.traceLater?.split(",");
  const first = Object.keys(servers).filter((name) => !later?.includes(name));
  return {
    id,
    clusterId,
    servers,
    joins: join,
    founding,
    slowDiskHandover,
    folder,
    machine: new KeyValueMachine(maxStoreBytes === undefined ? {} : { maxStoreBytes }),
    http: http ?? null,
    health: health ?? null,
    traceFile: trace ?? null,
    ...(later === undefined ? {} : { traceMembers: { first, later } }),
    tls: tls === undefined ? null : readTls(tls),
    log,
    timing: {
      ...(heartbeatMs === undefined ? {} : { heartbeatMs }),
      ...(electionTimeoutMs === undefined ? {} : { electionTimeoutMs }),
    },
    ...(listen === undefined ? {} : { listen }),
    ...(segmentBytes === undefined ? {} : { segmentBytes }),
  };
}
