/**
 * One run of another Raft. It replays a schedule, and then alternates between phases with and
 * without faults.
 */

import { Random, scatter } from "../../../../support/random.ts";
import type { FaultCounts } from "../../../moves/faults.ts";
import type { Move } from "../../../moves/move.ts";
import { faultFreeParameters, type SimulationParameters } from "../../../moves/parameters.ts";
import type { Plan, SearchedRun } from "../../../moves/planner.ts";
import type { ClosingPhase, Schedule } from "../../../moves/schedule.ts";
import { Scheduler } from "../../../moves/scheduler/scheduler.ts";
import { storedSwitches } from "../../../moves/scheduler/switches.ts";
import { canCheckProgress } from "../progress/phase.ts";
import {
  checkProgress,
  checkProgressAsLeft,
  checkProgressWithout,
  PROGRESS_LIMITS,
  type ProgressLimits,
} from "../progress/progress.ts";
import { minoritiesOf } from "../progress/quorums.ts";
import type { AdapterOffers } from "../protocol/protocol.ts";
import { listStoredOrder } from "../world/checks/demands.ts";
import { AdapterWorld, type MoveRecord, type Subject } from "../world/world.ts";
import { chooseClosingPhase, closeRun } from "./closing-phase.ts";
import { listHardMinorities } from "./hard-endings.ts";
import { scheduledCluster } from "./scheduled-cluster.ts";
import { SlowWrite } from "./slow-write.ts";
import { StorageMoments } from "./storage-moments.ts";

/**
 * One number is drawn for each run; 0 means no snapshots. That is rare, because many adapters show
 * the whole log in each answer, and a long log then makes every call slow.
 */
const ENTRIES_BETWEEN_SNAPSHOTS = [0, 1, 1, 1, 2, 2, 2, 4, 4, 4, 4, 8, 8, 8, 12, 12];

/** How many moves with faults come between two phases without faults. One number is drawn. */
const MOVES_BETWEEN_PHASES = [20, 60, 120, 200];

/**
 * How many phases without faults a run has at most. One number is drawn. Short runs try more
 * clusters and settings with the same calls.
 */
const PHASES = [1, 2, 2, 4];

/** In thousandths: the rounds that end the faults, if an election would be hard just then. */
const HARD_ENDING_RATE = 200;

/** In thousandths: the runs that have a slow write, if the adapter offers `writesLater`. */
const SLOW_WRITE_RATE = 500;

/** The slow server must catch up. Other phases check changes and transfers. */
const AFTER_SLOW_WRITE: ProgressLimits = { ...PROGRESS_LIMITS, lastProperty: "FollowersCatchUp" };

/** A failure may be due to a slow write within so many moves before it. */
const MOVES_AFTER_SLOW_WRITE = 150;

/** The parameters of the run with each seed, limited to what the adapter offers. */
export function adapterParameters(
  sizes: readonly number[],
  offers: AdapterOffers,
): (seed: number) => SimulationParameters {
  return (seed) => {
    const random = new Random(scatter(seed));
    const servers = random.pick(sizes);
    const changesMembers = offers.members !== undefined && random.happens(700);
    const firstVoters = Math.max(1, servers - random.pick([0, 0, 0, 1, 1, 2, 3]));
    return {
      ...faultFreeParameters,
      servers,
      steps: random.pick([40, 100, 200, 300, 450]),
      ...storedSwitches({
        hasCrashes: true,
        hasPartitions: true,
        hasTransfers: offers.handover === true,
        hasMemberChanges: changesMembers,
      }),
      compactEvery: offers.snapshots ? random.pick(ENTRIES_BETWEEN_SNAPSHOTS) : 0,
      firstVoters: changesMembers ? firstVoters : 0,
    };
  };
}

/** The schedule of a run that begins with no moves. */
export function emptySchedule(parameters: SimulationParameters, seed: number): Schedule {
  return { parameters, forgotten: null, moves: [], adapter: { seed, heals: false } };
}

/**
 * A finished run. A run has one cluster, from the first start of its servers. It has these parts,
 * and ends at its first failure:
 *
 * 1. The moves of its plan's schedule, if it varies an earlier run.
 * 2. Moves with faults, which the scheduler chooses. Between two rounds, `StorageMoments` may add a
 *    restart or a failed write at a moment when memory and disk differ.
 * 3. A `Phase` without faults, which demands progress. Parts 2 and 3 may come several times.
 * 4. Sometimes a `SlowWrite`, and a closing phase. That is one more phase without faults, which
 *    demands what the others cannot see.
 *
 * For example, a run has 200 moves with faults, and a phase with s2 down. Then come 60 more moves,
 * a phase with all servers up, and a closing phase with reads.
 */
export interface AdapterRun extends SearchedRun {
  readonly world: AdapterWorld;
  readonly faults: FaultCounts;
}

/**
 * A run for the shrinker, which looks for the same failure in fewer moves. It has at most one phase
 * without faults, like the one that has failed. For example, a stall was found with one server
 * down. Then `hasDown` is true, and each short run ends with a phase in which a minority is down.
 */
export interface ShortRun {
  /** Whether a minority is down in that phase; null for no phase. */
  readonly hasDown: boolean | null;
  /** Makes that phase a closing one, which chooses its own servers. */
  readonly closingPhase?: ClosingPhase | null;
  readonly limits: ProgressLimits;
  /** Whether a slow write may take the place of its faults. */
  readonly mayWriteSlowly?: boolean;
}

/** Whether several things happened during one write, shortly before the end of these moves. */
export function endsWithSlowWrite(records: readonly MoveRecord[]): boolean {
  return records.slice(-MOVES_AFTER_SLOW_WRITE).some(({ isInSlowWrite }) => isInSlowWrite);
}

/** Makes one run, with the parts that `AdapterRun` lists. @param short only for the shrinker */
export function runPlan(subject: Subject, plan: Plan, short?: ShortRun): Promise<AdapterRun> {
  const run = () => makeRun(subject, plan, short);
  return subject.senders?.settle(run) ?? run();
}

async function makeRun(subject: Subject, plan: Plan, short?: ShortRun): Promise<AdapterRun> {
  const { parameters, adapter, moves: prefix } = plan.start;
  // A saved failure of progress may be in a corpus. It needs its own order of delivery.
  const orders = adapter?.staysDown ? listStoredOrder(adapter) : subject.demands.orders;
  const demands = { ...subject.demands, orders };
  const world = new AdapterWorld({ ...subject, demands }, parameters, adapter?.seed ?? 0);
  // Each part has its own random numbers, so an adapter that lacks it gets the same runs.
  const cluster = scheduledCluster(world, new Random(scatter(plan.choices, 2)));
  const scheduler = new Scheduler(cluster, parameters, plan.choices);
  const moments = subject.demands.storageMoments
    ? new StorageMoments(world, new Random(scatter(plan.choices, 3)))
    : null;
  // V8 treats a function in `x.y = () => …` as long-lived. The whole run would stay in memory with it.
  const observe = (record: MoveRecord) => {
    const { host, move, received, sent, coverage, answered } = record;
    moments?.note(record);
    scheduler.observe({
      server: host.serverIndex,
      move,
      received,
      sent,
      coverage,
      hasAnswered: answered !== undefined,
    });
  };
  world.onMove = observe;
  // Another seed than the scheduler's, so that the two do not draw the same numbers.
  const random = new Random(~plan.choices);
  // A schedule of the corpus always tries each minority.
  const isExhaustive = subject.demands.eachMinority || plan.newMoves === 0;
  const seeksStall = !isExhaustive && short?.hasDown !== null;
  const injectFaults = async (count: number) => {
    scheduler.addMoves(count);
    while (world.violation === null && scheduler.round()) {
      if (!world.isIdle) await world.flush();
      const moment = moments?.next();
      if (moment) await makeOneByOne(world, moment);
      if (scheduler.endsEarly()) return;
      if (seeksStall && random.happens(HARD_ENDING_RATE) && listHardMinorities(world).length > 0)
        return;
    }
  };
  const outcome = () => ({
    moves: world.records.flatMap(({ move }) => move ?? []),
    reached: scheduler.reached,
  });
  await makeMoves(world, prefix);
  const forSlowWrite = new Random(scatter(plan.choices, 1));
  const hasSlowWrite = subject.offers.writesLater === true && forSlowWrite.happens(SLOW_WRITE_RATE);
  if (hasSlowWrite && short?.mayWriteSlowly) await writeSlowly(world, forSlowWrite);
  else await injectFaults(plan.newMoves);
  // A schedule that is only repeated must stay as it is in the corpus.
  const repeated = plan.newMoves === 0 ? outcome() : null;
  let searched = repeated;
  if (adapter?.staysDown) await repeatSavedPhase(world, adapter.closingPhase);
  if (short === undefined) {
    await checkProgress(world, {
      // A plan without new moves gets no faults between its phases either.
      between: () => injectFaults(repeated ? 0 : random.pick(MOVES_BETWEEN_PHASES)),
      choose: (untried, all) => {
        const hard = isExhaustive ? [] : listHardMinorities(world);
        return hard.length > 0 ? random.pick(hard) : scheduler.chooseDown(untried, all);
      },
      ...(!isExhaustive && { maxPhases: random.pick(PHASES) }),
    });

    // The corpus does not get the rest of the run. So that takes nothing from the scheduler's
    // search, which makes the same runs with it and without it.
    if (!repeated && !subject.seeksHarm && canCheckProgress(world)) {
      searched = outcome();
      world.onMove = null;
      await endRun(world, forSlowWrite, { hasSlowWrite, seed: plan.seed });
    }
  } else if (short.closingPhase && world.violation === null) {
    await closeRun(world, short.closingPhase, random, short.limits);
  } else if (short.hasDown !== null && world.violation === null) {
    const down = short.hasDown ? minoritiesOf(world) : [];
    await checkProgressWithout(world, down.length > 0 ? random.pick(down) : [], short.limits);
  }
  world.finish();
  return {
    world,
    faults: scheduler.faults,
    ...(searched ?? outcome()),
    hasFailed: world.violation !== null,
  };
}

async function repeatSavedPhase(world: AdapterWorld, closingPhase?: ClosingPhase): Promise<void> {
  world.closingPhase = closingPhase ?? null;
  await checkProgressAsLeft(world);
  if (world.violation === null) world.closingPhase = null;
}

/** Some runs end with a slow write, a closing phase, or both. */
async function endRun(
  world: AdapterWorld,
  random: Random,
  { hasSlowWrite, seed }: { hasSlowWrite: boolean; seed: number },
): Promise<void> {
  if (hasSlowWrite) {
    await writeSlowly(world, random);
    if (canCheckProgress(world)) await checkProgressWithout(world, [], AFTER_SLOW_WRITE);
  }

  const kind = chooseClosingPhase(world, random, seed);
  if (kind !== null && canCheckProgress(world)) await closeRun(world, kind, random);
}

function writeSlowly(world: AdapterWorld, random: Random): Promise<void> {
  return makeOneByOne(world, new SlowWrite(world, random).moves());
}

/** Each move is chosen after the result of the one before. */
async function makeOneByOne(world: AdapterWorld, moves: Iterable<Move>): Promise<void> {
  for (const move of moves) {
    if (world.violation !== null) return;
    if (world.apply(move)) await world.flush();
  }
}

/** Makes one run from a seed alone. */
export function runSeed(
  subject: Subject,
  parameters: SimulationParameters,
  seed: number,
): Promise<AdapterRun> {
  const start = emptySchedule(parameters, seed);
  return runPlan(subject, {
    seed,
    choices: scatter(seed, 1),
    start,
    newMoves: parameters.steps,
  });
}

/** Makes the moves of a schedule. It waits for an answer only where the next move depends on it. */
async function makeMoves(world: AdapterWorld, moves: readonly Move[]): Promise<void> {
  const busy = new Set<number>();
  await world.flush();
  for (const move of moves) {
    if (move.type === "answer") continue;
    // A delivery finds its message among those of its sender, so it waits for the sender's moves.
    if (busy.has(move.type === "deliver" ? move.from : move.server)) {
      await world.flush();
      busy.clear();
    }
    if (world.violation !== null) return;
    if (world.apply(move)) busy.add(move.type === "deliver" ? move.to : move.server);
  }
  await world.flush();
}
