/**
 * How an action changes a variable, apart from the variable's value. `[x EXCEPT ![s] = e]` reads all
 * of x, and x may have a new value in almost each state. The change reads only s and e, so it can be
 * cached.
 *
 * A change is a tuple. Its first element is its kind. For `EXCEPT` the others are its clauses, each a
 * tuple of the keys and the new element. For the other kinds the second element is the operand.
 */
import { equal } from "../compare.ts";
import { replaced } from "../functions.ts";
import { NONE, type Numbering } from "../numbered/numbering.ts";
import { difference, union } from "../set-operators.ts";
import { FunctionValue, type Value } from "../values.ts";
import { NotCached } from "./not-cached.ts";

export const EXCEPT = 0;
export const UNION = 1;
export const DIFFERENCE = 2;

/** Whether a clause changes the element at these keys, a part of it, or something that has it. */
export function overlaps(clause: Value, keys: readonly Value[]): boolean {
  const own = (clause as FunctionValue).list().slice(0, -1);
  return own.every((key, i) => i >= keys.length || equal(key, keys[i] as Value));
}

/** A value after a change. A key outside its domain is left to the plain code. */
export function changed(value: Value, change: Value): Value {
  const [kind, ...operands] = (change as FunctionValue).list();
  if (kind === UNION) return union(value, operands[0] as Value);
  if (kind === DIFFERENCE) return difference(value, operands[0] as Value);
  return operands.reduce((all, clause) => withClause(all, (clause as FunctionValue).list()), value);
}

function withClause(target: Value, [key, ...rest]: readonly Value[]): Value {
  if (rest.length === 0) return key as Value;
  const index = target instanceof FunctionValue ? target.domain.position(key as Value) : -1;
  if (index < 0) throw new NotCached();
  const whole = target as FunctionValue;
  return replaced(whole, index, withClause(whole.values[index] as Value, rest));
}

/** How many results are remembered. They should fit in the processor's cache. */
const REMEMBERED = 1 << 16;

/** Applies changes to numbered values. */
export class Changes {
  readonly #numbering: Numbering;
  /** Triples of a value, a change and the result. A new one replaces that in its slot. */
  readonly #results = new Int32Array(3 * REMEMBERED);
  readonly #row: number[] = [];

  constructor(numbering: Numbering) {
    this.#numbering = numbering;
  }

  /** Call it when the numbering has restarted. */
  restart(): void {
    this.#results.fill(NONE);
  }

  /** The number of a value after a change. */
  applied(value: number, change: number): number {
    const results = this.#results;
    const hash = Math.imul(Math.imul(change, 0x2c1b3c6d) + value, 0x297a2d39);
    const slot = 3 * ((hash >>> 16) & (REMEMBERED - 1));
    if (results[slot] === value && results[slot + 1] === change) return results[slot + 2] as number;
    const result = change === NONE ? NONE : this.#compute(value, change);
    if (result === NONE) throw new NotCached();
    results[slot] = value;
    results[slot + 1] = change;
    results[slot + 2] = result;
    return result;
  }

  #compute(value: number, change: number): number {
    const numbering = this.#numbering;
    const parts = numbering.valueOf(change) as FunctionValue;
    if (parts.values[0] !== EXCEPT)
      return numbering.numberOfAssigned(changed(numbering.valueOf(value), parts));
    // The row of a tuple has its domain, and then its elements.
    const { words, starts } = numbering.rows;
    let result = value;
    for (let at = (starts[change] as number) + 2; at < (starts[change + 1] as number); at++) {
      const clause = words[at] as number;
      const last = (starts[clause + 1] as number) - 1;
      result = this.#withClause(result, (starts[clause] as number) + 1, last);
    }
    return result;
  }

  /**
   * `withClause` on rows. It builds no function.
   *
   * @param at where the number of the next key is, among the words of the rows
   * @param last where that of the new element is
   */
  #withClause(target: number, at: number, last: number): number {
    const numbering = this.#numbering;
    const { words, starts } = numbering.rows;
    if (at === last) return words[at] as number;
    const start = starts[target] as number;
    const domain = words[start] as number;
    const index = domain > 0 ? numbering.positionOf(domain, words[at] as number) : -1;
    if (index < 0) throw new NotCached();
    const old = words[start + 1 + index] as number;
    const part = this.#withClause(old, at + 1, last);
    if (part === old) return target;
    const row = this.#row;
    const length = (starts[target + 1] as number) - start;
    for (let i = 0; i < length; i++) row[i] = words[start + i] as number;
    row[1 + index] = part;
    return numbering.numberOfRow(row, length);
  }
}
