/** Makes the runs of a search on one adapter, and sums each up as plain data. */

import type { AllowedRule } from "../../../../../trace-check/index.ts";
import type { Runner } from "../../../engine/target.ts";
import { type FaultCounts, noFaults } from "../../../moves/faults.ts";
import type { Plan, SearchedRun } from "../../../moves/planner.ts";
import { type Counterexample, counterexampleOf } from "../counterexample/counterexample.ts";
import { identifyCause } from "../counterexample/failure-cause.ts";
import { differenceOnRepeat, shortfallOf } from "../explain/determinism.ts";
import { excuseByRoot } from "../explain/root-stalls.ts";
import { scheduleOf } from "../faults/replay.ts";
import { runPlan } from "../faults/run.ts";
import { makesOffer, OFFERS_OF_A_RUN, type Offer } from "../protocol/offers.ts";
import { AdapterError } from "../protocol/protocol.ts";
import { OpenQuestion } from "../world/checks/checked-trace.ts";
import type { RequestCounts } from "../world/checks/request-counts.ts";
import { listRules } from "../world/checks/skips.ts";
import type { RunNote } from "../world/run-note.ts";
import type { AdapterWorld, Subject } from "../world/world.ts";
import { certifyRun, type RunCertificates } from "./certified-runs.ts";

/** The numbers of a report. */
export interface RunCounts {
  readonly events: number;
  readonly commands: number;
  readonly snapshots: number;
  readonly allowed: readonly AllowedRule[];
  /** The allowed name that has ended the run early. */
  readonly endedBy?: string | undefined;
}

/**
 * One run as plain data, which a worker can send to the search. The `AdapterWorld` stays behind.
 * For example, a run that passes has its counts, its moves and the situations that it has reached.
 * One that fails also has its whole counterexample, before shrinking.
 */
export interface RunSummary
  extends SearchedRun,
    RunCounts,
    Pick<AdapterWorld, "situations" | "hasDisk" | "progressExcuse" | "needlessElections"> {
  /** Those of `OFFERS_OF_A_RUN` that it had. */
  readonly ownOffers: readonly Offer[];
  readonly faults: FaultCounts;
  readonly requests: RequestCounts;
  readonly notes: readonly RunNote[];
  /** Only if it was asked for. */
  readonly trace: string | null;
  /** Left out if the search does not certify, or can no longer pass. */
  readonly certificates?: RunCertificates;
  /** The whole run, if it failed. */
  readonly counterexample: Counterexample | null;
  /** Whether its failure needs no second run without batches. */
  readonly isConfirmed?: boolean;
  /** In a search that keeps going: the key of the failure's cause. */
  readonly cause?: string | null;
  /** In such a search: the checker's question, if the run has no verdict. */
  readonly question?: string;
}

export interface RunnerOptions {
  /** The seed of the first run. That is made twice, to see whether the adapter is deterministic. */
  readonly repeatedSeed: number;
  readonly keepsTraces: boolean;
  /** Whether each run that passes is certified. */
  readonly certifies?: boolean;
}

/** In moves. A stall has usually begun to repeat itself by then. */
const CONFIRMED_OF_A_STALL = 2000;

/** A run that has ended with a question. It adds nothing to the counts or to the corpus. */
const WITHOUT_VERDICT: RunSummary = {
  hasFailed: false,
  moves: [],
  reached: { slots: [], after: [] },
  events: 0,
  commands: 0,
  snapshots: 0,
  allowed: [],
  situations: new Set(),
  hasDisk: false,
  progressExcuse: null,
  needlessElections: [],
  ownOffers: [],
  faults: noFaults(),
  requests: {},
  notes: [],
  trace: null,
  counterexample: null,
};

/** Makes the runs of a search. If that keeps going, a question ends only its own run. */
export function adapterRunner(subject: Subject, options: RunnerOptions): Runner<Plan, RunSummary> {
  const runConfirmed = confirmingRunner(subject, options);
  const run: Runner<Plan, RunSummary> = (plan) =>
    runConfirmed(plan).catch((error: unknown) => {
      const { keepsGoing } = plan;
      if (keepsGoing === undefined || !(error instanceof AdapterError)) throw error;
      // After a skipped failure, a Raft may get into a state that its adapter cannot show.
      if (keepsGoing.skips.length > 0)
        return run({ ...plan, keepsGoing: { ...keepsGoing, skips: [] } });
      if (error instanceof OpenQuestion) return { ...WITHOUT_VERDICT, question: error.message };
      throw error;
    });
  return run;
}

/**
 * Makes runs with batches of calls and of verdicts, where the adapter accepts batches. An adapter
 * that handles a batch concurrently may fail only because of that. So a failure is confirmed with one
 * call and one verdict at a time.
 */
function confirmingRunner(subject: Subject, options: RunnerOptions): Runner<Plan, RunSummary> {
  const { adapter } = subject;
  const oneAtATime = withoutBatches(subject);
  // An extra checker needs the verdict of each move to say which one was wrong.
  const batched: Subject = { checksLate: subject.extraChecker === undefined, ...subject };
  let usesBatches = adapter.callAll !== undefined;
  const inBatches = (plan: Plan) =>
    summarize(batched, plan, options).catch((error: unknown) => {
      if (error instanceof AdapterError) return error;
      throw error;
    });
  const passes = (result: RunSummary | AdapterError): result is RunSummary & { hasFailed: false } =>
    !(result instanceof AdapterError || result.hasFailed);
  return async (plan) => {
    if (!usesBatches) return await summarize(oneAtATime, plan, options);
    const first = await inBatches(plan);
    if (passes(first)) return first;
    if (!(first instanceof AdapterError) && first.isConfirmed) return first;
    // The first failure was confirmed. A replay confirms each later one that gets a row.
    if (plan.keepsGoing?.hasFailed && !(first instanceof AdapterError)) return first;
    // After a wrong line, answers may be left in the pipe.
    if (first instanceof AdapterError && !(first instanceof OpenQuestion)) adapter.close?.();
    const second = await summarize(oneAtATime, plan, options);
    if (second.hasFailed) return second;
    if (!passes(await inBatches(plan))) {
      adapter.close?.();
      usesBatches = false;
      // Only batches make it fail, unless a pass without them was luck.
      return await summarize(oneAtATime, plan, { ...options, repeatedSeed: plan.seed });
    }
    // The failure did not repeat. Report it anyway: the adapter is not deterministic.
    if (first instanceof AdapterError) throw first;
    return first;
  };
}

function withoutBatches(subject: Subject): Subject {
  const { adapter } = subject;
  return {
    ...subject,
    checksLate: false,
    adapter: { call: (call) => adapter.call(call), takeOutput: () => adapter.takeOutput() },
  };
}

/** A long stall is confirmed if its beginning is the same without batches. The rest repeats itself. */
async function confirmLongStall(subject: Subject, world: AdapterWorld): Promise<boolean> {
  const made = world.records.flatMap(({ move }) => move ?? []);
  const end = scheduleOf(world).moves.length + CONFIRMED_OF_A_STALL;
  if (made.length < 2 * end) return false;
  return (await differenceOnRepeat(withoutBatches(subject), world, made.slice(0, end))) === null;
}

/** Makes one run. @throws AdapterError if the adapter, and not its Raft, is at fault */
async function summarize(
  raft: Subject,
  plan: Plan,
  { repeatedSeed, keepsTraces, certifies }: RunnerOptions,
): Promise<RunSummary> {
  const { keepsGoing } = plan;
  const subject = { ...raft, skips: keepsGoing?.skips };
  const { world, ...made } = await runPlan(subject, plan);
  await excuseByRoot(subject, world);
  const run = { ...made, hasFailed: world.violation !== null };
  const { situations, hasDisk, progressExcuse, trace } = world;
  // Replays and shrinking need a deterministic adapter. Only one run of a search tests that.
  if (!run.hasFailed && plan.seed === repeatedSeed) {
    const difference = await differenceOnRepeat(subject, world);
    if (difference !== null) throw new AdapterError(difference);
  }
  // A failure after a shortfall may not repeat. Unless the shortfall is its cause, the
  // counterexample is still given, with a warning.
  const shortfall = run.hasFailed ? shortfallOf(world) : null;
  if (shortfall !== null && failedOnMissingWork(world)) throw new AdapterError(shortfall);
  // After any failure, the search cannot pass.
  const mayPass = !run.hasFailed && !keepsGoing?.hasFailed;
  const hasCause = run.hasFailed && keepsGoing !== undefined;
  const needsConfirming = run.hasFailed && subject.checksLate === true && !keepsGoing?.hasFailed;
  return {
    ...run,
    ...(hasCause && { cause: await identifyCause(subject, world) }),
    ...((hasCause || world.endedBy !== undefined) && {
      reached: cutBefore(scheduleOf(world).moves.length, run),
    }),
    ...countsOf(world),
    situations,
    hasDisk,
    progressExcuse,
    requests: world.tally.sumUp(world.members),
    needlessElections: world.needlessElections,
    ownOffers: OFFERS_OF_A_RUN.filter((offer) => makesOffer(world.offers, offer)),
    notes: run.hasFailed ? [] : listNotes(world),
    trace: keepsTraces ? trace.text() : null,
    ...(certifies && mayPass && { certificates: await certifyWorld(world, plan.seed, subject) }),
    counterexample: run.hasFailed
      ? { ...(await counterexampleOf(world)), warning: shortfall }
      : null,
    isConfirmed: needsConfirming && (await confirmLongStall(subject, world)),
  };
}

function listNotes({ trace, offers, progressNotes }: AdapterWorld): readonly RunNote[] {
  return [...trace.notes({ readsPreVotes: offers.preVotes }), ...progressNotes];
}

/** What a run has reached before a move. Later runs go on from there in another way. */
function cutBefore(move: number, { reached }: SearchedRun): SearchedRun["reached"] {
  const after = reached.after.filter((moves) => moves < move);
  return { slots: reached.slots.slice(0, after.length), after };
}

/** Certifies a run that has passed. Its trace has the name under which `--out` writes it. */
export function certifyWorld(
  { trace }: AdapterWorld,
  seed: number,
  { allow }: Subject,
): Promise<RunCertificates> {
  const source = { file: `seed-${seed}.ndjson`, content: Buffer.from(trace.text()) };
  // No check gets past such a step. But the lines before it may hide another bug.
  const endLine = trace.allowedStop;
  return certifyRun(endLine === undefined ? source : { ...source, endLine }, listRules(allow));
}

/** An adapter that has ended too much work may throw when it is asked for the rest. Its Raft has not. */
function failedOnMissingWork({ violation, records }: AdapterWorld): boolean {
  const failed = records.at(-1);
  return violation?.property === "NeverThrows" && /^(flush|apply)$/.test(failed?.call?.do ?? "");
}

/** The numbers that one run adds to a report. */
export function countsOf({ records, hosts, trace, skips, endedBy }: AdapterWorld): RunCounts {
  // With late verdicts, a server may have gone on after the last move that counts.
  const states = hosts.map(
    (host) => records.findLast((each) => each.host === host && each.state)?.state,
  );
  return {
    endedBy,
    allowed: trace.allowed.filter(({ rule }) => !skips.has(rule)),
    events: records.filter(({ move }) => move !== null).length,
    commands: Math.max(0, ...states.map((state) => state?.commitIndex ?? 0)),
    snapshots: records.filter(({ move }) => move?.type === "compact").length,
  };
}
