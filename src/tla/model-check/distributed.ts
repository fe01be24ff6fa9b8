/**
 * TLC's distributed mode: one server holds the states, and workers on any machine explore them. It
 * checks only invariants, and ignores all other properties.
 */

import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { type AddressInfo, createServer } from "node:net";
import { delimiter, join } from "node:path";
import { packageFolder } from "../../support/environment.ts";
import { EnvironmentError } from "../../support/environment-error.ts";
import { killChild, startChild } from "../../support/processes/children.ts";
import { waitFor } from "../../support/processes/waiting.ts";
import { withScratchFolder } from "../../support/scratch.ts";
import { parseConfiguration } from "../compiler/configuration.ts";
import { specFolders } from "../setup/spec-folders.ts";
import type { TlcJob } from "../setup/start-tlc.ts";
import { prepareJvmFolder } from "../setup/tlc-build.ts";
import type { ModelChecker } from "./check-model.ts";
import type { Model } from "./manifest.ts";
import { reportOn } from "./run-tlc.ts";
import { TLC_CODE, type TlcMessage } from "./tlc-messages.ts";
import type { TlcProgress, TlcReport } from "./tlc-report.ts";

/** Where the server of a distributed run is. */
export interface ServerAddress {
  /** The name or address by which the workers reach the server. */
  readonly host: string;
  readonly port: number;
}

/** TLC's default port. It is used when workers on other machines may join. */
export const DISTRIBUTED_PORT = 10997;

export const LOOPBACK = "127.0.0.1";

export interface DistributedRun extends ModelChecker {
  readonly folder: string;
  readonly model: Model;
  readonly server: ServerAddress;
  /** How many workers to start on this machine. Each is a process with one thread. */
  readonly workers: number;
  readonly onProgress?: (progress: TlcProgress) => void;
  /** The server waits for workers. */
  readonly onReady?: () => void;
  /** A worker has joined. */
  readonly onWorker?: () => void;
}

/**
 * Why the distributed mode cannot check a model, or null if it can. It evaluates no property of
 * steps or behaviors, and has no random behaviors. It gives neither the name of a violated
 * property nor a counterexample.
 */
export async function whyNotDistributed(
  folder: string,
  model: Pick<Model, "config" | "simulate" | "expected">,
): Promise<string | null> {
  if (model.simulate !== undefined) return "its behaviors are random, and not shared out";
  if (model.expected !== "pass") {
    return `TLC's distributed mode does not name a violated property, and this model must violate ${model.expected}`;
  }
  const { properties } = parseConfiguration(await readFile(join(folder, model.config), "utf8"));
  if (properties.length === 0) return null;
  return `TLC's distributed mode checks only invariants, and would pass ${properties.join(", ")} unseen`;
}

/** A port of the loopback address that nobody listens on. */
export async function freePort(): Promise<number> {
  const probe = createServer().listen(0, LOOPBACK);
  await once(probe, "listening");
  const { port } = probe.address() as AddressInfo;
  await once(probe.close(), "close");
  return port;
}

const THREADS_PER_LOCAL_WORKER = 1;

/** How often a search is tried if TLC's server crashes at its end. */
const MAX_ATTEMPTS = 3;

/**
 * Runs the server and the local workers until the search ends. If the server crashes at the end and
 * there are local workers, the search is run again.
 */
export async function runDistributed(run: DistributedRun): Promise<TlcReport> {
  for (let runs = 1; ; runs++) {
    const report = await withScratchFolder("lockstep-distributed-", (scratch) =>
      runOnce(run, scratch),
    );
    if (report.problem?.includes("jdk.compiler")) throw new EnvironmentError(NEEDS_JDK);
    if (!crashedAtEnd(report)) return report;
    if (runs < MAX_ATTEMPTS && run.workers > 0) continue;
    return { ...report, problem: `${CRASH_MESSAGE}\n${report.problem}` };
  }
}

const NEEDS_JDK =
  "This Java has no compiler. Without one, TLC's server would listen on every address. Install a JDK, or leave out --distributed.";

const CRASH_MESSAGE =
  "TLC's server lost a whole search at its end, because of a bug in TLC. Run it again.";

/**
 * A race in TLC 2.18, in TLCServer.getNewStates. To print its progress, the server reads each
 * worker's states. It throws if a worker has just learned that no work is left. The search is
 * complete then, but its result is lost.
 */
function crashedAtEnd({ result, problem }: TlcReport): boolean {
  return result === "error" && problem !== null && problem.includes('"this.states" is null');
}

async function runOnce(run: DistributedRun, scratch: string): Promise<TlcReport> {
  const workers: ChildProcess[] = [];
  const onMessage = ({ code }: TlcMessage): void => {
    if (code === TLC_CODE.workerRegistered) run.onWorker?.();
    if (code !== TLC_CODE.serverReady) return;
    run.onReady?.();
    for (let number = 1; number <= run.workers; number++) {
      const folder = join(scratch, `worker-${number}`);
      workers.push(startWorker(run, THREADS_PER_LOCAL_WORKER, folder));
    }
  };
  try {
    return await reportOn(serverJob(run), { ...run, onMessage });
  } finally {
    await Promise.all(workers.map(killChild));
  }
}

/**
 * Works for a server until it is done. The server sends the model.
 *
 * @returns the exit code of TLC, or null if it was killed
 */
export async function joinDistributed(
  checker: ModelChecker,
  server: ServerAddress,
  threads: number,
): Promise<number | null> {
  return await withScratchFolder("lockstep-worker-", async (scratch) => {
    const worker = startWorker({ ...checker, server }, threads, scratch, "shown");
    await waitFor("TLC", once(worker, "exit"));
    return worker.exitCode;
  });
}

/** How to start a class of TLC. It has no authentication, so it listens no further than the server. */
function launch(name: "TLCServer" | "TLCWorker", { host }: ServerAddress) {
  const main = `tlc2.tool.distributed.${name}`;
  const hostFlag = `-Djava.rmi.server.hostname=${host}`;
  if (host !== LOOPBACK && host !== "localhost")
    return { main, flags: name === "TLCServer" ? [hostFlag] : [] };
  return {
    main: join(packageFolder(), "src", "tla", "setup", "OnLoopback.java"),
    flags: [hostFlag, `-Dlockstep.main=${main}`],
  };
}

function startWorker(
  { java, jar, server }: ModelChecker & { readonly server: ServerAddress },
  threads: number,
  folder: string,
  output: "shown" | "hidden" = "hidden",
): ChildProcess {
  const { main, flags } = launch("TLCWorker", server);
  const worker = startChild(
    java,
    [
      "-XX:+UseParallelGC",
      ...prepareJvmFolder(folder),
      ...flags,
      // A worker reads its own port from these packages. It prints an error if they are closed.
      "--add-opens=java.rmi/sun.rmi.server=ALL-UNNAMED",
      "--add-opens=java.rmi/sun.rmi.transport=ALL-UNNAMED",
      `-Dtlc2.tool.distributed.TLCServer.port=${server.port}`,
      `-Dtlc2.tool.distributed.TLCWorker.threadCount=${threads}`,
      "-cp",
      jar,
      main,
      server.host,
    ],
    // A worker's output goes to stderr, because stdout is for the result.
    { stdio: output === "shown" ? ["ignore", 2, 2] : "ignore" },
  );
  // The run continues without a worker that could not start.
  worker.on("error", () => undefined);
  return worker;
}

function serverJob({ java, jar, folder, model, server }: DistributedRun): TlcJob {
  const { main, flags } = launch("TLCServer", server);
  return {
    java,
    classPath: [jar],
    folder,
    main,
    flags: [
      "-XX:+UseParallelGC",
      ...flags,
      `-Dtlc2.tool.distributed.TLCServer.port=${server.port}`,
    ],
    library: specFolders().join(delimiter),
    // This mode ignores CHECK_DEADLOCK FALSE, which all of our models have. The flag `-deadlock`
    // turns that check off.
    arguments: ["-tool", "-deadlock", "-config", model.config, `${model.module}.tla`],
  };
}
