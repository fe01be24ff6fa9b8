import type { Action } from "../../../core/index.ts";
import type { FaultCounts } from "../../moves/faults.ts";
import type { SimulationParameters } from "../../moves/parameters.ts";
import type { Violation } from "../../moves/violation.ts";
import { checkHistory, checkServersAlike } from "./oracles/ending.ts";
import { whatIsMissing } from "./oracles/liveness.ts";
import { type RunOptions, SeededRun } from "./seeded-run.ts";
import { checkSteadyState } from "./steady-state.ts";
import type { World } from "./world.ts";

/** What the bound for progress allows, after the faults have healed. */
const MAX_ELECTIONS = 100;

const ROUND_TRIPS_PER_ENTRY = 10;

const MAX_NEW_ENTRIES = 100;

/** The result of one execution. */
export interface RunResult {
  readonly violation: Violation | null;
  /** Actions of the spec that were taken. */
  readonly steps: number;
  readonly actions: Readonly<Record<Action, number>>;
  readonly faults: FaultCounts;
  /** Operations that clients asked for, and those of them that were answered. */
  readonly commands: number;
  readonly answered: number;
  /** Ticks of virtual time that passed. */
  readonly ticks: number;
  /** Keys whose history was too large for the linearizability check. */
  readonly undecided: readonly string[];
}

/**
 * Even under faults, a step takes far fewer ticks. This ends the safety phase if the servers stop
 * taking steps, so that the liveness check can report it.
 */
const MAX_TICKS_PER_STEP = 10_000;

/**
 * Runs one execution. First comes a safety phase with faults. Then the faults heal, and the cluster
 * must make progress within a bounded virtual time. Last, the oracles check the whole history.
 */
export function runExecution(options: RunOptions): RunResult {
  const run = SeededRun.ofCore(options);
  const { world } = run;
  const deadline = options.parameters.steps * MAX_TICKS_PER_STEP;
  while (world.steps < options.parameters.steps && run.now < deadline && run.step()) {
    // `step` does the work.
  }
  if (isRunning(run)) run.heal();
  return finish(run, options.parameters);
}

/**
 * Heals a world in which other moves were made, and checks its progress. Messages in flight are
 * lost.
 */
export function runWithoutFaults(world: World, options: RunOptions): RunResult {
  const run = new SeededRun(options, world);
  if (isRunning(run)) run.takeOverAndHeal();
  return finish(run, options.parameters);
}

/** Waits for progress, and then checks what the clients have seen. */
function finish(run: SeededRun, parameters: SimulationParameters): RunResult {
  const { world } = run;
  if (isRunning(run)) awaitProgress(run, parameters);
  const history = isRunning(run) ? checkHistory(world) : null;
  if (history !== null && history.violation !== null) world.fail(history.violation);
  return resultOf(run, world, history?.undecided ?? []);
}

/** Whether nothing is wrong so far, and nobody has ended the run. */
function isRunning(run: SeededRun): boolean {
  return run.world.violation === null && !run.isStopped;
}

function resultOf(run: SeededRun, world: World, undecided: readonly string[]): RunResult {
  return {
    violation: world.violation,
    steps: world.steps,
    actions: world.actions,
    faults: run.faults,
    commands: world.clients.history.length,
    answered: world.clients.answeredCount(),
    ticks: run.now,
    undecided,
  };
}

/**
 * Checks liveness after the faults have healed. Every client must get two answers, because the
 * first may be for an earlier request. Then all servers that are up must store and apply the same
 * entries.
 */
function awaitProgress(run: SeededRun, parameters: SimulationParameters): void {
  const { world } = run;
  const deadline = run.now + livenessLimit(run);
  runUntil(run, deadline, () => (run.areClientsServed() ? null : "a client waits for its answer"));
  const areLinked = (one: number, other: number) => run.areLinked(one, other);
  runUntil(run, deadline, () => whatIsMissing(world, areLinked));
  if (!isRunning(run)) return;
  const difference = checkServersAlike(world, areLinked);
  if (difference !== null) world.fail(difference);
  else if (parameters.endsInCalm && canReachSteadyState(parameters))
    checkSteadyState(run, parameters);
}

/** Whether no fault is permanent, and no removed server can disturb the others. */
function canReachSteadyState({ firstVoters, brokenLink, slowDisk }: SimulationParameters): boolean {
  return firstVoters === 0 && brokenLink === 0 && slowDisk === 0;
}

/** Runs until nothing is missing. Passing the deadline violates Liveness. */
function runUntil(run: SeededRun, deadline: number, whatIsMissing: () => string | null): void {
  const { world } = run;
  for (let missing = whatIsMissing(); missing !== null; missing = whatIsMissing()) {
    if (!isRunning(run)) return;
    // An empty queue of events fails too, because nothing can happen any more.
    const isInTime = run.now <= deadline && run.step();
    if (isInTime || !isRunning(run)) continue;
    world.fail({
      property: "Liveness",
      explanation: `the faults have healed long since, and ${missing}`,
    });
  }
}

/**
 * The bound of virtual time: enough for many split votes, and for a server with an empty log
 * to catch up entry by entry.
 */
function livenessLimit(run: SeededRun): number {
  const entries = Math.max(...run.world.hosts.map((host) => host.disk.log.length));
  const forElections = MAX_ELECTIONS * run.longestElectionTimeout;
  return forElections + ROUND_TRIPS_PER_ENTRY * (entries + MAX_NEW_ENTRIES) * run.answerTime;
}
