import type { Index } from "../../../../core/index.ts";
import type { StoreAnswer } from "../../../../store/index.ts";
import type { Violation } from "../../../moves/violation.ts";

/**
 * Checks that the state machines are equal. All must give the same answer for an index, also after
 * a restart.
 */
export class Replicas {
  /** The first answer by index. Null for an entry without one; undefined until one is applied. */
  readonly #answers: (StoreAnswer | null)[] = [];
  /** By index: the state that a snapshot was taken of, or that was restored from one. */
  readonly #states = new Map<Index, string>();

  /**
   * Compares the state after `index`. Call it when a server takes a snapshot, or is restored from
   * one.
   */
  checkState(server: string, index: Index, state: string): Violation | null {
    const first = this.#states.get(index);
    if (first === undefined) this.#states.set(index, state);
    if (first === undefined || first === state) return null;
    return {
      property: "StateMachinesEqual",
      explanation: `the state of ${server} after index ${index} is ${state}, another's was ${first}`,
    };
  }

  /** Compares an answer with the first one for its index. */
  check(server: string, index: Index, answer: StoreAnswer | null): Violation | null {
    const first = this.#answers[index];
    if (first === undefined) {
      this.#answers[index] = answer;
      return null;
    }
    if (first === answer || isSameAnswer(first, answer)) return null;
    return {
      property: "StateMachinesEqual",
      explanation:
        `the state machine of ${server} answers index ${index} by ${JSON.stringify(answer)}, ` +
        `another answered ${JSON.stringify(first)}`,
    };
  }
}

/** False if either is null, even if both are. The caller tests for that case first. */
function isSameAnswer(a: StoreAnswer | null, b: StoreAnswer | null): boolean {
  if (a === null || b === null || a.status !== b.status) return false;
  // The statuses are equal, so each `in` is true. It only narrows the type of `b`.
  switch (a.status) {
    case "done":
    case "different":
      return "value" in b && a.value === b.value;
    case "registered":
      return "session" in b && a.session === b.session;
    case "malformed":
      return "reason" in b && a.reason === b.reason;
    case "noSession":
    case "superseded":
    case "answerForgotten":
    case "tooManyUnderWay":
      return true;
  }
}
