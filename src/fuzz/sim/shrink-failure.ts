import {
  defaultParameters,
  type FailedRun,
  type Judge,
  type JudgedDivergence,
} from "./campaign.ts";
import { type Attempt, NEVER_RETURNS, withoutLimit } from "./endless.ts";
import { executionHeader } from "./execution-header.ts";
import { forgetRule } from "./forgotten-rules.ts";
import type { Violation } from "./oracles/violation.ts";
import { runExecution } from "./run.ts";
import { recordSchedule, replaySchedule, type Schedule } from "./schedule.ts";
import { type Failing, shrinkSchedule } from "./shrink.ts";

/** A failure with only the moves that it needs. */
export interface ShrunkFailure {
  /** The run that it comes from. */
  readonly seed: number;
  readonly schedule: Schedule;
  /** How many moves there were before. */
  readonly movesBefore: number;
}

/** A run in which an oracle found a violation. */
export interface ViolatingRun extends FailedRun {
  readonly violation: Violation;
}

/** A run whose trace diverges from the spec. */
export interface DivergingRun<Divergence extends JudgedDivergence> extends FailedRun {
  readonly divergence: Divergence;
}

/**
 * What shrinking needs from its caller: a time limit for runs, and a way to yield to the event
 * loop.
 */
export interface ShrinkHost {
  readonly attempt: Attempt;
  readonly nextTurn: () => Promise<void>;
}

const WITHOUT_LIMITS: ShrinkHost = { attempt: withoutLimit, nextTurn: async () => {} };

/** The most events that a judge is given at a time while it shrinks a schedule. */
const EVENTS_PER_BATCH = 20_000;
const MAX_BATCH = 64;

/**
 * Limits for the search for the same failure in other runs. The one that shrinks to the fewest
 * moves is shown.
 */
const FURTHER_RUNS = 1000;
const FURTHER_FAILURES = 8;
/** A failure with so few moves is easy to read, so no other is sought. */
const FEW_MOVES = 12;

/**
 * Shrinks a violation. A candidate fails if it violates the same property.
 *
 * @param sizes the sizes of cluster that the result may have
 * @returns null if the moves alone do not repeat it, as with a lack of progress
 */
export async function shrinkViolation(
  failure: ViolatingRun,
  forgotten: string | null,
  sizes: readonly number[],
  host: ShrinkHost = WITHOUT_LIMITS,
): Promise<ShrunkFailure | null> {
  const parametersOf = defaultParameters({ sizes: [smallSizeOf(sizes)], forgotten });
  let best = await shrinkOne(failure, forgotten, host);
  const { property } = failure.violation;
  if (property === NEVER_RETURNS.property) return best;
  let found = 0;
  for (let further = 1; further <= FURTHER_RUNS && found < FURTHER_FAILURES; further++) {
    if (best === null || best.schedule.moves.length <= FEW_MOVES) break;
    const seed = failure.seed + further;
    const parameters = parametersOf(seed);
    await host.nextTurn();
    const rules = forgotten === null ? null : forgetRule(forgotten);
    const { violation } = runExecution({ parameters, seed, rules: rules ?? undefined });
    if (violation?.property !== property) continue;
    found++;
    const other = await shrinkOne({ seed, parameters, violation }, forgotten, host);
    if (other !== null && other.schedule.moves.length < best.schedule.moves.length) best = other;
  }
  return best;
}

/** The whole run as a schedule. That of a run in virtual time does not show a lack of progress. */
export function scheduleOfFailure(
  {
    seed,
    parameters,
    schedules = [],
    violation,
  }: FailedRun & { readonly violation?: Violation | null },
  forgotten: string | null,
  attempt: Attempt = withoutLimit,
): Schedule {
  const [all, untilHealing] = schedules;
  if (all === undefined) return recordSchedule(parameters, seed, forgotten, attempt);
  if (!violation || replaySchedule(all, false, attempt).violation !== null) return all;
  return untilHealing ?? all;
}

/** Prefers three servers. More need more moves, and fewer often cannot fail. */
function smallSizeOf(sizes: readonly number[]): number {
  const enough = sizes.filter((size) => size >= 3);
  return enough.length > 0 ? Math.min(...enough) : Math.max(...sizes);
}

async function shrinkOne(
  failure: ViolatingRun,
  forgotten: string | null,
  { attempt, nextTurn }: ShrinkHost,
): Promise<ShrunkFailure | null> {
  const recorded = scheduleOfFailure(failure, forgotten, attempt);
  const { property } = failure.violation;
  const replay = (schedule: Schedule) => replaySchedule(schedule, false, attempt);
  const failing: Failing = async (schedules) => {
    await nextTurn();
    return schedules.map((schedule) => replay(schedule).violation?.property === property);
  };
  const { violation, applied } = replay(recorded);
  if (violation?.property !== property) return null;
  const schedule = await shrinkSchedule({ ...recorded, moves: applied }, failing, 1);
  return { seed: failure.seed, schedule, movesBefore: applied.length };
}

/** Shrinks a divergence. A candidate fails if its trace diverges in the same way. */
export async function shrinkDivergence<Divergence extends JudgedDivergence>(
  failure: DivergingRun<Divergence>,
  forgotten: string | null,
  judge: Judge<Divergence>,
): Promise<ShrunkFailure | null> {
  const recorded = scheduleOfFailure(failure, forgotten);
  const replayed = replaySchedule(recorded, true);
  const last = replayed.eventsAfter.findIndex((count) => count > failure.divergence.event);
  if (last < 0) return null;
  const cut = { ...recorded, moves: replayed.applied.slice(0, last + 1) };
  const failing = divergesLike(failure.divergence, judge);
  const [fails] = await failing([cut]);
  if (fails !== true) return null;
  const events = Math.max(1, failure.divergence.event);
  const batchSize = Math.min(MAX_BATCH, Math.max(8, Math.floor(EVENTS_PER_BATCH / events)));
  const schedule = await shrinkSchedule(cut, failing, batchSize);
  return { seed: failure.seed, schedule, movesBefore: replayed.applied.length };
}

function divergesLike<Divergence extends JudgedDivergence>(
  wanted: Divergence,
  judge: Judge<Divergence>,
): Failing {
  return async (schedules) => {
    const traces = schedules.map((schedule, index) => ({
      name: `candidate ${index}`,
      header: executionHeader(schedule.parameters, { forgotten: schedule.forgotten }),
      events: replaySchedule(schedule, true).events,
    }));
    const judged = traces.filter(({ events }) => events.length > 0);
    const verdicts = judged.length === 0 ? [] : await judge(judged);
    const failing = new Set(
      judged.filter((_, index) => {
        const divergence = verdicts[index]?.divergence ?? null;
        return divergence !== null && isAlike(divergence, wanted);
      }),
    );
    return traces.map((trace) => failing.has(trace));
  };
}

/** Whether two divergences have the same kind, action and first finding. */
function isAlike(one: JudgedDivergence, other: JudgedDivergence): boolean {
  return (
    one.kind === other.kind &&
    one.action === other.action &&
    one.findings[0]?.name === other.findings[0]?.name
  );
}
