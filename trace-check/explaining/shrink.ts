/** The one search for few lines that still fail, of steps and of calls. */

/** The search ends after it has judged so many lines. */
export const MAX_WORK = 1_000_000;

/**
 * Removes runs of lines, from long ones to single ones, until no single one can go.
 *
 * @param lines those before the one that fails
 * @param attempt gives what is left of some, or null if they fail otherwise, and how many it judged
 */
export function shrink<Line>(
  lines: readonly Line[],
  attempt: (fewer: readonly Line[]) => { left: readonly Line[] | null; work: number },
): readonly Line[] {
  let [kept, spent] = [lines, 0];
  for (let size = kept.length; size >= 1 && spent < MAX_WORK; ) {
    const before = kept.length;
    for (let end = before; end > 0 && spent < MAX_WORK; end -= size) {
      const { left, work } = attempt(kept.filter((_, at) => at < end - size || at >= end));
      kept = left ?? kept;
      spent += work;
    }
    if (size > 1 || kept.length === before) size >>= 1;
  }
  return kept;
}
