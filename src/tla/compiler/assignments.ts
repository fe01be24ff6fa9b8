/** Compiles the formulas that assign a variable: x' = e, x' \in S, UNCHANGED x. */
import type { Assigned } from "./assigned.ts";
import { CachedAssignments } from "./cached-assignments.ts";
import type { Code } from "./code.ts";
import type { Conjuncts, Then } from "./conjuncts.ts";
import { formOf } from "./operators.ts";
import { indent } from "./output.ts";
import { mayAssign } from "./rigidity.ts";
import {
  type Context,
  type Formula,
  findFreedField,
  substitutionOf,
  targetState,
  usedIn,
} from "./scope.ts";
import { type Application, type Argument, applied, operandAt, unsupported } from "./tree.ts";
import { fits, listOpenParts, partOf, showType, type Type } from "./types.ts";
import type { ExpressionWriter } from "./writer.ts";

/** UNCHANGED operand, as a formula. */
export function unchangedFormula(operand: Argument): Application {
  return applied({ kind: "builtin", name: "UNCHANGED" }, operand.place, [operand]);
}

export class Assignments {
  readonly #writer: ExpressionWriter;
  readonly #conjuncts: Conjuncts;
  readonly #assigned: Assigned;
  /** Null unless the code is to have caches. */
  readonly #cached: CachedAssignments | null;

  constructor(writer: ExpressionWriter, conjuncts: Conjuncts, assigned: Assigned) {
    this.#assigned = assigned;
    this.#writer = writer;
    this.#conjuncts = conjuncts;
    this.#cached = writer.sites && new CachedAssignments(writer, writer.sites);
  }

  /** JavaScript that lists a set whose elements later conjuncts use. */
  lastingElements(set: string, sources: readonly Argument[], context: Context): string {
    if (this.#cached === null) return `R.enumerated(${this.#lasting(set, sources, context)})`;
    const readsTarget = sources.some((each) => mayAssign(this.#writer.analysis, each, context));
    return readsTarget ? `T.settledElements(${set})` : `R.enumerated(${set})`;
  }

  /**
   * JavaScript for a value that later conjuncts use. A lazy function or set in it must not see the
   * search assign variables and backtrack. So it reads a copy of the generated state, as in TLC.
   *
   * @param sources the expressions that `js` evaluates
   */
  #lasting(js: string, sources: readonly Argument[], context: Context): string {
    const { analysis, startsFromCopy } = this.#writer;
    if (startsFromCopy || !sources.some((each) => mayAssign(analysis, each, context))) return js;
    const target = targetState(context);
    return `((${target}) => ${js})({ ...${target} })`;
  }

  /** Whether a formula certainly assigns nothing. It is false where the text does not show that. */
  isOnlyTested(formula: Argument, context: Context): boolean {
    if (formula.kind !== "apply") return false;
    const { analysis } = this.#writer;
    const { operator, operands } = formula;
    if (operator.kind === "definition")
      return analysis.isStandard(analysis.definition(operator.id));
    switch (formOf(formula)) {
      case "and":
      case "forAll":
        return operands.every((each) => this.isOnlyTested(each, context));
      case "implication":
        return this.isOnlyTested(operandAt(formula, 1), context);
      case "equation":
      case "member":
        return this.#assignedVariable(operandAt(formula, 0), context) === null;
      default:
        return operator.kind === "builtin" && formOf(formula) === null;
    }
  }

  /** The right side of an assignment. */
  #rightSide(assignment: Application, context: Context): Pick<Code, "js" | "type"> {
    const right = operandAt(assignment, 1);
    const { js, type } = this.#writer.value(right, context);
    return { js: this.#lasting(js, [right], context), type };
  }

  /** Fresh names for a variable's old and new value. */
  #names(variable: string): readonly [before: string, after: string] {
    const { output } = this.#writer;
    return [output.fresh(`${variable}Before`), output.fresh(`${variable}After`)];
  }

  /** A value may come from a variable without a type. Its type is then checked in each step. */
  #checkedValue(variable: string, { js, type }: Pick<Code, "js" | "type">, at: Argument): string {
    const { declared, analysis } = this.#writer;
    const open = listOpenParts(type, declared.get(variable) ?? "unknown") ?? [];
    if (open.length > 0 && analysis.variables.some((name) => !declared.has(name)))
      return `R.typed(${js}, "${variable}", ${JSON.stringify(open)})`;
    this.#checkType(variable, type, at);
    return js;
  }

  /** Throws for a value that may not be of the variable's declared type. */
  #checkType(variable: string, type: Type, { place }: Argument): void {
    const declared = this.#writer.declared.get(variable) ?? "unknown";
    if (!fits(type, declared))
      unsupported(
        `${showType(type)} for ${variable}, whose shape is ${showType(declared)},`,
        place,
      );
  }

  /**
   * Whether the variables can be set without a test, because the step starts from a copy of the
   * state. If so, it records them as assigned.
   */
  #setsDirectly(variables: readonly string[], context: Context): boolean {
    if (!this.#writer.startsFromCopy || context.isInitial) return false;
    this.#assigned.add(variables);
    return true;
  }

  /**
   * left = right. The code gives the variable its value, runs the rest of the action (`then`), and
   * restores the variable for the next disjunct. If it has a value already, the code only tests that.
   * A step that starts from a copy has no such test: see assigned.ts. If `left` is not a variable
   * that can be assigned here, the equation is a guard.
   */
  equation(expression: Application, context: Context, then: Then): string {
    const variable = this.#assignedVariable(operandAt(expression, 0), context);
    if (variable === null) return this.#conjuncts.guard(expression, context, then);
    if (this.#cached !== null) {
      const value = { expression: operandAt(expression, 1), context };
      // The next state has no value yet, so a variable is found by its prime.
      const isOwn = (operand: Formula): boolean =>
        !operand.context.isPrimed &&
        this.#assignedVariable(operand.expression, { ...operand.context, isPrimed: true }) ===
          variable;
      return this.#cached.equation(variable, value, isOwn, then);
    }
    const value = this.#checkedValue(variable, this.#rightSide(expression, context), expression);
    const target = `${targetState(context)}.${variable}`;
    // An explanation finds the assignment in this list, by the name of its variable.
    this.#conjuncts.register(expression, variable, "variable");
    if (this.#setsDirectly([variable], context))
      return [`${target} = ${value};`, then(), `${target} = now.${variable};`].join("\n");
    const [before, after] = this.#names(variable);
    return [
      "{",
      `  const ${before} = ${target};`,
      `  const ${after} = ${value};`,
      `  if (R.agree(${before}, ${after})) {`,
      indent(indent([`${target} = ${after};`, then(), `${target} = ${before};`].join("\n"))),
      "  }",
      "}",
    ].join("\n");
  }

  /** left \in right: gives a variable each value of a set, or tests it. */
  membership(expression: Application, context: Context, then: Then): string {
    const variable = this.#assignedVariable(operandAt(expression, 0), context);
    if (variable === null) return this.#conjuncts.guard(expression, context, then);
    if (this.#cached !== null) {
      const { js } = this.#writer.value(operandAt(expression, 1), context);
      return this.#cached.membership(variable, js, then);
    }
    const target = `${targetState(context)}.${variable}`;
    const [before, after] = this.#names(variable);
    const { js: set, type } = this.#rightSide(expression, context);
    this.#checkType(variable, partOf("set", type), expression);
    // `R.candidates` only tests a variable that has a value. In a copy that is the old value, which
    // must not restrict the new one.
    const given = this.#setsDirectly([variable], context) ? "undefined" : before;
    return [
      "{",
      `  const ${before} = ${target};`,
      `  for (const ${after} of R.candidates(${given}, ${set})) {`,
      indent(indent([`${target} = ${after};`, this.#writer.output.block(then)].join("\n"))),
      "  }",
      `  ${target} = ${before};`,
      "}",
    ].join("\n");
  }

  /**
   * UNCHANGED operand. For variables it is `x' = x`, which needs no code in a step that starts from a
   * copy. For any other operand it is a guard.
   */
  unchanged(operand: Argument, context: Context, then: Then): string {
    // An initial predicate has no next state, and nothing is assigned under a prime.
    const found = context.isInitial || context.isPrimed ? null : this.variablesIn(operand, context);
    if (found === null) return this.#conjuncts.guard(unchangedFormula(operand), context, then);
    const variables = found.map(({ variable }) => variable);
    for (const variable of variables) this.#conjuncts.register(operand, variable, "variable");
    if (variables.length === 0 || this.#setsDirectly(variables, context)) return then();
    if (this.#cached !== null) return this.#cached.unchanged(variables, then);
    const all = found.map(({ variable, expression, context: scope }) => {
      // For a freed variable, that is the value of its substitution.
      const old =
        scope.freed.length === 0 ? `now.${variable}` : this.#writer.value(expression, scope).js;
      const before = this.#writer.output.fresh(`${variable}Before`);
      return { variable, before, old, agrees: `R.agree(${before}, ${old})` };
    });
    const step = [
      ...all.map(({ variable, old }) => `after.${variable} = ${old};`),
      then(),
      ...all.map(({ variable, before }) => `after.${variable} = ${before};`),
    ];
    return [
      "{",
      ...all.map(({ variable, before }) => `  const ${before} = after.${variable};`),
      `  if (${all.map(({ agrees }) => agrees).join(" && ")}) {`,
      indent(indent(step.join("\n"))),
      "  }",
      "}",
    ].join("\n");
  }

  /**
   * The name of the variable, if the expression is one that this formula may assign. Otherwise
   * null.
   */
  #assignedVariable(argument: Argument, context: Context): string | null {
    if (argument.kind !== "apply") return null;
    const { operator } = argument;
    const { declarations } = this.#writer.analysis.spec;
    const declaration = operator.kind === "declaration" ? declarations.get(operator.id) : undefined;
    const freed = declaration && findFreedField(declaration, context);
    if (freed) return freed;
    const named = substitutionOf(argument, context);
    if (named !== null) return this.#assignedVariable(named.expression, named.context);
    switch (operator.kind) {
      case "builtin":
        if (formOf(argument) !== "prime" || context.isInitial || context.isPrimed) return null;
        return this.#assignedVariable(operandAt(argument, 0), { ...context, isPrimed: true });
      // `substitutionOf` has followed an argument by name. Any other is a value.
      case "parameter":
        return null;
      case "declaration": {
        if (declaration?.kind !== "variable") return null;
        // An initial predicate assigns x, and an action assigns x'.
        const isTarget = context.isInitial ? !context.isPrimed : context.isPrimed;
        return isTarget ? declaration.name : null;
      }
      case "definition": {
        const body = this.#bodyOf(argument, context);
        return body === null ? null : this.#assignedVariable(body.expression, body.context);
      }
    }
  }

  /**
   * The body of a definition without parameters, also of one that a LET inlines. Null for anything
   * else, and for a definition that is recursive or replaced by a value.
   */
  #bodyOf({ operator, operands }: Application, context: Context): Formula | null {
    const { analysis } = this.#writer;
    if (operator.kind !== "definition" || operands.length > 0) return null;
    const { body, isRecursive } = analysis.definition(operator.id);
    if (isRecursive || analysis.isConstant(operator.id)) return null;
    const local = context.bindings.get(operator.id);
    // A definition of a module sees none of the names around its use. One of a LET sees those
    // around the LET, with the prime of its use. With any other binding it is already compiled as a
    // value.
    if (local === undefined)
      return { expression: body, context: { ...context, bindings: new Map() } };
    return local.kind === "local"
      ? { expression: body, context: usedIn(local.context, context) }
      : null;
  }

  /** The variables in a tuple, through definitions. Null if it has anything but variables. */
  variablesIn(
    argument: Argument,
    context: Context,
  ): readonly (Formula & { variable: string })[] | null {
    // UNCHANGED x assigns x', so the operand is read as if it had a prime.
    const variable = this.#assignedVariable(argument, { ...context, isPrimed: true });
    if (variable !== null) return [{ variable, expression: argument, context }];
    const named = substitutionOf(argument, context);
    if (named !== null) return this.variablesIn(named.expression, named.context);
    if (argument.kind !== "apply") return null;
    const { operands } = argument;
    if (formOf(argument) === "tuple") {
      const parts = operands.map((operand) => this.variablesIn(operand, context));
      return parts.every((part) => part !== null) ? parts.flat() : null;
    }
    const body = this.#bodyOf(argument, context);
    return body === null ? null : this.variablesIn(body.expression, body.context);
  }
}
