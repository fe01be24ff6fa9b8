/** The command line of `lockstep cluster`. */

import { readdirSync, statSync } from "node:fs";
import { badInput, CommandError, EXIT } from "../../../cli/command.ts";
import { JSON_OPTION, parseFlags } from "../../../cli/option-table.ts";
import { ENGINES, integerOption, oneOf } from "../../../cli/options.ts";

export const RUN_OPTIONS = {
  "servers N": "number of servers (3)",
  "seconds SECONDS": "duration of the run (10)",
  chaos: "add faults",
  "clients N": "number of clients (8)",
  "pause MS": "mean pause of a client between two operations (20)",
  "burst N": `send N commands at once now and then, so that servers lag behind what is committed
    (0)`,
  "seed S": "the seed of the faults and the workload (random)",
  "out DIR": "a new or empty folder for everything (cluster-SEED)",
  "engine tlc|compiled|both": `what compares the steps with the spec: TLC; the spec compiled to
    JavaScript, which needs no Java (the default); or both, which must agree`,
  ...JSON_OPTION,
};

export type ClusterArguments = Readonly<ReturnType<typeof parseClusterArguments>>;

/** Throws a CommandError for invalid options, or for one that this system does not support. */
export function parseClusterArguments(args: readonly string[], platform = process.platform) {
  const values = parseFlags(args, RUN_OPTIONS);
  if (values.chaos && platform === "win32") {
    const remedy = "leave out --chaos, or run it on Linux or macOS";
    const fault = "--chaos pauses processes by SIGSTOP, which Windows does not have";
    throw new CommandError(EXIT.environment, `${fault}: ${remedy}.`);
  }
  const seed = integerOption("--seed", values.seed, 0, 2 ** 31 - 1) ?? Date.now() % 1_000_000;
  const folder = values.out ?? `cluster-${seed}`;
  requireEmpty(folder);
  return {
    servers: integerOption("--servers", values.servers, 1, 9) ?? 3,
    seconds: integerOption("--seconds", values.seconds, 1, 7 * 24 * 3600, "seconds") ?? 10,
    clients: integerOption("--clients", values.clients, 1, 1000) ?? 8,
    pauseMilliseconds: integerOption("--pause", values.pause, 0, 60_000) ?? 20,
    /** How many commands come at once now and then. */
    burst: integerOption("--burst", values.burst, 0, 10_000) ?? 0,
    chaos: values.chaos,
    seed,
    folder,
    engine: oneOf("--engine", values.engine ?? "compiled", ENGINES),
    json: values.json,
  };
}

function requireEmpty(folder: string): void {
  const stats = statSync(folder, { throwIfNoEntry: false });
  if (stats === undefined) return;
  if (!stats.isDirectory()) throw badInput(`--out ${folder} is not a folder: name another.`);
  if (readdirSync(folder).length === 0) return;
  throw badInput(`${folder} is not empty: name another folder with --out, or remove it.`);
}
