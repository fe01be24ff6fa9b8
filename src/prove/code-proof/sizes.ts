/** The facts for z3 about the sets of servers that an obligation counts or compares. */
import { servers } from "../prover/values.ts";
import { eq, implies, type Term, visitSubterms } from "./logic.ts";
import type { Spec } from "./spec.ts";

/**
 * Instances of the axioms of Code.tla, for the sets in these formulas. Those for pairs of sets cost
 * z3 much, so one of the `WAYS` in solve.ts does without them. A missing instance can only lose a
 * proof.
 */
export function factsOfSets(
  spec: Spec,
  given: readonly Term[],
  goals: readonly Term[],
  withPairs: boolean,
): Term[] {
  const counted = new Map<string, Term>();
  const facts = new Map<string, Term>();
  const add = (name: string, ...sets: readonly Term[]) => {
    const key = `${name} ${sets.map(({ text }) => text)}`;
    if (!facts.has(key)) facts.set(key, spec.holds(name, sets.map(servers)));
  };
  visitSubterms([...given, ...goals], ({ op, args: [a, b], free }) => {
    if (free.length > 0 || a === undefined) return;
    if (op === "size") counted.set(a.text, a);
    if (b === undefined || !withPairs) return;
    for (const one of op === "=" ? countedIn(a) : []) {
      for (const other of countedIn(b)) add("SizesOfParts", one, other);
    }
    // `either` is the prover's union of two sets of servers, and `without` is their difference.
    if (op !== "either") return;
    add("SizeOfUnion", a, b);
    counted.set(a.text, a).set(b.text, b);
  });
  // Sets with the same servers are equal.
  visitSubterms(withPairs ? goals : [], ({ op, args: [a, b], free, text }) => {
    if (op !== "=" || free.length > 0 || a?.sort !== "Servers" || b === undefined) return;
    facts.set(text, implies(spec.holds("SameSet", [servers(a), servers(b)]), eq(a, b)));
  });
  for (const set of counted.values()) add("SizeOfSet", set);
  // A set with a `meaning` is given by a condition on its servers, as the result of `filter` is.
  const computed = [...counted.values()].filter(({ meaning, op }) => meaning || op === "without");
  for (const [k, a] of withPairs ? computed.entries() : []) {
    for (const b of computed.slice(0, k)) add("SizesOfLikeSets", a, b);
  }
  return [...facts.values()];
}

/** The sets of which a number may be the size. */
function countedIn({ op, args, definition }: Term): readonly Term[] {
  if (definition !== undefined) return countedIn(definition);
  return op === "size" ? args : op === "ite" ? args.slice(1).flatMap(countedIn) : [];
}
