/** `lockstep restore`: prepares a server's folder for a cluster that starts from a backup. */

import { badInput, type Command, CommandError, EXIT } from "../../../cli/command.ts";
import type { Help } from "../../../cli/help.ts";
import { jsonText } from "../../../cli/io.ts";
import { restoreBackup } from "../../backup/restore.ts";
import { DEFAULT_SEGMENT_BYTES } from "../../settings/options.ts";
import { SettingError } from "../../settings/settings.ts";
import { FolderInUse } from "../../storage/folder-lock.ts";
import { Unfinished } from "../../storage/unfinished.ts";
import { parseServeArguments, SERVE_OPTIONS } from "./arguments.ts";
import { explainFolderError } from "./folder-errors.ts";

const HELP: Help = {
  summary: [
    `Prepares a new cluster from a file of lockstep client backup. Run it for each server, with the same
file, before you start any of them. Servers of the new cluster reject any server that was not
restored from this backup.`,
  ],
  usages: [
    "lockstep restore FILE --config FILE",
    "lockstep restore FILE --id NAME --cluster NAME --server NAME=HOST:PORT... --folder DIR",
  ],
  operands: [
    `Give the options that the server of the new cluster will be started with. Its folder must be new
or empty. A restored server can neither join a cluster nor write a trace. With --json, standard
output is one JSON document.`,
  ],
  sections: [
    {
      table: SERVE_OPTIONS,
      only: ["config", "id", "cluster", "server", "folder"],
    },
  ],
  examples: [
    "lockstep restore monday.backup --config s1.json",
    "lockstep restore monday.backup --id s1 --cluster demo2 --folder s1 --server s1=127.0.0.1:7001",
  ],
  exitCodes: "0 done; 2 bad usage, no backup, or a folder that is not empty; 3 the disk failed.",
};

/** A restored server founds a cluster and cannot trace, so these options of `serve` are invalid. */
const {
  join: _join,
  "trace FILE": _trace,
  "trace-later NAMES": _traceLater,
  ...RESTORE_OPTIONS
} = SERVE_OPTIONS;

export const restoreCommand: Command = {
  name: "restore",
  help: HELP,
  options: RESTORE_OPTIONS,
  run: async ([file = "", ...args], io) => {
    if (file === "" || file.startsWith("-")) {
      // Report an unknown option first, and the missing file only after that.
      if (file !== "") parseServeArguments([file, ...args], io.env);
      throw badInput("the backup goes first: restore FILE.");
    }
    const { settings, json } = parseServeArguments(args, io.env);
    const { id, clusterId, folder, segmentBytes = DEFAULT_SEGMENT_BYTES } = settings;
    if (settings.servers === undefined) {
      throw badInput("a restored server founds a cluster: name its servers, and leave --join out.");
    }
    if (settings.trace !== undefined) {
      throw badInput(
        "a restored server cannot write a trace: leave the trace out, here and in serve.",
      );
    }
    const own = { id, clusterId, folder, servers: settings.servers, segmentBytes };
    const { index, copyOf } = await restoreBackup({ ...own, backup: file }).catch((error) =>
      failAsCommand(error, folder),
    );
    if (copyOf !== null) {
      io.stderr(
        `${file} is a copy of what ${copyOf} had applied: it may lack acknowledged writes\n`,
      );
    }
    io.stdout(
      json
        ? jsonText({ id, folder, index })
        : `${folder} holds the state after entry ${index}: restore the other servers, then start all\n`,
    );
    return EXIT.holds;
  },
};

function failAsCommand(error: unknown, folder: string): never {
  if (error instanceof Unfinished) {
    // The cause is a SettingError if the backup has changed while it was read.
    const exitCode = error.cause instanceof SettingError ? EXIT.badInput : EXIT.environment;
    throw new CommandError(exitCode, error.message);
  }
  const isInput = error instanceof SettingError || error instanceof FolderInUse;
  throw isInput ? badInput(error.message) : explainFolderError(error, folder);
}
