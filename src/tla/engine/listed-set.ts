/** Sets stored as their sorted elements. This is the normal form of every enumerated set. */
import { compare, find } from "./compare.ts";
import { type Domain, ModelValue, SetValue, type Value } from "./values.ts";

/** A set stored as its sorted elements. */
export class ListedSet extends SetValue {
  declare readonly elements: readonly Value[];
  /** The domain with these keys, cached when a function is first built on this set. */
  declare domain: Domain | null;
  /** A cache of this set without one of its strings, because `Server \ {s}` is common. */
  declare withoutString: Map<string, ListedSet> | null;
  /**
   * If this set was made by adding one element to another: that set, and the element. They are null
   * together. `difference` in set-operators.ts uses them as a shortcut.
   */
  declare grownFrom: ListedSet | null;
  declare grownBy: Value | null;

  constructor(sorted: readonly Value[]) {
    super();
    this.elements = sorted;
    this.domain = null;
    this.withoutString = null;
    this.grownFrom = null;
    this.grownBy = null;
  }

  /**
   * This set with a new element at an index of its list. The result remembers this set, so that
   * their difference is cheap. This set forgets its own origin, so that a growing set keeps at most
   * two versions in memory.
   */
  withInserted(candidate: Value, index: number): ListedSet {
    const grown = new ListedSet(this.elements.toSpliced(index, 0, candidate));
    grown.grownFrom = this;
    grown.grownBy = candidate;
    this.grownFrom = null;
    this.grownBy = null;
    return grown;
  }

  /** The elements that pass a test. If all do, it returns this set itself. */
  where(holds: (candidate: Value) => boolean): ListedSet {
    const { elements } = this;
    const kept: Value[] = [];
    for (let i = 0; i < elements.length; i++) {
      const candidate = elements[i] as Value;
      if (holds(candidate)) kept.push(candidate);
    }
    if (kept.length === elements.length) return this;
    return kept.length === 0 ? EMPTY_SET : new ListedSet(kept);
  }

  has(x: Value): boolean {
    const { elements } = this;
    if (typeof x !== "object" || x instanceof ModelValue) {
      for (let i = 0; i < elements.length; i++) if (elements[i] === x) return true;
      // The calls of `compare` only throw, as for `1 \in {"a"}`. Model values come first, and the
      // other elements are of one kind. So the last element stands for them.
      const last = elements[elements.length - 1];
      if (last !== undefined && typeof last !== typeof x) compare(last, x);
      // `typeof` does not show the type of a model value, as in `s_1 \in {t_1}`.
      if (x instanceof ModelValue && x.type !== null) for (const each of elements) compare(each, x);
      return false;
    }
    return find(elements, x) >= 0;
  }

  list(): readonly Value[] {
    return this.elements;
  }

  override get size(): number {
    return this.elements.length;
  }
}

export const EMPTY_SET = new ListedSet([]);

/** The set of some values, in any order and with repeats. It may keep the array as its elements. */
export function setOf(values: readonly Value[]): ListedSet {
  if (values.length === 0) return EMPTY_SET;
  if (values.length === 1) return new ListedSet(values);
  if (values.length === 2) {
    // This is by far the commonest case, and `sort` would cost several times the comparison.
    const a = values[0] as Value;
    const b = values[1] as Value;
    const order = compare(a, b);
    return new ListedSet(order < 0 ? values : order > 0 ? [b, a] : [a]);
  }
  let ordered = 1;
  while (
    ordered < values.length &&
    compare(values[ordered] as Value, values[ordered - 1] as Value) > 0
  )
    ordered++;
  if (ordered === values.length) return new ListedSet(values.slice());
  const sorted = [...values].sort(compare);
  const distinct: Value[] = [];
  for (const value of sorted) {
    const last = distinct[distinct.length - 1];
    if (last === undefined || compare(last, value) !== 0) distinct.push(value);
  }
  return new ListedSet(distinct);
}
