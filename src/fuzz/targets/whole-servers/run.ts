/** One run: a cluster is founded under faults, and its operator does a few tasks. */

import { errorText } from "../../../support/unknown.ts";
import { tap } from "./contract/monitor.ts";
import { ALL_OPERATIONS } from "./operations/rounds.ts";
import { Operator } from "./operator.ts";
import { enter } from "./platform.ts";
import { chooseSubject, hasCursors, hasPlannedWork, type Subject } from "./subject.ts";
import { BAD_DISKS } from "./tasks/bad-disks.ts";
import { BUSY_THREADS } from "./tasks/busy-threads.ts";
import { CONNECTIONS } from "./tasks/connections.ts";
import { DAMAGED_FILES } from "./tasks/damaged-files.ts";
import { DISASTERS, RECOVERY } from "./tasks/disasters.ts";
import { FOREIGN_FILES } from "./tasks/foreign-files.ts";
import { HUNG_MACHINES } from "./tasks/hung-machines.ts";
import { MISTAKES } from "./tasks/mistakes.ts";
import { ONE_WAY } from "./tasks/one-way.ts";
import { JOIN_UPGRADED_LOG, OTHER_SETTINGS } from "./tasks/other-settings.ts";
import { OWN_PROGRAM } from "./tasks/own-program.ts";
import { PLANNED_WORK } from "./tasks/planned-work.ts";
import { ROUTINE } from "./tasks/routine.ts";
import { SLOW_LEADER } from "./tasks/slow-leader.ts";
import { SMALL_FILES } from "./tasks/small-files.ts";
import { STOP_DURING_REPAIR } from "./tasks/stop-during-repair.ts";
import type { Task } from "./tasks/task.ts";
import { beginWithEarlierRelease } from "./tasks/upgrade.ts";
import { type Violation, World } from "./world.ts";

/** What to run. */
export interface RunRequest {
  readonly seed: number;
  /** Sizes of the first cluster to choose from. */
  readonly sizes: readonly number[];
  /** A new folder, for the case that the servers trace. */
  readonly traces: string;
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

const TASKS = [
  ...ROUTINE,
  ...MISTAKES,
  ...DISASTERS,
  ...FOREIGN_FILES,
  ...HUNG_MACHINES,
  ...CONNECTIONS,
  OTHER_SETTINGS,
];
/** Damage has by far the most variants. */
const DISK_TASKS = [
  ...BAD_DISKS,
  SMALL_FILES,
  STOP_DURING_REPAIR,
  ...Array.from({ length: 6 }, () => DAMAGED_FILES),
];
/** What a run ends with, by its seed. So even a short search has each of these. */
export const LAST_TASKS = [
  null,
  ONE_WAY,
  OWN_PROGRAM,
  BUSY_THREADS,
  JOIN_UPGRADED_LOG,
  SLOW_LEADER,
];
const TASKS_PER_RUN = 4;
const MAX_RUN_MILLISECONDS = 600_000;

/** Takes over the thread: see `platform.ts`. */
export async function run({ seed, sizes, traces }: RunRequest): Promise<RunResult> {
  const world = new World(seed);
  const { random, clock, network, kernel, timeline, log, faults, outcomes } = world;
  enter(network, kernel);
  tap(world.monitor);
  world.elections.tap();
  kernel.hasFlock = random.happens(800);
  network.delay = random.pick([2, 2, 20]);
  const subject = chooseSubject(seed);
  const isTraced = random.happens(250) && subject !== "recovery";
  const operator = new Operator(world, random.pick(sizes), isTraced ? traces : null, {
    hasCursors: hasCursors(seed),
  });
  const tasks: string[] = [];
  const crash = (error: unknown): void => {
    world.note(error instanceof Error ? `${error.stack}` : "");
    world.fail("ServersKeepRunning", `${clock.current.name} throws: ${errorText(error)}`);
  };
  process.on("uncaughtException", crash);
  let isDone = false;
  operate(operator, { seed, isTraced, subject }, tasks).then(() => {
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
async function operate(
  operator: Operator,
  { seed, isTraced, subject }: { seed: number; isTraced: boolean; subject: Subject },
  names: string[],
): Promise<void> {
  const { world, clients } = operator;
  const upgrade =
    subject === "any" && world.random.happens(120) ? beginWithEarlierRelease(operator) : null;
  const isPossible = ({ members = 1, endsTraces }: Task): boolean =>
    operator.members.length >= members && !(isTraced && endsTraces);
  const perform = async (task: Task): Promise<void> => {
    names.push(task.name);
    world.narrate(`TASK: ${task.name}`);
    await task.run(operator);
    await operator.expectService();
  };
  world.narrate(`the first servers start: ${operator.members.map(({ id }) => id).join(", ")}`);
  await Promise.all(operator.members.map((computer) => computer.start()));
  clients.start();
  // A round of faults without a task.
  await operator.underFaults(async () => {});
  await operator.expectService();
  // Such a run has only tasks about disks. Most of them need three members, and end the traces.
  const isAboutDisks = !isTraced && operator.members.length >= 3 && world.random.happens(500);
  // At least one task is about disks. An upgrade takes the first place.
  const diskTaskAt = world.random.between(upgrade === null ? 0 : 1, TASKS_PER_RUN - 1);
  if (subject === "operations") await perform(ALL_OPERATIONS);
  if (subject === "recovery" && isPossible(RECOVERY)) await perform(RECOVERY);
  for (let done = 0; subject !== "operations" && done < TASKS_PER_RUN; done++) {
    const tasks = isAboutDisks || done === diskTaskAt ? DISK_TASKS : TASKS;
    await perform((done === 0 && upgrade) || world.random.pick(tasks.filter(isPossible)));
  }
  const last = LAST_TASKS[seed % LAST_TASKS.length];
  if (last && isPossible(last)) await perform(last);
  await clients.stop();
  await operator.expectService();
  if (hasPlannedWork(seed)) await perform(PLANNED_WORK);
}
