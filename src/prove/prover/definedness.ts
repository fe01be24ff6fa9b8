/**
 * What must hold for an expression to have a value: `f[x]` needs x in the domain of f, and so on.
 * Terms are total, so they mean what TLA+ means only where these conditions hold. Each is proved.
 */
import { and, forall, implies, type Term } from "./terms.ts";

/** The conditions of the innermost guard first, then those around it. Empty: none are collected. */
let scopes: readonly Term[][] = [];

/** Adds a condition to the expression that is being translated, unless it is already required. */
export function need(condition: Term): void {
  // An outer scope has fewer guards, so a condition there also covers this place.
  const isRequired = scopes.some((list) => list.some(({ text }) => text === condition.text));
  if (!isRequired) scopes[0]?.push(condition);
}

/** Runs a translation with these lists of conditions, and restores the old ones. */
function within<T>(inner: readonly Term[][], run: () => T): T {
  const outer = scopes;
  scopes = inner;
  try {
    return run();
  } finally {
    scopes = outer;
  }
}

/** Runs a translation, and adds its conditions to `list`. */
export function collecting<T>(list: Term[], run: () => T): T {
  return within([list], run);
}

/** Runs a translation whose conditions were already collected, for all arguments at once. */
export function withoutNeeds<T>(run: () => T): T {
  return within([], run);
}

/**
 * Runs a translation whose value matters only where the guard holds. Its conditions become one:
 * for all `vars`, the guard implies them.
 */
export function under<T>(guard: Term, run: () => T, vars: readonly Term[] = []): T {
  if (scopes.length === 0) return run();
  const inner: Term[] = [];
  const result = within([inner, ...scopes], run);
  need(forall(vars, implies(guard, and(...inner))));
  return result;
}

/** A translated term, and what must hold for it to have a value. */
export function withNeeds<T>(translate: () => T): { translated: T; defined: Term } {
  const needs: Term[] = [];
  const translated = collecting(needs, translate);
  return { translated, defined: and(...needs) };
}
