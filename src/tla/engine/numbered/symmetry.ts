/** The permutations of a SYMMETRY. */
import { EvaluationError } from "../errors.ts";
import { asFunction } from "../functions.ts";
import { elements } from "../sets.ts";
import type { CompiledSpec } from "../spec.ts";
import { ModelValue } from "../values.ts";

/** By the index of a model value, the index of the one that it becomes. Those past its end stay. */
export type Permutation = readonly number[];

/** The group that a spec's symmetry set generates. Without one, that is the identity alone. */
export function permutationsOf({ symmetry }: CompiledSpec): readonly Permutation[] {
  const given = (symmetry === null ? [] : elements(symmetry())).map((each) => {
    const f = asFunction(each);
    const permutation: number[] = [];
    f.list().forEach((to, i) => {
      const from = f.domain.key(i);
      if (!(from instanceof ModelValue) || !(to instanceof ModelValue)) {
        throw new EvaluationError("A symmetry set must permute model values.");
      }
      permutation[from.index] = to.index;
    });
    // A hole belongs to a model value that this function does not move.
    return Array.from(permutation, (to, from) => to ?? from);
  });
  return closure(given);
}

/** All compositions of the given permutations. */
function closure(given: readonly Permutation[]): readonly Permutation[] {
  const size = Math.max(0, ...given.map((each) => each.length));
  const identity = Array.from({ length: size }, (_, i) => i);
  const known = new Map([[identity.join(), identity]]);
  // The loop also visits the permutations that it adds.
  for (const each of known.values()) {
    for (const other of given) {
      const composed = each.map((to) => other[to] ?? to);
      known.set(composed.join(), composed);
    }
  }
  return [...known.values()];
}
