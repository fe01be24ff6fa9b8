/**
 * Sets that are stored as a membership rule: Nat, STRING, Seq(S), SUBSET S, [S -> T], [name : S], S
 * \X T, and sets built from those. They are enumerated only when that is needed.
 */
import { equal, isSameDomain, isUntypedModelValue } from "./compare.ts";
import { recordDomain, tupleDomain } from "./domains.ts";
import { EvaluationError, RefusedError, uncertain } from "./errors.ts";
import { EMPTY_SET, ListedSet, setOf } from "./listed-set.ts";
import { asSet, domainOfSet } from "./sets.ts";
import { show } from "./show.ts";
import { type Domain, FunctionValue, forced, SetValue, type Value } from "./values.ts";

/** The subsets of a larger set are not listed. A set of this size has 16 million. */
const MAX_ELEMENTS_FOR_SUBSETS = 24;

/** A set remembers members only after so many tests. Most sets do not live that long. */
const FEW_TESTS = 256;
const KNOWN_MEMBERS = 1 << 11;

interface Rule {
  readonly contains: (candidate: Value) => boolean;
  /** Its elements as TLC enumerates them to generate states. Null if only membership is known. */
  readonly elements: (() => readonly Value[]) | null;
  /** How TLC prints it if it cannot be enumerated. */
  readonly name: () => string;
  /** Whether it can be enumerated, if that depends on other sets. If absent, `elements` says. */
  readonly isFinite?: boolean;
  /** Whether TLC's enumeration may repeat an element, which generates a state twice. */
  readonly hasRepeats?: () => boolean;
}

export class RuleSet extends SetValue {
  readonly #rule: Rule;
  #listed: ListedSet | null = null;
  #tests = 0;
  /** Numbered values that were found in it: pairs of a number and its numbering. */
  #members: Int32Array | null = null;

  constructor(rule: Rule) {
    super();
    this.#rule = rule;
  }

  /**
   * The elements of a set that pass a test, with its repeats. TLC does not normalise such a set.
   *
   * @param isPure whether the test reads no state, so that it can be repeated later. If it reads
   * one, that state may have changed by then, so membership is looked up in the elements.
   */
  static filtered(
    all: SetValue,
    holds: (candidate: Value) => boolean,
    { isPure = true } = {},
  ): RuleSet {
    const elements = all.enumerated().filter((candidate) => holds(candidate));
    const set: RuleSet = new RuleSet({
      contains: (candidate) =>
        all.has(candidate) && (isPure ? holds(candidate) : set.#list().has(candidate)),
      elements: () => elements,
      // This set can be listed, so it is printed by its elements.
      name: () => "",
      hasRepeats: () => true,
    });
    return set;
  }

  /** A symbolic set whose elements TLC enumerates in this order, and with these repeats. */
  static enumerating(elements: readonly Value[]): RuleSet {
    const listed = setOf(elements);
    const isSorted = elements.every((each, i) => each === listed.elements[i]);
    const set = new RuleSet({
      contains: (candidate) => listed.has(candidate),
      elements: () => elements,
      name: () => "",
      hasRepeats: () => !isSorted,
    });
    set.#listed = listed;
    return set;
  }

  /** A set of which only membership is known. Its `isFinite` is false. */
  static unlisted(name: () => string, contains: (candidate: Value) => boolean): RuleSet {
    return new RuleSet({ contains, elements: null, name });
  }

  override get isFinite(): boolean {
    return this.#rule.isFinite ?? this.#rule.elements !== null;
  }

  override get isLazy(): boolean {
    return this.isFinite;
  }

  has(candidate: Value): boolean {
    if (typeof candidate !== "object" || candidate.numbering === 0 || this.#tests++ < FEW_TESTS)
      return this.#rule.contains(candidate);
    // A search tests the same parts of states against the sets of a type invariant again and again.
    this.#members ??= new Int32Array(2 * KNOWN_MEMBERS);
    const { numbering, number } = candidate;
    const slot = 2 * (number & (KNOWN_MEMBERS - 1));
    if (this.#members[slot] === number && this.#members[slot + 1] === numbering) return true;
    if (!this.#rule.contains(candidate)) return false;
    this.#members[slot] = number;
    this.#members[slot + 1] = numbering;
    return true;
  }

  list(): readonly Value[] {
    return this.#list().elements;
  }

  override enumerated(): readonly Value[] {
    return this.#rule.hasRepeats?.() ? this.#elements() : this.list();
  }

  /** The set as a variable stores it. TLC has normalised it by then, so it has no repeats. */
  stored(): RuleSet {
    if (!this.#rule.hasRepeats?.()) return this;
    const set = new RuleSet({ ...this.#rule, hasRepeats: () => false });
    set.#listed = this.#listed;
    return set;
  }

  override get symbol(): string | null {
    return this.isFinite ? null : this.#rule.name();
  }

  #elements(): readonly Value[] {
    if (this.#rule.elements !== null && this.isFinite) return this.#rule.elements();
    throw uncertain(
      `Attempted to enumerate the set ${this.#rule.name()}, which is not enumerable.`,
    );
  }

  /**
   * Throws for elements that cannot be compared. TLC does not sort this set, so it may never
   * compare them.
   */
  #list(): ListedSet {
    if (this.#listed !== null) return this.#listed;
    const elements = this.#elements();
    try {
      this.#listed = setOf(elements);
      return this.#listed;
    } catch (error) {
      if (!(error instanceof EvaluationError)) throw error;
      throw new RefusedError(
        `A set that TLC does not list, of elements that cannot be compared, is not covered by the compiled engine. ${error.message}`,
        error.facts,
      );
    }
  }
}

/** A value as a variable stores it. */
export function stored(value: Value): Value {
  return value instanceof RuleSet && value.isFinite ? value.stored() : forced(value);
}

export const BOOLEAN = new ListedSet([false, true]);
export const Nat = integers("Nat", (candidate) => candidate >= 0);
export const Int = integers("Int", () => true);

function integers(name: string, contains: (candidate: number) => boolean): SetValue {
  return RuleSet.unlisted(
    () => name,
    (candidate) => {
      if (typeof candidate === "number") return contains(candidate);
      if (isUntypedModelValue(candidate)) return false;
      throw uncertain(
        `Attempted to check if the value ${show(candidate)} is an element of ${name}.`,
        { reason: { code: "notInIntegers", set: name } },
      );
    },
  );
}

export const STRING: SetValue = RuleSet.unlisted(
  () => "STRING",
  (candidate) => {
    if (typeof candidate === "string") return true;
    if (isUntypedModelValue(candidate)) return false;
    throw uncertain(`Attempted to check if the value ${show(candidate)} is an element of STRING.`);
  },
);

/** Seq(elements). */
export function sequencesOf(elements: Value): SetValue {
  const set = asSet(elements);
  return RuleSet.unlisted(
    () => `Seq(${show(set)})`,
    (given) => {
      const candidate = forced(given);
      if (isUntypedModelValue(candidate)) return false;
      if (!(candidate instanceof FunctionValue) || candidate.domain.kind !== "tuple") {
        throw uncertain(`Attempted to check if non-sequence ${show(candidate)} is in Seq.`);
      }
      return candidate.list().every((value) => set.has(value));
    },
  );
}

/** SUBSET set. */
export function subsetsOf(value: Value): SetValue {
  const set = asSet(value);
  return new RuleSet({
    isFinite: set.isFinite,
    contains: (candidate) =>
      asSet(candidate)
        .list()
        .every((each) => set.has(each)),
    elements: () => listSubsets(set.list()),
    name: () => `SUBSET ${show(set)}`,
  });
}

function listSubsets(elements: readonly Value[]): Value[] {
  if (elements.length > MAX_ELEMENTS_FOR_SUBSETS) {
    throw uncertain(`Attempted to list the ${elements.length} elements' subsets.`);
  }
  let subsets: Value[][] = [[]];
  for (const element of elements) {
    subsets = subsets.concat(subsets.map((subset) => [...subset, element]));
  }
  // Each subset took its elements in their order, so it is sorted already.
  return subsets.map((subset) => (subset.length === 0 ? EMPTY_SET : new ListedSet(subset)));
}

/** Every choice of one element of each set, as lists. */
function choices(sets: readonly (readonly Value[])[]): Value[][] {
  if (sets.some((set) => set.length === 0)) return [];
  const all: Value[][] = [];
  const positions = sets.map(() => 0);
  const chosen = sets.map((set) => set[0] as Value);
  for (let at = 0; at >= 0;) {
    all.push(chosen.slice());
    // The positions count up like digits, the last one fastest.
    for (at = sets.length - 1; at >= 0; at--) {
      const set = sets[at] as readonly Value[];
      const position = ((positions[at] as number) + 1) % set.length;
      positions[at] = position;
      chosen[at] = set[position] as Value;
      if (position > 0) break;
    }
  }
  return all;
}

/** Whether TLC's enumeration of one of these sets has repeats. */
function haveRepeats(parts: readonly SetValue[]): boolean {
  return parts.some((part) => part.enumerated().length > part.size);
}

/** [from -> to]. */
export function functionsOf(from: Value, to: Value): SetValue {
  const keys = asSet(from);
  const values = asSet(to);
  return new RuleSet({
    isFinite: keys.isFinite && values.isFinite,
    contains: (given) => {
      const candidate = forced(given);
      if (isUntypedModelValue(candidate)) return false;
      if (!(candidate instanceof FunctionValue)) {
        throw uncertain(
          `Attempted to check if ${show(candidate)}, not a function, is in a set of functions.`,
        );
      }
      if (isSameDomain(candidate.domain, domainOfSet(keys)))
        return candidate.list().every((value) => values.has(value));
      // The candidate has other keys. `equal` is here to throw.
      // It gives false, unless the two domains cannot be compared.
      return equal(new ListedSet(candidate.domain.keys()), keys);
    },
    elements: () => {
      const domain = domainOfSet(keys);
      // With no keys, the only function is the empty one, and `to` need not be listed.
      const range = domain.size === 0 ? [] : values.enumerated();
      const parts = Array.from({ length: domain.size }, () => range);
      return choices(parts).map((part) => new FunctionValue(domain, part));
    },
    name: () => `[${show(keys)} -> ${show(values)}]`,
    hasRepeats: () => haveRepeats([values]),
  });
}

/** [name : set, ...]; the names in the order of the sets. */
export function recordsOf(names: readonly string[], sets: readonly Value[]): SetValue {
  const domain = recordDomain(names);
  const parts = domain.keys().map((key) => asSet(sets[names.indexOf(String(key))] as Value));
  return valuesOver(
    domain,
    parts,
    // The empty function has the kind "tuple", but it is also the record without fields.
    ({ kind, size }) => kind === "record" || size === 0,
    (candidate) => `Attempted to check if non-record ${candidate} is in a set of records.`,
    () => `[${parts.map((part, i) => `${domain.key(i)}: ${show(part)}`).join(", ")}]`,
  );
}

/** set \X set ... */
export function product(sets: readonly Value[]): SetValue {
  const parts = sets.map(asSet);
  return valuesOver(
    tupleDomain(sets.length),
    parts,
    (keys) => keys.keys().every((key) => typeof key === "number"),
    (candidate) => `Attempted to check if non-tuple ${candidate} is in a product of sets.`,
    () => parts.map(show).join(" \\X "),
  );
}

/**
 * The functions on `domain` whose i-th value is in the i-th part. `isSameKind` says for which
 * other domains membership is false. For the rest it is an error, with the message of `wrongKind`.
 */
function valuesOver(
  domain: Domain,
  parts: readonly SetValue[],
  isSameKind: (other: Domain) => boolean,
  wrongKind: (shown: string) => string,
  name: () => string,
): SetValue {
  return new RuleSet({
    isFinite: parts.every((part) => part.isFinite),
    contains: (given) => {
      const candidate = forced(given);
      if (isUntypedModelValue(candidate)) return false;
      if (
        !(candidate instanceof FunctionValue) ||
        (candidate.domain !== domain && !isSameKind(candidate.domain))
      )
        throw uncertain(wrongKind(show(candidate)));
      return (
        candidate.domain === domain &&
        parts.every((part, i) => part.has(candidate.values[i] as Value))
      );
    },
    elements: () =>
      choices(parts.map((part) => part.enumerated())).map(
        (part) => new FunctionValue(domain, part),
      ),
    name,
    hasRepeats: () => haveRepeats(parts),
  });
}
