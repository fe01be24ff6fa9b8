/** Shrinks a failing trace. Step traces and handler traces share this search. */
import { setImmediate as nextTurn } from "node:timers/promises";

/** The search gives up after it has checked this many lines. Other work is counted as lines too. */
const MAX_WORK = 500_000;
/** After this many lines, the search yields to the event loop, so that signals are handled. */
const WORK_PER_YIELD = 2_000;
/** A trace with fewer lines is cheap to search without grouping them by kind. */
const FEW_LINES = 100;

/** Counts the lines that one search has checked. */
export class Effort {
  /** Whether the search has stopped early, so that fewer lines may fail too. */
  gaveUp = false;
  #spent = 0;
  #nextYieldAt = WORK_PER_YIELD;

  /** Call it only if there is more to try, because it sets `gaveUp`. */
  mayContinue(): boolean {
    this.gaveUp = this.#spent >= MAX_WORK;
    return !this.gaveUp;
  }

  /**
   * Counts lines as checked.
   *
   * @returns a promise to await if it is time to yield to the event loop
   */
  spend(lines = 1): Promise<void> | undefined {
    this.#spent += lines;
    if (this.#spent < this.#nextYieldAt) return undefined;
    this.#nextYieldAt = this.#spent + WORK_PER_YIELD;
    return nextTurn();
  }
}

/**
 * On success, `left` has the lines after which the last line still fails in the same way. Otherwise
 * `obstacle` is the earlier line that fails now, if there is one.
 */
export type Attempt<Line> =
  { readonly left: readonly Line[] } | { readonly left: null; readonly obstacle: Line | undefined };

/** How to search the lines of one format. */
export interface Search<Line> {
  readonly effort: Effort;
  attempt(lines: readonly Line[]): Promise<Attempt<Line>>;
  /** Equal for similar lines, such as the heartbeats of one server. */
  kindOf(line: Line): string;
}

/**
 * Removes whole kinds of lines, the most frequent first. If a line of another kind then fails, that
 * kind goes too. This shortens a long trace in a few attempts.
 *
 * @param lines those before the one that fails
 */
export async function removeKinds<Line>(
  lines: readonly Line[],
  { effort, attempt, kindOf }: Search<Line>,
): Promise<readonly Line[]> {
  if (lines.length < FEW_LINES) return lines;
  const kinds = new Map(lines.map((line) => [line, kindOf(line)]));
  const counts = new Map<string | undefined, number>();
  for (const kind of kinds.values()) counts.set(kind, (counts.get(kind) ?? 0) + 1);
  let kept = lines;
  for (const [first] of [...counts].sort(([, a], [, b]) => b - a)) {
    const removed = new Set([first]);
    while (effort.mayContinue()) {
      const fewer = kept.filter((line) => !removed.has(kinds.get(line)));
      // These kinds are gone already.
      if (fewer.length === kept.length) break;
      const result = await attempt(fewer);
      if (result.left !== null) kept = result.left;
      if (result.left !== null || result.obstacle === undefined) break;
      removed.add(kinds.get(result.obstacle));
    }
  }
  return kept;
}

/**
 * Removes runs of lines, from long runs to single lines, until no line can be removed.
 *
 * @param lines those before the one that fails
 */
export async function removeRuns<Line>(
  lines: readonly Line[],
  { effort, attempt }: Search<Line>,
): Promise<readonly Line[]> {
  let kept = lines;
  let size = kept.length;
  while (size >= 1) {
    const before = kept.length;
    for (let end = before; end > 0; end -= size) {
      if (!effort.mayContinue()) return kept;
      const { left } = await attempt(kept.filter((_, at) => at < end - size || at >= end));
      kept = left ?? kept;
    }
    // Single lines are tried again until a whole pass removes none.
    if (size > 1 || kept.length === before) size = Math.floor(size / 2);
  }
  return kept;
}
