/**
 * JavaScript computes exactly only below 2^53, and the proof takes each number for an exact one. So
 * each number has a bound, which follows from the bounds of its unknowns.
 *
 * A **count** is a term, an index, a round or a length. The spec ties it to the steps that were taken,
 * so it grows slowly. Any other number is **large**. Where the code keeps a large one, the proof
 * checks that it has grown by at most a few counts. So no number doubles in a call or a turn.
 *
 * This finds mistakes, and proves no bound: nothing limits how many calls and turns add to a number.
 * That all numbers stay below 2^53 is trusted.
 */
import { type Term, times } from "./logic.ts";
import { unsupported } from "./machine.ts";
import type { Value } from "./values.ts";

const COUNT = 2 ** 32;
/** It is above `NO_LIMIT`, and a sum of seven such numbers is exact. */
const LARGE = 2 ** 50;
/** What a function with a contract returns may be a sum of its arguments. */
const RESULT = 2 ** 52;

/** A larger constant counts as large. Otherwise a few calls could add up to 2^53. */
const SMALL_CONSTANT = 2 ** 16;

const OF_SERVER =
  "currentTerm|commitIndex|lastApplied|snapshotIndex|round|matchIndex|nextIndex|confirmedRound|reads|log\\.(snapshotIndex|snapshotTerm|entries|configurations)";

/** The unknowns that are counts. host-types.ts allows no further field in a message, an entry or a read. */
const COUNTS = new RegExp(
  [
    `^server\\d*\\.(${OF_SERVER})(\\.|$)`,
    "^container\\.(dropped|pages|unpacked|spare)(\\.|$)",
    "\\.length$",
    // Those that the execution makes itself. Only the name of a field has a dot.
    "^(?!the-|result)[^.]*$",
  ].join("|"),
);

/** The bound of the unknown with this name. */
function boundOf(name: string): number {
  if (COUNTS.test(name)) return COUNT;
  return /^result\d*$/.test(name) ? RESULT : LARGE;
}

const magnitudes = new WeakMap<Term, number>();

function ofConstant(size: number): number {
  return size > SMALL_CONSTANT ? Math.max(size, LARGE) : size;
}

/** How large a number can be. */
function magnitudeOf(term: Term): number {
  if (typeof term.literal === "number") return ofConstant(Math.abs(term.literal));
  const known = term.magnitude ?? magnitudes.get(term) ?? computed(term.definition ?? term);
  magnitudes.set(term, known);
  return known;
}

function computed({ op, args, facts, search, selects }: Term): number {
  const range = search ?? selects;
  if (range) return Math.max(magnitudeOf(range.low), magnitudeOf(range.high)) + 1;
  // Only an unknown has `facts`. Its arguments say nothing about its value.
  if (facts !== undefined) return boundOf(op);
  const [a = 0, b = 0] = args.filter(({ sort }) => sort === "Int").map(magnitudeOf);
  if (op === "+" || op === "-" || op === "*") {
    const size = op === "*" ? a * b : a + b;
    // Small constants must not add up to a large one that passes for a count.
    return Math.max(a, b) <= SMALL_CONSTANT ? ofConstant(size) : size;
  }
  // `divided` has made sure that the divisor is a positive constant.
  if (op === "div") return a / Number(args[1]?.literal) + 1;
  if (op === "mod") return b;
  // What is left is a position in an array, or an `ite`.
  return args.length === 0 ? COUNT : Math.max(a, b);
}

/** An unknown that is not a count. It is at least as large as the value that it replaces. */
export function asLarge(unknown: Term, replaced?: Value): Term {
  const isNumber = replaced?.kind === "term" && replaced.sort === "Int";
  return { ...unknown, magnitude: Math.max(LARGE, isNumber ? magnitudeOf(replaced) : 0) };
}

/** Whether a number is at most a few counts larger than another one can be. */
export function hasGrownLittle(number: Term, before: Term): boolean {
  return magnitudeOf(number) <= magnitudeOf(before) + 8 * COUNT;
}

/** Notes that the variable of a loop lies between two numbers. */
export function noteRange(i: Term, low: Term, high: Term): void {
  magnitudes.set(i, Math.max(magnitudeOf(low), magnitudeOf(high)));
}

export const TOO_LARGE =
  "a number that may grow to 2^53, where JavaScript rounds: add only small numbers to it";

/**
 * Whether a number may be kept where it later stands as the unknown with this name. Nothing is asked
 * of a count: the spec fixes its value. An argument lasts for one call, so it may gain more. But
 * a `@step` may call itself, and so its arguments count as kept.
 */
export function mayBeKept(number: Term, name: string): boolean {
  const bound = boundOf(name);
  if (bound === COUNT) return true;
  if (name.startsWith("the-")) return magnitudeOf(number) <= bound + 1024 * COUNT;
  const isKept = /^((server|container|step)\.|result)/.test(name);
  return !isKept || magnitudeOf(number) <= bound + 8 * COUNT;
}

/** A sum, a difference or a product of the code. It is unsupported if it may be rounded. */
export function exact(operator: (a: Term, b: Term) => Term, a: Term, b: Term): Term {
  // Two constants give an exact one, or one that is too large by itself.
  const areKnown = typeof a.literal === "number" && typeof b.literal === "number";
  const [left = 0, right = 0] = [a, b].map((each) =>
    areKnown ? Math.abs(Number(each.literal)) : magnitudeOf(each),
  );
  if ((operator === times ? left * right : left + right) > Number.MAX_SAFE_INTEGER) {
    unsupported("a number that may exceed 2^53, where JavaScript rounds: use smaller numbers");
  }
  return operator(a, b);
}
