/**
 * A failure of another Raft, for the shrinker. The shrinker removes moves, and asks whether the
 * shorter run fails alike, which means by the same bug. For example, a stall that ends with
 * rejected entries must not shrink to one that ends with RequestVote messages.
 */

import type { Failure, Patience, Trial } from "../../../moves/shrink/failure.ts";
import { keepsCause } from "../counterexample/failure-cause.ts";
import { listOtherRules, needsNoMoreRules } from "../counterexample/harm-rules.ts";
import { replay, scheduleOf } from "../faults/replay.ts";
import { emptySchedule, endsWithSlowWrite, runPlan } from "../faults/run.ts";
import { LEADER_IS_FOLLOWED } from "../progress/needless-elections.ts";
import { PROGRESS_LIMITS, PROGRESS_PROPERTIES, type ProgressLimits } from "../progress/progress.ts";
import { NEW_TERMS_HAVE_CAUSE } from "../progress/progress-return.ts";
import { nameException } from "../protocol/exceptions.ts";
import { hasLine } from "../world/move-record.ts";
import type { AdapterWorld, Subject } from "../world/world.ts";
import { BrokenRuns } from "./broken-runs.ts";
import { excuseByRoot } from "./root-stalls.ts";

/** Costs, in the unit of `Trial.cost`. A move with a short log costs 1. */
const COST_OF_A_RUN = 10;
const COST_OF_A_NEW_PROCESS = 300;
const COST_OF_A_SECOND = 10_000;
/** Most adapters show the whole log in each answer. */
const COST_OF_AN_ENTRY = 0.03;

interface Shrinking {
  /** The time for an answer, if it is short. Otherwise a hang ends the shrinking. */
  readonly secondsOfAHang?: number;
  /** Gets each run that certainly fails alike. */
  readonly onAlike?: ((world: AdapterWorld) => void) | undefined;
}

/** The failure of this run. */
export function failureOf(
  subject: Subject,
  first: AdapterWorld,
  { secondsOfAHang = Number.POSITIVE_INFINITY, onAlike }: Shrinking = {},
): Failure {
  const lastProperty = first.violation?.property ?? "";
  const waitsForProgress = PROGRESS_PROPERTIES.includes(lastProperty);
  const hasDown = waitsForProgress ? first.hosts.some(({ isUp }) => !isUp) : null;
  const closingPhase = waitsForProgress ? first.closingPhase : null;
  const symptoms = new Set(symptomsOf(first));
  const limits: Record<Patience, ProgressLimits> = {
    little: { timeouts: 4, calls: 1000, lastProperty },
    some: { timeouts: 10, calls: 4000 },
    full: PROGRESS_LIMITS,
  };
  const trialOf = (world: AdapterWorld, patience: Patience): Trial => {
    const schedule = scheduleOf(world);
    return {
      schedule,
      records: world.records.slice(0, world.hosts.length + schedule.moves.length),
      failsAlike:
        kindOf(world) === kindOf(first) && symptomsOf(world).every((each) => symptoms.has(each)),
      waitsForProgress,
      hasLaterMoves: hasMovesAfterHarm(world),
      isCertain: !waitsForProgress || patience === "full",
      cost: costOf(world, secondsOfAHang),
    };
  };
  const found = trialOf(first, "full");
  const mayWriteSlowly = endsWithSlowWrite(first.records.slice(0, found.records.length));

  // These checks cost more, so only a run that seems alike gets them.
  const otherRules = listOtherRules(first.trace);
  const compare = async (world: AdapterWorld, patience: Patience): Promise<Trial> => {
    // A stall must not shrink to one that the user allows.
    if (waitsForProgress) await excuseByRoot(subject, world);
    const trial = trialOf(world, patience);
    const failsAlike =
      trial.failsAlike &&
      needsNoMoreRules(world.trace, otherRules) &&
      (await keepsCause(subject, world));
    if (failsAlike && trial.isCertain) onAlike?.(world);
    return { ...trial, failsAlike };
  };

  const broken = new BrokenRuns(subject.adapter);
  const unlessBroken = async (trial: Promise<Trial>): Promise<Trial> =>
    (await broken.drop(trial)) ?? { ...found, failsAlike: false };
  return {
    found,
    // Many Rafts do not support one or two servers.
    minServers: Math.min(3, first.parameters.servers),
    hasSettings: subject.offers.seed === true,
    isOutOfTime: () => subject.deadline?.isOver() === true,
    play: (schedule, script, patience) =>
      unlessBroken(
        replay(subject, schedule, script, limits[patience]).then((world) =>
          compare(world, patience),
        ),
      ),
    explore: async (plan, patience) => {
      const { parameters, adapter, moves } = plan.start;
      const start = { ...emptySchedule(parameters, adapter?.seed ?? 0), moves };
      const short = { hasDown, closingPhase, mayWriteSlowly, limits: limits[patience] };
      const run = runPlan(subject, { ...plan, start }, short);
      return await unlessBroken(run.then(({ world }) => compare(world, patience)));
    },
  };
}

/** Some harm is reported only at the end of a run, such as a leader that lacks a committed entry. */
function hasMovesAfterHarm({ records, trace: { harm } }: AdapterWorld): boolean {
  return harm !== null && records.slice(0, -1).some((record) => hasLine(record, harm.line));
}

/** Two failures of one kind are taken for the same bug. */
function kindOf({ violation, trace }: AdapterWorld): string | undefined {
  if (violation === null) return undefined;
  const { property, explanation } = violation;
  if (property === LEADER_IS_FOLLOWED || property === NEW_TERMS_HAVE_CAUSE) return property;
  if (violation.narrowName !== undefined) return violation.narrowName;
  if (PROGRESS_PROPERTIES.includes(property)) return "progress";
  if (property === "NeverThrows") return nameException(explanation);
  // A bug must not shrink to a step of a safe design that breaks the same rule.
  return `${trace.cause?.rule} ${property} ${trace.safeDesign}`;
}

/**
 * The kinds of messages that a cluster without progress still exchanges at the end, such as a
 * rejected vote, and the adapter's `coverage` of their arrival. Many bugs stop progress. A run that
 * ends with other kinds of messages may have another bug.
 */
function symptomsOf({ violation, records, healedAt }: AdapterWorld): readonly string[] {
  if (healedAt === null || !PROGRESS_PROPERTIES.includes(violation?.property ?? "")) return [];
  // Those failures are one event, so nothing repeats before it.
  if ([LEADER_IS_FOLLOWED, NEW_TERMS_HAVE_CAUSE].includes(violation?.property ?? "")) return [];
  // The last third of the phase without faults.
  const ending = records.slice(Math.ceil((healedAt + 2 * records.length) / 3));
  return ending.flatMap(({ received, coverage = [] }) => {
    if (received === undefined) return [];
    const flags = Object.entries(received.logged).filter(([, value]) => value === true);
    return [[received.type, ...flags.map(([name]) => name)].join(), ...coverage.map(String)];
  });
}

function costOf({ records, violation }: AdapterWorld, secondsOfAHang: number): number {
  let cost = COST_OF_A_RUN + (violation?.property === "NeverExits" ? COST_OF_A_NEW_PROCESS : 0);
  if (violation?.property === "NeverHangs")
    cost += COST_OF_A_NEW_PROCESS + COST_OF_A_SECOND * secondsOfAHang;
  for (const { state } of records)
    cost += 1 + COST_OF_AN_ENTRY * (state ? state.lastIndex - state.snapshotIndex : 0);
  return cost;
}
