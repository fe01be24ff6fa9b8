import { conjunctsOf, not } from "./logic.ts";
import { end, run } from "./machine.ts";

/**
 * Which calls and loops one execution of a step function gets to. It follows `prefix` first. After
 * that it always gets there, and adds the other choice to `others`.
 */
export class Decisions {
  /** Whether it gets to each of the first calls and loops that it may get to. */
  readonly #prefix: readonly boolean[];
  readonly #others: boolean[][];
  readonly #decisions: boolean[] = [];
  /** The conditions that the decisions have assumed. */
  readonly #sure = new Set<string>();

  constructor(prefix: readonly boolean[], others: boolean[][]) {
    this.#prefix = prefix;
    this.#others = others;
  }

  /** Whether this execution is one that gets here. From now on that is assumed, or its opposite. */
  isReached(): boolean {
    const conditions = conjunctsOf(run.paths);
    // The earlier decisions imply that it gets here, so there is no other choice.
    if (conditions.every(({ text }) => this.#sure.has(text))) return true;
    const decided = this.#decisions.length;
    if (decided >= this.#prefix.length) this.#others.push([...this.#decisions, false]);
    const isTaken = this.#prefix[decided] ?? true;
    this.#decisions.push(isTaken);
    // The execution from which this one parts has the same obligations up to here.
    if (decided < this.#prefix.length) run.obligations = [];
    // `assume` would add this only for the present paths, where it says nothing.
    run.given = [...run.given, isTaken ? run.paths : not(run.paths)];
    if (isTaken) for (const { text } of conditions) this.#sure.add(text);
    else end();
    return isTaken;
  }
}
