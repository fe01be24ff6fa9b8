/** Turns the syntax of an expression into the compiler's tree, with SANY's names and places. */
import { counted } from "../../support/counted.ts";
import {
  type Application,
  type Argument,
  applied,
  type Bound,
  type Expression,
  isBeyondTlc,
} from "../compiler/tree.ts";
import type { SourceLocation } from "../engine/errors.ts";
import { mistake, unread } from "./mistake.ts";
import { NOWHERE, Scope, type Tables } from "./names.ts";
import { type Grouped, grouped } from "./precedence.ts";
import { isSymbol, References } from "./references.ts";
import { partAt, partsOfType, type Syntax } from "./syntax.ts";
import { stringOf } from "./tokens.ts";

/** Resolves the definitions of a LET, and its body. */
type LetResolver = (node: Syntax, scope: Scope) => Expression;

/** An application of a built-in operator. */
export function builtin(
  name: string,
  place: SourceLocation,
  operands: readonly Argument[],
  bounds: readonly Bound[] = [],
): Application {
  return { kind: "apply", place, operator: { kind: "builtin", name }, operands, bounds };
}

/** The constructs whose parts are all expressions, or brackets and arrows. */
const SIMPLE: ReadonlyMap<string, string> = new Map([
  ["finite_set_literal", "$SetEnumerate"],
  ["tuple_literal", "$Tuple"],
  ["set_of_functions", "$SetOfFcns"],
  ["if_then_else", "$IfThenElse"],
  ["step_expr_or_stutter", "$SquareAct"],
  ["step_expr_no_stutter", "$AngleAct"],
  ["conj_list", "$ConjList"],
  ["disj_list", "$DisjList"],
  ["case_arm", "$Pair"],
  ["case", "$Case"],
]);

const PUNCTUATION = /^([lr]angle_bracket(_sub)?|(all_map|maps)_to|case_(box|arrow))$/;

/** What may follow `]_`, `>>_` or `WF_`. SANY and the grammar differ about the rest. */
const SUBSCRIPTS = new Set(["identifier_ref", "prefixed_op", "parentheses", "tuple_literal"]);

/**
 * SANY's name of each quantifier without a set. `what` names it in an error, and is null for one
 * that stays in the tree.
 */
const UNBOUNDED: Readonly<Record<string, readonly [name: string, what: string | null]>> = {
  forall: ["$UnboundedForall", "\\A without a set"],
  exists: ["$UnboundedExists", "\\E without a set"],
  temporal_forall: ["$TemporalForall", null],
  temporal_exists: ["$TemporalExists", null],
};

export class Expressions {
  readonly tables: Tables;
  /** The module that is being resolved. */
  readonly module: Syntax;
  readonly references: References = new References(this);
  readonly #let: LetResolver;
  /** The update of an EXCEPT whose new value is being resolved. Null where `@` is a mistake. */
  #update: SourceLocation | null = null;

  constructor(tables: Tables, module: Syntax, resolveLet: LetResolver) {
    this.tables = tables;
    this.module = module;
    this.#let = resolveLet;
  }

  /** @throws MistakeError, UnreadError */
  of(node: Syntax, scope: Scope): Expression {
    return this.#grouped(grouped(node), scope);
  }

  #grouped(group: Grouped, scope: Scope): Expression {
    const { place } = group;
    if (group.kind === "operand") return this.#operand(group.node, scope);
    if (group.kind === "selection") {
      const { base, node } = group;
      // SANY reads `f[x \in S]` as the start of a function.
      if (node.parts.slice(1).some(beginsLikeBound))
        unread("x \\in S as the argument of a function, without parentheses,", place);
      const selected = this.#grouped(base, scope);
      if (node.type === "record_value")
        return builtin("$RcdSelect", place, [selected, fieldName(partAt(node, 1))]);
      const keys = node.parts.slice(1);
      this.#checkKeyCount(selected, keys.length, place);
      return builtin("$FcnApply", place, [selected, this.#key(keys, place, scope)]);
    }
    const { name } = group.symbol;
    const operator = this.references.symbol(name, group.token.place, scope);
    const operands = group.operands.map((each) => this.#grouped(each, scope));
    if (name === "\\times") return builtin("$CartesianProd", place, operands);
    return applied(operator, place, operands);
  }

  /** SANY counts the arguments of `f[a, b]` if `f[…] == …` has defined `f`. One may be a tuple. */
  #checkKeyCount(selected: Expression, count: number, place: SourceLocation): void {
    // A single argument is always accepted, because it may be the tuple of all.
    if (count < 2 || selected.kind !== "apply" || selected.operator.kind !== "definition") return;
    const { name, body } = this.tables.definitions.get(selected.operator.id) ?? {};
    if (body?.kind !== "apply" || body.operator.kind !== "builtin") return;
    // This matches `$NonRecursiveFcnSpec` too.
    if (!body.operator.name.endsWith("RecursiveFcnSpec")) return;
    // The bound without a set is a recursive function's own name, and no parameter.
    const bounds = body.bounds.filter(({ domain }) => domain !== null);
    const arity = bounds.reduce((sum, it) => sum + (it.isTuple ? 1 : it.parameters.length), 0);
    if (arity === count) return;
    mistake(
      place,
      `The function ${name} has ${counted(arity, "parameter")}, but gets ${count} arguments here.`,
      arity === 1 ? `For a tuple, write ${name}[<<…>>].` : `Give it ${arity} arguments.`,
    );
  }

  /** `f[a, b]` means `f[<<a, b>>]`. */
  #key(nodes: readonly Syntax[], place: SourceLocation, scope: Scope): Expression {
    const keys = nodes.map((each) => this.of(each, scope));
    return keys.length === 1 ? (keys[0] as Expression) : builtin("$Tuple", place, keys);
  }

  #operand(node: Syntax, scope: Scope): Expression {
    const { type, place, token } = node;
    requireUnambiguous(node);
    const simple = SIMPLE.get(type);
    if (simple !== undefined) return builtin(simple, place, this.#all(node, scope));
    switch (type) {
      case "nat_number":
        return { kind: "number", place, value: numberOf(node) };
      case "string":
        return { kind: "string", place, value: stringOf(token) };
      case "parentheses":
      case "conj_item":
      case "disj_item":
        return this.of(partAt(node, -1), scope);
      case "identifier_ref":
      case "bound_op":
      case "prefixed_op":
        return this.references.call(node, scope);
      case "subexpression":
        return this.references.select(node, scope);
      case "other_arm": {
        const other = { kind: "string", place: NOWHERE, value: "$Other" } as const;
        return builtin("$Pair", place, [other, ...this.#all(node, scope)]);
      }
      case "fairness":
        return builtin(token.text === "WF_" ? "$WF" : "$SF", place, this.#all(node, scope));
      case "let_in":
        return this.#let(node, scope);
      case "record_literal":
        return this.#record("$RcdConstructor", node, scope);
      case "set_of_records":
        return this.#record("$SetOfRcds", node, scope);
      case "except":
        return this.#except(node, scope);
      case "prev_func_val":
        if (this.#update !== null) return { kind: "at", place: this.#update };
        return mistake(place, "@ has a meaning only in the new value of an EXCEPT.");
      default:
        return this.#binder(node, scope);
    }
  }

  /** The parts of a node as expressions, without its brackets and arrows. */
  #all(node: Syntax, scope: Scope): readonly Expression[] {
    return contents(node).map((part) => this.of(part, scope));
  }

  /** The constructs that bind variables. */
  #binder(node: Syntax, scope: Scope): Expression {
    const { type, place } = node;
    const inner = new Scope(scope);
    const bounded = (name: string, bounds: readonly Syntax[], body: Syntax): Application => {
      const resolved = this.bounds(bounds, scope, inner);
      return builtin(name, place, [this.of(body, inner)], resolved);
    };
    const bounds = partsOfType(node, "quantifier_bound");
    switch (type) {
      case "bounded_quantification": {
        const name = partAt(node, 0).type === "forall" ? "$BoundedForall" : "$BoundedExists";
        return bounded(name, bounds, partAt(node, -1));
      }
      case "set_filter":
        return bounded("$SubsetOf", bounds, partAt(node, -1));
      case "set_map":
        return bounded("$SetOfAll", bounds, partAt(node, 0));
      case "function_literal":
        return bounded("$FcnConstructor", bounds, partAt(node, -1));
      case "choose": {
        // The parts before the condition are read as one bound. Without a set there is only one
        // part.
        const bound = { ...node, parts: node.parts.slice(0, -1) };
        if (bound.parts.length > 1) return bounded("$BoundedChoose", [bound], partAt(node, -1));
        return this.markUnsupported(
          bounded("$UnboundedChoose", [bound], partAt(node, -1)),
          "CHOOSE without a set",
        );
      }
      case "unbounded_quantification": {
        const [name = "", what = null] = UNBOUNDED[partAt(node, 0).type] ?? [];
        const each = partsOfType(node, "identifier").map((part) => ({ ...part, parts: [part] }));
        const application = bounded(name, each, partAt(node, -1));
        return what === null ? application : this.markUnsupported(application, what);
      }
      default:
        return notAnExpression(node);
    }
  }

  /**
   * Puts an "unsupported" node in place of a construct, as compiler/read.ts does. The compiler
   * rejects it only if it is used. levels.ts still checks the construct, and finds it in `hidden`.
   */
  markUnsupported(application: Application, what: string): Expression {
    const { operator, place } = application;
    const isBeyond = operator.kind === "builtin" && isBeyondTlc(operator.name);
    const expression: Expression = {
      kind: "unsupported",
      place,
      what,
      ...(isBeyond && { isBeyondTlc: true }),
    };
    this.tables.hidden.set(expression, application);
    return expression;
  }

  /** Resolves the sets in `scope`, and adds the variables to `inner`. No set can use one of them. */
  bounds(nodes: readonly Syntax[], scope: Scope, inner: Scope): readonly Bound[] {
    const domains = nodes.map((node) =>
      partsOfType(node, "set_in").length === 0 ? null : this.of(partAt(node, -1), scope),
    );
    return nodes.map((node, i) => {
      const [tuple] = partsOfType(node, "tuple_of_identifiers");
      const parameters = partsOfType(tuple ?? node, "identifier").map(({ token, place }) =>
        this.tables.bind(inner, token.text, place),
      );
      return { parameters, isTuple: tuple !== undefined, domain: domains[i] ?? null };
    });
  }

  #record(name: string, node: Syntax, scope: Scope): Expression {
    const parts = contents(node);
    const seen = new Set<string>();
    // The parts alternate: a field's name, and then its value.
    const pairs = parts.flatMap((field, i) => {
      if (i % 2 === 1) return [];
      const { text } = field.token;
      if (seen.has(text)) mistake(field.place, `The field ${text} appears twice.`, "Keep one.");
      seen.add(text);
      const value = this.of(parts[i + 1] as Syntax, scope);
      return [builtin("$Pair", field.place, [fieldName(field), value])];
    });
    return builtin(name, node.place, pairs);
  }

  #except(node: Syntax, scope: Scope): Expression {
    const base = this.of(partAt(node, 0), scope);
    const updates = node.parts.slice(1).map((update) => {
      const { place } = update;
      const path = partAt(update, 0).parts.map((step) =>
        step.type === "except_update_record_field"
          ? fieldName(partAt(step, 0))
          : this.#key(step.parts, step.place, scope),
      );
      const outer = this.#update;
      this.#update = place;
      const value = this.of(partAt(update, 1), scope);
      this.#update = outer;
      return builtin("$Pair", place, [builtin("$Seq", place, path), value]);
    });
    return builtin("$Except", node.place, [base, ...updates]);
  }
}

function contents(node: Syntax): readonly Syntax[] {
  return node.parts.filter(({ type }) => !PUNCTUATION.test(type));
}

function fieldName({ token, place }: Syntax): Expression {
  return { kind: "string", place, value: token.text };
}

function numberOf({ token, place }: Syntax): number {
  const value = Number(token.text);
  return value < 2 ** 31 ? value : unread("a number beyond 32 bits", place);
}

/** Whether an expression begins like the bound `x \in S` or `<<x, y>> \in S`. */
function beginsLikeBound(node: Syntax): boolean {
  if (node.type !== "bound_infix_op") return false;
  const left = partAt(node, 0);
  const isIntro = left.type === "identifier_ref" || left.type === "tuple_literal";
  return isIntro ? partAt(node, 1).type === "in" : beginsLikeBound(left);
}

/** Whether `\in` is one of the operators of a row. */
function hasMembership({ type, parts }: Syntax): boolean {
  return type === "in" || (/^bound_(in|pre)fix_op$/.test(type) && parts.some(hasMembership));
}

/** Leaves to SANY the forms for which it chooses a reading before it has seen all of them. */
function requireUnambiguous(node: Syntax): void {
  const { type, place } = node;
  const isInBrackets = /^(set_map|set_of_functions|except|step_expr_or_stutter)$/.test(type);
  const isSet = type === "finite_set_literal" && node.parts.length > 0;
  // After `{` or `[`, SANY takes `x \in S` for the bound of `{x \in S : P}` or `[x \in S |-> e]`.
  if ((isInBrackets || isSet) && beginsLikeBound(partAt(node, 0)))
    unread(`x \\in S directly after ${node.token.text}, without parentheses,`, place);
  if (type === "set_map" && hasMembership(partAt(node, 0)))
    unread("\\in before the colon of a set, without parentheses,", place);
  if (type !== "fairness" && !type.startsWith("step_expr")) return;
  // The subscript comes first in `WF_v(A)`, and last in `[A]_v` and `<<A>>_v`.
  const subscript = partAt(node, type === "fairness" ? 0 : -1);
  if (!SUBSCRIPTS.has(subscript.type)) unread("this subscript", subscript.place);
}

const UNREAD: Readonly<Record<string, string>> = {
  label: "a label",
  real_number: "a decimal number",
  binary_number: "a binary number",
  octal_number: "an octal number",
  hex_number: "a hexadecimal number",
  bound_nonfix_op: "an operator symbol before its operands",
};

function notAnExpression(node: Syntax): never {
  const { type, token, place } = node;
  if (type === "lambda" || isSymbol(node))
    mistake(place, `A value is needed here, but ${token.text} is an operator.`);
  return unread(UNREAD[type] ?? type.replaceAll("_", " "), place);
}
