/** From a failed run to its report: repeat it, shrink it, and go on to its harm. */
import type { Schedule } from "../schedule.ts";
import type { Failure } from "./failure.ts";
import { shortestFailure } from "./shrink.ts";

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
