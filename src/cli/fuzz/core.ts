/** `lockstep fuzz` on our own core: a search, or the replay of one schedule. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  createCompiledEngine,
  createTlcEngine,
  crossCheck,
  type Divergence,
  type Engine,
  locateTlcInstallation,
  summarizeCheck,
  Watch,
} from "../../../trace-check/index.ts";
import type { Schedule } from "../../fuzz/moves/schedule.ts";
import {
  type CampaignOptions,
  type Checker,
  coreTarget,
  type ExecutionTrace,
  settingsOf,
} from "../../fuzz/targets/core/campaign.ts";
import type { FailedRun } from "../../fuzz/targets/core/core-failure.ts";
import type { TraceHeader } from "../../trace/format.ts";
import { traceText } from "../../trace/writer.ts";
import { badInput, type CommandError, type CommandIo, type RunVerdict } from "../command.ts";
import { RESERVATION, styled, verdictWord } from "../io.ts";
import { chooseTraceFile } from "../keep-traces.ts";
import { cannotWrite, outFolder } from "../out-folder.ts";
import { byNumber, counted } from "../progress.ts";
import { LOCKSTEP, quoted } from "../quoted.ts";
import { tuneV8 } from "../tune-v8.ts";
import { runSavedCampaign } from "./campaign.ts";
import { listCoreCauses, tabulate } from "./core-causes.ts";
import { coreCounterexampleOf, coreFindOf, described, type ReplayedFailure } from "./failure.ts";
import { failureOutput, saveFailure } from "./failure-files.ts";
import { type FuzzOptions, replayBySeed } from "./options.ts";
import { makeOwnResult, type OwnParts } from "./own-reports.ts";
import { readSchedule } from "./read-schedule.ts";
import {
  campaignJson,
  campaignLines,
  coreFailureText,
  failureJson,
  locateViolation,
} from "./report.ts";
import type { FuzzResult } from "./result.ts";
import { verdictOnRun } from "./stale-copies.ts";
import { runUnlessEndless, yieldToEventLoop } from "./time-limit.ts";

const replayCommand = (file: string) => `${LOCKSTEP} fuzz --replay ${quoted(file)}`;

/** Runs a schedule from its file. */
export async function replayCore(
  options: FuzzOptions,
  file: string,
  io: CommandIo,
): Promise<FuzzResult> {
  const schedule = await readSchedule(file);
  if (schedule.adapter !== undefined) {
    throw badInput(`${file} is a schedule of another Raft: add --exec with its command.`);
  }
  const engine = await findEngine(options, io);
  const counterexample = coreCounterexampleOf(schedule);
  const output = failureOutput(options, io, () => replayCommand(file));
  // Only the trace is saved, also if the run passes. The schedule is in `file` already.
  const files = saveFailure(output, "replayed", { ...counterexample, schedule: null });
  const failure = await described(counterexample, { ...files, scheduleFile: file }, engine);
  // A run without a step has no trace. Any other passes only if the spec has allowed each step.
  const isOfSpec = failure.events === 0 || summarizeCheck(failure.check).kind === "valid";
  const fails = failure.property !== null || !isOfSpec;
  const verdict = verdictOnRun(fails ? failure : null, failure.undecided);
  const parts: OwnParts = {
    verdict,
    runs: 1,
    violation: fails ? locateViolation(failure) : null,
    document: { verdict, fails: verdict === "violated", ...failureJson(failure) },
    textOf: (io) => {
      if (fails) return `${verdictWord(io, verdict)}  ${coreFailureText(failure, io, options)}`;
      const made = madeText(failure.moves.length, schedule.moves.length);
      const seen = `no property is violated, and every step is one of the spec${RESERVATION}`;
      return `${verdictWord(io, verdict)}  ${file}: ${made}; ${seen}${undecidedKeys(failure)}\n`;
    },
  };
  return makeOwnResult(parts, io);
}

function undecidedKeys({ undecided }: ReplayedFailure): string {
  if (undecided.length === 0) return "";
  const histories = byNumber(undecided.length, "history", "histories");
  const are = byNumber(undecided.length, "is", "are");
  return `; the ${histories} of ${undecided.join(", ")} ${are} too large to check for linearizability`;
}

/**
 * Reports how many moves of a schedule could be made. A message that was never sent cannot be
 * delivered.
 */
function madeText(made: number, all: number): string {
  if (made !== all) return `${made} of ${all} moves could be made`;
  return all === 1 ? "the 1 move made" : `all ${all} moves made`;
}

/** Searches up to the first failure, or for all causes. */
export async function fuzzCore(options: FuzzOptions, io: CommandIo): Promise<FuzzResult> {
  tuneV8();
  const engine = await findEngine(options, io);
  let checkingMilliseconds = 0;
  const checker = async (traces: readonly ExecutionTrace[]) => {
    const checkingStarted = performance.now();
    const verdicts = await engine.check(traces);
    checkingMilliseconds += performance.now() - checkingStarted;
    return verdicts;
  };
  if (options.out !== null) outFolder(options.out);
  const traces = traceWriter(options, io);
  const { total, saved, milliseconds } = await runAll(options, checker, traces.write, io);
  // The reported speed is the simulator's, so the engine's time is left out.
  const searching = Math.max(1, milliseconds - checkingMilliseconds);
  const eventsPerSecond = Math.round((1000 * total.events) / searching);
  const notes = campaignLines(total, eventsPerSecond, {
    hasFailed: saved.length > 0,
    isVerbose: options.isVerbose,
  });

  const explained = [];
  for (const { counterexample, files, count } of saved) {
    const { seed, movesBefore } = counterexample;
    explained.push({
      count,
      failure: { seed, movesBefore, ...(await described(counterexample, files, engine)) },
    });
  }
  const { failures, ...table } = tabulate(explained, io);
  const [failure = null] = failures;
  const verdict = verdictOnRun(failure, total.undecided);
  const parts: OwnParts = {
    verdict,
    isMissed: verdict === "holds" && options.forgotten !== null,
    runs: total.runs,
    violation: failure && locateViolation(failure),
    document: campaignJson(options, total, failures, eventsPerSecond),
    ...(options.keepsGoing && { table: { ...table, runs: total.runs, notes } }),
    textOf: (io) => {
      const text = failure && coreFailureText(failure, io, options);
      if (text !== null) return [`${verdictWord(io, verdict)}  ${text}`, ...notes, ""].join("\n");
      return [...notes, concludeSearch(options.forgotten, total.runs, verdict, io), ""].join("\n");
    },
  };
  return { ...makeOwnResult(parts, io), traceError: traces.findError() };
}

function watch(name: string, header: TraceHeader): Watch {
  return new Watch(name, header);
}

/**
 * Runs the executions. With a forgotten rule, a first pass uses only the invariants and oracles,
 * because their failures are much faster to find and to shrink. If they find nothing, a second pass
 * also checks against the spec.
 */
async function runAll(
  options: FuzzOptions,
  checker: Checker<Divergence>,
  onTrace: (trace: ExecutionTrace) => Promise<void>,
  io: CommandIo,
) {
  const campaign: CampaignOptions<Divergence> = {
    seed: options.seed,
    runs: options.runs,
    sizes: options.sizes,
    forgotten: options.forgotten,
    // The compiled spec watches each step during the run. Only TLC needs whole traces afterwards.
    checker: options.engine === "compiled" ? null : checker,
    ...(options.engine === "compiled" ? { watch } : {}),
    checkEvery: options.checkEvery,
    ...(options.out === null ? {} : { onTrace }),
    isGuiding: true,
    betweenRuns: yieldToEventLoop,
    runUnlessEndless,
  };
  // A second pass would take the time of --for again.
  if (options.forgotten === null || options.duration !== null)
    return await searchCore(campaign, options, io);
  const { onTrace: _, watch: __, ...untraced } = campaign;
  const firstPass = await searchCore({ ...untraced, checker: null }, options, io);
  return firstPass.saved.length === 0 ? await searchCore(campaign, options, io) : firstPass;
}

async function searchCore(
  campaign: CampaignOptions<Divergence>,
  options: FuzzOptions,
  io: CommandIo,
) {
  const target = coreTarget(campaign);
  const setup = {
    target,
    job: {
      kind: "core",
      settings: settingsOf(campaign),
      isWatched: campaign.watch !== undefined,
    } as const,
    fits: ({ adapter, forgotten }: Schedule) =>
      adapter === undefined && forgotten === options.forgotten,
    findOf: (found: FailedRun<Divergence>) => coreFindOf(found, options.forgotten),
    // Its seed alone does not repeat a run that has schedules.
    replayOf: (file: string | null, { seed, schedules }: FailedRun) =>
      file === null
        ? replayBySeed(seed, options, schedules.length > 0 ? options.seed : seed)
        : replayCommand(file),
  };

  const { total } = target;
  if (options.keepsGoing) return { total, ...(await listCoreCauses(setup, options, io)) };
  const { failure, milliseconds } = await runSavedCampaign(setup, options, io);
  return { total, milliseconds, saved: failure === null ? [] : [{ ...failure, count: 1 }] };
}

/**
 * The engine that checks whole traces: the trace of a failure, and with TLC also those of the runs.
 */
async function findEngine({ engine }: FuzzOptions, io: CommandIo): Promise<Engine> {
  if (engine === "compiled") return createCompiledEngine();
  const tlc = createTlcEngine(
    await locateTlcInstallation(io.env, (line) => io.stderr(`${line}\n`)),
  );
  return engine === "tlc" ? tlc : crossCheck(tlc, createCompiledEngine());
}

/**
 * Writes traces to `--out`. After a write error it prints a warning and stops writing, but the runs
 * continue.
 */
function traceWriter(options: FuzzOptions, io: CommandIo) {
  const { out } = options;
  let writeError: CommandError | null = null;
  return {
    write: async ({ header, events }: ExecutionTrace) => {
      if (out === null || writeError !== null) return;
      const replay = replayBySeed(Number(header.seed), options, options.seed);
      const text = traceText({ ...header, replay }, events);
      const file = chooseTraceFile(join(out, `seed-${header.seed}`), text);
      try {
        writeFileSync(file, text);
      } catch (error) {
        writeError = cannotWrite(file, error, "name another folder with --out");
        io.stderr(
          `lockstep fuzz: ${writeError.message} The runs continue, but no more traces are written.\n`,
        );
      }
    },
    findError: () => writeError,
  };
}

/** The last line of a campaign that has found no failure. */
function concludeSearch(
  rule: string | null,
  runsMade: number,
  verdict: RunVerdict,
  io: CommandIo,
): string {
  if (verdict === "undecided") {
    return `${verdictWord(io, verdict)}  nothing wrong was found, but some histories are too large to check`;
  }
  if (rule === null) return `${verdictWord(io, verdict)}  nothing went wrong${RESERVATION}`;
  const runs = counted(runsMade, "run");
  const show = byNumber(runsMade, "shows", "show");
  return `${styled(io, "yellow", "NOT CAUGHT")}  ${runs} without ${rule} ${show} nothing wrong`;
}
