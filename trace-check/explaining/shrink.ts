/** The one search for few lines that still fail, of steps and of calls. */

/** The search ends after it has judged so many lines. */
export const MAX_WORK = 1_000_000;

/** What came of leaving lines out. */
export interface Attempt<Line> {
  /** The lines that are left; null if they do not fail in the same way. */
  readonly left: readonly Line[] | null;
  /** How many lines were judged. */
  readonly work: number;
}

/**
 * Removes runs of lines, from long ones to single ones, until no single one can go.
 *
 * @param lines those before the one that fails
 */
export function shrink<Line>(
  lines: readonly Line[],
  attempt: (fewer: readonly Line[]) => Attempt<Line>,
): readonly Line[] {
  let kept = lines;
  let spent = 0;
  for (let size = kept.length; size >= 1 && spent < MAX_WORK; ) {
    const before = kept.length;
    for (let end = before; end > 0 && spent < MAX_WORK; end -= size) {
      const { left, work } = attempt([
        ...kept.slice(0, Math.max(0, end - size)),
        ...kept.slice(end),
      ]);
      kept = left ?? kept;
      spent += work;
    }
    if (size > 1 || kept.length === before) size >>= 1;
  }
  return kept;
}
