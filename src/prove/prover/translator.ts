/**
 * From expressions of TLA+ to values made of terms. What is not listed here is unsupported.
 * README.md explains terms, values and needs.
 */
import { enabled } from "./branches.ts";
import { Constants } from "./constants.ts";
import { addDeclaredShapes, widenMessageTypes } from "./declared.ts";
import { need, under, withoutNeeds } from "./definedness.ts";
import { atLeastZero, except, fieldName, STRICT, setOfRecords } from "./operators.ts";
import { addInitialShapes, anyValue, type Shape, shapeOf } from "./shapes.ts";
import type { Expressions, States } from "./states.ts";
import {
  bind,
  binders,
  bodyOf,
  invalid,
  isInProof,
  type Name,
  operand,
  operands,
  type ScopedExpr,
  type Syntax,
  withLocation,
} from "./syntax.ts";
import {
  and,
  canonical,
  define,
  eq,
  FALSE,
  forall,
  implies,
  int,
  not,
  or,
  string,
  type Term,
  TRUE,
  uncovered,
  variable,
} from "./terms.ts";
import * as V from "./values.ts";
import { as, type Value } from "./values.ts";

/** Translates the expressions of one proof module. */
export class Translator implements Expressions {
  readonly syntax: Syntax;
  readonly constants: Constants;
  readonly shapes = new Map<string, Shape>();
  /** Any state at all. */
  readonly state = new Map<string, Value>();
  /** The variables that the proof adds to the spec. */
  readonly ghosts = new Set<string>();

  constructor(syntax: Syntax) {
    this.syntax = syntax;
    this.constants = new Constants(syntax);
    for (const conjunct of syntax.flattened("\\land", bodyOf(syntax.definition("Shapes")))) {
      const top = syntax.resolved(conjunct);
      const variable = syntax.operator(top) === "\\in" && syntax.declared(operand(top, 0));
      if (!variable) invalid("Each conjunct of Shapes must be: variable \\in set", top.node.place);
      this.shapes.set(variable.name, shapeOf(syntax, operand(top, 1)));
    }
    addDeclaredShapes(syntax, this.shapes);
    addInitialShapes(syntax, this.shapes);
    for (const id of syntax.tree.rootDeclarations) {
      const declared = syntax.tree.declarations.get(id);
      if (declared?.kind !== "variable") continue;
      const { name, place } = declared;
      const shape = this.shapes.get(name) ?? invalid(`Shapes must give a set to ${name}`, place);
      this.state.set(name, anyValue(shape, `v-${name}`));
      if (isInProof(declared)) this.ghosts.add(name);
    }
    const widened = widenMessageTypes(this);
    if (widened !== undefined) this.constants.values.set(...widened);
  }

  /** The formula that a name is defined as. */
  formula(name: string, states: States): Term {
    return this.truth(bodyOf(this.syntax.definition(name)), states);
  }

  /** The value of an expression that must be TRUE or FALSE. */
  truth(expr: ScopedExpr, states: States): Term {
    return withLocation(expr.node.place, () => V.ofSort("Bool", this.#value(expr, states)));
  }

  /** The value of an expression. */
  value(expr: ScopedExpr, states: States): Value {
    return withLocation(expr.node.place, () => this.#value(expr, states));
  }

  /**
   * `Syntax.unfold`, except for a name to which `Constants` has given a value. A switch is such a
   * name: its definition is only one of its two values.
   */
  unfold(expr: ScopedExpr): ScopedExpr | undefined {
    const definition = this.syntax.named(expr);
    if (definition !== undefined && this.constants.values.has(definition.id)) return undefined;
    // What the ASSUMEs say about a constant need not hold for its replacement.
    if (this.#replacesConstant(expr)) uncovered("an INSTANCE that replaces a constant of the spec");
    return this.syntax.unfold(expr);
  }

  /** Whether this is an INSTANCE that substitutes anything but the constant itself for a constant. */
  #replacesConstant({ node, names }: ScopedExpr): boolean {
    if (node.kind !== "instantiated") return false;
    return node.substitutions.some(({ declaration, argument }) => {
      if (!this.constants.values.has(declaration)) return false;
      const substitute = this.syntax.declared({ node: argument, names });
      return substitute?.id !== declaration;
    });
  }

  /**
   * A literal, a name that has a value, or else the expression that a name stands for. An operator
   * goes to `#applied`.
   */
  #value(expr: ScopedExpr, states: States): Value {
    const { node, names } = expr;
    if (node.kind === "number") return int(node.value);
    if (node.kind === "string") return string(node.value);
    if (node.kind === "unsupported") return uncovered(node.what);
    if (node.kind === "at") {
      const old = names.get(atIn(states));
      return old !== undefined && "kind" in old ? old : uncovered("@ in a LET or under a prime");
    }
    if (node.kind === "apply" && node.operator.kind !== "builtin") {
      // Only a value has a `kind`. A name that is bound to an expression is unfolded below.
      const known = names.get(node.operator.id) ?? this.constants.values.get(node.operator.id);
      if (known !== undefined && "kind" in known) return known;
    }
    const inner = this.unfold(expr);
    if (inner !== undefined) return this.value(inner, states);
    // Nothing is left to unfold: this is an operator, a variable, or a constant without a value.
    const declared = this.syntax.declared(expr);
    if (declared === undefined) return this.#applied(expr, states);
    const { kind, name } = declared;
    if (kind === "constant") return uncovered(`${name} without ASSUME ${name} \\in ...`);
    // Under a prime, `now` is the next state. In an action, that has only the variables that are
    // assigned so far.
    return states.now?.get(name) ?? uncovered(`${name} where it has no value yet`);
  }

  /**
   * The value of a built-in operator. Those in STRICT evaluate all operands. The others are here,
   * because they bind a variable, change the state, or evaluate an operand only under a guard.
   */
  #applied(expr: ScopedExpr, states: States): Value {
    const operator = this.syntax.operator(expr) ?? uncovered("an operator as a value");
    const value = (each: ScopedExpr) => this.value(each, states);
    // There is no state after the next one, so a variable under two primes is unsupported.
    const primed = (each: ScopedExpr) => this.value(each, { now: states.next, isPrimed: true });
    // As in TLC, a later operand needs a value only where the earlier ones do not decide. Under the
    // guard FALSE it is not translated at all, and the TRUE in its place changes no result.
    const given = (guard: Term, each: ScopedExpr) =>
      guard === FALSE ? TRUE : under(guard, () => this.truth(each, states));
    const all = operands(expr);
    const pairs = () =>
      all.map((pair) => [fieldName(value(operand(pair, 0))), value(operand(pair, 1))] as const);
    const strict = STRICT[operator];
    if (strict !== undefined) return strict(...this.#withRecords(operator, all.map(value)));
    switch (operator) {
      case "'":
        return primed(operand(expr, 0));
      case "UNCHANGED": {
        const parts = this.syntax.flattened("$Tuple", operand(expr, 0));
        return and(...parts.map((each) => V.equal(primed(each), value(each))));
      }
      case "ENABLED":
        // An INSTANCE does not substitute for the primed variables under ENABLED.
        if (this.syntax.isInstantiated(expr)) uncovered("ENABLED in an INSTANCE");
        if (states.isPrimed) uncovered("ENABLED under a prime");
        return enabled(this, operand(expr, 0), states.now ?? uncovered("ENABLED without a state"));
      case "\\land":
        return all.reduce((soFar, each) => and(soFar, given(soFar, each)), TRUE);
      case "\\lor":
        return all.reduce((soFar, each) => or(soFar, given(not(soFar), each)), FALSE);
      case "=>": {
        const premise = this.truth(operand(expr, 0), states);
        return implies(premise, given(premise, operand(expr, 1)));
      }
      case "$IfThenElse":
        return this.#conditional(expr, states);
      case "$Case":
        return this.#case(all, states);
      case "$RcdConstructor":
        return V.record(pairs());
      case "$SetOfRcds":
        return setOfRecords(pairs());
      case "$Except": {
        let soFar = this.constants.asRecord(value(operand(expr, 0)));
        for (const change of all.slice(1)) {
          const path = operands(operand(change, 0)).map(value);
          const newValue = (old: Value) =>
            this.value(bind(operand(change, 1), atIn(states), old), states);
          soFar = except(soFar, path, newValue);
        }
        return soFar;
      }
      case "$BoundedForall":
      case "$BoundedExists": {
        const quantifier = operator === "$BoundedForall" ? V.every : V.some;
        const nest = ([first, ...rest]: ReturnType<typeof binders>, body: ScopedExpr): Term => {
          if (first === undefined) return this.truth(body, states);
          const domain = as("set", value(first.domain));
          const formula = quantifier(domain, (element) =>
            nest(rest, bind(body, first.id, element)),
          );
          // Every quorum has such a formula. With a name, z3 sees at once that two copies are equal.
          return domain.family === undefined ? formula : withoutQuantifier(formula);
        };
        return nest(binders(expr), operand(expr, 0));
      }
      case "$BoundedChoose":
      case "$SubsetOf":
      case "$SetOfAll":
      case "$FcnConstructor":
        return this.#comprehension(operator, expr, states);
      default:
        return uncovered(operator.replace("$", ""));
    }
  }

  /** A command is a record where a field is taken from it, or it is compared with one. */
  #withRecords(operator: string, values: Value[]): Value[] {
    const isCompared =
      ["=", "/="].includes(operator) && values.some(({ kind }) => kind === "record");
    if (operator !== "$RcdSelect" && !isCompared) return values;
    return values.map((each) => this.constants.asRecord(each));
  }

  /** IF, THEN, ELSE. Each arm needs a value only where it is taken. */
  #conditional(expr: ScopedExpr, states: States): Value {
    const condition = withoutQuantifier(this.truth(operand(expr, 0), states));
    if (condition === TRUE || condition === FALSE) {
      return this.value(operand(expr, condition === TRUE ? 1 : 2), states);
    }
    const whenTrue = under(condition, () => this.value(operand(expr, 1), states));
    const whenFalse = under(not(condition), () => this.value(operand(expr, 2), states));
    return this.#choose(condition, whenTrue, whenFalse);
  }

  /** CASE may take any arm whose guard holds, so exactly one must hold. */
  #case(pairs: readonly ScopedExpr[], states: States): Value {
    let taken = FALSE;
    const arms = pairs.flatMap((pair) => {
      const guard = operand(pair, 0);
      // SANY gives OTHER as this string.
      const isOther = guard.node.kind === "string" && guard.node.value === "$Other";
      const holds = isOther ? not(taken) : this.truth(guard, states);
      need(not(and(taken, holds)));
      taken = or(taken, holds);
      if (holds === FALSE) return [];
      return { holds, result: under(holds, () => this.value(operand(pair, 1), states)) };
    });
    need(taken);

    if (arms.every(({ result }) => result.kind === "term" && result.sort === "Bool"))
      return and(...arms.map(({ holds, result }) => implies(holds, V.ofSort("Bool", result))));
    const nest = (from: number): Value => {
      const { holds, result } = arms[from] as (typeof arms)[number];
      if (from === arms.length - 1) return result;
      const condition = withoutQuantifier(holds);
      return this.#choose(
        condition,
        result,
        under(not(condition), () => nest(from + 1)),
      );
    };
    return nest(0);
  }

  #choose(condition: Term, whenTrue: Value, whenFalse: Value): Value {
    if (whenTrue.kind !== "record" && whenFalse.kind !== "record")
      return V.choice(condition, whenTrue, whenFalse);
    // One arm is a record. If the other is a command, it must be a record too where it is taken.
    return V.choice(
      condition,
      under(condition, () => this.constants.asRecord(whenTrue)),
      under(not(condition), () => this.constants.asRecord(whenFalse)),
    );
  }

  /**
   * The operators that bind one variable and are not quantifiers. SANY names them so:
   *
   * - $BoundedChoose: `CHOOSE x \in domain : body`
   * - $SubsetOf: `{x \in domain : body}`
   * - $SetOfAll: `{body : x \in domain}`
   * - $FcnConstructor: `[x \in domain |-> body]`
   */
  #comprehension(operator: string, expr: ScopedExpr, states: States): Value {
    const [binder, second] = binders(expr);
    if (binder === undefined || second !== undefined) return uncovered("two bound variables here");
    const domain = as("set", this.value(binder.domain, states));
    const body = (element: Value) => this.value(bind(operand(expr, 0), binder.id, element), states);
    if (operator === "$BoundedChoose") return chooseExtreme(domain, body);
    // The body must have a value for each element, and these needs are collected here, once. `at`
    // runs later, wherever the result is used, and must not add them to that other expression.
    V.needForEach(domain, body);
    const at = (element: Value) => withoutNeeds(() => body(element));
    if (operator === "$SubsetOf")
      return V.filter(domain, (element) => V.ofSort("Bool", at(element)));
    if (operator === "$SetOfAll") return V.image(domain, at);
    // A function on `1 .. n` is a sequence. For a negative n it is empty, so its length is 0.
    if (domain.ends?.low.literal === 1) return V.sequence(atLeastZero(domain.ends.high), at);
    return { kind: "function", domain, at };
  }
}

/** The body of a binder, translated for one value of its variable. */
type Body = (element: Value) => Value;

/**
 * `CHOOSE x \in domain : property(x)`. TLA+ does not say which element is chosen if several have
 * the property, or none. So the result is the greatest element, or the least if the property says so
 * word for word, with the need that it is the only one with the property. Without that need,
 * `CHOOSE n \in 1 .. 2 : TRUE` would be proved to be 2.
 */
function chooseExtreme(domain: V.SetValue, property: Body): Term {
  const anyNumber = variable("Int");
  const written = findWrittenEnd(domain, property, anyNumber);
  const chosen = V.extreme(domain, written ?? "greatest");
  // Here the need holds by its form, so z3 need not show it in each obligation again. The first test
  // is essential: an empty set has no such element, whatever the property says.
  if (V.isNeverEmpty(domain) && written !== undefined) return chosen;
  const exists = domain.has(chosen);
  const isOnlyOne = V.every(domain, (element) =>
    V.equal(property(element), V.equal(element, chosen)),
  );
  need(and(exists, isOnlyOne));
  return chosen;
}

const ENDS: readonly V.End[] = ["greatest", "least"];

/**
 * The end of the set at which the property says that `element` is, as in `\A y \in domain :
 * y <= element`. It also collects the needs of the property, for all values of the variable `element`.
 */
function findWrittenEnd(domain: V.SetValue, property: Body, element: Term): V.End | undefined {
  const written = under(domain.has(element), () => V.ofSort("Bool", property(element)), [element]);
  const sayIsLast = (end: V.End) =>
    V.every(domain, (each) => V.IS_WITHIN[end](V.ofSort("Int", each), element));
  return ENDS.find((end) => canonical(written) === canonical(sayIsLast(end)));
}

/** A condition is copied into each part of a value. One with a quantifier gets a name first. */
function withoutQuantifier(condition: Term): Term {
  if (!condition.text.includes("(forall")) return condition;
  return define("truth", [], condition, (name, vars) =>
    forall(vars, eq(name, condition), [[name]]),
  );
}

/**
 * The name under which `@` is bound. Its value belongs to the state of its EXCEPT. So an `@` with a
 * prime of its own does not find that value, and is unsupported.
 */
function atIn({ isPrimed }: States): Name {
  return isPrimed ? "@'" : "@";
}
