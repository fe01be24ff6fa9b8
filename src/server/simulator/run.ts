/** One run: a cluster is founded under faults, and its operator does a few tasks. */

import { errorText } from "../../support/unknown.ts";
import { tap } from "./contract/monitor.ts";
import { Operator } from "./operator.ts";
import { drawPlan, findNeeds, type Plan, planOneTask } from "./plan.ts";
import { enter } from "./platform.ts";
import { chooseSubject, hasCursors } from "./subject.ts";
import type { Task } from "./tasks/task.ts";
import { type Violation, World } from "./world.ts";

/** What to run. */
export interface RunRequest {
  readonly seed: number;
  /** Sizes of the first cluster to choose from. */
  readonly sizes: readonly number[];
  /** A new folder, for the case that the servers trace. */
  readonly traces: string;
  /** The name of the run's only task. By default the seed chooses several. */
  readonly task?: string;
}

/** What happened in a run. */
export interface RunResult {
  readonly violation: Violation | null;
  readonly isUndecided: boolean;
  readonly isTraced: boolean;
  readonly tasks: readonly string[];
  /** How often each fault occurred, and what the servers did about those of their disks. */
  readonly faults: Readonly<Record<string, number>>;
  readonly outcomes: Readonly<Record<string, number>>;
  readonly operations: Readonly<Record<string, number>>;
  /** How often the hard cases of the host's contract occurred, and those outside of it. */
  readonly hardCases: Readonly<Record<string, number>>;
  readonly outside: Readonly<Record<string, number>>;
  /** The clients' requests that were answered. */
  readonly answered: number;
  readonly timeline: readonly string[];
  readonly log: readonly string[];
}

const MAX_RUN_MILLISECONDS = 600_000;

/** Takes over the thread: see `platform.ts`. */
export async function run({ seed, sizes, traces, task }: RunRequest): Promise<RunResult> {
  const world = new World(seed);
  const { random, clock, network, kernel, timeline, log, faults, outcomes } = world;
  enter(network, kernel, (name) => world.stream(name));
  tap(world.monitor);
  world.elections.tap();
  kernel.hasFlock = random.happens(800);
  network.delay = random.pick([2, 2, 20]);
  const { members = 1, endsTraces = chooseSubject(seed) === "recovery" } =
    task === undefined ? {} : findNeeds(task);
  const isTraced = random.happens(250) && !endsTraces;
  const size = Math.max(random.pick(sizes), members);
  const operator = new Operator(world, size, isTraced ? traces : null, {
    hasCursors: hasCursors(seed),
  });
  const plan = task === undefined ? drawPlan(operator, seed, isTraced) : planOneTask(task);
  const tasks: string[] = [];
  const crash = (error: unknown): void => {
    world.note(error instanceof Error ? `${error.stack}` : "");
    world.fail("ServersKeepRunning", `${clock.current.name} throws: ${errorText(error)}`);
  };
  process.on("uncaughtException", crash);
  let isDone = false;
  operate(operator, plan, tasks).then(() => {
    isDone = true;
  }, crash);
  clock.after(MAX_RUN_MILLISECONDS, () => world.fail("ServesAgain", "the last command never ends"));
  await clock.run(() => isDone || world.violation !== null);
  process.off("uncaughtException", crash);
  const { answered, isUndecided } = operator.clients;
  const { violation, operations } = world;
  const { hardCases, outside } = world.monitor;
  const counts = { faults, outcomes, operations, hardCases, outside, answered };
  return { violation, isUndecided, isTraced, tasks, ...counts, timeline, log };
}

/** @param names gets the name of each task before it runs, so a failed task is the last one */
async function operate(operator: Operator, plan: Plan, names: string[]): Promise<void> {
  const { world, clients } = operator;
  const perform = async (task: Task): Promise<void> => {
    names.push(task.name);
    world.beginTask();
    world.narrate(`TASK: ${task.name}`);
    await task.run(operator);
    await operator.expectService();
    if (task.endsTraces) await operator.replaceDemoted();
  };
  world.narrate(`the first servers start: ${operator.members.map(({ id }) => id).join(", ")}`);
  await Promise.all(operator.members.map((computer) => computer.start()));
  clients.start();
  // A round of faults without a task.
  await operator.underFaults(async () => {});
  await operator.expectService();

  for (const task of plan.tasks) await perform(task);
  await clients.stop();
  await operator.expectService();
  if (plan.afterwards !== null) await perform(plan.afterwards);
}
