/** Finds a short schedule with which a failure comes back. Go's scheduler is random, so it counts. */
import type { ScenarioName } from "../maelstrom/fault-scenarios.ts";

/** A schedule, and in how many of its runs the failure came back. */
export interface Trial {
  readonly scenarios: readonly ScenarioName[];
  readonly runs: number;
  readonly failed: number;
}

/** Each candidate gets so many runs. */
const RUNS_TO_CHOOSE = 4;
/** The reported count comes from new runs, because those that chose the schedule flatter it. */
export const RUNS_TO_COUNT = 10;

/**
 * @param played the scenarios of the run, up to the one in which it failed
 * @param attempt runs a schedule
 * @param hasTime whether a further candidate may be tried
 */
export async function shortenSchedule(
  played: readonly ScenarioName[],
  attempt: (scenarios: readonly ScenarioName[], runs: number) => Promise<Trial>,
  hasTime: () => boolean,
): Promise<Trial> {
  let best = { scenarios: played, failed: 0 };
  for (const scenarios of listCandidates(played)) {
    if (!hasTime() || 2 * best.failed >= RUNS_TO_CHOOSE) break;
    const { failed } = await attempt(scenarios, RUNS_TO_CHOOSE);
    if (failed > best.failed) best = { scenarios, failed };
  }
  return await attempt(best.scenarios, RUNS_TO_COUNT);
}

/** The cause mostly lies just before the failure. A scenario that fails by chance is worth repeating. */
function listCandidates(played: readonly ScenarioName[]): readonly (readonly ScenarioName[])[] {
  const last = played.slice(-1);
  const candidates = [
    last,
    played.slice(-2, -1),
    played.slice(-2),
    [...last, ...last, ...last],
    played.slice(-4),
  ].filter((scenarios) => scenarios.length > 0);
  return [...new Map(candidates.map((scenarios) => [scenarios.join(), scenarios])).values()];
}
