/**
 * A run ends early if it cannot be checked beyond a failure that the user allows. The next run then
 * begins. For example, with `--allow NeverThrows@log.go:12`, each run ends where line 12 of log.go
 * throws. Such a run has not failed. But if most runs end so, the search has no verdict.
 */
import { counted } from "../../../../support/counted.ts";
import { isPlaceName } from "../protocol/exceptions.ts";

/** The runs that have ended early for one name of `allow`. */
export interface EarlyEnd {
  readonly allowed: string;
  readonly runs: number;
  readonly firstSeed: number;
}

interface Runs {
  readonly runs: number;
  readonly endedEarly?: readonly EarlyEnd[] | undefined;
}

/** The counts with one more run. */
export function addEarlyEnd(
  ends: readonly EarlyEnd[],
  allowed: string,
  seed: number,
): readonly EarlyEnd[] {
  if (!ends.some((each) => each.allowed === allowed))
    return [...ends, { allowed, runs: 1, firstSeed: seed }];
  return ends.map((each) => (each.allowed === allowed ? { ...each, runs: each.runs + 1 } : each));
}

/** Such as "6 of 10 runs ended early". Null unless more than half did. */
export function describeMostEnded({ runs, endedEarly = [] }: Runs): string | null {
  const ended = endedEarly.reduce((sum, each) => sum + each.runs, 0);
  return 2 * ended > runs ? `${ended} of ${counted(runs, "run")} ended early` : null;
}

/** One sentence for each name. */
export function describeEarlyEnds({ runs, endedEarly = [] }: Runs): readonly string[] {
  return endedEarly.map(
    ({ allowed, runs: ended, firstSeed }) =>
      `${ended} of ${counted(runs, "run")} ended early, ${isPlaceName(allowed) ? "at" : "because the check cannot continue after"} the allowed ${allowed}. The first has seed ${firstSeed}.`,
  );
}

/** Whether an allowed exception has ended a run. */
export function hasThrown({ endedEarly = [] }: Runs): boolean {
  return endedEarly.some(({ allowed }) => isPlaceName(allowed));
}

/**
 * A note for each allowed exception that no run has thrown. Such a name has a line of source code,
 * as in `NeverThrows@log.go:12`. After an edit, line 12 may be other code, and the old name would
 * then accept an exception from there. So the user should remove it.
 */
export function describeUnusedPlaces(allow: readonly string[], { endedEarly = [] }: Runs) {
  return allow
    .filter((name) => isPlaceName(name) && !endedEarly.some(({ allowed }) => allowed === name))
    .map(
      (name) =>
        `No run met the allowed ${name}. If that line has moved or is corrected, remove the name.`,
    );
}
