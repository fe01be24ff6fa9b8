/**
 * A state machine on disk may lose its last commands in a crash, and then applies them again. Its
 * first list after the restart shows where it resumed. That is at most `kept`, its position before
 * the crash.
 */
import type { AppliedValue, LoggedEntry } from "../../read/handlers/call.ts";
import { carries, hasNoContent, isInBatch, maySkip } from "../../read/handlers/entries.ts";
import type { KnownLog, Position } from "./applied-list.ts";
import { isNoOp } from "./sequences.ts";

/** If commands repeat, at most this many starts are tried, the latest first. */
const MAX_STARTS = 16;
const LOOKBACK = 1000;

/**
 * Two possible starts of a list that ends at `reached`: one if it has the empty entries, and one if
 * it leaves them out.
 */
export function startsByEnd(
  log: KnownLog,
  values: readonly AppliedValue[],
  kept: number,
  reached: number,
): Position[] {
  let index = Math.min(reached, log.lastCommand);
  for (let left = values.length; index > 0 && left > 0; index--)
    if (!maySkip(log.at(index))) left--;
  const indexes = [Math.max(0, reached - values.length), index];
  return indexes.map((each) => ({ index: Math.min(each, kept), point: null }));
}

/**
 * Without lastApplied: looks for the list's first command in the log, or else among the commands
 * applied before.
 *
 * @param before the position before the restart
 * @param hasFit whether the list already matches another start
 */
export function startsByCommand(
  log: KnownLog,
  values: readonly AppliedValue[],
  kept: number,
  before: Position,
  hasFit: boolean,
): Position[] {
  const isAt = (index: number) =>
    !hasNoContent(log.at(index)) && carries(log.at(index), values[0] as AppliedValue);
  const indexes = findBack(Math.min(kept, log.lastCommand), hasFit, isAt);
  const { point } = before;
  if (indexes.length > 0 || point === null) {
    // It may also have applied entries that no line shows as committed yet, as a leader does.
    for (let index = kept; index > Math.max(0, kept - MAX_STARTS); index--)
      if (hasNoContent(log.at(index))) indexes.push(index);
    return indexes.map((index) => ({ index: index - 1, point: null }));
  }
  const json = values.find((value) => !isNoOp(value))?.json;
  const counts = findBack(point.count, hasFit, (count) => point.sequence[count - 1]?.json === json);
  // Each command before it has an index of its own.
  return counts.map((count) => ({ index: count - 1, point: { ...point, count: count - 1 } }));
}

/** The starts of a list that has batches command by command: before each entry with its first command. */
export function startsByBatch(
  log: KnownLog,
  [first]: readonly AppliedValue[],
  kept: number,
): Position[] {
  if (first === undefined || !log.splitsBatches) return [];
  const has = (entry: LoggedEntry) =>
    !hasNoContent(entry) && (carries(entry, first) || isInBatch(entry, first.json));
  const hasFit = false;
  const indexes = findBack(Math.min(kept, log.lastCommand), hasFit, (it) => has(log.at(it)));
  return indexes.map((index) => ({ index: index - 1, point: null }));
}

/**
 * The numbers from `last` down to 1 that fit. After a match, it looks back only LOOKBACK further.
 *
 * @param hasFit whether another start matches already. That counts as a match at `last`.
 */
function findBack(last: number, hasFit: boolean, fits: (number: number) => boolean): number[] {
  const found: number[] = [];
  let lowest = hasFit ? last - LOOKBACK : 0;
  for (let number = last; number > Math.max(0, lowest) && found.length < MAX_STARTS; number--) {
    if (!fits(number)) continue;
    found.push(number);
    lowest = Math.max(lowest, number - LOOKBACK);
  }
  return found;
}
