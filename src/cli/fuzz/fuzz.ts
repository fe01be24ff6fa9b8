/** `lockstep fuzz`: the implementation under random faults. */

import { createReadStream, writeFileSync } from "node:fs";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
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
import { parseSchedule, ScheduleFormatError } from "../../fuzz/moves/schedule-file.ts";
import {
  type CampaignOptions,
  type Checker,
  coreTarget,
  type ExecutionTrace,
  settingsOf,
} from "../../fuzz/targets/core/campaign.ts";
import type { FailedRun } from "../../fuzz/targets/core/core-failure.ts";
import { needsPackage, SINGLE_FILE } from "../../support/single-file.ts";
import { cannotBeRead, codeOf } from "../../support/system-error.ts";
import { decodeText } from "../../support/typed-text.ts";
import type { TraceHeader } from "../../trace/format.ts";
import { traceText } from "../../trace/writer.ts";
import {
  badInput,
  type Command,
  type CommandError,
  type CommandIo,
  EXIT,
  type ExitCode,
  type RunVerdict,
} from "../command.ts";
import { jsonText, RESERVATION, styled, verdictWord } from "../io.ts";
import { optionsHelp } from "../option-table.ts";
import { cannotWrite, outFolder } from "../out-folder.ts";
import { byNumber, counted } from "../progress.ts";
import { LOCKSTEP, quoted } from "../quoted.ts";
import { tuneV8 } from "../tune-v8.ts";
import { runSavedCampaign } from "./campaign.ts";
import { listCoreCauses, tabulate } from "./core-causes.ts";
import { fuzzAdapter } from "./exec.ts";
import { coreCounterexampleOf, coreFindOf, described, type ReplayedFailure } from "./failure.ts";
import { failureOutput, saveFailure } from "./failure-files.ts";
import { fuzzMaelstrom } from "./maelstrom.ts";
import { LABRPC_OPTIONS, MAELSTROM_OPTIONS } from "./maelstrom-options.ts";
import {
  COMMON_OPTIONS,
  EXEC_OPTIONS,
  FAILURE_FOLDER,
  FUZZ_OPTIONS,
  type FuzzOptions,
  fuzzChoices,
  parseOptions,
  replayBySeed,
} from "./options.ts";
import { type OwnRuns, reportOwnRuns } from "./own-reports.ts";
import {
  campaignJson,
  campaignLines,
  coreFailureText,
  failureJson,
  locateViolation,
  reportText,
} from "./report.ts";
import { readRules, rulesText } from "./rules.ts";
import { verdictOnRun } from "./stale-copies.ts";
import { runUnlessEndless, yieldToEventLoop } from "./time-limit.ts";

const MAX_SCHEDULE_BYTES = 2 * 64 * 1024 * 1024;

const HELP = `Runs the implementation in simulated clusters under random faults: lost, repeated and reordered
messages, partitions, crashes, wrong clocks. It checks the properties at every step, the clients'
history at the end, and every trace against the spec. Once the faults are over, commands must be
served in time, also if a link or a disk stays broken, and without needless messages or elections.
A failure is shrunk to the few moves that it takes. Runs that reach something new are kept
and varied. The same seed and options give the same runs, to the byte.

Usage: lockstep fuzz [OPTIONS]
       lockstep fuzz --forget RULE [OPTIONS]
       lockstep fuzz --exec COMMAND [OPTIONS]
       lockstep fuzz --maelstrom COMMAND [OPTIONS]
       lockstep fuzz --labrpc DIR [OPTIONS]
       lockstep fuzz --replay FILE
       lockstep fuzz --list-rules

Options:
${optionsHelp(COMMON_OPTIONS)}

For your own Raft, in any language (docs/fuzzing.md):
${optionsHelp(EXEC_OPTIONS)}

For an unchanged node of Maelstrom (docs/maelstrom.md); --keep-going, --allow,
--require-certificate and --timeout work here too:
${optionsHelp(MAELSTROM_OPTIONS)}

For an unchanged solution of MIT's Raft lab (docs/labrpc.md); the options of --maelstrom work too:
${optionsHelp(LABRPC_OPTIONS)}

Examples:
  lockstep fuzz
  lockstep fuzz --exec "python3 adapter.py" --keep-going
  lockstep fuzz --exec ./adapter --for 10m --corpus fuzz-corpus
  lockstep fuzz --maelstrom "python3 raft.py"
  lockstep fuzz --labrpc 6.5840/src/raft1
  lockstep fuzz --runs 10000 --servers 3,5 --seed 42
  lockstep fuzz --forget LogIsUpToDate
  lockstep fuzz --whole-servers --for 10m --keep-going
  lockstep fuzz --replay ${FAILURE_FOLDER}/failure-seed-3.schedule.json

Exit codes: 0 nothing wrong was found, also with --forget; 1 something wrong was found, also with
--forget, or a required certificate is missing; 2 bad usage or input; 3 TLC was asked for and there
is no Java, or a history is too large to check for linearizability (--json: "verdict": "undecided").
With --exec: 2 also without a verdict, as when most runs end early after an allowed failure.
With --maelstrom and --labrpc: 2 also if the node does not start or its messages cannot be read;
3 if half of the runs have no verdict. On a busy machine, give fewer --workers.
`;

export const fuzzCommand: Command = {
  name: "fuzz",
  help: HELP,
  options: FUZZ_OPTIONS,
  choices: fuzzChoices,
  run: async (args, io) => {
    const options = parseOptions(args);
    if (options.maelstrom !== null) return await fuzzMaelstrom(options.maelstrom, options, io);
    if (options.exec !== null) {
      const schedule = options.replay === null ? null : await readSchedule(options.replay);
      return await fuzzAdapter(options.exec, options, schedule, io);
    }
    if (options.runsWholeServers) {
      if (SINGLE_FILE !== null) throw needsPackage("fuzz --whole-servers");
      const { fuzzWholeServers } = await import("./whole-servers.ts");
      return await reportOwnRuns(options, io, () => fuzzWholeServers(options, io));
    }
    if (options.listsRules) return listRules(options, io);
    const file = options.replay;
    if (file === null) return await reportOwnRuns(options, io, () => fuzz(options, io));
    return await reportOwnRuns(options, io, () => replay(options, file, io));
  },
};

function listRules(options: FuzzOptions, io: CommandIo): ExitCode {
  const rules = readRules();
  io.stdout(options.format === "json" ? jsonText({ rules }) : rulesText(rules));
  return EXIT.holds;
}

const replayCommand = (file: string) => `${LOCKSTEP} fuzz --replay ${quoted(file)}`;

/** Runs a schedule from its file. */
async function replay(options: FuzzOptions, file: string, io: CommandIo): Promise<OwnRuns> {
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
  return {
    verdict,
    runs: 1,
    violation: fails ? locateViolation(failure) : null,
    document: { verdict, fails: verdict === "violated", ...failureJson(failure) },
    textOf: (io) => {
      if (fails) return `${verdictWord(io, verdict)}  ${coreFailureText(failure, io)}`;
      const made = madeText(failure.moves.length, schedule.moves.length);
      const seen = `no property is violated, and every step is one of the spec${RESERVATION}`;
      return `${verdictWord(io, verdict)}  ${file}: ${made}; ${seen}${undecidedKeys(failure)}\n`;
    },
  };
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

/** @throws CommandError for a file that is not a schedule */
export async function readSchedule(file: string) {
  try {
    return parseSchedule(await readScheduleText(file));
  } catch (error) {
    if (error instanceof ScheduleFormatError) {
      throw badInput(
        `${file}: ${error.message}. lockstep fuzz writes schedules where a run fails.`,
      );
    }
    if (codeOf(error) !== "") {
      throw badInput(cannotBeRead(file, error));
    }
    throw error;
  }
}

/** Reads with a limit, because a wrong file, such as /dev/zero, may be endless. */
async function readScheduleText(file: string): Promise<string> {
  const bytes = await buffer(createReadStream(file, { end: MAX_SCHEDULE_BYTES }));
  if (bytes.length > MAX_SCHEDULE_BYTES)
    throw new ScheduleFormatError("it is too long for a schedule");
  return decodeText(bytes);
}

async function fuzz(options: FuzzOptions, io: CommandIo): Promise<OwnRuns> {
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
  const notes = campaignLines(total, eventsPerSecond, { hasFailed: saved.length > 0 });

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
  return {
    verdict,
    isMissed: verdict === "holds" && options.forgotten !== null,
    runs: total.runs,
    violation: failure && locateViolation(failure),
    document: campaignJson(options, total, failures, eventsPerSecond),
    ...(options.keepsGoing && { table: { ...table, runs: total.runs, notes } }),
    textOf: (io) => {
      const text = failure && coreFailureText(failure, io);
      if (text !== null) return [`${verdictWord(io, verdict)}  ${text}`, ...notes, ""].join("\n");
      return reportText(io, notes, null, noPassLine(options.forgotten, total.runs, verdict, io));
    },
    passExitCode: traces.exitCode(),
  };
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
      const file = join(out, `seed-${header.seed}.ndjson`);
      try {
        writeFileSync(file, traceText({ ...header, replay }, events));
      } catch (error) {
        writeError = cannotWrite(file, error, "name another folder with --out");
        io.stderr(
          `lockstep fuzz: ${writeError.message} The runs continue, but no more traces are written.\n`,
        );
      }
    },
    /**
     * The exit code for a campaign without a failure. It is not 0 if a trace could not be written.
     */
    exitCode: () => writeError?.exitCode ?? EXIT.holds,
  };
}

/**
 * The last line of a campaign that has found no failure. Undefined for a plain pass, which gets the
 * default of `reportText`.
 */
function noPassLine(
  rule: string | null,
  runsMade: number,
  verdict: RunVerdict,
  io: CommandIo,
): string | undefined {
  if (verdict === "undecided") {
    return `${verdictWord(io, verdict)}  nothing wrong was found, but some histories are too large to check`;
  }
  if (rule === null) return undefined;
  const runs = counted(runsMade, "run");
  const show = byNumber(runsMade, "shows", "show");
  return `${styled(io, "yellow", "NOT CAUGHT")}  ${runs} without ${rule} ${show} nothing wrong`;
}
