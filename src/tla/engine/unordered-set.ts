/** A set that changes often and is rarely enumerated, such as the messages in flight. */
import { equal } from "./compare.ts";
import { hashLane } from "./hash.ts";
import { setOf } from "./listed-set.ts";
import { FunctionValue, SetValue, type Value } from "./values.ts";

/** Up to this many elements, a linear search is faster than hashing. */
const FEW = 24;

/**
 * Distinct elements in insertion order. Sets that grow from each other share this list. Each uses a
 * prefix of it, and only the longest may append.
 */
class Elements {
  readonly list: Value[];
  /** The indices of the elements with each hash. Null until there are many. */
  #indexByHash: Map<number, number[]> | null = null;

  constructor(list: Value[]) {
    this.list = list;
  }

  add(element: Value): void {
    this.list.push(element);
    if (this.#indexByHash !== null) addToIndex(this.#indexByHash, element, this.list.length - 1);
  }

  /** The index of x among the first `count` elements, or -1. It looks for the same object first. */
  indexOf(x: Value, count: number): number {
    const { list } = this;
    if (count > FEW) return this.#findByHash(x, count);
    for (let i = 0; i < count; i++) if (list[i] === x) return i;
    for (let i = 0; i < count; i++) {
      const element = list[i] as Value;
      if (!obviouslyDiffer(element, x) && equal(element, x)) return i;
    }
    return -1;
  }

  #findByHash(element: Value, count: number): number {
    this.#indexByHash ??= this.#buildIndex();
    for (const index of this.#indexByHash.get(hashLane(element)) ?? []) {
      // A later index belongs to a longer set that shares this list.
      if (index < count && equal(this.list[index] as Value, element)) return index;
    }
    return -1;
  }

  #buildIndex(): Map<number, number[]> {
    const byHash = new Map<number, number[]>();
    for (let index = 0; index < this.list.length; index++) {
      addToIndex(byHash, this.list[index] as Value, index);
    }
    return byHash;
  }
}

function addToIndex(byHash: Map<number, number[]>, element: Value, index: number): void {
  const hash = hashLane(element);
  const indices = byHash.get(hash);
  if (indices === undefined) byHash.set(hash, [index]);
  else indices.push(index);
}

/** The first `count` of some shared `Elements`. It is sorted only if `list` is called. */
export class UnorderedSet extends SetValue {
  declare readonly elements: Elements;
  declare readonly count: number;
  /** The cache of `list`. */
  declare listed: readonly Value[] | null;

  constructor(elements: Elements, count: number) {
    super();
    this.elements = elements;
    this.count = count;
    this.listed = null;
  }

  /** The set without elements. */
  static empty(): UnorderedSet {
    return new UnorderedSet(new Elements([]), 0);
  }

  override get size(): number {
    return this.count;
  }

  has(element: Value): boolean {
    return this.elements.indexOf(element, this.count) >= 0;
  }

  list(): readonly Value[] {
    this.listed ??= setOf(this.inAnyOrder()).elements;
    return this.listed;
  }

  /** Returns a copy, because the shared list may grow. */
  override inAnyOrder(): Value[] {
    return this.elements.list.slice(0, this.count);
  }

  override with(others: readonly Value[]): SetValue {
    let longer: UnorderedSet = this;
    for (const element of others) if (!longer.has(element)) longer = longer.#withNew(element);
    return longer;
  }

  override without(others: readonly Value[]): SetValue {
    let rest: UnorderedSet = this;
    for (const element of others) {
      const index = rest.elements.indexOf(element, rest.count);
      if (index >= 0) rest = rest.#withoutIndex(index);
    }
    return rest;
  }

  #withoutIndex(index: number): UnorderedSet {
    const left = this.inAnyOrder();
    left.splice(index, 1);
    return new UnorderedSet(new Elements(left), left.length);
  }

  /** This set with an element that it does not have yet. */
  #withNew(element: Value): UnorderedSet {
    const isLongest = this.elements.list.length === this.count;
    const elements = isLongest ? this.elements : new Elements(this.inAnyOrder());
    elements.add(element);
    return new UnorderedSet(elements, this.count + 1);
  }
}

/**
 * A cheap test that two values differ: they are records with different fields, or with a different
 * number or string in one field. It starts at the last field, where messages usually differ.
 */
function obviouslyDiffer(a: Value, b: Value): boolean {
  // False means only "not known": the caller then asks `equal`. True must be certain.
  if (!(a instanceof FunctionValue && b instanceof FunctionValue)) return false;
  if (a.domain !== b.domain) return a.domain.kind === "record" && b.domain.kind === "record";
  for (let i = a.domain.size - 1; i >= 0; i--) {
    const element = a.values[i];
    const other = b.values[i];
    // Two objects may be equal without being the same one. Values of two types are left to `equal`,
    // which may throw for them.
    if (element !== other && typeof element === typeof other && typeof element !== "object")
      return true;
  }
  return false;
}
