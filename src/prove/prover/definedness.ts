/**
 * What must hold for an expression to have a value: `f[x]` needs x in the domain of f, and so on.
 * Terms are total, so they mean what TLA+ means only where these conditions hold. Each is proved.
 */
import type { SourceLocation } from "../../tla/engine/errors.ts";
import { openLocations } from "./open-locations.ts";
import { and, FALSE, forall, implies, type Term, TRUE } from "./terms.ts";

/** What the expressions of one line need. It only explains a lost obligation, and proves nothing. */
export interface LocatedNeed {
  /** Such as `Raft.tla, line 147, as line 352 uses it`. */
  readonly where: string;
  readonly condition: Term;
}

/** For each collected condition, the expressions that it comes from. */
const origins = new WeakMap<Term, () => LocatedNeed[]>();

/** The conditions of the innermost guard first, then those around it. Empty: none are collected. */
let scopes: readonly Term[][] = [];

/** Adds a condition to the expression that is being translated, unless it is already required. */
export function need(condition: Term): void {
  if (scopes.length === 0) return;
  const inner = openLocations.at(-1);
  const outer = openLocations.findLast(({ line }) => line !== inner?.line);
  addNeed(condition, () => (inner ? [{ where: showLines(inner, outer), condition }] : []));
}

function showLines(inner: SourceLocation, outer: SourceLocation | undefined): string {
  const own = `${inner.module}.tla, line ${inner.line}`;
  if (outer === undefined) return own;
  const file = outer.module === inner.module ? "" : ` of ${outer.module}.tla`;
  return `${own}, as line ${outer.line}${file} uses it`;
}

/** Splits conditions by the lines that need them. */
export function locateNeeds(conditions: readonly Term[]): LocatedNeed[] {
  const all = [...new Set(conditions)].flatMap((each) => origins.get(each)?.() ?? []);
  return [...new Set(all.map(({ where }) => where))].map((where) => ({
    where,
    condition: and(...all.filter((each) => each.where === where).map((each) => each.condition)),
  }));
}

function addNeed(condition: Term, locate: () => LocatedNeed[]): void {
  // An outer scope has fewer guards, so a condition there also covers this place.
  const isRequired = scopes.some((list) => list.some(({ text }) => text === condition.text));
  if (isRequired) return;
  scopes[0]?.push(condition);
  // All lines share these two terms. And without a guard, `under` passes a condition on as it is.
  if (condition !== TRUE && condition !== FALSE && !origins.has(condition))
    origins.set(condition, locate);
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
  const guarded = (condition: Term) => forall(vars, implies(guard, condition));
  addNeed(guarded(and(...inner)), () =>
    locateNeeds(inner).map(({ where, condition }) => ({ where, condition: guarded(condition) })),
  );
  return result;
}

/** A translated term, and what must hold for it to have a value. */
export function withNeeds<T>(translate: () => T): { translated: T; defined: Term } {
  const needs: Term[] = [];
  const translated = collecting(needs, translate);
  return { translated, defined: and(...needs) };
}
