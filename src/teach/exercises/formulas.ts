/**
 * What a part of an answer stands for: through names and calls, and as a server.
 *
 * TLA+ passes arguments by name. So a `Formula` is a node with the `Context` in which it was
 * written, and a parameter is bound to its argument's `Formula`. The answer's own parameters and
 * the bound variables have no argument. They are bound to a `Who`. A `Meant` is either of the two.
 *
 * A wrong `own` lets an answer pass that reads too much. A wrong `other` accuses a right answer.
 * `unknown` does neither. Names such as `$SubsetOf` are those of SANY, the parser of TLC.
 */
import type {
  Application,
  Argument,
  Definition,
  Id,
  Operator,
  SpecTree,
} from "../../tla/compiler/tree.ts";
import { STANDARD_TEXTS } from "../../tla/parser/standard-modules.ts";

/**
 * What is known about a value that is used as a server.
 * - `own`: it is a parameter of the answer, whose variables the answer may read.
 * - `other`: it can be any other server.
 * - `unknown`: it may be either, or no server at all.
 */
export interface Who {
  readonly kind: "own" | "other" | "unknown";
  /**
   * For a bound variable: whether a condition may have ruled out the other servers. If so, `other`
   * counts as `unknown`. `Reads.read` in knowledge.ts sets it in place, so that all later uses
   * of the variable see it. It is absent for a parameter of the answer, and is never set there.
   */
  isTested?: boolean;
}

export const OWN: Who = { kind: "own" };
export const UNKNOWN: Who = { kind: "unknown" };

export const SET_OPERATORS = ["\\union", "\\intersect", "\\"];

export interface Context {
  /** What parameters and bound variables stand for. */
  readonly bindings: ReadonlyMap<Id, Meant>;
  /** The calls of recursive definitions that lead here. */
  readonly entered: readonly string[];
}

export interface Formula<Node extends Argument = Argument> {
  readonly node: Node;
  readonly context: Context;
}

export type Meant = Formula | Who;

export function isFormula(meant: Meant): meant is Formula {
  return "node" in meant;
}

/** The context of a definition's body, in which each parameter stands for its operand. */
export function contextOfCall(
  { parameters }: Definition,
  operands: readonly Formula[],
  context: Context,
): Context {
  return parameters.reduce(
    (inner, id, position) => binding(inner, id, operands[position] ?? UNKNOWN),
    context,
  );
}

/** The context with one more name. */
export function binding(context: Context, id: Id, meant: Meant): Context {
  return { ...context, bindings: new Map(context.bindings).set(id, meant) };
}

/** Each of the nodes, in one context. */
export function formulas(nodes: readonly Argument[], context: Context): readonly Formula[] {
  return nodes.map((node) => ({ node, context }));
}

/** The operands of a formula. */
export function operandsOf(meant: Meant): readonly Formula[] {
  return isApplication(meant) ? formulas(meant.node.operands, meant.context) : [];
}

/** The name of the built-in operator that the formula applies, or "". */
export function builtinOf(meant: Meant): string {
  const operator = isApplication(meant) ? meant.node.operator : null;
  return operator?.kind === "builtin" ? operator.name : "";
}

/** The parts of a formula that binds one variable, such as `{s \in S : body}`. Otherwise null. */
export function binderOf(meant: Meant): { id: Id; domain: Formula; body: Formula } | null {
  if (!isApplication(meant)) return null;
  const [bound, ...more] = meant.node.bounds;
  const [id, ...moreIds] = bound?.parameters ?? [];
  const [body] = operandsOf(meant);
  if (!bound?.domain || bound.isTuple || id === undefined || body === undefined) return null;
  if (more.length + moreIds.length > 0) return null;
  return { id, domain: { node: bound.domain, context: meant.context }, body };
}

function isApplication(meant: Meant): meant is Formula<Application> {
  return isFormula(meant) && meant.node.kind === "apply";
}

/** Resolves names, and says which servers a formula can give. In doubt, it says `unknown`. */
export class Meanings {
  readonly #spec: SpecTree;
  readonly #closed: readonly string[];

  /** @param closed the definitions that are not replaced by their bodies */
  constructor(spec: SpecTree, closed: readonly string[]) {
    this.#spec = spec;
    this.#closed = closed;
  }

  /** The formula itself, or what its name or call stands for. */
  of(meant: Meant): Meant {
    if (!isFormula(meant)) return meant;
    const { node, context } = meant;
    if (node.kind === "let") return this.of({ node: node.body, context });
    if (node.kind !== "apply") return meant;
    if (node.operator.kind === "parameter" && node.operands.length === 0)
      return this.of(context.bindings.get(node.operator.id) ?? UNKNOWN);
    const called = this.definitionOf(node.operator);
    // The standard modules have no real bodies.
    // A recursive definition is not expanded either, because that would never end.
    if (called === undefined || called.isRecursive || this.#isStandard(called)) return meant;
    const inBody = contextOfCall(called, operandsOf(meant), context);
    return this.of({ node: called.body, context: inBody });
  }

  /** The operator's definition. Undefined if it has none, or if that is closed. */
  definitionOf(operator: Operator): Definition | undefined {
    if (operator.kind !== "definition") return undefined;
    const definition = this.#spec.definitions.get(operator.id);
    return this.#closed.includes(definition?.name ?? "") ? undefined : definition;
  }

  #isStandard({ place }: Definition): boolean {
    return STANDARD_TEXTS.has(place.module);
  }

  /** The name of the constant or variable that the formula stands for, or "". */
  declarationOf(formula: Meant): string {
    const meant = this.of(formula);
    const operator = isApplication(meant) ? meant.node.operator : null;
    if (operator?.kind !== "declaration") return "";
    return this.#spec.declarations.get(operator.id)?.name ?? "";
  }

  /** Which server the formula gives. */
  who(formula: Meant | undefined): Who["kind"] {
    const meant = this.of(formula ?? UNKNOWN);
    if (!isFormula(meant)) return meant.isTested ? "unknown" : meant.kind;
    const operands = operandsOf(meant);
    switch (builtinOf(meant)) {
      case "$IfThenElse":
        return this.#ownIfAll(operands.slice(1));
      case "$Case":
        return this.#ownIfAll(operands.map((arm) => operandsOf(arm).at(-1)));
      case "$BoundedChoose": {
        const binder = binderOf(meant);
        const among = this.whoIsIn(binder?.domain);
        // Any condition but TRUE may choose one of the answer's own servers from a larger set.
        const isUnconditional = binder !== null && builtinOf(binder.body) === "TRUE";
        return among === "own" || isUnconditional ? among : "unknown";
      }
      default:
        return "unknown";
    }
  }

  /** `own` if all elements of the set are, and `other` if it has the other servers. */
  whoIsIn(set: Meant | undefined): Who["kind"] {
    const meant = this.of(set ?? UNKNOWN);
    if (this.declarationOf(meant) === "Server") return "other";
    const name = builtinOf(meant);
    if (name === "$SetEnumerate") return this.#ownIfAll(operandsOf(meant));
    // A filter or an intersection may remove all other servers, so neither gives `other`.
    if (name === "$SubsetOf")
      return this.whoIsIn(binderOf(meant)?.domain) === "own" ? "own" : "unknown";
    if (!SET_OPERATORS.includes(name)) return "unknown";
    const [left = "unknown", right] = operandsOf(meant).map((each) => this.whoIsIn(each));
    if (name === "\\intersect") return left === "own" || right === "own" ? "own" : "unknown";
    // A part of an `own` set is `own`. And the other servers stay if only own ones are removed.
    if (name === "\\") return left === "own" || right === "own" ? left : "unknown";
    // Only a union is left.
    if (left === "other" || right === "other") return "other";
    return left === right ? left : "unknown";
  }

  #ownIfAll(servers: readonly (Meant | undefined)[]): Who["kind"] {
    return servers.every((each) => this.who(each) === "own") ? "own" : "unknown";
  }

  /** The context in which a condition is true. After `s \in {f, l}`, `s` is a parameter too. */
  assuming(condition: Formula, context: Context): Context {
    const name = builtinOf(condition);
    const operands = operandsOf(condition);
    if (name === "\\land" || name === "$ConjList")
      return operands.reduce((inner, each) => this.assuming(each, inner), context);
    const [left, right] = operands;
    // The operand that the condition shows to be `own`. Any other condition, such as a disjunction,
    // adds nothing.
    let server: Formula | undefined;
    if (name === "\\in" && this.whoIsIn(right) === "own") server = left;
    if (name === "=" && this.who(right) === "own") server = left;
    else if (name === "=" && this.who(left) === "own") server = right;
    if (server === undefined || !isApplication(server)) return context;
    const { operator, operands: applied } = server.node;
    // Only a plain name can be bound anew. Of `f[x] = l`, nothing is remembered.
    const isName = operator.kind === "parameter" && applied.length === 0;
    return isName ? binding(context, operator.id, OWN) : context;
  }
}
