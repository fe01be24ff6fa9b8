/**
 * Gives each call of a site its query. An operand becomes a word: the number of a value, or one of
 * those below. A function, or a lazy set, may read the state when it is used, and so has no word.
 * Only `emit` and a continuation are known by what they do.
 */
import { NONE, type Numbering } from "../numbered/numbering.ts";
import type { Step } from "../numbered/step.ts";
import type { Value } from "../values.ts";
import { type Queries, READS_AFTER, READS_NOTHING, READS_NOW } from "./queries.ts";
import type { Site } from "./site.ts";

const NOW = -READS_NOW;
const AFTER = -READS_AFTER;
const THEN = -3;
/** A definition of a LET that is not evaluated yet. */
const NOTHING = -4;
// A smaller word is minus the query of a continuation.

/** The rest of an action. Two with one word do the same. */
export type Continuation = (() => void) & { word?: number };

export class Calls {
  readonly #step: Step;
  readonly #numbering: Numbering;
  readonly #queries: Queries;
  readonly #emit: Continuation;
  readonly #row: number[] = [];
  /** By their words. */
  readonly #continuations = new Map<number, Continuation>();

  constructor(step: Step, numbering: Numbering, queries: Queries, emit: Continuation) {
    this.#step = step;
    this.#numbering = numbering;
    this.#queries = queries;
    this.#emit = emit;
    emit.word = THEN;
  }

  /** Call it when the queries have restarted. */
  restart(): void {
    this.#continuations.clear();
  }

  /**
   * The query for a call of a site, or `NONE` if an operand has no word.
   *
   * @param tried the next state of a running ENABLED, which has none
   */
  queryOf(site: Site, operands: readonly unknown[], tried: Int32Array | null): number {
    const row = this.#row;
    let reads = READS_NOTHING;
    row[0] = site.number;
    for (let i = 0; i < operands.length; i++) {
      const word = operands[i] === tried ? NONE : this.#wordOf(operands[i]);
      if (word === NONE) return NONE;
      if (word === NOW || word === AFTER) reads = Math.max(reads, -word);
      row[i + 1] = word;
    }
    return this.#queries.ofSite(row, operands.length + 1, reads);
  }

  #wordOf(operand: unknown): number {
    if (operand === this.#step.now) return NOW;
    if (operand === this.#step.after) return AFTER;
    if (typeof operand === "function") return (operand as Continuation).word ?? NONE;
    return operand === undefined ? NOTHING : this.#numbering.numberOf(operand as Value);
  }

  /** The operand that a word stands for. */
  operandOf(word: number): unknown {
    if (word > 0) return this.#numbering.valueOf(word);
    if (word === NOW) return this.#step.now;
    if (word === AFTER) return this.#step.after;
    return word === THEN ? this.#emit : this.#continuations.get(word);
  }

  /** A function that runs a site's code with these operands, whose query is given. */
  continuation(site: Site, operands: never[], query: number): Continuation {
    const known = query === NONE ? undefined : this.#continuations.get(-query);
    if (known !== undefined) return known;
    const made: Continuation = () => void site.code(...operands);
    if (query === NONE) return made;
    made.word = -query;
    this.#continuations.set(-query, made);
    return made;
  }
}
