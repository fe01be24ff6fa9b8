/** Resolves the use of a name or an operator symbol, and checks its operands. */
import {
  type Argument,
  applied,
  type Expression,
  isExpression,
  type Operator,
} from "../compiler/tree.ts";
import type { SourceLocation } from "../engine/errors.ts";
import { mistake, unread } from "./mistake.ts";
import { unknownName, wrongOperandCount } from "./name-advice.ts";
import { type Meaning, Scope, type Tables } from "./names.ts";
import { INFIX, POSTFIX, PREFIX } from "./operator-table.ts";
import { partAt, partsOfType, type Syntax } from "./syntax.ts";

const SYMBOL_TABLES = new Map([
  ["prefix_op_symbol", PREFIX],
  ["infix_op_symbol", INFIX],
  ["postfix_op_symbol", POSTFIX],
]);

/** Whether a node is an operator symbol that is named, not applied. */
export function isSymbol({ type }: Syntax): boolean {
  return SYMBOL_TABLES.has(type);
}

/** The name of an identifier, or SANY's name of an operator symbol. */
export function nameOf({ type, token }: Syntax): string {
  return SYMBOL_TABLES.get(type)?.get(token.text)?.name ?? token.text;
}

/** One step of `I(a)!J!Op(b)`. */
interface PathPart {
  readonly name: string;
  readonly operands: readonly Syntax[];
}

function pathOf(node: Syntax): readonly PathPart[] {
  switch (node.type) {
    case "identifier_ref":
      return [{ name: nameOf(node), operands: [] }];
    case "bound_op":
    case "bound_nonfix_op":
      return [{ name: nameOf(partAt(node, 0)), operands: node.parts.slice(1) }];
    case "prefixed_op":
    case "subexpr_prefix":
    case "subexpr_component":
      return node.parts.flatMap(pathOf);
    default:
      return unread("the selection of a part with !", node.place);
  }
}

/** The meaning of a path such as `I!Name`, if it neither takes nor gets operands. */
function findWithoutOperands(steps: readonly PathPart[], scope: Scope): Meaning | undefined {
  if (steps.some(({ operands }) => operands.length > 0)) return undefined;
  const meaning = scope.find(steps.map(({ name }) => name).join("!"));
  return meaning?.arities.length === 0 ? meaning : undefined;
}

/** What resolves the operands. */
interface Expressions {
  readonly tables: Tables;
  readonly module: Syntax;
  of(node: Syntax, scope: Scope): Expression;
}

export class References {
  readonly #expressions: Expressions;

  constructor(expressions: Expressions) {
    this.#expressions = expressions;
  }

  /** `name`, `Op(a, b)` or `I(a)!Op(b)`. */
  call(node: Syntax, scope: Scope): Expression {
    const steps = pathOf(node);
    const fact = findWithoutOperands(steps, scope);
    if (fact?.kind === "fact") return fact.body;
    const { operator, arities, name } = this.#follow(steps, node.place, scope);
    const written = steps.flatMap(({ operands }) => operands);
    if (written.length !== arities.length)
      throw wrongOperandCount(name, arities.length, written, node.place);
    const operands = written.map((each, i) => this.argument(each, arities[i] ?? 0, scope));
    return applied(operator, node.place, operands);
  }

  /** `Name!:` is the body of a definition or a fact. `Name!2` is the second item of its list. */
  select(node: Syntax, scope: Scope): Expression {
    const meaning = findWithoutOperands(pathOf(partAt(node, 0)), scope);
    let body = meaning?.kind === "fact" ? meaning.body : undefined;
    if (meaning?.kind === "operator" && meaning.operator.kind === "definition")
      body = this.#expressions.tables.definitions.get(meaning.operator.id)?.body;
    const { text } = partAt(node, -1).token;
    if (body !== undefined && text === ":") return body;
    if (body?.kind === "apply" && body.operator.kind === "builtin") {
      const item = body.operands[Number(text) - 1];
      if (/^\$(Conj|Disj)List$/.test(body.operator.name) && item && isExpression(item)) return item;
    }
    return unread("the selection of a part with !", node.place);
  }

  /** The operator that a symbol such as `+` stands for, if its operands are values. */
  symbol(name: string, place: SourceLocation, scope: Scope): Operator {
    return this.#follow([{ name, operands: [] }], place, scope).operator;
  }

  /**
   * An operand for a parameter that takes `arity` operands itself. With 0 it is an expression.
   * Otherwise it must be a LAMBDA, or the name of an operator that takes so many values.
   */
  argument(node: Syntax, arity: number, scope: Scope): Argument {
    if (arity === 0) return this.#expressions.of(node, scope);
    const { place } = node;
    const wrong = (): never =>
      mistake(
        place,
        `An operator with ${arity} ${arity === 1 ? "parameter" : "parameters"} is needed here.`,
        "Write its name without operands, or a LAMBDA.",
      );
    if (node.type === "lambda") {
      if (partsOfType(node, "identifier").length !== arity) wrong();
      return { kind: "operator", place, operator: this.#lambda(node, scope) };
    }
    const isName = node.type === "identifier_ref" || node.type === "prefixed_op";
    if (!isName && !isSymbol(node)) wrong();
    const steps = isName ? pathOf(node) : [{ name: nameOf(node), operands: [] }];
    if (steps.some(({ operands }) => operands.length > 0)) wrong();
    const { operator, arities, name } = this.#follow(steps, place, scope);
    // `A \X B \X C` is one product of three sets, so `\X` is not an ordinary operator of two
    // operands.
    if (name === "\\times") unread("\\X as an operand", place);
    if (arities.length !== arity || arities.some((each) => each > 0)) wrong();
    return { kind: "operator", place, operator };
  }

  /** A LAMBDA becomes a definition with that name, as in SANY's tree. */
  #lambda(node: Syntax, scope: Scope): Operator {
    const { tables } = this.#expressions;
    const inner = new Scope(scope);
    const parameters = partsOfType(node, "identifier").map(({ token, place }) =>
      tables.bind(inner, token.text, place),
    );
    const body = this.#expressions.of(partAt(node, -1), inner);
    const [id, { place }] = [tables.newId(), node];
    tables.definitions.set(id, { id, name: "LAMBDA", place, parameters, body, isRecursive: false });
    return { kind: "definition", id };
  }

  /**
   * The operator that a path such as `I(a)!Op` names. Each part before the last must be an
   * instance.
   */
  #follow(
    steps: readonly PathPart[],
    place: SourceLocation,
    scope: Scope,
  ): Meaning & { readonly kind: "operator" } {
    let name = "";
    let operandCount = 0;
    for (const step of steps.slice(0, -1)) {
      name += step.name;
      operandCount += step.operands.length;
      const { kind, arities } = this.#find(name, place, scope);
      if (kind !== "instance") unread("the selection of a part with !", place);
      // An instance inside an instance also has the parameters of the outer one, so the counts add
      // up.
      if (arities.length !== operandCount)
        throw wrongOperandCount(name, arities.length, step.operands, place);
      name += "!";
    }
    name += steps.at(-1)?.name;
    const meaning = this.#find(name, place, scope);
    if (meaning.kind === "operator") return meaning;
    if (meaning.kind === "fact") unread("this use of a theorem or an ASSUME", place);
    return mistake(place, `${name} is an instance of a module.`, `Write ${name}!Name.`);
  }

  #find(name: string, place: SourceLocation, scope: Scope): Meaning {
    const meaning = scope.find(name);
    if (meaning === undefined) throw unknownName(name, place, scope, this.#expressions.module);
    // definitions.ts asks this to see whether `f[x \in S] == e` is recursive.
    if (meaning.kind === "operator" && meaning.operator.kind === "parameter")
      this.#expressions.tables.usedParameters.add(meaning.operator.id);
    return meaning;
  }
}
