/** The simulator for a Raft in the same process. */

import { listUncertified } from "../../../../../trace-check/index.ts";
import { counted } from "../../../../support/counted.ts";
import { layOut } from "../../../../support/layout.ts";
import { Causes } from "../../../engine/causes.ts";
import { Deadline } from "../../../engine/deadline.ts";
import { search } from "../../../engine/search.ts";
import type { FuzzSignal } from "../../../engine/signal.ts";
import { describeTotal, formatTable, summarize } from "../../../engine/table.ts";
import { MAX_SERVERS } from "../../../moves/cluster.ts";
import { formatCompactly, parseSchedule } from "../../../moves/schedule-file.ts";
import { explain } from "../../../moves/shrink/explain.ts";
import type { Counterexample } from "../counterexample/counterexample.ts";
import { counterexampleText, titleOf } from "../counterexample/counterexample-text.ts";
import { findOf } from "../explain/find.ts";
import { HARM_MOVES } from "../explain/harm.ts";
import { adapterParameters } from "../faults/run.ts";
import { TriedSenders } from "../faults/senders.ts";
import { adaptFunction } from "../protocol/function-adapter.ts";
import { defaultRunsFor, MAX_DEFAULT_RUNS } from "../protocol/offers.ts";
import { type AdapterAnswer, type AdapterRequest, Interrupted } from "../protocol/protocol.ts";
import { addReplay } from "../world/checks/checked-trace.ts";
import { RUN_NOTES } from "../world/run-note.ts";
import type { Subject } from "../world/subject.ts";
import { adviseAllowing, findFaultInNames, withStoredNames } from "./allowing.ts";
import {
  ADAPTER_SIZES,
  adapterTarget,
  connectAdapter,
  type FuzzReport,
  replayReport,
} from "./campaign.ts";
import { describeQuestion } from "./cause-rows.ts";
import { isAccepted, NONE_TRIED, whyUncertified } from "./certified-runs.ts";
import { groupFailures, SkippingTarget } from "./keep-going.ts";
import { gapLines } from "./reach.ts";

/** The work is planned for this share of a time limit. The rest is for its last replays. */
const PLANNED_SHARE = 0.95;

/** The options of `fuzzRaft`. */
export interface FuzzRaftOptions {
  /** By default 400, and 200 more for each offer, up to 2,000. */
  readonly runs?: number;
  /** The seed of the first run; 1 by default. */
  readonly seed?: number;
  /** Sizes of clusters to choose from; 3 to 5 by default. */
  readonly servers?: readonly number[];
  /** Whether a safe difference from the paper fails too. */
  readonly strict?: boolean;
  /** Rules, safe designs, assumptions, liveness checks and places of exceptions whose failures are accepted. If a rule is false, the report's `coveredByProof` is false. */
  readonly allow?: readonly string[];
  /** How many moves the search for harm may make after a broken rule. By default 100,000, and none with `replay`. */
  readonly harmMoves?: number;
  /** The `schedule` of a failure, to make only its moves. */
  readonly replay?: string;
  /** Whether to continue after a failure, and to list each cause in the report's `causes`. */
  readonly keepGoing?: boolean;
  /**
   * Milliseconds for the search, shrinking and the search for harm together. Then it rejects with the
   * best counterexample so far. Without one it passes, if at least one run has ended.
   */
  readonly timeLimit?: number;
  /** Milliseconds for one async call; 30,000 by default. A call that takes longer fails by `NeverHangs`. */
  readonly callTimeLimit?: number;
  /** Ends it early. It rejects with the best counterexample so far, or else with the signal's reason. */
  readonly signal?: FuzzSignal;
  /** Gets each failure of the search before it is shrunk. By default, it goes to standard error. */
  readonly onFailure?: (failure: Counterexample) => void;
}

/**
 * Runs a Raft under random faults, like `lockstep fuzz --exec`. Calls and answers are copied as JSON.
 * It rejects if a run fails, or lacks a certificate. The message says why, and `cause` is the report.
 */
export async function fuzzRaft<Message = unknown, Disk = unknown>(
  answer: (call: AdapterRequest<Message, Disk>) => AdapterAnswer | Promise<AdapterAnswer>,
  options: FuzzRaftOptions = {},
): Promise<FuzzReport> {
  if (typeof answer !== "function")
    throw new TypeError("fuzzRaft needs a function from a call to its answer.");
  checkOptions(options);
  const { strict, allow = [], replay, harmMoves = 0, timeLimit, signal } = options;
  signal?.throwIfAborted();

  const ending = new AbortController();
  const end = () => ending.abort();
  const timer = timeLimit === undefined ? undefined : setTimeout(end, timeLimit);
  signal?.addEventListener("abort", end);
  const deadline = new Deadline(PLANNED_SHARE * (timeLimit ?? Infinity), ending.signal);
  const adapter = adaptFunction(answer, ending.signal, options.callTimeLimit);

  try {
    const connected = await connectAdapter(adapter, strict ? "strict" : "safety");
    const given = { ...connected, allow, deadline, senders: new TriedSenders(connected) };
    const schedule = replay === undefined ? null : parseSchedule(replay);
    const subject = schedule === null ? given : withStoredNames(given, schedule);
    const report =
      schedule === null
        ? await searchRaft(subject, options)
        : await replayReport(subject, schedule, harmMoves, true);
    if (report.failures.length > 0) {
      const writeOption = (names: readonly string[]) =>
        `the option allow: ${JSON.stringify([...allow, ...names])}`;
      const allowing = await adviseAllowing(subject, report.failures, writeOption);
      throw new Error(describeFailures(report, options, deadline, allowing), { cause: report });
    }
    await adapter.requireLastAnswer(signal);
    return requirePass(report, options);
  } catch (error) {
    if (!(error instanceof Interrupted)) throw error;
    signal?.throwIfAborted();
    throw new Error(
      `No run ended within the timeLimit of ${timeLimit} ms. Raise it, or look for a call that is never answered.`,
    );
  } finally {
    adapter.end();
    clearTimeout(timer);
    signal?.removeEventListener("abort", end);
  }
}

async function searchRaft(
  subject: Subject & { readonly deadline: Deadline },
  options: FuzzRaftOptions,
): Promise<FuzzReport> {
  const { offers, deadline } = subject;
  const { runs = defaultRunsFor(offers), seed = 1, servers = ADAPTER_SIZES } = options;
  const { harmMoves = HARM_MOVES, keepGoing, onFailure } = options;
  const runner = { repeatedSeed: seed, keepsTraces: false, certifies: true };
  const target = adapterTarget(subject, adapterParameters(servers, offers), runner);
  const announce = (failure: Counterexample, made: number) => {
    if (onFailure !== undefined) return onFailure(failure);
    const title = summarize(titleOf(failure));
    process.stderr.write(
      `fuzzRaft: run ${made} fails by ${title}\n${describeRepeat(options, made)}\n`,
    );
  };

  let runsMade = 0;
  const limits = { seed, runs, deadline, onRun: () => void runsMade++ };
  const withReplay = (error: unknown) => addReplay(error, describeRepeat(options, runsMade + 1));
  const finishEarly = (error: unknown) => {
    if (!(error instanceof Interrupted)) throw error;
    return null;
  };
  const reportOf = (failures: readonly Counterexample[]) => {
    const { [RUN_NOTES]: _, ...report } = target.reportOf(failures);
    return report;
  };
  const reportRuns = (failures: readonly Counterexample[]) => {
    if (failures.length === 0) options.signal?.throwIfAborted();
    const report = reportOf(failures);
    if (report.runs === 0) throw new Interrupted();
    const cut =
      report.runs < runs ? [`Only ${report.runs} of ${counted(runs, "run")} were made.`] : [];
    return { ...report, notes: [...report.notes, ...cut] };
  };

  if (!keepGoing) {
    const found = await search(target, limits).catch(finishEarly).catch(withReplay);
    if (found === null) return reportRuns([]);

    const report = reportOf([found]);
    announce(found, report.runs);
    const failure = await explain(findOf(subject, found, harmMoves), target.planner.clusterOf);
    return { ...report, failures: [failure] };
  }

  const skipping = new SkippingTarget(target);
  const causes = new Causes(groupFailures(announce), deadline);
  await search(skipping, { ...limits, causes })
    .catch(finishEarly)
    .catch((error: unknown) => skipping.endWith(error));

  const listed = await skipping.explain(subject, causes, harmMoves).catch(withReplay);
  const report = reportRuns(listed.map(({ counterexample }) => counterexample));
  const notes = [...report.notes, ...skipping.notes];
  const rows = listed.map(({ row, counterexample }) => ({
    ...row,
    replay: formatReplay(counterexample, options),
  }));
  const questions = skipping.questions.map(({ text, count, runs: made }) =>
    describeQuestion(text, count, `fuzzRaft(answer, ${formatOptions(options, made)})`),
  );
  return { ...report, notes, causes: [...rows, ...questions] };
}

/** @throws Error with the report as its `cause`, unless that is a pass */
function requirePass(report: FuzzReport, options: FuzzRaftOptions): FuzzReport {
  options.signal?.throwIfAborted();

  const passed = { certificates: NONE_TRIED, ...report };
  const why = whyUncertified(passed);
  if (why === null) return report;
  const verdict = `UNCERTIFIED: nothing went wrong, but ${why}`;
  if (!isAccepted(passed)) {
    const causes = listUncertified(passed.certificates.uncertified);
    throw new Error([`${verdict}, and that cause is not accepted.`, ...causes].join("\n"), {
      cause: report,
    });
  }
  return { ...report, notes: [...report.notes, `${verdict}.`] };
}

function describeFailures(
  report: FuzzReport,
  options: FuzzRaftOptions,
  deadline: Deadline,
  allowing: readonly string[],
): string {
  const { failures, causes, runs, notes, reach } = report;
  const gaps = reach === undefined ? [] : gapLines(reach);
  if (causes !== undefined)
    return [
      describeTotal(causes, runs),
      ...gaps,
      ...notes,
      ...allowing,
      "",
      layOut(formatTable(causes)),
    ].join("\n");

  const lines = failures.map(counterexampleText);
  if (deadline.wasReached) lines.push("The time ran out. This is the best counterexample so far.");
  if (options.replay !== undefined) return [...lines, ...notes, ...allowing].join("\n");
  const advice = "One failure may hide others. To look for them, add the option keepGoing: true.";
  return [...lines, ...gaps, ...allowing, advice, describeRepeat(options, runs)].join("\n");
}

function describeRepeat(options: FuzzRaftOptions, runs: number): string {
  return `Repeat it with the options ${formatOptions(options, runs)}.`;
}

/** The options with which a search makes the same first runs. */
function formatOptions(options: FuzzRaftOptions, runs: number): string {
  const { signal: _signal, timeLimit: _timeLimit, ...repeatable } = options;
  return JSON.stringify({ ...repeatable, seed: options.seed ?? 1, runs });
}

/** A test writes no files, so the call has the whole schedule. */
function formatReplay({ schedule }: Counterexample, { strict }: FuzzRaftOptions): string {
  const others = JSON.stringify({ strict }).slice(1, -1);
  const replay = `replay: JSON.stringify(${formatCompactly(parseSchedule(schedule))})`;
  return `fuzzRaft(answer, { ${others && `${others}, `}${replay} })`;
}

function checkOptions(options: FuzzRaftOptions): void {
  const { runs, seed = 1, servers = ADAPTER_SIZES, harmMoves = 0, timeLimit = 1 } = options;
  checkRange("runs", [runs ?? 1], 1, 100_000_000);
  // Each run takes the next seed, and the last one must be in the range too.
  checkRange("seed", [seed], 0, 2 ** 31 - 1 - (runs ?? MAX_DEFAULT_RUNS));
  checkRange("servers", servers, 1, MAX_SERVERS);
  checkRange("harmMoves", [harmMoves], 0, 2 ** 31 - 1);
  checkRange("callTimeLimit", [options.callTimeLimit ?? 1], 1, 2 ** 31 - 1);
  checkRange("timeLimit", [timeLimit], 1, 2 ** 31 - 1);

  const { allow = [], signal, onFailure, keepGoing, replay } = options;
  const fault = Array.isArray(allow)
    ? findFaultInNames(allow)
    : ["it is not a list", "Give a list of rules"];
  if (fault !== null) throw new TypeError(`allow: ${fault.join(". ")}.`);
  if (signal !== undefined && typeof signal?.throwIfAborted !== "function")
    throw new TypeError("signal: expected an AbortSignal.");
  if (onFailure !== undefined && typeof onFailure !== "function")
    throw new TypeError("onFailure: expected a function.");
  if (keepGoing && replay !== undefined)
    throw new TypeError("replay makes only one run: leave keepGoing out.");
}

function checkRange(name: string, values: readonly number[], min: number, max: number): void {
  const fits = (value: number) => Number.isInteger(value) && value >= min && value <= max;
  if (Array.isArray(values) && values.length > 0 && values.every(fits)) return;
  const what = name === "servers" ? "a list of whole numbers" : "a whole number";
  throw new RangeError(`${name}: expected ${what} from ${min} to ${max}.`);
}
