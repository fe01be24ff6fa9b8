/** A campaign on any Raft: search until a run fails, shrink that run, and go on to its harm. */
import type { Schedule } from "../schedule.ts";
import { Corpus } from "../search/corpus.ts";
import {
  type Plan,
  type Runner,
  type SearchedRun,
  type SearchOptions,
  search,
} from "../search/search.ts";
import type { Failure } from "./failure.ts";
import { shortestFailure } from "./shrink.ts";

/** The Raft of a campaign. `Found` is what it knows of a failed run. */
export interface Target<Run extends SearchedRun, Found> {
  /** Makes runs in this process. */
  readonly runner: Runner<Run>;
  clusterOf(seed: number): Schedule;
  /** Counts a run. @returns a failure, which may be that of an earlier run */
  take(run: Run, plan: Plan): Promise<Found | null>;
  /** May change a plan, by what the runs so far have shown. */
  readonly steer?: (plan: Plan) => Plan;
  /** True ends the search. */
  isOver?(): boolean;
  /** Checks the runs that still wait for a verdict. */
  finish?(): Promise<Found | null>;
}

/** Which runs to make. By default the target's own runner makes them, from an empty corpus. */
export interface Runs<Run extends SearchedRun>
  extends Partial<Omit<SearchOptions<Run>, "clusterOf">> {
  readonly seed: number;
  readonly runs: number;
}

/** A failure as the search has found it. `Counterexample` is its report. */
export interface Find<Counterexample> {
  /** Makes the run again, because it may have been in another process. */
  repeat(): Promise<Shrinkable<Counterexample> | { readonly counterexample: Counterexample }>;
  /** The counterexample if shrinking throws this error. It may rethrow the error. */
  counterexampleAfter?(error: unknown): Promise<Counterexample>;
}

/** A failure that repeats. */
export interface Shrinkable<Counterexample> {
  readonly failure: Failure;
  counterexampleFor(short: Schedule): Promise<Counterexample>;
  /** Continues from a broken rule until the invariant check fails. */
  seekHarm?(
    counterexample: Counterexample,
    clusterOf?: (seed: number) => Schedule,
  ): Find<Counterexample>;
}

/** Makes runs until one fails. */
export async function firstFailure<Run extends SearchedRun, Found>(
  target: Target<Run, Found>,
  runs: Runs<Run>,
): Promise<Found | null> {
  let found: Found | null = null;
  await search<Run>({
    corpus: new Corpus(),
    runners: [target.runner],
    ...runs,
    clusterOf: target.clusterOf,
    steer: target.steer,
    isOver: () => found !== null || target.isOver?.() === true || runs.isOver?.() === true,
    onRun: async (run, plan) => {
      await runs.onRun?.(run, plan);
      found = await target.take(run, plan);
    },
  });
  return found ?? (await target.finish?.()) ?? null;
}

/**
 * The shortest counterexample of a failure, up to its harm if that is found.
 *
 * @param clusterOf gives the clusters in which a shorter failure, and harm, are searched for
 */
export async function explain<Counterexample>(
  find: Find<Counterexample>,
  clusterOf?: (seed: number) => Schedule,
): Promise<Counterexample> {
  try {
    const repeated = await find.repeat();
    if ("counterexample" in repeated) return repeated.counterexample;
    const counterexample = await repeated.counterexampleFor(
      await shortestFailure(repeated.failure, clusterOf),
    );
    return repeated.seekHarm
      ? await explain(repeated.seekHarm(counterexample, clusterOf))
      : counterexample;
  } catch (error) {
    if (find.counterexampleAfter === undefined) throw error;
    return await find.counterexampleAfter(error);
  }
}
