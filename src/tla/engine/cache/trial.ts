/**
 * The next state of an ENABLED in cached code. It is local to that expression. So the cache records
 * what the action reads of the current state, and none of its assignments.
 */
import { NONE } from "../numbered/numbering.ts";

/** In place of a number: the variable is unchanged. Its value then counts as read only if it is used. */
export const KEPT = -1;

export class Trial {
  /** The state in which the action is tried. */
  now: Int32Array;
  readonly after: Int32Array;
  readonly assigned: number[] = [];
  /** For an ENABLED inside this one. It is kept, because a typed array is slow to allocate. */
  inner: Trial | null = null;

  constructor(now: Int32Array) {
    this.now = now;
    this.after = new Int32Array(now.length);
  }

  set(variable: number, number: number): true {
    this.after[variable] = number;
    this.assigned.push(variable);
    return true;
  }

  undo(mark: number): void {
    while (this.assigned.length > mark) this.after[this.assigned.pop() as number] = NONE;
  }
}
