/** Functions, records and sequences: making, applying and changing them. */
import { find, kindOf } from "./compare.ts";
import { domainOf, recordDomain, tupleDomain } from "./domains.ts";
import { EvaluationError, rethrowAsUncertain, uncertain } from "./errors.ts";
import { interval } from "./intervals.ts";
import { ListedSet, setOf } from "./listed-set.ts";
import { domainOfSet, isIn } from "./sets.ts";
import { show } from "./show.ts";
import {
  type Domain,
  FunctionValue,
  forced,
  LazyFunction,
  ModelValue,
  SetValue,
  type Value,
} from "./values.ts";

/** <<a, b, ...>>. */
export function tuple(values: readonly Value[]): FunctionValue {
  return new FunctionValue(tupleDomain(values.length), values);
}

export const EMPTY_TUPLE = tuple([]);

/** The shape of records that are written with these names, in this order. */
export interface RecordShape {
  readonly domain: Domain;
  /** For each position of the domain, the index of its value in the written order. */
  readonly order: readonly number[];
  /** Whether values are written in the domain's order already. */
  readonly inOrder: boolean;
}

export function recordShape(names: readonly string[]): RecordShape {
  const domain = recordDomain(names);
  const order = domain.keys().map((name) => names.indexOf(String(name)));
  return { domain, order, inOrder: order.every((from, to) => from === to) };
}

/** [name |-> value, ...], the values in the order of the shape's names. */
export function record(shape: RecordShape, values: readonly Value[]): FunctionValue {
  if (shape.inOrder) return new FunctionValue(shape.domain, values);
  return new FunctionValue(
    shape.domain,
    shape.order.map((from) => values[from] as Value),
  );
}

/** [x \in set |-> rule(x)]. It is evaluated at once, unless the set cannot be listed. */
export function makeFunction(set: Value, rule: (x: Value) => Value): Value {
  if (set instanceof SetValue && !set.isFinite) return new LazyFunction(set, rule);
  return listedFunction(set, rule);
}

function listedFunction(set: Value, rule: (key: Value) => Value): FunctionValue {
  const domain = domainOfSet(set);
  const values: Value[] = [];
  try {
    for (let i = 0; i < domain.size; i++) values.push(rule(domain.key(i)));
  } catch (error) {
    // TLC may only apply this function, and never at this argument.
    rethrowAsUncertain(error);
  }
  return new FunctionValue(domain, values);
}

/**
 * f[x \in set] == rule(f, x). It is evaluated on demand. Results are cached by `===`, so an equal
 * tuple or set may be evaluated again.
 */
export function lazyFunction(set: Value, rule: (self: Value, x: Value) => Value): LazyFunction {
  // TLC fails only if it uses the function, but the engine skips some uses, such as `f = f` in a tuple.
  if (!(set instanceof SetValue))
    throw uncertain(`The domain of a function is ${show(set)}, which is not a set.`);
  const known = new Map<Value, Value>();
  const once = (x: Value): Value => {
    const before = known.get(x);
    if (before !== undefined) return before;
    const value = rule(self, x);
    known.set(x, value);
    return value;
  };
  const self = new LazyFunction(set, once, set.isFinite ? () => listedFunction(set, once) : null);
  return self;
}

/** f[x]. */
export function apply(f: Value, x: Value): Value {
  if (f instanceof FunctionValue) {
    const at = f.domain.position(x);
    if (at >= 0) return f.values[at] as Value;
    throw outOfDomain(f, x);
  }
  if (f instanceof LazyFunction) {
    if (isIn(x, f.domain)) return f.rule(x);
    throw new EvaluationError(
      `Attempted to apply a function on ${show(f.domain)} to argument ${show(x)}, which is not in the domain of the function.`,
      { reason: { code: "outOfDomain", isPair: isPair(x) } },
    );
  }
  throw new EvaluationError(
    `Attempted to apply ${show(f)}, a ${kindOf(f)} and not a function, to ${show(x)}.`,
  );
}

/** s[index], if s is known to be a sequence and the index an integer. */
export function item(s: FunctionValue, index: number): Value {
  if (index >= 1 && index <= s.domain.size) return s.values[index - 1] as Value;
  throw outOfDomain(s, index);
}

/** The position of a key that must be in the domain. */
export function positionIn(domain: Domain, key: Value): number {
  const position = domain.position(key);
  if (position >= 0) return position;
  throw new EvaluationError(`${show(key)} is not one of ${show(setOf(domain.keys()))}.`);
}

/** A record that must have exactly the fields of a shape. */
export function shaped({ domain }: RecordShape, value: Value): Value {
  if (value instanceof FunctionValue && value.domain === domain) return value;
  throw new TypeError(`${show(value)} does not have the fields of its shape: ${domain.keys()}`);
}

/** One element, from 0, of a tuple that a pattern such as <<a, b>> of this size is bound to. */
export function part(value: Value, index: number, size: number): Value {
  if (value instanceof FunctionValue && value.domain === tupleDomain(size))
    return value.values[index] as Value;
  throw new EvaluationError(`A tuple of ${size} was expected, but found ${show(value)}.`);
}

/** The name of a field, and its number among all field names of the specs. */
export interface FieldName {
  readonly name: string;
  readonly number: number;
}

const fieldNames = new Map<string, FieldName>();

export function fieldName(name: string): FieldName {
  let known = fieldNames.get(name);
  if (known === undefined) {
    known = { name, number: fieldNames.size };
    fieldNames.set(name, known);
  }
  return known;
}

/** r.name. Like `apply`, but the position of the name is cached. */
export function field(r: Value, name: FieldName): Value {
  if (r instanceof FunctionValue) {
    const at = r.domain.fieldPositions[name.number];
    if (at !== undefined && at >= 0) return r.values[at] as Value;
  }
  return fieldFirstTime(r, name);
}

/**
 * Reads a field whose position this domain does not know yet, and notes the position for later
 * reads.
 */
function fieldFirstTime(record: Value, { name, number }: FieldName): Value {
  const value = apply(record, name);
  if (record instanceof FunctionValue && record.domain.kind === "record") {
    const { fieldPositions } = record.domain;
    // Fill the gap, so that the array has no holes.
    for (let next = fieldPositions.length; next <= number; next++) fieldPositions.push(-1);
    fieldPositions[number] = record.domain.position(name);
  }
  return value;
}

function isPair(key: Value): boolean {
  if (!(key instanceof FunctionValue) || key.domain.kind !== "tuple") return false;
  return key.domain.size > 1 && key.list()[0] instanceof ModelValue;
}

function outOfDomain(target: Value, key: Value): EvaluationError {
  if (target instanceof FunctionValue && target.domain.kind === "tuple") {
    return new EvaluationError(
      `Attempted to access index ${show(key)} of tuple\n${show(target)}\nwhich is out of bounds.`,
      { reason: { code: "outOfBounds", isZero: key === 0 } },
    );
  }
  if (target instanceof FunctionValue && target.domain.kind === "record") {
    return new EvaluationError(
      `Attempted to access nonexistent field ${show(key)} of record\n${show(target)}`,
    );
  }
  const hasKeys = target instanceof FunctionValue && target.domain.size > 0;
  return new EvaluationError(
    `Attempted to apply function:\n${show(target)}\nto argument ${show(key)}, which is not in the domain of the function.`,
    {
      reason: {
        code: "outOfDomain",
        ...(hasKeys && { firstKey: show(target.domain.key(0)) }),
        isPair: isPair(key),
      },
    },
  );
}

/** DOMAIN f. */
export function domain(f: Value): Value {
  if (f instanceof LazyFunction) return f.domain;
  if (!(f instanceof FunctionValue)) {
    throw new EvaluationError(`Attempted to apply DOMAIN to ${show(f)}, a ${kindOf(f)}.`);
  }
  f.domain.set ??=
    f.domain.kind === "tuple" ? interval(1, f.domain.size) : new ListedSet(f.domain.keys());
  return f.domain.set;
}

/** The f of [f EXCEPT ![key] = value]. Compiled code calls this, then `indexOf`, then `replaced`. */
export function changeable(target: Value): FunctionValue {
  const base = target instanceof FunctionValue ? target : forced(target);
  if (base instanceof FunctionValue) return base;
  throw uncertain(`Attempted to apply EXCEPT to ${show(target)}, which is not a function.`);
}

/**
 * The index of an EXCEPT's key in the domain of a function, or -1 if it is not there. A key of the
 * wrong type is an `uncertain` error, because TLC may evaluate the EXCEPT later or never.
 */
export function indexOf(target: FunctionValue, key: Value): number {
  const { domain } = target;
  const index = domain.position(key);
  if (index >= 0) return index;
  // `has` is called only to throw for a key that cannot be compared.
  if (domain.kind === "function") new ListedSet(domain.keys()).has(key);
  else if (typeof key !== (domain.kind === "tuple" ? "number" : "string"))
    throw uncertain(
      `Attempted to apply EXCEPT to the ${domain.kind} ${show(target)} at ${show(key)}.`,
    );
  return -1;
}

/**
 * [f EXCEPT ![key] = value], given the key's index. If nothing changes it returns f itself, so that
 * comparing the two is cheap.
 */
export function replaced(f: FunctionValue, index: number, value: Value): FunctionValue {
  if (isShallowEqual(f.values[index] as Value, value)) return f;
  const values = f.values.slice(0, f.domain.size);
  values[index] = value;
  return new FunctionValue(f.domain, values);
}

/** A cheap test that two values are certainly equal. It never throws, and may miss equal values. */
export function isShallowEqual(a: Value, b: Value): boolean {
  if (a === b) return true;
  if (!(a instanceof FunctionValue && b instanceof FunctionValue)) return false;
  if (a.domain !== b.domain) return false;
  if (a.values === b.values) return true;
  for (let i = 0; i < a.domain.size; i++) if (a.values[i] !== b.values[i]) return false;
  return true;
}

/** a :> b. */
export function singleton(key: Value, value: Value): FunctionValue {
  return new FunctionValue(domainOf([key]), [value]);
}

/** f @@ g: f where both are defined. */
export function combine(f: Value, g: Value): Value {
  const left = asFunction(f);
  const right = asFunction(g);
  // Many specs add each message to a bag in this way.
  if (right.domain.size === 1) {
    const key = right.domain.key(0);
    const keys = left.domain.keys();
    const at = -1 - find(keys, key);
    if (at < 0) return left;
    const values = left.list().toSpliced(at, 0, right.values[0] as Value);
    return new FunctionValue(domainOf(keys.toSpliced(at, 0, key)), values);
  }
  const keys = setOf([...left.domain.keys(), ...right.domain.keys()]).elements;
  return new FunctionValue(
    domainOf(keys),
    keys.map((key) => {
      const at = left.domain.position(key);
      return at >= 0 ? (left.values[at] as Value) : apply(right, key);
    }),
  );
}

/** The value as a fully evaluated function. */
export function asFunction(value: Value): FunctionValue {
  const target = forced(value);
  if (target instanceof FunctionValue) return target;
  throw uncertain(`A function was expected, but found ${show(value)}.`);
}
