/** The text that z3 gets. It depends only on the formulas, not on what was translated before. */
import { and, argument, canonical, forall, not, type Term } from "./terms.ts";

/** SMT-LIB that is unsatisfiable only if the goals follow from what is given. */
export function scriptOf(given: readonly Term[], goals: readonly Term[]): string {
  const asserted = [...given, not(and(...goals))];
  const symbols = new Map<string, Term>();
  const sorts = new Set<string>();
  // The facts of a symbol join the list, and the loop reaches them too.
  for (const formula of asserted) {
    const assertion = assertionOf(formula);
    for (const sort of assertion.sorts) sorts.add(sort);
    for (const [declaration, symbol] of assertion.symbols) {
      if (symbols.has(declaration)) continue;
      symbols.set(declaration, symbol);
      asserted.push(...(symbol.facts?.() ?? []));
    }
  }
  // To z3 a string is only a symbol, so it needs the fact that different strings differ.
  const strings = [...symbols.values()].filter(({ literal }) => literal !== undefined);
  // A free variable becomes a constant with any value. Its number depends on what was translated
  // before, so it gets a new one. The bound variables already have theirs from `canonical`.
  const free = [...new Set(asserted.flatMap((formula) => formula.free))];
  const numbers = new Map(free.map(({ op }, index) => [op, index]));
  return [
    ...[...sorts].map((sort) => `(declare-sort ${sort} 0)`),
    ...symbols.keys(),
    ...free.map(({ op, sort }) => `(declare-const ${op} ${sort})`),
    ...(strings.length > 1 ? [`(assert (distinct ${strings.map(({ op }) => op).join(" ")}))`] : []),
    ...asserted.map((formula) => assertionOf(formula).text),
  ]
    .join("\n")
    .replace(/\?\d+/g, (name) => `?${numbers.get(name)}`);
}

/** A script as a file for any solver. */
export function fileOf(script: string): string {
  return `(set-logic ALL)\n${script}\n(check-sat)\n`;
}

interface Assertion {
  readonly text: string;
  /** By their declarations. */
  readonly symbols: ReadonlyMap<string, Term>;
  readonly sorts: ReadonlySet<string>;
}

const assertions = new WeakMap<Term, Assertion>();

/** A formula as an `assert` of SMT-LIB, with the symbols and sorts that must be declared for it. */
function assertionOf(formula: Term): Assertion {
  const known = assertions.get(formula);
  if (known !== undefined) return known;
  const symbols = new Map<string, Term>();
  const sorts = new Set<string>();
  for (const term of subterms(formula)) {
    const { op, sort, args, facts } = term;
    if (sort !== "Bool" && sort !== "Int") sorts.add(sort);
    if (facts === undefined) continue;
    symbols.set(`(declare-fun ${op} (${args.map((each) => each.sort).join(" ")}) ${sort})`, term);
  }
  const assertion = { text: `(assert ${canonical(withTriggers(formula))})`, symbols, sorts };
  assertions.set(formula, assertion);
  return assertion;
}

/** The term and all its parts, each after its own parts. */
function subterms(term: Term, found = new Set<Term>()): Set<Term> {
  if (found.has(term)) return found;
  for (const each of term.args) subterms(each, found);
  return found.add(term);
}

/** Whether a term has only variables and uninterpreted symbols. z3 cannot match arithmetic. */
function isMatchable(term: Term): boolean {
  return term.op.startsWith("?") || (term.facts !== undefined && term.args.every(isMatchable));
}

/**
 * Adds triggers to a clause. z3 makes an instance of the clause where it meets a term that matches a
 * trigger. So a bad trigger can lose a proof, but cannot prove a false claim.
 *
 * Triggers are the smallest matchable terms that have all variables of the clause. Pairs that have
 * them together are added, unless one such term has no nested application. A formula without a
 * quantifier in front, or with triggers of its own, stays as it is.
 */
function withTriggers(formula: Term): Term {
  const { vars } = formula;
  if (vars === undefined || formula.text.includes(":pattern")) return formula;
  const body = argument(formula, 0);
  const count = (term: Term) => vars.filter((each) => term.free.includes(each)).length;
  // No application inside it has as many of the clause's variables. A smaller trigger matches more.
  const isSmallest = (term: Term) =>
    term.args.every((each) => each.args.length === 0 || count(each) < count(term));
  // A variable of an inner quantifier is not in scope where the trigger stands.
  const lacksInnerVariables = (term: Term) => term.free.every((each) => body.free.includes(each));
  const found = [...subterms(body)].filter(
    (term) =>
      term.args.length > 0 &&
      isMatchable(term) &&
      count(term) > 0 &&
      isSmallest(term) &&
      lacksInnerVariables(term),
  );
  const terms = [...new Map(found.map((term) => [term.text, term])).values()];
  const whole = terms.filter((term) => count(term) === vars.length);
  const partial = terms.filter((term) => count(term) < vars.length);
  const hasFlat = whole.some((term) => term.args.every((each) => each.args.length === 0));
  const pairs = (hasFlat ? [] : partial)
    .flatMap((second, index) => partial.slice(0, index).map((first) => [first, second]))
    .filter((pair) => vars.every((each) => pair.some((term) => term.free.includes(each))));
  return forall(vars, body, [...whole.map((term) => [term]), ...pairs]);
}
