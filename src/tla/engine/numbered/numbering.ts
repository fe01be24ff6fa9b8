/**
 * Gives each value a number. A value is a row: its kind, and then the numbers of its parts. So a
 * state is a vector of numbers, and states share whatever they have in common.
 *
 * Values with one number behave alike in every way. Equal values may have two numbers: `1..2` is
 * not stored as `{1, 2}`, because TLC counts states differently for the two (see ../values.ts).
 */
import { domainOf } from "../domains.ts";
import { EvaluationError, RefusedError } from "../errors.ts";
import { Interval } from "../intervals.ts";
import { ListedSet } from "../listed-set.ts";
import { RuleSet } from "../rule-sets.ts";
import { type Domain, FunctionValue, ModelValue, type Value } from "../values.ts";
import {
  BOOLEAN,
  DOMAIN,
  hasParts,
  INTEGER,
  INTERVAL,
  LAZY_SET,
  MODEL_VALUE,
  OBJECT,
  partsFirst,
  SET,
  STRING,
} from "./kinds.ts";
import { Rows } from "./rows.ts";

/** In place of a number: a variable without a value, or a value that can have no number. */
export const NONE = 0;

export const FALSE = 1;
export const TRUE = 2;

/** The numbers of the integers below this are found without hashing. */
const SMALL = 1 << 12;

/** Among so many keys, a number is found sooner than a value. */
const FEW_KEYS = 64;

/** Which lazy values get a number: none, the sets that can be listed, or all. */
type Takes = "none" | "sets" | "all";

let lastSerial = 0;

export class Numbering {
  rows = new Rows();
  /** What the rows of the kind `OBJECT` stand for. */
  lazyValues: Value[] = [];
  /** Whether any value of the kind `LAZY_SET` has been met. */
  hasLazySets = false;
  /** A value's own field `number` counts only if its field `numbering` is this. */
  #serial = 0;
  /** By number, the values and domains that have been built from their rows. */
  #objects: (Value | Domain | undefined)[] = [];
  readonly #small = new Int32Array(SMALL);
  readonly #strings = new Map<string, number>();
  /** By index. They are compared with `===`, so they are never built again. */
  readonly #modelValues: ModelValue[];
  /** The rows that are being made: each is followed by that of the part which is being numbered. */
  readonly #stack: number[] = [];

  /** @param modelValues needed only to read rows that another thread has made */
  constructor(modelValues: readonly ModelValue[] = []) {
    this.#modelValues = [...modelValues];
    this.restart();
  }

  /** Forgets all numbers. The old `rows` and `lazyValues` stay as they are, for whoever has them. */
  restart(): void {
    this.#serial = ++lastSerial;
    this.rows = new Rows();
    this.lazyValues = [];
    this.#objects = [undefined];
    this.#strings.clear();
    for (const truth of [0, 1]) this.#pair(BOOLEAN, truth, 0);
    this.#small.fill(NONE);
  }

  /** The number of a value. It is `NONE` if a part is lazy, for that may read a state later. */
  numberOf(value: Value): number {
    return this.#number(value, 0, "none");
  }

  /** The number of a variable's value. A lazy set is listed, as it must be for the fingerprint. */
  numberOfAssigned(value: Value): number {
    return this.#number(value, 0, "sets");
  }

  /** The number of a value as a complete state has it: see `stored` in ../rule-sets.ts. */
  numberOfStored(number: number): number {
    const isLazySet = this.rows.words[this.rows.starts[number] as number] === LAZY_SET;
    return isLazySet ? this.numberOfAssigned((this.valueOf(number) as RuleSet).stored()) : number;
  }

  /** The number of a value whose lazy parts read no state that can still change. */
  numberOfSettled(value: Value): number {
    return this.#number(value, 0, "all");
  }

  /** The number of the row that is in `row` up to `length`. */
  numberOfRow(row: readonly number[], length: number): number {
    return this.rows.numberOf(row, 0, length);
  }

  /** The value that has a number. */
  valueOf(number: number): Value {
    const objects = this.#objects;
    const known = number < objects.length ? objects[number] : undefined;
    return (known ?? this.#build(number)) as Value;
  }

  /** The domain that has a number. */
  domainOf(number: number): Domain {
    return this.valueOf(number) as unknown as Domain;
  }

  /** The position of a key in a domain, or -1. Both are given by their numbers. */
  positionOf(domain: number, key: number): number {
    const { words, starts } = this.rows;
    const first = (starts[domain] as number) + 1;
    const end = starts[domain + 1] as number;
    if (end - first <= FEW_KEYS)
      for (let at = first; at < end; at++) if (words[at] === key) return at - first;
    // An equal key may have another number.
    return this.domainOf(domain).position(this.valueOf(key));
  }

  /** @param top where the free part of the stack begins */
  #number(value: Value, top: number, takes: Takes): number {
    if (typeof value === "object") {
      if (value.numbering === this.#serial) return value.number;
      const number = this.#numberOfObject(value, top, takes);
      // A lazy set is rebuilt as a list. Elsewhere than in a state, its own rule must stay in use.
      if (number === NONE || value instanceof RuleSet) return number;
      value.numbering = this.#serial;
      value.number = number;
      return number;
    }
    if (typeof value === "number") {
      if (value < 0 || value >= SMALL) return this.#pair(INTEGER, value, top);
      this.#small[value | 0] ||= this.#pair(INTEGER, value, top);
      return this.#small[value | 0] as number;
    }
    if (typeof value === "boolean") return value ? TRUE : FALSE;
    return this.#strings.get(value) ?? this.#numberOfString(value);
  }

  #numberOfObject(value: Value & object, top: number, takes: Takes): number {
    if (value instanceof FunctionValue) {
      const { domain } = value;
      const kind =
        domain.numbering === this.#serial
          ? domain.number
          : this.#numberOfDomain(domain, top, takes);
      return kind === NONE ? NONE : this.#list(kind, value.values, domain.size, top, takes);
    }
    if (value instanceof ListedSet)
      return this.#list(SET, value.elements, value.elements.length, top, takes);
    if (value instanceof Interval) return this.numberOfRow([INTERVAL, value.low, value.high], 3);
    if (value instanceof ModelValue) {
      this.#modelValues[value.index] = value;
      return this.#pair(MODEL_VALUE, value.index, top);
    }
    if (takes === "none") return NONE;
    const elements = value instanceof RuleSet ? enumeratedOrNull(value) : null;
    if (elements !== null) {
      this.hasLazySets = true;
      return this.#list(LAZY_SET, elements, elements.length, top, takes);
    }
    return takes === "all" ? this.#pair(OBJECT, this.lazyValues.push(value) - 1, top) : NONE;
  }

  #numberOfDomain(domain: Domain, top: number, takes: Takes): number {
    const number = this.#list(DOMAIN, domain.keys(), domain.size, top, takes);
    if (number === NONE) return NONE;
    domain.numbering = this.#serial;
    domain.number = number;
    this.#keep(number, domain);
    return number;
  }

  #numberOfString(text: string): number {
    const row = [STRING];
    for (let i = 0; i < text.length; i++) row.push(text.charCodeAt(i));
    const number = this.numberOfRow(row, row.length);
    this.#strings.set(text, number);
    this.#keep(number, text);
    return number;
  }

  #pair(kind: number, word: number, top: number): number {
    this.#stack[top] = kind;
    this.#stack[top + 1] = word | 0;
    return this.rows.numberOf(this.#stack, top, top + 2);
  }

  #list(kind: number, parts: readonly Value[], size: number, top: number, takes: Takes): number {
    const stack = this.#stack;
    let end = top;
    stack[end++] = kind;
    for (let i = 0; i < size; i++) {
      const part = this.#number(parts[i] as Value, end, takes);
      if (part === NONE) return NONE;
      stack[end++] = part;
    }
    return this.rows.numberOf(stack, top, end);
  }

  #keep(number: number, object: Value | Domain): void {
    const objects = this.#objects;
    // An array with a wide gap would become a hash table.
    while (objects.length < number) objects.push(undefined);
    objects[number] = object;
  }

  #build(number: number): Value | Domain {
    partsFirst(this.rows, number, this.#isBuilt, this.#buildOne);
    return this.#objects[number] as Value | Domain;
  }

  readonly #isBuilt = (number: number): boolean =>
    number < this.#objects.length && this.#objects[number] !== undefined;

  readonly #buildOne = (number: number): void => {
    const object = this.#fromRow(number);
    if (typeof object === "object") {
      object.numbering = this.#serial;
      object.number = number;
    }
    this.#keep(number, object);
  };

  #fromRow(number: number): Value | Domain {
    const { words, starts } = this.rows;
    const start = starts[number] as number;
    const end = starts[number + 1] as number;
    const kind = words[start] as number;
    if (number === NONE) throw new Error("A value was asked for that has no number.");
    if (hasParts(kind)) {
      const parts = new Array<Value>(end - start - 1);
      for (let i = 0; i < parts.length; i++)
        parts[i] = this.valueOf(words[start + 1 + i] as number);
      if (kind === SET) return new ListedSet(parts);
      if (kind === LAZY_SET) return RuleSet.enumerating(parts);
      return kind === DOMAIN ? domainOf(parts) : new FunctionValue(this.domainOf(kind), parts);
    }
    const first = words[start + 1] as number;
    switch (kind) {
      case INTEGER:
        return first;
      case BOOLEAN:
        return first === 1;
      case INTERVAL:
        return new Interval(first, words[start + 2] as number);
      case STRING:
        return Array.from(words.subarray(start + 1, end), (c) => String.fromCharCode(c)).join("");
      case MODEL_VALUE:
        return this.#modelValues[first] as ModelValue;
      default:
        return this.lazyValues[first] as Value;
    }
  }
}

/** An error is left to whatever needs the elements. Under a VIEW, nothing may. */
function enumeratedOrNull(set: RuleSet): readonly Value[] | null {
  if (!set.isFinite) return null;
  try {
    // Only a set whose elements can be sorted can be built again.
    set.list();
    return set.enumerated();
  } catch (error) {
    if (error instanceof EvaluationError || error instanceof RefusedError) return null;
    throw error;
  }
}
