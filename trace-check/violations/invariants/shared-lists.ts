/** Compares one server's lists of applied commands with those of the others, and records them. */

import type { AppliedValue, Call } from "../../read/handlers/call.ts";
import { hasNoContent } from "../../read/handlers/entries.ts";
import { KeptValue } from "../../read/handlers/read-entry.ts";
import {
  distinct,
  endOfLog,
  isMatch,
  isSamePoint,
  type KnownLog,
  type Match,
  matchList,
  nextCommand,
  type Position,
} from "./applied-list.ts";
import type { Committed } from "./committed.ts";
import type { MissingLists } from "./missing-lists.ts";
import { isNoOp, pointAfter, type Sequences } from "./sequences.ts";
import type { UndecidedEntries } from "./undecided-entries.ts";

/** What the state machines of an execution share. */
export interface SharedByMachines {
  readonly committed: Committed;
  readonly sequences: Sequences;
  /**
   * Whether a command was listed late: an earlier line's lastApplied had passed it with an empty
   * list.
   */
  listsLate: boolean;
  readonly missingLists: MissingLists;
  readonly gaps: UndecidedEntries;
}

/** If many commands are equal, a list matches at many positions. The lowest ones are kept. */
export const MAX_POSITIONS = 32;

export class SharedLists {
  readonly #log: KnownLog;
  readonly #shared: SharedByMachines;
  /** The last index that `noteLeftOut` has looked at. */
  #notedUpTo = 0;

  constructor(log: KnownLog, shared: SharedByMachines) {
    this.#log = log;
    this.#shared = shared;
  }

  restart(): void {
    this.#notedUpTo = 0;
  }

  /**
   * Compares a list with the log from one start, and with what other servers had applied at
   * `reached`.
   *
   * @param reached the line's lastApplied, if it has grown
   */
  match(start: Position, values: readonly AppliedValue[], reached: number | undefined, call: Call) {
    const log = this.#log;
    const mustReach = reached !== undefined;
    const result = matchList(log, start, values, reached ?? endOfLog(call), mustReach);
    if (reached === undefined || !isMatch(result)) return result;
    const isUnknown = nextCommand(log, start.index, reached) === null;
    const difference = this.#shared.sequences.compare(reached, start.point, values, isUnknown);
    return difference === null ? result : { ...difference, count: values.length, index: null };
  }

  /**
   * Returns the ends of the matches. Only a list whose start is certain adds to the sequence that
   * other servers are compared with.
   */
  advance(fits: readonly Match[], reached: number | undefined): readonly Position[] {
    const first = fits[0] as Match;
    const isCertain = fits.every(({ start }) => isSamePoint(start, first.start));
    if (isCertain)
      for (const value of first.added) first.start.point?.sequence.push(new KeptValue(value));
    // The commands of an uncertain list are in no sequence, so the point after them is unknown.
    const pointOf = ({ start: { point }, confirmed, added }: Match) =>
      point && (isCertain || added.length === 0)
        ? pointAfter(point, confirmed + added.length)
        : null;
    // lastApplied fixes the index, so one position is left.
    if (reached !== undefined) {
      const point = this.#shared.sequences.reach(reached, isCertain ? pointOf(first) : null);
      return [{ index: reached, point }];
    }
    const ends = fits.flatMap((fit) => fit.ends.map((index) => ({ index, point: pointOf(fit) })));
    return distinct(ends.sort((a, b) => a.index - b.index).slice(0, MAX_POSITIONS));
  }

  /**
   * A list with one value for each index shows which command is at which index. Of any other list,
   * only the last value has a known index.
   */
  record(
    call: Call,
    values: readonly AppliedValue[],
    start: number,
    end: number,
    reached: number | undefined,
  ) {
    const shared = this.#shared;
    const isExact = end - start === values.length;
    if (!isExact) this.noteLeftOut(start, end, values);
    for (let offset = isExact ? 0 : values.length - 1; offset < values.length; offset++) {
      const value = values[offset] as AppliedValue;
      // Counted back from the end, because an inexact list may have skipped entries before its last
      // value.
      const index = end - (values.length - 1 - offset);
      if (!hasNoContent(this.#log.at(index))) continue;
      // Other servers are compared with a recorded command, so its index must be certain. Without
      // lastApplied, `end` is only the lowest possible end.
      if (isExact && reached !== undefined && !isNoOp(value))
        shared.committed.recordCommand(index, value, "applied", call);
      else shared.gaps.noteUnlogged(index);
    }
  }

  noteLeftOut(after: number, last: number, values: readonly AppliedValue[]): void {
    this.#shared.gaps.noteLeftOut(this.#log, Math.max(after, this.#notedUpTo), last, values);
    this.#notedUpTo = Math.min(last, this.#log.lastCommand);
  }
}
