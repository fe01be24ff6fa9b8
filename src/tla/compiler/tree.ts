/** The syntax tree: a spec as SANY resolves it, with every name bound to its definition. */
import { RefusedError, type SourceLocation, showLocation } from "../engine/errors.ts";

/** SANY's number of a definition, declaration or parameter. */
export type Id = number;

export type Operator =
  | { readonly kind: "builtin"; readonly name: string }
  | { readonly kind: "definition"; readonly id: Id }
  | { readonly kind: "declaration"; readonly id: Id }
  | { readonly kind: "parameter"; readonly id: Id };

/** x \in domain, <<x, y>> \in domain, or x without a domain. */
export interface Bound {
  readonly parameters: readonly Id[];
  readonly isTuple: boolean;
  readonly domain: Expression | null;
}

export interface Application {
  readonly kind: "apply";
  readonly place: SourceLocation;
  readonly operator: Operator;
  readonly operands: readonly Argument[];
  readonly bounds: readonly Bound[];
}

export interface LetExpression {
  readonly kind: "let";
  readonly place: SourceLocation;
  readonly definitions: readonly Id[];
  readonly body: Expression;
}

/** The body of a definition from an INSTANCE, with the substitutions for its declarations. */
export interface Instantiated {
  readonly kind: "instantiated";
  readonly place: SourceLocation;
  readonly substitutions: readonly { readonly declaration: Id; readonly argument: Argument }[];
  readonly body: Expression;
}

export type Expression =
  | { readonly kind: "number"; readonly place: SourceLocation; readonly value: number }
  | { readonly kind: "string"; readonly place: SourceLocation; readonly value: string }
  | { readonly kind: "at"; readonly place: SourceLocation }
  | {
      readonly kind: "unsupported";
      readonly place: SourceLocation;
      readonly what: string;
      readonly isBeyondTlc?: true;
    }
  | LetExpression
  | Instantiated
  | Application;

/** An operand: an expression, or an operator passed by name. */
export type Argument =
  | Expression
  | { readonly kind: "operator"; readonly place: SourceLocation; readonly operator: Operator };

export interface Definition {
  readonly id: Id;
  readonly name: string;
  readonly place: SourceLocation;
  readonly parameters: readonly Id[];
  readonly body: Expression;
  readonly isRecursive: boolean;
}

export interface Declaration extends Parameter {
  readonly kind: "constant" | "variable";
}

export interface Parameter {
  readonly id: Id;
  readonly name: string;
  readonly place: SourceLocation;
  readonly arity: number;
}

export interface SpecTree {
  readonly rootModule: string;
  readonly definitions: ReadonlyMap<Id, Definition>;
  readonly declarations: ReadonlyMap<Id, Declaration>;
  readonly parameters: ReadonlyMap<Id, Parameter>;
  /** What the root module declares and defines, those of extended modules included, in order. */
  readonly rootDeclarations: readonly Id[];
  readonly rootDefinitions: readonly Id[];
  /** Every ASSUME of the root module and those it extends. */
  readonly assumptions: readonly Expression[];
}

/** The children of an expression: the sets of its bounds and its operands, or its body. */
export function parts(argument: Argument): readonly Argument[] {
  if (argument.kind === "let" || argument.kind === "instantiated") return [argument.body];
  if (argument.kind !== "apply") return [];
  if (argument.bounds.length === 0) return argument.operands;
  return [...argument.bounds.flatMap((bound) => bound.domain ?? []), ...argument.operands];
}

/** What the root module defines, by name and in order. */
export function definitionsByName(spec: SpecTree): ReadonlyMap<string, Definition> {
  const definitions = spec.rootDefinitions.flatMap((id) => spec.definitions.get(id) ?? []);
  return new Map(definitions.map((each) => [each.name, each]));
}

/** An expression and all its descendants, including operator arguments, in source order. */
export function subexpressions(argument: Argument, found: Argument[] = []): Argument[] {
  found.push(argument);
  if (argument.kind === "instantiated")
    for (const each of argument.substitutions) subexpressions(each.argument, found);
  for (const part of parts(argument)) subexpressions(part, found);
  return found;
}

/** The definitions that some formulas use, also through others. `replace` applies a `.cfg`. */
export function reachDefinitions(
  { definitions }: SpecTree,
  formulas: readonly Argument[],
  replace = (definition: Definition) => definition,
): Set<Definition> {
  const reached = new Set<Definition>();
  const visit = (formula: Argument): void => {
    for (const node of subexpressions(formula)) {
      if (!("operator" in node) || node.operator.kind !== "definition") continue;
      const used = definitions.get(node.operator.id);
      if (used !== undefined) reached.add(used);
    }
  };
  formulas.forEach(visit);
  for (const each of reached) visit(replace(each).body);
  return reached;
}

export function isExpression(argument: Argument): argument is Expression {
  return argument.kind !== "operator";
}

/** An operator applied to operands, without bound variables. */
export function applied(
  operator: Operator,
  place: SourceLocation,
  operands: readonly Argument[] = [],
): Application {
  return { kind: "apply", place, operator, operands, bounds: [] };
}

/** The operand at a position, from 0. Throws if the application lacks it. */
export function operandAt({ operands, place }: Application, i: number): Argument {
  return operands[i] ?? unsupported("an operand that is missing", place);
}

/** Throws for an unsupported construct, with its name and location. */
export function unsupported(
  what: string,
  place: SourceLocation,
  code?: "invalidModel" | "beyondTlc",
): never {
  throw new RefusedError(
    `${what} is not covered by the compiled engine (${showLocation(place)}).`,
    { reason: code && { code }, place },
  );
}

/** The constructs that no engine evaluates, by SANY's names. */
const BEYOND_TLC: ReadonlySet<string> = new Set([
  "$UnboundedChoose",
  "$UnboundedExists",
  "$UnboundedForall",
  "DecimalNode",
  "\\cdot",
  "-+->",
  "$TemporalForall",
  "$TemporalExists",
]);

/** Whether TLC cannot evaluate a construct either. */
export function isBeyondTlc(construct: string): boolean {
  return BEYOND_TLC.has(construct);
}

/** The original body of a definition from an INSTANCE. */
export function sourceOf(body: Expression): Expression {
  return body.kind === "instantiated" ? sourceOf(body.body) : body;
}
