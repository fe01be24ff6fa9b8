/** Chooses which indexes are shown if the logs are too long for the table. */
import type { Divergence, Value } from "../../../../trace-check/browser.ts";
import type { TakenStep } from "../model/frame.ts";

const MIN_COLUMNS = 5;
const MAX_COLUMNS = 12;

export interface LogWindow {
  readonly indexes: readonly number[];
  readonly hasEarlier: boolean;
  readonly hasLater: boolean;
}

/** By how much the window is moved at once. */
export const PAGE = MAX_COLUMNS;

/** The first index at which a log differs from that of the spec; null if it does not. */
export function differsAt({ findings }: Divergence): number | null {
  const log = findings.find(({ name }) => name === "log");
  if (log === undefined || !isList(log.expected) || !isList(log.actual)) return null;
  const { expected, actual } = log;
  const length = Math.max(expected.length, actual.length);
  for (let i = 0; i < length; i++) {
    if (JSON.stringify(expected[i]) !== JSON.stringify(actual[i])) return i + 1;
  }
  return null;
}

/**
 * The indexes around a difference from the spec, or else around the step's change, or else at the
 * end.
 *
 * @param moved by how many indexes the user has scrolled back from there; negative for forward
 */
export function logWindow(step: TakenStep | null, longest: number, moved: number): LogWindow {
  const maxFirst = Math.max(1, longest - MAX_COLUMNS + 1);
  const focus = indexOfInterest(step);
  const firstUnmoved = focus === null ? maxFirst : Math.min(maxFirst, Math.max(1, focus - 2));
  const first = Math.max(1, Math.min(maxFirst, firstUnmoved - moved));
  const columns = Math.max(MIN_COLUMNS, Math.min(MAX_COLUMNS, longest));
  return {
    indexes: Array.from({ length: columns }, (_, i) => first + i),
    hasEarlier: first > 1,
    hasLater: first < maxFirst,
  };
}

/**
 * Where the log differs from the spec, or where the step changed it. A Restart logs the whole log,
 * so it has no such index.
 */
function indexOfInterest(step: TakenStep | null): number | null {
  const differs = step?.divergence == null ? null : differsAt(step.divergence);
  if (differs !== null) return differs;
  if (step?.event.action === "Restart") return null;
  return step?.event.changed?.log?.[0] ?? null;
}

/** `Array.isArray`, which by itself does not narrow to a readonly list. */
export function isList(value: Value | undefined): value is readonly Value[] {
  return Array.isArray(value);
}
