/**
 * The loop of each search whose runs repeat: of our core, of an adapter, and of whole servers.
 *
 * 1. The target's `planner` plans a generation of runs, from their seeds and from its corpus.
 * 2. A `runner` of the target makes each run and checks it, here or in a worker.
 * 3. The target's `take` counts the runs in the order of their seeds, and says which have failed.
 * 4. The first failure ends the search, unless `causes` collects them all.
 * 5. The target's `finish` makes the checks that have waited, such as TLC's batches.
 *
 * The command (`src/cli/fuzz/campaign.ts`) or `fuzzRaft` then shrinks each failure that has moves,
 * with `../moves/shrink/explain.ts`.
 */

import type { Causes } from "./causes.ts";
import type { Deadline } from "./deadline.ts";
import { runInOrder } from "./in-order.ts";
import type { Runner, Target } from "./target.ts";

export interface SearchOptions<Plan, Run, Found> {
  /** The seed of the first run. Each further run has the next one. */
  readonly seed: number;
  readonly runs: number;
  /** By default the target's own. They work at the same time, and their number changes no result. */
  readonly runners?: readonly Runner<Plan, Run>[];
  /** The search ends with the first run after it. */
  readonly deadline?: Deadline | undefined;
  /** With it, the search keeps going after a failure. */
  readonly causes?: Pick<Causes<Found>, "add" | "isOver"> | undefined;
  /** Gets the runs in the order of their seeds. @param made the runs so far, with this one */
  onRun?(run: Run, plan: Plan, made: number): void;
}

/** A planner learns only between generations. Small ones learn soon, and large ones keep many cores busy. */
const MIN_GENERATION = 4;
const MAX_GENERATION = 512;
/** After each so many runs, a generation has one run more. */
const RUNS_PER_LARGER_GENERATION = 6;

/** Among so many first runs, a failure ends its generation. The other plans would mostly fail alike. */
const REPLANNED_RUNS = 30;

/**
 * Makes runs. A longer search begins with the same runs as a shorter one.
 *
 * @returns the first failure. Null if there is none, and always with `causes`
 */
export async function search<Plan, Run, Found>(
  target: Target<Plan, Run, Found>,
  options: SearchOptions<Plan, Run, Found>,
): Promise<Found | null> {
  const { planner } = target;
  const { seed, runs, runners = [target.runner], deadline, causes } = options;
  const learns = planner.learn !== undefined;
  let made = 0;
  let isOver = false;

  while (made < runs && !isOver) {
    // All plans of a generation are made first. So they do not depend on which run ends first.
    const first = made;
    const length = Math.min(runs - first, learns ? sizeGeneration(first) : MAX_GENERATION);
    const plans = Array.from({ length }, (_, offset) =>
      planner.plan(seed + first + offset, first + offset),
    );
    let isOutdated = false;

    for await (const [plan, run] of runInOrder(plans, runners, () => isOutdated)) {
      made++;
      options.onRun?.(run, plan, made);
      const found = await target.take(run, plan);
      if (found !== null) {
        if (causes === undefined) return found;
        causes.add(found, made);
        isOutdated = learns && first < REPLANNED_RUNS;
      }

      planner.learn?.(plan, run);
      isOver = Boolean(deadline?.millisecondsLeft === 0 || causes?.isOver() || target.isOver?.());
      if (isOver) break;
    }
  }

  const late = (await target.finish?.()) ?? null;
  if (late === null || causes === undefined) return late;
  causes.add(late, made);
  return null;
}

function sizeGeneration(made: number): number {
  return Math.min(MAX_GENERATION, MIN_GENERATION + Math.floor(made / RUNS_PER_LARGER_GENERATION));
}
