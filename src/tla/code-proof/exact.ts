/**
 * JavaScript computes exactly only below 2^53, and the proof takes each number for an exact one. It
 * trusts that of the numbers in a server. This file keeps one call from making a larger number out
 * of ordinary ones.
 */
import { type Term, times } from "./logic.ts";
import { refuse } from "./machine.ts";

/** What an unknown number counts as. It leaves room for a factor of a million. */
const ORDINARY = 2 ** 32;

/** A limit such as `maxEntriesPerApply` is not ordinary: its default stands for no limit at all. */
const LIMIT = { name: /\.max[A-Z]\w*$/, magnitude: 2 ** 50 };

const magnitudes = new WeakMap<Term, number>();

/** How large a number can be, if all its unknowns are ordinary. */
function magnitudeOf(term: Term): number {
  if (typeof term.literal === "number") return Math.abs(term.literal);
  const known = magnitudes.get(term) ?? computed(term.definition ?? term);
  magnitudes.set(term, known);
  return known;
}

function computed({ op, args, facts }: Term): number {
  // Only an unknown has `facts`. Its arguments say nothing about its value.
  if (facts !== undefined) return LIMIT.name.test(op) ? LIMIT.magnitude : ORDINARY;
  const [a = 0, b = 0] = args.filter(({ sort }) => sort === "Int").map(magnitudeOf);
  if (op === "+" || op === "-") return a + b;
  if (op === "*") return a * b;
  // What is left is a variable, or `ite`, `div` or `mod`, which exceed none of their operands.
  return args.length === 0 ? ORDINARY : Math.max(a, b);
}

/** A sum, a difference or a product of the code. It is refused if it may be rounded. */
export function exact(operator: (a: Term, b: Term) => Term, a: Term, b: Term): Term {
  const [left, right] = [magnitudeOf(a), magnitudeOf(b)];
  if ((operator === times ? left * right : left + right) > Number.MAX_SAFE_INTEGER) {
    refuse("a number that may exceed 2^53, where JavaScript rounds: use smaller numbers");
  }
  return operator(a, b);
}
