/**
 * What must hold for an expression to have a value: `f[x]` needs x in the domain of f, and so on.
 * Terms are total, so they mean what TLA+ means only where these conditions hold. Each is proved.
 */
import { and, forall, implies, type Term } from "./terms.ts";

let conditions: Term[] | null = null;

/** Adds a condition to the expression that is being translated. */
export function need(condition: Term): void {
  conditions?.push(condition);
}

/** Runs a translation, and adds its conditions to `list`. */
export function collecting<T>(list: Term[] | null, run: () => T): T {
  const outer = conditions;
  conditions = list;
  try {
    return run();
  } finally {
    conditions = outer;
  }
}

/** Runs a translation whose conditions were already collected, for all arguments at once. */
export function quietly<T>(run: () => T): T {
  return collecting(null, run);
}

/** Runs a translation whose value matters only where the guard holds. */
export function under<T>(guard: Term, run: () => T, vars: readonly Term[] = []): T {
  if (conditions === null) return run();
  const inner: Term[] = [];
  const result = collecting(inner, run);
  need(forall(vars, implies(guard, and(...inner))));
  return result;
}
