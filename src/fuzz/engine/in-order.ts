/** Spreads runs over several runners. */
import type { Runner } from "./target.ts";

/** Gives the results in the order of the plans, whichever runner ends first, until they are outdated. */
export async function* runInOrder<Plan, Result>(
  plans: readonly Plan[],
  runners: readonly Runner<Plan, Result>[],
  isOutdated: () => boolean,
): AsyncGenerator<[Plan, Result]> {
  const [only] = runners;
  if (only !== undefined && runners.length === 1) {
    // The caller may use this runner between two runs.
    for (const plan of plans) if (!isOutdated()) yield [plan, await only(plan)];
    return;
  }
  const started: Promise<Result>[] = [];
  let isStopped = false;
  const startNext = (runner: Runner<Plan, Result>) => {
    const plan = plans[started.length];
    if (plan === undefined || isStopped || isOutdated()) return;
    const result = runner(plan);
    started.push(result);
    // A rejection is thrown below, when its turn comes.
    result.then(
      () => startNext(runner),
      () => {},
    );
  };
  try {
    runners.forEach(startNext);
    // `started[index]` is there by then: each result starts the next plan before it is given out.
    for (const [index, plan] of plans.entries())
      if (!isOutdated()) yield [plan, await (started[index] as Promise<Result>)];
    // Each runner must be free for the next plans.
    await Promise.allSettled(started);
  } finally {
    isStopped = true;
  }
}
