import { afterAll, expect, test } from "vitest";
import { isSoak, thin } from "../../sample.ts";
import { expectFound, findTask, NAMES, openSimulator, QUICK } from "./planted.setup.ts";

const REPLAYED = thin(NAMES, 8);

/** The soak tries the whole runs of `fuzz --whole-servers --runs 4000`. */
const MAX_RUNS = 4000;

const correct = await openSimulator(new Map());
afterAll(() => correct.close());
const tasksBySeed = new Map<number, readonly string[]>();

/** The correct server must pass this run. Otherwise a failure would not show the defect. */
async function listTasks(seed: number): Promise<readonly string[]> {
  const known = tasksBySeed.get(seed);
  if (known !== undefined) return known;
  const { violation, tasks } = await correct.run(seed);
  expect(violation, `seed ${seed}, without a defect`).toBeNull();
  tasksBySeed.set(seed, tasks);
  return tasks;
}

/** All defects share the runs of the correct server, and so skip the seeds that lack their task. */
async function* listSeedsWith(task: string): AsyncGenerator<number> {
  for (let seed = 1; seed <= MAX_RUNS; seed++)
    if ((await listTasks(seed)).includes(task)) yield seed;
}

if (isSoak) {
  test.each(NAMES)(
    "is found by a search that is told no task: %s",
    { timeout: 3_600_000 },
    (name) => expectFound(name, { seeds: listSeedsWith(findTask(name)) }),
  );
} else {
  test.each(NAMES.filter((name) => !QUICK.includes(name)))("is found by its task: %s", (name) =>
    expectFound(name, { isReplayed: REPLAYED.includes(name) }),
  );
}
