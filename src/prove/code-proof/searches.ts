/**
 * Symbols for the results of searches. Each result exists whatever is searched, so the facts of its
 * symbol assume nothing.
 */
import { canonical, digest } from "../prover/terms.ts";
import {
  and,
  call,
  type Direction,
  eq,
  forall,
  implies,
  isWithin,
  le,
  lt,
  max,
  min,
  minus,
  not,
  ONE,
  plus,
  type Range,
  simplifiedSum,
  substitute,
  type Term,
  variable,
  ZERO,
} from "./logic.ts";

/**
 * Upwards: the first `i` of the range at which `holds`, or else one that is not below `high`.
 * Downwards: the last one, or else one below `low`.
 */
export function search(range: Range, holds: Term, direction: Direction): Term {
  const { i, low, high } = range;
  const isPassed = (j: Term) =>
    direction === "up" ? and(le(low, j), lt(j, found)) : and(lt(found, j), lt(j, high));
  const failsIfPassed = (j: Term) => implies(isPassed(j), not(substitute(holds, i, j)));
  const facts = () => [
    // The result is in the range, or one step past its end. An empty range may have high < low.
    direction === "up"
      ? and(le(low, found), le(found, max(low, high)))
      : and(lt(found, high), le(minus(min(low, high), ONE), found)),
    implies(isWithin({ ...range, i: found }), substitute(holds, i, found)),
    and(...forEachShift(i, holds, failsIfPassed)),
    // This follows, but z3 would not think of the neighbour.
    ...(direction === "down" ? [failsIfPassed(plus(found, ONE))] : []),
  ];
  const found: Term = {
    ...call(`${direction}-${nameOf(range, holds)}`, "Int", [], facts),
    search: { ...range, holds, direction },
  };
  return found;
}

export interface Selection {
  readonly count: Term;
  /** The k-th of the selected, from 0. */
  position(k: Term): Term;
}

/**
 * The `i` of the range at which `holds`, in their order. The facts make `position` an increasing
 * map from 1 .. count onto those `i`. `rank` is its inverse, and says that none is left out.
 */
export function selection(range: Range, holds: Term): Selection {
  const name = nameOf(range, holds);
  const selects = { ...range, holds };
  const isSelected = (j: Term) => and(isWithin({ ...range, i: j }), substitute(holds, range.i, j));
  // Ranks count from 1, as the sequences of TLA+ do, so that z3 can match them.
  const isRank = (nth: Term) => and(le(ONE, nth), le(nth, count));
  const rank = (j: Term) => call(`rank-${name}`, "Int", [j]);
  const position = (nth: Term): Term => ({
    ...call(`position-${name}`, "Int", [nth], () => [le(ZERO, count)]),
    selects,
  });
  const facts = () => {
    const [nth, laterRank] = [variable("Int"), variable("Int")];
    const isInOrder = implies(
      and(isRank(nth), isRank(laterRank), lt(nth, laterRank)),
      lt(position(nth), position(laterRank)),
    );
    return [
      le(ZERO, count),
      forall(
        [nth],
        implies(isRank(nth), and(isSelected(position(nth)), eq(rank(position(nth)), nth))),
        [[position(nth)]],
      ),
      forall([nth, laterRank], isInOrder, [[position(nth), position(laterRank)]]),
      and(
        ...forEachShift(range.i, holds, (j) =>
          implies(isSelected(j), and(isRank(rank(j)), eq(position(rank(j)), j))),
        ),
      ),
    ];
  };
  const count: Term = { ...call(`count-${name}`, "Int", [], facts), selects };
  return { count, position: (nth) => position(simplifiedSum(plus(nth, ONE))) };
}

/**
 * The name of a search's symbol. Equal searches get the same name, and different ones must not:
 * each symbol brings its facts along.
 */
function nameOf({ i, low, high }: Range, holds: Term): string {
  const key = forall([i], and(le(low, i), lt(i, high), holds));
  if (key.free.length > 0) throw new Error("A search must not depend on a variable.");
  return digest(`${canonical(key)} ${canonical(low)} ${canonical(high)}`);
}

/**
 * States `fact` for all numbers, in several equivalent forms.
 *
 * z3 uses a fact about all j only where it can match a term such as f(j). It cannot match f(j + c).
 * So for each f(i + c) in `holds` the fact is also stated of j - c, which makes that term f(j). As
 * j is any number, so is j - c: a wrong or missing shift can lose a proof, but proves nothing
 * false.
 */
export function forEachShift(i: Term, holds: Term, fact: (shifted: Term) => Term): Term[] {
  // Each c, by the text of its i + c. The shift 0 gives the fact as it is.
  const shifts = new Map([[ZERO.text, ZERO]]);
  const collectShifts = (term: Term): void => {
    for (const arg of term.args.filter((each) => each.free.includes(i))) {
      // z3 matches only uninterpreted symbols, and only those have `facts`.
      const isOfSymbol = term.facts !== undefined;
      // With a variable besides i, the shift would have that variable outside of its quantifier.
      const isIndex = isOfSymbol && arg.sort === "Int" && arg.free.length === 1;
      // At i = 0, the index i + c is c.
      if (isIndex && arg !== i) shifts.set(arg.text, substitute(arg, i, ZERO));
      else collectShifts(arg);
    }
  };
  collectShifts(holds);
  return [...shifts.values()].map((shift) => {
    const shifted = variable("Int");
    return forall([shifted], fact(minus(shifted, shift)));
  });
}
