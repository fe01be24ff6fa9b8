/** What `lockstep cluster` is told to do. */

import { readdirSync, statSync } from "node:fs";
import { badInput, CommandError, EXIT } from "../command.ts";
import { ENGINES, integerOption, oneOf, parseFlags } from "../options.ts";

export type ClusterArguments = Readonly<ReturnType<typeof parseClusterArguments>>;

/** Throws a CommandError for what makes no sense, or what this system cannot do. */
export function parseClusterArguments(args: readonly string[], platform = process.platform) {
  const values = parseFlags(args, {
    servers: { type: "string" },
    seconds: { type: "string" },
    clients: { type: "string" },
    pause: { type: "string" },
    burst: { type: "string" },
    chaos: { type: "boolean", default: false },
    seed: { type: "string" },
    out: { type: "string" },
    engine: { type: "string", default: "compiled" },
  });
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
    seconds: integerOption("--seconds", values.seconds, 1, 7 * 24 * 3600) ?? 10,
    clients: integerOption("--clients", values.clients, 1, 1000) ?? 8,
    pauseMilliseconds: integerOption("--pause", values.pause, 0, 60_000) ?? 20,
    /** How many commands come at once now and then. */
    burst: integerOption("--burst", values.burst, 0, 10_000) ?? 0,
    chaos: values.chaos,
    seed,
    folder,
    engine: oneOf("--engine", values.engine, ENGINES),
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
