/** What the engine needs of a target. It reads nothing in a `Plan`, a `Run` or a `Found`. */

/** Makes one run at a time, and checks it. Plans and runs are plain data, so a worker can do that. */
export type Runner<Plan, Run> = (plan: Plan) => Promise<Run>;

/** Decides what each run does. */
export interface Planner<Plan, Run> {
  /** @param number counts the runs of the search, from 0 */
  plan(seed: number, number: number): Plan;
  /** Present if later plans depend on earlier runs. */
  learn?(plan: Plan, run: Run): void;
}

/** Something whose runs repeat. `Found` is what it knows of a failed run. */
export interface Target<Plan, Run, Found> {
  readonly planner: Planner<Plan, Run>;
  /** Makes runs in this process. */
  readonly runner: Runner<Plan, Run>;
  /** Counts a run. @returns a failure, which may be that of an earlier run */
  take(run: Run, plan: Plan): Promise<Found | null>;
  /** True ends the search. */
  isOver?(): boolean;
  /** Makes the checks that have waited for the end of the search. */
  finish?(): Promise<Found | null>;
}
