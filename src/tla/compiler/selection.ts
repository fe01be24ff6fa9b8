/**
 * Optimises SelectSeq(s, Test) if the spec spells out s: as tuples joined by \o, inside IF and LET.
 * Each element is tested as it is computed, and only the selected ones become values. So a list of
 * everything that could be wrong costs no more than asking whether anything is. In outline,
 * `SelectSeq(<<a, b>> \o rest, Test)` becomes one expression with commas:
 *
 *     (chosen = [], Test(a) && chosen.push(a), Test(b) && chosen.push(b),
 *      R.selectInto(chosen, rest, Test), R.tuple(chosen))
 *
 * A *step* is one of the expressions that append to `chosen`. `#whole` can write the step for any
 * sequence, so it is always correct not to look into a part.
 */
import { atom, type Code, code } from "./code.ts";
import { expandLocal, expandOnce } from "./expansion.ts";
import { bindDefinitions } from "./lets.ts";
import { formOf, standardOperator } from "./operators.ts";
import { argumentCode } from "./references.ts";
import { instanceOf } from "./rigidity.ts";
import { type Binding, bind, type Context, substitutionOf } from "./scope.ts";
import {
  type Application,
  type Argument,
  applied,
  type Definition,
  type Expression,
  type Id,
  type Operator,
} from "./tree.ts";
import type { ExpressionWriter } from "./writer.ts";

/** The value of SelectSeq(sequence, test). Null if the spec does not spell out the sequence. */
export function selectedSequence(
  writer: ExpressionWriter,
  expression: Application,
  context: Context,
): Code | null {
  const [sequence, test] = expression.operands;
  if (sequence === undefined || test?.kind !== "operator") return null;
  if (!hasLiteralElements(writer, sequence, context)) return null;
  const chosen = writer.output.temporary("chosen");
  const selection = new Selection(writer, chosen, test.operator, context);
  const steps = selection.steps(sequence, context);
  const js = `(${[`${chosen} = []`, ...steps, `R.tuple(${chosen})`].join(", ")})`;
  return code(js, { kind: "sequence", of: "unknown" });
}

/**
 * Whether the spec spells out at least some of the elements. This only decides whether the
 * optimisation is worth it: `Selection` is correct for either answer.
 */
function hasLiteralElements(
  writer: ExpressionWriter,
  sequence: Argument,
  context: Context,
): boolean {
  if (sequence.kind === "let") return hasLiteralElements(writer, sequence.body, context);
  if (sequence.kind !== "apply") return false;
  const { operator, operands } = sequence;
  switch (operator.kind) {
    case "builtin":
      if (formOf(sequence) === "if")
        return operands.slice(1).some((part) => hasLiteralElements(writer, part, context));
      return formOf(sequence) === "tuple" && operands.length > 0;
    case "parameter": {
      const binding = context.bindings.get(operator.id);
      return (
        binding?.kind === "expression" &&
        hasLiteralElements(writer, binding.expression, binding.context)
      );
    }
    case "declaration":
      return false;
    case "definition": {
      if (isConcatenation(writer, operator.id))
        return operands.some((operand) => hasLiteralElements(writer, operand, context));
      const definition = inlinableDefinition(writer, operator.id, context);
      return definition !== null && hasLiteralElements(writer, definition.body, context);
    }
  }
}

function isConcatenation({ analysis }: ExpressionWriter, id: Id): boolean {
  return standardOperator(analysis.definition(id))?.runtime === "concat";
}

/**
 * The definition, if its body may take the place of a call. Null leaves the call to `callValue`.
 */
function inlinableDefinition(
  { analysis, foreign }: ExpressionWriter,
  id: Id,
  context: Context,
): Definition | null {
  const definition = analysis.definition(id);
  const staysACall =
    // A definition of a LET uses the names around it, and `expand` would drop those.
    context.bindings.has(id) ||
    // Inlining would not end.
    definition.isRecursive ||
    // The configuration gives its value, whatever its body is.
    analysis.isConstant(id) ||
    // Only calls.ts switches to the alternative.
    analysis.alternativeOf(definition) !== undefined ||
    // The runtime implements it, and its body may be only a placeholder.
    analysis.isStandard(definition) ||
    // The caller of the spec supplies it.
    foreign.has(definition.name) ||
    // It depends on the substitutions of an INSTANCE, which this file does not look into.
    instanceOf(analysis, definition, context) !== null;
  return staysACall ? null : definition;
}

/** Writes the expressions that append the selected elements to a list. */
class Selection {
  readonly #writer: ExpressionWriter;
  /** The JavaScript name of the list. */
  readonly #chosen: string;
  readonly #test: Operator;
  /** Where the SelectSeq stands. The test has its meaning there, also for an inlined element. */
  readonly #testContext: Context;

  constructor(writer: ExpressionWriter, chosen: string, test: Operator, context: Context) {
    this.#writer = writer;
    this.#chosen = chosen;
    this.#test = test;
    this.#testContext = context;
  }

  /** The expressions that append the selected elements of `sequence`, in order. */
  steps(sequence: Argument, context: Context): readonly string[] {
    if (sequence.kind === "let") {
      const { preparations, inner } = bindDefinitions(this.#writer, sequence, context, "value");
      return [...preparations, ...this.steps(sequence.body, inner)];
    }
    if (sequence.kind !== "apply") return [this.#whole(sequence, context)];
    const { operator, operands } = sequence;
    if (operator.kind === "builtin") return this.#builtin(sequence, context);
    // Only an argument that is passed by name still has its text. Any other is computed as a whole.
    const named = operator.kind === "parameter" ? substitutionOf(sequence, context) : null;
    if (named !== null) return this.steps(named.expression, named.context);
    if (operator.kind !== "definition") return [this.#whole(sequence, context)];
    if (isConcatenation(this.#writer, operator.id))
      return operands.flatMap((operand) => this.steps(operand, context));
    const definition = inlinableDefinition(this.#writer, operator.id, context);
    if (definition === null) return [this.#whole(sequence, context)];
    const write = (body: Expression, inner: Context) => this.steps(body, inner);
    const expanded = expandOnce(this.#writer, definition, sequence, context, "value", write);
    return [...expanded.preparations, ...expanded.body];
  }

  /** `steps` for a built-in operator: a tuple gives its elements, and IF those of one arm. */
  #builtin(sequence: Application, context: Context): readonly string[] {
    const { operands } = sequence;
    const form = formOf(sequence);
    if (form === "tuple") return operands.map((operand) => this.#element(operand, context));
    const [condition, then, otherwise] = operands;
    if (form !== "if" || condition === undefined || then === undefined || otherwise === undefined)
      return [this.#whole(sequence, context)];
    const truth = this.#writer.truth(condition, context);
    const whenTrue = joined(this.steps(then, context));
    const whenFalse = joined(this.steps(otherwise, context));
    return [`${truth} ? ${whenTrue} : ${whenFalse}`];
  }

  /** A sequence that is not spelled out is computed first, and then filtered. */
  #whole(sequence: Argument, context: Context): string {
    const value = this.#writer.value(sequence, context).js;
    const operator = { kind: "operator", place: sequence.place, operator: this.#test } as const;
    const test = argumentCode(this.#writer, operator, this.#testContext).js;
    return `R.selectInto(${this.#chosen}, ${value}, ${test})`;
  }

  /**
   * Computes one element, tests it, and appends it if it passes. A tuple is only built if it
   * passes.
   */
  #element(element: Argument, context: Context): string {
    const preparations: string[] = [];
    // The test and `push` both use the value, so it is kept in a variable.
    const store = (part: Argument): Code => {
      const value = this.#writer.value(part, context);
      if (value.isAtomic) return value;
      const name = this.#writer.output.temporary("part");
      preparations.push(`${name} = ${value.js}`);
      return atom(name, value.type);
    };
    let value: string;
    let binding: Binding;
    if (element.kind === "apply" && formOf(element) === "tuple") {
      const parts = element.operands.map(store);
      value = `R.tuple([${parts.map(({ js }) => js).join(", ")}])`;
      binding = { kind: "tuple", parts };
    } else {
      binding = { kind: "value", value: store(element) };
      value = binding.value.js;
    }
    const truth = this.#truth(element, binding);
    return joined([...preparations, `${truth} && ${this.#chosen}.push(${value})`]);
  }

  /**
   * The test of one element whose parts are already computed. The test's definition is inlined if
   * possible.
   */
  #truth({ place }: Argument, binding: Binding): string {
    const id = this.#writer.freshParameterId();
    const element = applied({ kind: "parameter", id }, place);
    const test = applied(this.#test, place, [element]);
    const context = bind(this.#testContext, [[id, binding]]);
    const writer = this.#writer;
    if (this.#test.kind !== "definition") return writer.truth(test, context);
    const definition = writer.analysis.definition(this.#test.id);
    const local = context.bindings.get(this.#test.id);
    const write = (body: Expression, inner: Context) => writer.truth(body, inner);
    // Only an operator of a LET, or a LAMBDA, is inlined. It then reads a tuple's parts directly:
    // see `knownPart` in records.ts.
    if (local?.kind === "function" && local.scope !== undefined && !definition.isRecursive)
      return expandLocal(writer, { definition, scope: local.scope }, test, context, write);
    if (local !== undefined || definition.name !== "LAMBDA") return writer.truth(test, context);
    return expandLocal(writer, { definition, scope: context }, test, context, write);
  }
}

/** Steps as one expression. JavaScript has no empty one, so `null` stands for no steps. */
function joined(steps: readonly string[]): string {
  return steps.length === 0 ? "null" : `(${steps.join(", ")})`;
}
