/**
 * Evaluates a temporal formula on one behavior, by the definitions of its operators. It checks each
 * counterexample, and shares no code with the search that has found it.
 */
import type { State, Temporal } from "../spec.ts";

/** @param states the last one is `states[loopStart]` again */
export function holdsOnLasso(
  formula: Temporal,
  states: readonly State[],
  loopStart: number,
): boolean {
  const length = states.length - 1;
  const loop = Array.from({ length: length - loopStart }, (_, i) => loopStart + i);
  type Truth = (position: number) => boolean;
  const prepare = (each: Temporal): Truth => {
    if ("holds" in each) return (i) => each.holds(states[i] as State, states[i + 1] as State);
    const parts = each.parts.map(prepare);
    const [first, second] = parts as [Truth, Truth];
    // Whether the operand has this truth somewhere from a position on. Results are kept, or nested
    // operators would take quadratic time.
    const known: boolean[] = [];
    const reaches = (position: number, truth: boolean): boolean => {
      const from = Math.min(position, loopStart);
      let at = from;
      while (at < length && known[at] === undefined && first(at) !== truth) at++;
      const found = at < length && (known[at] ?? true);
      for (let i = from; i <= Math.min(at, loopStart); i++) known[i] = found;
      return found;
    };
    switch (each.kind) {
      case "not":
        return (i) => !first(i);
      case "and":
        return (i) => parts.every((part) => part(i));
      case "or":
        return (i) => parts.some((part) => part(i));
      case "always":
        return (i) => !reaches(i, false);
      case "eventually":
        return (i) => reaches(i, true);
      case "weak":
        return () => !loop.every(first) || loop.some(second);
      case "strong":
        return () => !loop.some(first) || loop.some(second);
    }
  };
  return prepare(formula)(0);
}
