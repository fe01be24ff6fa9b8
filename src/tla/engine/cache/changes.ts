/**
 * How an action changes a variable, apart from the variable's value. `[x EXCEPT ![s] = e]` reads all
 * of x, and x may have a new value in almost each state. The change reads only s and e, so it can be
 * cached.
 *
 * A change is a tuple of *edits*, which are made in their order. An edit is a tuple of its kind and its
 * operand. For `EXCEPT` the operands are the keys and the new element.
 */
import { bagDifference, bagSum } from "../bags.ts";
import { compare } from "../compare.ts";
import { apply, combine, domain, makeFunction, replaced } from "../functions.ts";
import { setOf } from "../listed-set.ts";
import type { Keys } from "../numbered/keys.ts";
import { DOMAIN, SET } from "../numbered/kinds.ts";
import { NONE, type Numbering } from "../numbered/numbering.ts";
import { difference, union } from "../set-operators.ts";
import { FunctionValue, type Value } from "../values.ts";
import { NotCached } from "./not-cached.ts";

export const EXCEPT = 0;
export const UNION = 1;
export const DIFFERENCE = 2;
/** `x @@ operand`. */
export const COMBINE = 3;
/** `[k \in DOMAIN x \ {operand} |-> x[k]]`. */
export const REMOVE = 4;
export const BAG_SUM = 5;
export const BAG_DIFFERENCE = 6;

const OPERATIONS: Readonly<Record<number, (value: Value, operand: Value) => Value>> = {
  [UNION]: union,
  [DIFFERENCE]: difference,
  [COMBINE]: combine,
  [REMOVE]: (f, key) => makeFunction(difference(domain(f), setOf([key])), (k) => apply(f, k)),
  [BAG_SUM]: bagSum,
  [BAG_DIFFERENCE]: bagDifference,
};

function partsOf(tuple: Value): readonly Value[] {
  return (tuple as FunctionValue).list();
}

/** Whether a change may affect the element at these keys, a part of it, or something that has it. */
export function touches(change: Value, keys: readonly Value[]): boolean {
  const isSame = (key: Value, i: number) =>
    i >= keys.length || compare(key, keys[i] as Value) === 0;
  return partsOf(change).some((edit) => {
    const [kind, ...operands] = partsOf(edit);
    const operand = operands[0] as Value;
    if (kind === EXCEPT) return operands.slice(0, -1).every(isSame);
    if (kind === REMOVE) return isSame(operand, 0);
    if (kind !== COMBINE || !(operand instanceof FunctionValue)) return true;
    return operand.domain.keys().some((key) => isSame(key, 0));
  });
}

/** A value after a change. A key of an EXCEPT outside its domain is left to the plain code. */
export function changed(value: Value, change: Value): Value {
  return partsOf(change).reduce((before, edit) => {
    const [kind, ...operands] = partsOf(edit);
    const operation = OPERATIONS[kind as number];
    return operation ? operation(before, operands[0] as Value) : withClause(before, operands);
  }, value);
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

/** The most keys that a `@@` adds one by one. */
const MAX_INSERTED = 6;

/** Applies changes to numbered values. */
export class Changes {
  readonly #numbering: Numbering;
  readonly #keys: Keys;
  /** Triples of a value, a change and the result. A new one replaces that in its slot. */
  readonly #results = new Int32Array(3 * REMEMBERED);
  readonly #row: number[] = [];

  constructor(numbering: Numbering, keys: Keys) {
    this.#numbering = numbering;
    this.#keys = keys;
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
    // The row of a tuple has its domain, and then its elements.
    const { words, starts } = numbering.rows;
    let result = value;
    const end = starts[change + 1] as number;
    for (let at = (starts[change] as number) + 1; at < end && result !== NONE; at++)
      result = this.#withEdit(result, words[at] as number);
    if (result !== NONE) return result;
    return numbering.numberOfAssigned(changed(numbering.valueOf(value), numbering.valueOf(change)));
  }

  /** Makes an edit on rows, and builds no function. `NONE` if only `changed` can make it. */
  #withEdit(target: number, edit: number): number {
    const { words, starts } = this.#numbering.rows;
    const start = starts[edit] as number;
    const kind = this.#numbering.valueOf(words[start + 1] as number);
    if (kind === EXCEPT)
      return this.#withClause(target, start + 2, (starts[edit + 1] as number) - 1);
    const operand = words[start + 2] as number;
    if (kind === UNION || kind === DIFFERENCE) return this.#withMember(target, operand, kind);
    if (this.#domainOf(target) < 0) return NONE;
    if (kind === COMBINE) return this.#combined(target, operand);
    return kind === REMOVE ? this.#without(target, operand) : NONE;
  }

  /** The number of a function's domain. It is negative for any other value. */
  #domainOf(value: number): number {
    const { words, starts } = this.#numbering.rows;
    return words[starts[value] as number] as number;
  }

  /**
   * `withClause` on rows.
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
    return part === old ? target : this.#spliced(target, domain, index, 1, part);
  }

  /** Adds or removes the only element of a set. */
  #withMember(target: number, other: number, kind: typeof UNION | typeof DIFFERENCE): number {
    const { words, starts } = this.#numbering.rows;
    const start = starts[other] as number;
    const member = words[start + 1] as number;
    const isSingle = words[start] === SET && starts[other + 1] === start + 2;
    if (!isSingle || words[starts[target] as number] !== SET) return NONE;
    if (!this.#keys.canSearch(target, member)) return NONE;
    const index = this.#keys.find(target, member);
    if (kind === UNION)
      return index < 0 ? this.#spliced(target, SET, -1 - index, 0, member) : target;
    return index < 0 ? target : this.#spliced(target, SET, index, 1, NONE);
  }

  #combined(target: number, other: number): number {
    const added = this.#domainOf(other);
    if (added < 0) return NONE;
    const { words, starts } = this.#numbering.rows;
    const size = (starts[other + 1] as number) - (starts[other] as number) - 1;
    let result = target;
    for (let i = 1; i <= size; i++) {
      const key = words[(starts[added] as number) + i] as number;
      const domain = this.#domainOf(result);
      // Each new key makes two rows, so a long function is merged as a value.
      if (size > MAX_INSERTED || !this.#keys.canSearch(domain, key)) return NONE;
      const index = -1 - this.#keys.find(domain, key);
      if (index < 0) continue;
      const element = words[(starts[other] as number) + i] as number;
      const larger = this.#spliced(domain, DOMAIN, index, 0, key);
      result = this.#spliced(result, larger, index, 0, element);
    }
    return result;
  }

  #without(target: number, key: number): number {
    const domain = this.#domainOf(target);
    if (!this.#keys.canSearch(domain, key)) return NONE;
    const index = this.#keys.find(domain, key);
    if (index < 0) return target;
    return this.#spliced(target, this.#spliced(domain, DOMAIN, index, 1, NONE), index, 1, NONE);
  }

  /** The number of a row with another first word, in which `part` replaces 0 or 1 parts at an index. */
  #spliced(number: number, kind: number, index: number, removed: 0 | 1, part: number): number {
    const { words, starts } = this.#numbering.rows;
    const start = (starts[number] as number) + 1;
    const end = starts[number + 1] as number;
    const row = this.#row;
    let length = 0;
    row[length++] = kind;
    for (let at = start; at < start + index; at++) row[length++] = words[at] as number;
    if (part !== NONE) row[length++] = part;
    for (let at = start + index + removed; at < end; at++) row[length++] = words[at] as number;
    return this.#numbering.numberOfRow(row, length);
  }
}
