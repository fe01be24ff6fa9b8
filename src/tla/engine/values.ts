/**
 * TLA+ values in one normal form, so that equal values have the same shape. Booleans, numbers and
 * strings are JavaScript's. Every function is a `FunctionValue`, and its domain says whether it is
 * a sequence (1..n) or a record (strings). An enumerated set is a sorted list without repeats.
 *
 * - A value never changes its meaning, so states share values, and values cache their hashes.
 *   Constructors keep the array that they get. Only sequences.ts may append to one afterwards.
 * - Equal domains of sequences and records are the same object (domains.ts). Other equal values may
 *   be different objects: use `equal` and `isSameDomain` from compare.ts.
 * - "In order" means the order of `compare`. It follows TLC's, but TLC may order strings and model
 *   values differently. choice-order.ts says when the two certainly agree.
 *
 * The class of a set decides when it throws, and how many states it generates:
 *
 * - `ListedSet`, `Interval` and `UnorderedSet` stand for sets that TLC has normalised: sorted, and
 *   without repeats.
 * - A `RuleSet` with `isLazy`, such as `SUBSET {1, 2}`, can be listed, but TLC keeps it symbolic.
 *   TLC may then meet an element twice, and `enumerated` repeats it too, so that the counts agree.
 * - A `RuleSet` without `isFinite`, such as `Nat`, can only test membership.
 */

/** What remembers the number that a search gave it: see numbered/numbering.ts. */
export interface Numbered {
  /** The serial number of the numbering in which `number` holds, or 0. */
  numbering: number;
  number: number;
}

/** A model value: equal to itself alone. */
export class ModelValue implements Numbered {
  numbering = 0;
  number = 0;
  readonly name: string;
  /** Its position among the model values of a model, in the order of their creation. */
  readonly index: number;
  /** Its type: the first letter of a name such as `s_1`. Null for any other name. */
  readonly type: string | null;

  constructor(name: string, index: number) {
    this.name = name;
    this.index = index;
    this.type = /^._./.test(name) ? name.charAt(0) : null;
  }
}

/**
 * A cached hash: two lanes of 32 bits. Constructors set these
 * fields themselves, because a base class or field initialisers would cost a call for each value.
 * That is also why the fields of values are written with `declare`.
 */
interface Hashed extends Numbered {
  lane1: number;
  lane2: number;
  /** Whether the two lanes are computed. A lane of 0 may be a real hash. */
  hashed: boolean;
}

/** A finite domain: its keys in order, and the position of each. Get one only from domains.ts. */
export abstract class Domain implements Numbered {
  numbering = 0;
  number = 0;
  /** "tuple" for 1..n, also if it is empty. "record" for strings. "function" for any other keys. */
  abstract readonly kind: "tuple" | "record" | "function";
  abstract readonly size: number;
  /** The position of a key, from 0; -1 where it is not in the domain. */
  abstract position(key: Value): number;
  abstract key(position: number): Value;
  /** Two domains of one era are equal only if they are one object: see domains.ts. */
  era = 0;
  /** Its keys as a set, cached by `domain` in functions.ts. */
  set: SetValue | null = null;
  /**
   * For a record: the position of each field, by the field's number (see `fieldName`). Both -1 and
   * a missing entry mean that the position is not cached yet.
   */
  readonly fieldPositions: number[] = [];

  keys(): readonly Value[] {
    return Array.from({ length: this.size }, (_, position) => this.key(position));
  }
}

/**
 * A function with a finite domain: values[i] belongs to the i-th key. The array may be longer than
 * the domain, because sequences with a common prefix share it (see sequences.ts). Use `list` where
 * its length matters.
 */
export class FunctionValue implements Hashed {
  declare lane1: number;
  declare lane2: number;
  declare hashed: boolean;
  declare numbering: number;
  declare number: number;
  declare readonly domain: Domain;
  declare readonly values: readonly Value[];
  /** Whether the array is one that sequences share, and to which the longest may append. */
  declare readonly isShared: boolean;

  constructor(domain: Domain, values: readonly Value[], isShared = false) {
    this.domain = domain;
    this.values = values;
    this.isShared = isShared;
    this.lane1 = 0;
    this.lane2 = 0;
    this.hashed = false;
    this.numbering = 0;
    this.number = 0;
  }

  /**
   * One value for each key. It may be the shared array, which a later `Append` makes longer. So a
   * loop that evaluates a part of the spec must count up to `domain.size` instead.
   */
  list(): readonly Value[] {
    const { values } = this;
    const { size } = this.domain;
    return values.length === size ? values : values.slice(0, size);
  }
}

/** A function that is evaluated when it is applied: a recursive one, or one on `Nat`. */
export class LazyFunction implements Numbered {
  numbering = 0;
  number = 0;
  readonly domain: Value;
  readonly rule: (argument: Value) => Value;
  readonly #list: (() => FunctionValue) | null;
  #forced: FunctionValue | null = null;

  /** `list` evaluates all of it; null where the domain cannot be listed. */
  constructor(
    domain: Value,
    rule: (argument: Value) => Value,
    list: (() => FunctionValue) | null = null,
  ) {
    this.domain = domain;
    this.rule = rule;
    this.#list = list;
  }

  /** The fully evaluated function, cached. Null if the domain cannot be enumerated. */
  get forced(): FunctionValue | null {
    this.#forced ??= this.#list?.() ?? null;
    return this.#forced;
  }
}

/** Evaluates a lazy function fully, if that is possible. Returns any other value as it is. */
export function forced(value: Value): Value {
  return value instanceof LazyFunction ? (value.forced ?? value) : value;
}

/** A set, in any representation. */
export abstract class SetValue implements Hashed {
  declare lane1: number;
  declare lane2: number;
  declare hashed: boolean;
  declare numbering: number;
  declare number: number;

  constructor() {
    this.lane1 = 0;
    this.lane2 = 0;
    this.hashed = false;
    this.numbering = 0;
    this.number = 0;
  }

  /** Whether x is in it; throws an EvaluationError where TLC cannot say. */
  abstract has(x: Value): boolean;
  /** Its elements in order, without repeats; throws where they are not finite. */
  abstract list(): readonly Value[];

  /** Whether `list` gives an answer. It is false for some finite sets: `{n \in Nat : n < 2}`. */
  get isFinite(): boolean {
    return true;
  }

  get size(): number {
    return this.list().length;
  }

  /** Its elements in whatever order costs least. */
  inAnyOrder(): readonly Value[] {
    return this.list();
  }

  /** Its elements as TLC enumerates them to generate states. Some sets have repeats. */
  enumerated(): readonly Value[] {
    return this.list();
  }

  /** Whether it can be listed, but TLC stores it symbolically: SUBSET S, [S -> T]. */
  get isLazy(): boolean {
    return false;
  }

  /** `with` and `without` are fast paths for union and difference. Null if it has no such path. */
  with(_others: readonly Value[]): SetValue | null {
    return null;
  }

  without(_others: readonly Value[]): SetValue | null {
    return null;
  }

  /** How TLC prints it, such as `1..3`. Null if it is printed by its elements. */
  get symbol(): string | null {
    return null;
  }
}

export type Value =
  boolean | number | string | ModelValue | FunctionValue | LazyFunction | SetValue;

/**
 * The value of a variable that is not assigned yet. It is typed as a value, so that all states have
 * one type. `primed` and `agree` recognise it.
 */
export const UNASSIGNED = undefined as unknown as Value;
