/**
 * The sequences of commands that state machines applied. They compare servers with each other if no
 * log shows the commands, or if it is unknown which entries were empty.
 */
import type { AppliedValue } from "../../read/handlers/call.ts";
import { hasNoContent, isEmptyEntry } from "../../read/handlers/entries.ts";

/** A point in a sequence, after `count` of its commands. */
export interface SequencePoint {
  /** State machines share this array. Sequences are compared by identity, so never copy it. */
  readonly sequence: AppliedValue[];
  readonly count: number;
}

/** Two servers got different commands, or one got a command that the other did not. */
export interface Disagreement {
  /** Null if no further command was expected. */
  readonly expected: string | null;
  /** Null if the list ended too early. */
  readonly actual: string | null;
}

/** Whether a value stands for a leader's empty entry. Some servers may apply it and others not. */
export function isNoOp({ json, entry }: AppliedValue): boolean {
  if (entry === undefined) return json === "null";
  return hasNoContent(entry) || (entry.command === "null" && isEmptyEntry(entry));
}

/** The point after `more` further commands. */
export function pointAfter({ sequence, count }: SequencePoint, more: number): SequencePoint {
  return { sequence, count: count + more };
}

export class Sequences {
  /** By lastApplied, the point that the first state machine had reached there. */
  readonly #points = new Map<number, SequencePoint>([[0, { sequence: [], count: 0 }]]);

  at(index: number): SequencePoint | null {
    return this.#points.get(index) ?? null;
  }

  /**
   * Records the point of a state machine at a lastApplied, and returns the point that all share. A
   * state machine whose point is unknown begins a new sequence.
   */
  reach(index: number, point: SequencePoint | null): SequencePoint {
    const shared = this.#points.get(index) ?? point ?? { sequence: [], count: 0 };
    this.#points.set(index, shared);
    return shared;
  }

  /**
   * At the same lastApplied, all state machines must have applied the same commands. Returns null
   * if the list agrees.
   *
   * @param start where the list began
   * @param isUnknown whether no log shows its commands
   */
  compare(
    index: number,
    start: SequencePoint | null,
    values: readonly AppliedValue[],
    isUnknown: boolean,
  ): Disagreement | null {
    const first = this.#points.get(index);
    if (first === undefined) return null;
    const own = values.filter((value) => !isNoOp(value));
    const { sequence, count } = first;
    // In the same sequence, the commands were compared already. Only their number can differ.
    if (start?.sequence === sequence) {
      const lacking = count - start.count - own.length;
      if (lacking === 0) return null;
      return lacking > 0
        ? { expected: sequence[count - lacking]?.json ?? null, actual: null }
        : { expected: null, actual: (own.at(lacking) ?? own[0])?.json ?? null };
    }
    // Otherwise only the ends of the two lists are known to belong together.
    for (let back = 1; isUnknown && back <= Math.min(own.length, count); back++) {
      const expected = sequence[count - back]?.json ?? null;
      const actual = own.at(-back)?.json ?? null;
      if (expected !== actual) return { expected, actual };
    }
    return null;
  }
}
