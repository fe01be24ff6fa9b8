/** Runs a node's command many times, keeps the files of each run, and checks it. */
import { randomInt } from "node:crypto";
import { mkdirSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";
import { checkAnswers } from "./checkers.ts";
import { ScenarioDeck, type ScenarioName } from "./fault-scenarios.ts";
import type { Fault } from "./network.ts";
import { startProcess } from "./node-process.ts";
import type { NodeFault, StartNode } from "./nodes.ts";
import type { AnswerVerdict } from "./progress.ts";
import { type ReadRun, readRun, withholdVerdict } from "./read-run.ts";
import { Dialect } from "./reading/dialect.ts";
import { type RunOptions, type RunOutcome, runNodes } from "./run.ts";
import {
  LinesFile,
  newRunFolder,
  packIfLarge,
  StderrFile,
  withAbsolutePaths,
} from "./run-folder.ts";
import { REAL_CLOCK } from "./timers.ts";

export interface CampaignOptions extends Pick<RunOptions, "snapshotEvery"> {
  /** For the system's shell. */
  readonly command: string;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** An existing folder. */
  readonly out: string;
  /** The runs take these sizes in turn. */
  readonly sizes: readonly number[];
  readonly runs: number;
  /** After so many seconds no new fault begins; null for no limit. */
  readonly duration: number | null;
  /** So many runs play all their scenarios, even after `duration`. */
  readonly leastRuns?: number;
  /** How many clusters run at once. */
  readonly workers: number;
  readonly faults: ReadonlySet<Fault>;
  /** What each run plays; null to let the runs share all scenarios. */
  readonly scenarios: readonly ScenarioName[] | null;
  /** In milliseconds; null to measure it in each run. */
  readonly electionTimeout: number | null;
  readonly initSeconds: number;
  /** The entries of `--mapping` and `--read`. */
  readonly mapping: readonly string[];
  readonly allow: readonly string[];
  readonly signal: AbortSignal;
  /** Whether to go on after a node has failed before the first message. */
  readonly keepsGoing?: boolean;
  /** What differs from run to run. It is called before each one. */
  prepare?(): PreparedRun;
  /** Whether this run ends the campaign. Those that run beside it are stopped, and count only if they fail. */
  isLast?(run: CheckedRun): boolean;
  onRun(run: CheckedRun): void;
}

export interface PreparedRun
  extends Pick<CampaignOptions, "command">,
    Pick<RunOptions, "service" | "simulation"> {
  /** Adds what only the files of the run show. @returns null if another run must take its place */
  amend(run: CheckedRun): CheckedRun | null;
}

/** A run, with the verdict of each checker. */
export interface CheckedRun
  extends ReadRun,
    Pick<
      RunOutcome,
      | "electionTimeout"
      | "served"
      | "operations"
      | "clientNotes"
      | "faults"
      | "hardCases"
      | "progress"
      | "schedule"
      | "hasStalled"
    > {
  readonly folder: string;
  readonly historyFile: string;
  readonly servers: number;
  readonly sent: number;
  readonly isSimulated: boolean;
  /** Only for the lab: after so many commands a server took a snapshot; 0 for never. */
  readonly snapshotEvery?: number;
  readonly answers: AnswerVerdict;
  /** With the end of the node's standard error. */
  readonly nodeFault: (NodeFault & { readonly stderr: string; readonly stderrFile: string }) | null;
  /** True if the command starts only in the current folder. */
  readonly sharesFolder: boolean;
}

/** With less time than so many election timeouts, a further run would see nearly no fault. */
const LEAST_TIMEOUTS = 8;
/** A node that fails so often before the first message will show nothing else. */
const MAX_SILENT_RUNS = 10;

/** Whether the run shows that the command is not a node for Maelstrom, or cannot be tested. */
export function isBadInput({ nodeFault }: CheckedRun): boolean {
  return ["protocol", "endsAtStart", "unsupported"].includes(nodeFault?.kind ?? "");
}

/** The rule or the kind of each failure of a run. The likeliest cause of the others comes first. */
export function listFailures({ messages, nodeFault, answers, progress }: CheckedRun): string[] {
  return [
    messages.rule ?? [],
    nodeFault?.kind ?? [],
    answers.verdict === "violated" ? "Linearizable" : [],
    progress.verdict === "violated" ? "Progress" : [],
  ].flat();
}

/**
 * Without `isLast`, a failure does not end the campaign, so that the failures of each checker
 * can be counted. A flood does, because each one costs much time and disk.
 */
export async function runCampaign(options: CampaignOptions): Promise<readonly CheckedRun[]> {
  const { duration, sizes, leastRuns = 0 } = options;
  const ending = new AbortController();
  const signal = AbortSignal.any([options.signal, ending.signal]);
  const deck = new ScenarioDeck();
  const guesses = new Set<string>();
  const deadline = REAL_CLOCK.now() + 1000 * (duration ?? Number.POSITIVE_INFINITY);
  const runs: CheckedRun[] = [];
  let { electionTimeout } = options;
  let started = 0;
  let silentRuns = 0;
  let sharesFolder = false;
  let isOver = false;
  const hasTime = () => REAL_CLOCK.now() + LEAST_TIMEOUTS * (electionTimeout ?? 0) < deadline;
  // biome-ignore lint/complexity/noExcessiveCognitiveComplexity: split it before it grows
  const work = async (worker: number) => {
    do {
      // Clusters that share a folder would share their files.
      if (started >= options.runs || (sharesFolder && worker > 0)) return;
      const servers = sizes[started++ % sizes.length] ?? 3;
      // The plan keeps the values of this moment. Other workers may change them during the run.
      const plan = {
        servers,
        deadline: started <= leastRuns ? Number.POSITIVE_INFINITY : deadline,
        electionTimeout,
        sharesFolder,
        deck,
        signal,
        guesses: [...guesses],
      };
      let run = await runOnce(options, plan);
      // The command may start only in the current folder. So worker 0 tries again there, and each
      // other worker gives its run back and ends.
      // A program that Lockstep has built never runs there, where it could change the user's files.
      const mayShare = !plan.sharesFolder && options.prepare === undefined;
      if (run.nodeFault?.kind === "endsAtStart" && mayShare && !signal.aborted) {
        sharesFolder = true;
        rmSync(run.folder, { recursive: true, force: true });
        if (worker > 0) {
          started--;
          return;
        }
        run = await runOnce(options, { ...plan, sharesFolder });
      }
      if (ending.signal.aborted && listFailures(run).length === 0) {
        rmSync(run.folder, { recursive: true, force: true });
        return;
      }
      if (options.isLast?.(run)) ending.abort();
      // With them, later runs can aim their faults.
      for (const guess of run.guesses) guesses.add(guess);
      electionTimeout ??= run.electionTimeout;
      const isSilent = run.nodeFault !== null && run.sent === 0;
      const triesAgain = options.keepsGoing && isSilent && ++silentRuns < MAX_SILENT_RUNS;
      isOver ||=
        isBadInput(run) ||
        (run.messages.isUnread && !triesAgain) ||
        run.nodeFault?.kind === "NeverFloods";
      runs.push(run);
      options.onRun(run);
    } while (!isOver && !signal.aborted && (started < leastRuns || hasTime()));
  };
  const workers = Array.from({ length: options.workers }, (_, worker) =>
    work(worker).catch((error: unknown) => {
      isOver = true;
      throw error;
    }),
  );
  // An error is thrown only after all workers have ended their runs, and so their nodes.
  for (const ended of await Promise.allSettled(workers))
    if (ended.status === "rejected") throw ended.reason;
  return runs;
}

interface Plan {
  readonly guesses: readonly string[];
  readonly deck: ScenarioDeck;
  readonly signal: AbortSignal;
  readonly servers: number;
  readonly deadline: number;
  readonly electionTimeout: number | null;
  readonly sharesFolder: boolean;
}

async function runOnce(campaign: CampaignOptions, plan: Plan): Promise<CheckedRun> {
  const prepared = campaign.prepare?.();
  const run = await runAndCheck({ ...campaign, ...prepared }, plan);
  const amended = prepared === undefined ? run : prepared.amend(run);
  if (amended !== null) return amended;
  rmSync(run.folder, { recursive: true, force: true });
  return await runOnce(campaign, plan);
}

async function runAndCheck(
  options: CampaignOptions & Partial<PreparedRun>,
  plan: Plan,
): Promise<CheckedRun> {
  const { sharesFolder } = plan;
  const folder = newRunFolder(options.out);
  const log = new LinesFile(join(folder, "messages.log"));
  const stderrs = new Map<string, StderrFile>();
  // A node runs in a folder of its own if it can. Relative paths would not work there.
  const command = sharesFolder ? options.command : withAbsolutePaths(options.command);
  const start: StartNode = (server, events) => {
    const own = resolve(folder, server);
    mkdirSync(own, { recursive: true });
    // A restarted node goes on with the same file.
    const stderr = stderrs.getOrInsertComputed(
      server,
      () => new StderrFile(join(folder, `${server}.stderr.log`)),
    );
    const env = { ...options.env, LOCKSTEP_NODE_DIR: own };
    const cwd = sharesFolder ? "." : own;
    return startProcess({ command, cwd, env, onStderr: stderr.write }, events);
  };
  const dialect = new Dialect([...plan.guesses, ...options.mapping]);
  const seed = randomInt(2 ** 31);
  const settings = { ...options, ...plan, start, clock: REAL_CLOCK, seed, dialect, log: log.write };
  const outcome = await runNodes(settings).finally(() => {
    for (const stderr of stderrs.values()) stderr.close();
    log.close();
  });

  const history = new LinesFile(join(folder, "history.jsonl"));
  for (const operation of outcome.history) history.write(operation);
  history.close();
  const read = await readRun({ ...options, log, servers: outcome.servers }, dialect, plan.guesses);
  // Only now, because `readRun` reads the log.
  await packIfLarge(log.path);

  const { electionTimeout, served, faults, hardCases, progress } = outcome;
  // This fault is read from what a candidate claims.
  const isGuessed =
    outcome.nodeFault?.kind === "SnapshotMatchesLog" &&
    plan.guesses.some((it) => /:(lastLog|term=)/.test(it));
  const nodeFault = isGuessed ? null : outcome.nodeFault;
  const stderr = stderrs.get(nodeFault?.server ?? "");
  return {
    folder,
    ...(isGuessed && !read.messages.isUnread
      ? withholdVerdict(read, "the run would break SnapshotMatchesLog")
      : read),
    historyFile: history.path,
    servers: plan.servers,
    electionTimeout,
    sent: outcome.messages,
    served,
    operations: outcome.operations,
    clientNotes: outcome.clientNotes,
    schedule: outcome.schedule,
    isSimulated: options.simulation !== undefined,
    hasStalled: outcome.hasStalled,
    answers: checkAnswers(outcome.history),
    progress,
    nodeFault: nodeFault && {
      ...nodeFault,
      stderr: stderr?.tail ?? "",
      stderrFile: stderr?.path ?? "",
    },
    faults,
    hardCases,
    sharesFolder,
  };
}
