/** The axioms of Counting.tla in cvc5's theory of finite sets, where Cardinality has its meaning. */
import {
  binders,
  bodyOf,
  operand,
  operands,
  type ScopedExpr,
  type Syntax,
  withLocation,
} from "./syntax.ts";
import { uncovered } from "./terms.ts";

const OPERATORS: Readonly<Record<string, string>> = {
  "\\land": "and",
  "\\lor": "or",
  "=>": "=>",
  "=": "=",
  ">": ">",
  "<": "<",
  "\\leq": "<=",
  "\\geq": ">=",
  "+": "+",
  "*": "*",
  "\\subseteq": "set.subset",
  "\\union": "set.union",
  "\\intersect": "set.inter",
  "\\": "set.minus",
  Cardinality: "set.card",
};

/** SMT-LIB that is unsatisfiable only if `\A A, ... \in SUBSET Server : P` holds for each finite Server. */
export function scriptOfAxiom(syntax: Syntax, name: string): string {
  const axiom = syntax.resolved(bodyOf(syntax.definition(name)));
  const isServer = (expr: ScopedExpr | undefined) =>
    expr !== undefined && syntax.declared(expr)?.name === "Server";
  const parameterOf = (expr: ScopedExpr | undefined) => {
    const node = expr && syntax.resolved(expr).node;
    return node?.kind === "apply" && node.operator.kind === "parameter"
      ? node.operator.id
      : undefined;
  };

  /**
   * The set of the witnesses of `\E s \in A : P`, which holds if that set is not empty. P must be
   * TRUE, `s \in B` or `s \notin B`.
   */
  const witnesses = (exists: ScopedExpr): string => {
    const [binder, second] = binders(exists);
    if (binder === undefined || second !== undefined) return uncovered("two bound variables here");
    const body = syntax.resolved(operand(exists, 0));
    const test = syntax.operator(body);
    if (test === "TRUE") return text(binder.domain);
    const operation = test === "\\in" ? "set.inter" : test === "\\notin" ? "set.minus" : undefined;
    if (operation === undefined || parameterOf(operands(body)[0]) !== binder.id) {
      return uncovered("this condition in an axiom");
    }
    return `(${operation} ${text(binder.domain)} ${text(operand(body, 1))})`;
  };

  const text = (expr: ScopedExpr): string => {
    const top = syntax.resolved(expr);
    if (top.node.kind === "number") return `${top.node.value}`;
    if (isServer(top)) return "Server";
    if (parameterOf(top) !== undefined) return `set${parameterOf(top)}`;
    const operator = syntax.operator(top) ?? "";
    if (operator === "$BoundedExists")
      return `(distinct ${witnesses(top)} (as set.empty (Set Node)))`;
    const translated = OPERATORS[operator] ?? uncovered(`${operator} in an axiom`);
    return `(${translated} ${operands(top).map(text).join(" ")})`;
  };

  return withLocation(axiom.node.place, () => {
    const sets = syntax.operator(axiom) === "$BoundedForall" ? binders(axiom) : [];
    if (
      sets.length === 0 ||
      !sets.every(({ domain }) => isServer(syntax.match("SUBSET", domain)[0]))
    ) {
      uncovered("an axiom that does not begin with \\A ... \\in SUBSET Server");
    }
    // The script asks for a counterexample. So each bound set becomes a constant, named by its id
    // as in `text`, and P is negated.
    return [
      "(declare-sort Node 0)",
      "(declare-const Server (Set Node))",
      ...sets.map(({ id }) => `(declare-const set${id} (Set Node))`),
      ...sets.map(({ id }) => `(assert (set.subset set${id} Server))`),
      `(assert (not ${text(operand(axiom, 0))}))`,
    ].join("\n");
  });
}
