/** Matches a list of applied commands against the log, from one possible start. */
import {
  type AppliedValue,
  type Call,
  type LoggedEntry,
  loggedEnd,
} from "../../read/handlers/call.ts";
import { carries, entryJson, hasNoContent, maySkip } from "../../read/handlers/entries.ts";
import { type Disagreement, isNoOp, type SequencePoint } from "./sequences.ts";
import { contrastValues, Violation, valueText } from "./violation.ts";

/** A log, as far as it is known. */
export interface KnownLog {
  at(index: number): LoggedEntry;
  /** No entry above this index is known to have a command. */
  readonly lastCommand: number;
  /** What is added to an index that the program writes, so that the first entry has index 1. */
  readonly shift: number;
  /** Whether some list has had the commands of a batch one by one. */
  readonly splitsBatches: boolean;
}

/** A possible position of a state machine. */
export interface Position {
  /**
   * It has applied every command up to this index. It may also have passed empty entries after it.
   */
  readonly index: number;
  /** Null if it is not known. */
  readonly point: SequencePoint | null;
}

/** The result for a list that matches the log. */
export interface Match {
  readonly start: Position;
  /** The indexes at which it may end, the lowest first. */
  readonly ends: readonly number[];
  /** How many of its commands another state machine has already applied, in the same order. */
  readonly confirmed: number;
  /** Its other commands, which this state machine is the first to apply. */
  readonly added: readonly AppliedValue[];
}

/** The result for a list that does not match. */
export interface NoMatch extends Disagreement {
  /** How many of its values matched. */
  readonly count: number;
  /** The index of the expected entry; null if only another server's list shows what is expected. */
  readonly index: number | null;
}

/** In place of an applied value: the list has no more. */
const LIST_ENDED = null;

/** Bounds a search near an index: for the next command, or for an earlier copy of one. */
export const LOOKAHEAD = 1000;

/** The first index in (after, last] whose command a state machine must get; null for none. */
export function nextCommand(log: KnownLog, after: number, last: number): number | null {
  const end = Math.min(last, log.lastCommand);
  for (let index = after + 1; index <= end; index++) if (!maySkip(log.at(index))) return index;
  return null;
}

/**
 * Finds each value of a list in the log, in order. An entry that may be skipped makes several
 * places possible, so all are followed. A value must also agree with what other servers applied
 * there.
 *
 * @param last the highest index that the list may reach
 * @param mustReach whether the list must have every command up to there
 */
export function matchList(
  log: KnownLog,
  start: Position,
  values: readonly AppliedValue[],
  last: number,
  mustReach: boolean,
): Match | NoMatch {
  // `sequence` has the commands that state machines have applied, and this one has had the first
  // `offset`. If the point is unknown, it is empty, and every command counts as added.
  const { sequence = [], count: offset = 0 } = start.point ?? {};
  const added: AppliedValue[] = [];
  let ends = [start.index];
  let confirmed = 0;
  for (let count = 0; count < values.length; count++) {
    const value = values[count] as AppliedValue;
    const before = ends;
    ends = [];
    for (const end of before) addMatchingIndexes(log, value, end, last, ends);
    if (ends.length === 0) return noMatchAfter(log, before, last, count, value.json);
    // One server may list an empty entry and another may not, so sequences leave those out.
    if (isNoOp(value)) continue;
    const other = sequence[offset + confirmed];
    if (other === undefined) added.push(value);
    else if (other.json === value.json || ends.some((end) => carriesBoth(log.at(end), other)))
      confirmed++;
    else return { count, index: null, expected: other.json, actual: value.json };
  }
  if (!mustReach || ends.some((end) => nextCommand(log, end, last) === null))
    return { start, ends, confirmed, added };
  return noMatchAfter(log, ends, last, values.length, LIST_ENDED);
}

/**
 * Servers may add fields of their own to an applied entry, so the log decides where it is known.
 */
function carriesBoth(entry: LoggedEntry, other: AppliedValue): boolean {
  return !hasNoContent(entry) && carries(entry, other);
}

/**
 * Adds the indexes at which a value may be: the first entry that matches, and the next that cannot
 * be skipped.
 */
function addMatchingIndexes(
  log: KnownLog,
  value: AppliedValue,
  after: number,
  last: number,
  indexes: number[],
) {
  // `indexes` is shared by all starts, and must stay ascending: callers read its last as the
  // highest.
  const add = (index: number) => {
    if (index > (indexes.at(-1) ?? 0)) indexes.push(index);
  };
  for (let index = after + 1; index <= last; index++) {
    const entry = log.at(index);
    const fits = isAt(log, value, index);
    if (fits) add(index);
    // A state machine must get this entry, so the value cannot be at a later index.
    if (!maySkip(entry)) return;
    if (!fits) continue;
    // The value fits an entry that may be skipped, so it may also be the next command. A later
    // skippable entry adds nothing: the next value can pass it from here.
    const next = nextCommand(log, index, Math.min(last, index + LOOKAHEAD));
    if (next !== null && isAt(log, value, next)) add(next);
    return;
  }
}

/**
 * Whether an applied value can be the entry at an index. If it names an index, that must be this
 * one. A field `index` inside the command names none.
 */
function isAt(log: KnownLog, value: AppliedValue, index: number): boolean {
  const entry = log.at(index);
  if (!carries(entry, value)) return false;
  const named = value.entry?.fields?.get("index");
  if (named === undefined || hasNoContent(entry)) return true;
  const { command, fields } = entry;
  // If the entry has an `index` too, `carries` has compared them. If the value is the entry's
  // command or one of its fields, its `index` is the client's data.
  if (fields?.has("index") || [command, ...(fields?.values() ?? [])].includes(value.json))
    return true;
  return Number(named.replaceAll('"', "")) + log.shift === index;
}

/**
 * Names the entry that was expected after the highest of `ends`.
 *
 * @param count how many values of the list have matched
 * @param actual the value in its place; null if the list ended too early
 */
function noMatchAfter(
  log: KnownLog,
  ends: readonly number[],
  last: number,
  count: number,
  actual: string | null,
): NoMatch {
  const end = ends.at(-1) as number;
  const index = nextCommand(log, end, last) ?? end + 1;
  return { count, index, expected: index <= last ? entryJson(log.at(index)) : null, actual };
}

/** Whether a list has matched a known command, and not only unknown entries. */
export function hasEvidence(log: KnownLog, { confirmed, ends }: Match): boolean {
  return confirmed > 0 || ends.some((end) => !hasNoContent(log.at(end)));
}

export function isMatch(result: Match | NoMatch): result is Match {
  return "ends" in result;
}

/** Also true if both points are unknown. */
export function isSamePoint({ point: one }: Position, { point: other }: Position): boolean {
  return one?.sequence === other?.sequence && one?.count === other?.count;
}

export function distinct(positions: readonly Position[]): Position[] {
  const isSame = (one: Position, other: Position) =>
    one.index === other.index && isSamePoint(one, other);
  return positions.filter(
    (one, offset) => positions.findIndex((other) => isSame(one, other)) === offset,
  );
}

/** The last index of the log that a line logs. Infinity if it logs none, so any index fits. */
export function endOfLog({ state }: Call): number {
  const { snapshotIndex = 0 } = state;
  return Math.max(loggedEnd(state) ?? Number.POSITIVE_INFINITY, snapshotIndex);
}

/** Reports a lastApplied that is past the end of the line's log. */
export function beyondLogViolation(call: Call, lastApplied: number): Violation {
  const end = endOfLog(call);
  const facts = `${call.server}'s lastApplied is ${lastApplied}, and its log ends at index ${end}. It cannot have applied entry ${lastApplied}.`;
  return new Violation("AppliedInOrder", call, facts, [end, lastApplied]);
}

/** Reports the command at an index that the line's lastApplied has passed, and that no list has. */
export function skippedViolation(log: KnownLog, call: Call, index: number): Violation {
  const expected = entryJson(log.at(index));
  const facts = `As entry ${index}, ${call.server} had to apply ${valueText(expected)}. Its lastApplied is ${call.state.lastApplied}, and neither this list nor a later one has that command.`;
  return new Violation("AppliedInOrder", call, facts, [expected, null]);
}

/** Reports the attempt that matched the most values. */
export function noMatchViolation(call: Call, results: readonly NoMatch[]): Violation {
  const { index, expected, actual } = results.reduce((best, each) =>
    each.count > best.count ? each : best,
  );
  const where = index === null ? "Like the other servers" : `As entry ${index}`;
  const [right, wrong] = contrastValues(expected, actual);
  const facts = `${where}, ${call.server} had to apply ${right}. It applied ${wrong}.`;
  return new Violation("AppliedInOrder", call, facts, [expected, actual]);
}
