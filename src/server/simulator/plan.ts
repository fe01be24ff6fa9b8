/** Which tasks a run has. */

import { ALL_OPERATIONS } from "./operations/rounds.ts";
import type { Operator } from "./operator.ts";
import { chooseSubject, hasPlannedWork } from "./subject.ts";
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
import { LONG_CURSOR, STEADY_BACKLOG } from "./tasks/slow-answers.ts";
import { SLOW_LEADER } from "./tasks/slow-leader.ts";
import { SMALL_FILES } from "./tasks/small-files.ts";
import { STOP_DURING_REPAIR } from "./tasks/stop-during-repair.ts";
import type { Task } from "./tasks/task.ts";
import { TWO_CURSORS } from "./tasks/two-cursors.ts";
import { UPGRADE } from "./tasks/upgrade.ts";

const TASKS = [
  ...ROUTINE,
  ...MISTAKES,
  ...DISASTERS,
  ...FOREIGN_FILES,
  ...HUNG_MACHINES,
  ...CONNECTIONS,
  OTHER_SETTINGS,
  TWO_CURSORS,
  STEADY_BACKLOG,
  LONG_CURSOR,
  UPGRADE,
];
/** Damage has by far the most variants. */
const DISK_TASKS = [
  ...BAD_DISKS,
  SMALL_FILES,
  STOP_DURING_REPAIR,
  ...Array.from({ length: 6 }, () => DAMAGED_FILES),
];
/** What a run ends with, by its seed. So even a short search has each of these. */
const LAST_TASKS = [null, ONE_WAY, OWN_PROGRAM, BUSY_THREADS, JOIN_UPGRADED_LOG, SLOW_LEADER];
const TASKS_PER_RUN = 4;

/** What an operator does after the founding. */
export interface Plan {
  /** Each is chosen when the one before it has ended, because it may need some number of members. */
  readonly tasks: Iterable<Task>;
  /** It replaces the cluster, so it comes after the clients have ended. */
  readonly afterwards: Task | null;
}

/** The tasks of a seed. Call it before the first servers start. */
export function drawPlan(operator: Operator, seed: number, isTraced: boolean): Plan {
  const random = operator.world.stream("tasks");
  const subject = chooseSubject(seed);
  const isPossible = ({ members = 1, endsTraces }: Task): boolean =>
    operator.members.length >= members && !(isTraced && endsTraces);

  function* drawTasks(): Generator<Task> {
    // Such a run has only tasks about disks. Most of them need three members, and end the traces.
    const isAboutDisks = !isTraced && operator.members.length >= 3 && random.happens(500);
    // At least one task is about disks.
    const diskTaskAt = random.between(0, TASKS_PER_RUN - 1);
    if (subject === "operations") yield ALL_OPERATIONS;
    if (subject === "recovery" && isPossible(RECOVERY)) yield RECOVERY;
    for (let done = 0; subject !== "operations" && done < TASKS_PER_RUN; done++) {
      const tasks = isAboutDisks || done === diskTaskAt ? DISK_TASKS : TASKS;
      yield random.pick(tasks.filter(isPossible));
    }
    const last = LAST_TASKS[seed % LAST_TASKS.length];
    if (last && isPossible(last)) yield last;
  }
  return { tasks: drawTasks(), afterwards: hasPlannedWork(seed) ? PLANNED_WORK : null };
}

/** A plan with only the task of that name. */
export function planOneTask(name: string): Plan {
  if (name === PLANNED_WORK.name) return { tasks: [], afterwards: PLANNED_WORK };
  return { tasks: [findTask(name)], afterwards: null };
}

/** What the task of that name needs of its cluster. Throws if there is none. */
export function findNeeds(name: string): Pick<Task, "members" | "endsTraces"> {
  return findTask(name);
}

function findTask(name: string): Task {
  const all = [...TASKS, ...DISK_TASKS, ...LAST_TASKS, ALL_OPERATIONS, PLANNED_WORK];
  const task = all.find((each) => each?.name === name);
  if (!task) throw new Error(`There is no task "${name}".`);
  return task;
}
