/** Runs TLC on one model. */
import { delimiter, join, relative, resolve } from "node:path";
import { specFolders } from "../setup/spec-folders.ts";
import { startTlc, type TlcJob } from "../setup/start-tlc.ts";
import { readTlcBuild } from "../setup/tlc-build.ts";
import { SHORT_SEARCH_FLAGS, TlcPool } from "../setup/tlc-pool.ts";
import type { Checkpoints } from "./checkpoints.ts";
import type { Model, Simulation } from "./manifest.ts";
import { type Observer, type TlcReport, TlcReportBuilder } from "./tlc-report.ts";

export interface TlcRun extends Observer {
  readonly java: string;
  /** The path of TLC's jar. */
  readonly jar: string;
  /** The folder of the model's module. */
  readonly folder: string;
  /** The folders of other modules. By default, those in spec/. */
  readonly libraries?: readonly string[];
  readonly model: Pick<
    Model,
    "module" | "config" | "kind" | "simulate" | "seconds" | "generatedStates"
  >;
  readonly workers: number;
  /** Counts how often each action is taken. This takes up to twice the time. */
  readonly coverage: boolean;
  /** Where TLC saves checkpoints. By default it saves none. */
  readonly checkpoints?: Checkpoints | undefined;
  /** The folder to which TLC writes its random behaviors. By default it writes none. */
  readonly behaviours?: string | undefined;
  /** A new JVM is killed after this time. By default there is no limit. A pool has its own limit. */
  readonly timeoutSeconds?: number;
  /** Warm JVMs for a short search. By default TLC gets a new JVM. */
  readonly pool?: TlcPool | undefined;
}

/** Below either limit, a search ends before an optimising compiler pays off. */
const SHORT_SECONDS = 5;
const FEW_STATES = 20_000;

/** Up to this size, a search gains more from a warm JVM than from a second worker. */
const MANY_STATES = 500_000;

/** Coverage is printed every so many minutes, and at the end: only the end matters. */
const COVERAGE_MINUTES = "100000";

/** Runs TLC to its end, and leaves no file behind. Errors inside TLC are in the report. */
export async function runTlc(run: TlcRun): Promise<TlcReport> {
  const { java, jar, folder, model, checkpoints, coverage, timeoutSeconds } = run;
  const flags = jvmFlags(model);
  // A pool gives TLC a folder of its own for the states, so it cannot save or resume a checkpoint.
  const mayBeWarm = checkpoints === undefined && model.simulate === undefined;
  const shared = mayBeWarm && suitsPool(model) ? run.pool : undefined;
  // A long search that counts actions gains from a pool too: see `TlcLoop.java`.
  const isLongCount = coverage && !isShort(model) && model.generatedStates !== undefined;
  const privatePool =
    mayBeWarm && isLongCount && !shared ? new TlcPool({ java, jar, flags }) : undefined;
  const pool = shared ?? privatePool;
  // In a warm JVM, TLC looks for each file from the model's folder.
  const config = pool ? relative(folder, resolve(folder, model.config)) : model.config;
  const job: TlcJob = {
    java,
    classPath: [jar],
    flags,
    folder,
    pool,
    library: (run.libraries ?? specFolders()).join(delimiter),
    arguments: modelArguments({ ...run, model: { ...model, config } }),
    states: checkpoints && checkpointArguments(checkpoints),
    timeoutMilliseconds: timeoutSeconds && timeoutSeconds * 1000,
  };
  return await reportOn(job, run).finally(() => privatePool?.close());
}

/** Runs a job of TLC, and reads its output. Errors inside TLC are in the report. */
export function reportOn(job: TlcJob, run: Observer & Pick<TlcRun, "model">): Promise<TlcReport> {
  const newReader = () => new TlcReportBuilder(run, run.model.simulate !== undefined);
  return startTlc(job, newReader, ({ result }) => result === "error");
}

/**
 * Whether the model is small enough to run with one worker in a warm JVM. A model of unknown size
 * counts as small here, although `isShort` does not count it as short.
 */
export function suitsPool({ simulate, ...model }: TlcRun["model"]): boolean {
  return simulate === undefined && (isShort(model) || (model.generatedStates ?? 0) < MANY_STATES);
}

/** The workers that TLC gets. Without its fix, several can miss a violation of liveness. */
export function limitWorkers(workers: number, model: TlcRun["model"], jar: string): number {
  const isAtRisk = model.kind === "liveness" && model.simulate === undefined;
  return isAtRisk && !readTlcBuild(jar).hasLivenessFix ? 1 : workers;
}

/** Why `limitWorkers` gives fewer than the user asks for. */
export const ONE_WORKER =
  "This TLC checks liveness with one worker, because several can miss a violation.";

/** TLC's arguments for the model and the kind of search. */
function modelArguments(run: TlcRun): string[] {
  const { model } = run;
  return [
    "-tool",
    "-workers",
    String(limitWorkers(run.workers, model, run.jar)),
    // Check liveness once, on the whole graph, so that the counts and the verdict repeat.
    ...(model.kind === "liveness" ? ["-lncheck", "final"] : []),
    ...(run.coverage ? ["-coverage", COVERAGE_MINUTES] : []),
    ...(model.simulate === undefined ? [] : simulationArguments(model.simulate, run.behaviours)),
    "-config",
    model.config,
    `${model.module}.tla`,
  ];
}

/** TLC's arguments for saving or resuming checkpoints. */
function checkpointArguments(checkpoints: Checkpoints): string[] {
  // By default TLC picks a random fingerprint polynomial for each run. A resumed run would then not
  // recognise the saved states, and would count them again.
  const every = ["-checkpoint", String(checkpoints.minutes), "-fp", "0"];
  return checkpoints.resume === null
    ? [...every, "-metadir", checkpoints.folder]
    : [...every, "-recover", checkpoints.resume];
}

/** Flags for a fast start if the search takes seconds, and for throughput otherwise. */
function jvmFlags(model: TlcRun["model"]): readonly string[] {
  return isShort(model) ? SHORT_SEARCH_FLAGS : ["-XX:+UseParallelGC"];
}

function isShort({ seconds = Infinity, generatedStates = Infinity }: TlcRun["model"]): boolean {
  return seconds < SHORT_SECONDS || generatedStates < FEW_STATES;
}

/** TLC's arguments for random behaviors. With a folder, it writes them there. */
export function simulationArguments(simulate: Simulation, folder?: string): string[] {
  // TLC adds the number of the worker, and that of the behavior.
  const file = folder === undefined ? "" : `file=${join(resolve(folder), "behaviour")},`;
  return [
    "-simulate",
    `${file}num=${simulate.behaviours}`,
    "-depth",
    String(simulate.depth),
    "-seed",
    String(simulate.seed),
  ];
}
