/**
 * Inlines an operator if an argument must be passed by name. That is so if the operator primes the
 * argument, or may not evaluate it. To *expand* a call is to inline it. "Bindings" in ../README.md
 * explains passing by name. A parameter is *strict* if the body always evaluates it (evaluation.ts).
 *
 * `mustExpand` decides. Three functions then do the work, and each calls the next:
 * 1. `expandOnce` replaces the operands that would be evaluated several times by their values.
 * 2. `expand` chooses the context for the body of a module's definition.
 * 3. `expandLocal` binds each parameter to its operand, and has the caller write the body.
 */
import type { Analysis, Reach } from "./analysis.ts";
import { once } from "./once.ts";
import { instanceOf, isAtomic, isRigid, readsNext } from "./rigidity.ts";
import { type Binding, bind, type Context, type InstanceScope, localOf, usedIn } from "./scope.ts";
import {
  type Application,
  type Argument,
  applied,
  type Definition,
  type Expression,
  type Id,
  type Operator,
  operandAt,
  subexpressions,
  unsupported,
} from "./tree.ts";
import type { ExpressionWriter, Purpose } from "./writer.ts";

/** Writes a body in the context of its definition. */
type WriteBody<T> = (body: Expression, inner: Context) => T;

/**
 * Whether a call must be inlined, because a call of a shared function would mean something else.
 * Throws for a call of a recursive definition that primes a state expression.
 */
export function mustExpand(
  analysis: Analysis,
  definition: Definition,
  call: Application,
  context: Context,
): boolean {
  // A shared function cannot see the local names, or the prime, around such an INSTANCE.
  const instance = instanceOf(analysis, definition, context);
  if (instance?.isGlobal === false && !(definition.isRecursive && isClosed(analysis, instance)))
    return true;
  // Nor does it know which primed variables an ENABLED has bound.
  if (instance !== null && context.freed.length > 0) {
    const { state, next } = analysis.reads.of(definition.id, instance);
    if (next || (state && context.isPrimed)) return true;
  }
  const strict = analysis.evaluation.strictParameters(definition.id);
  // Whether the function would be wrong if it got this operand as a value.
  const isByName = (parameter: Id, i: number): boolean => {
    const operand = call.operands[i];
    if (operand === undefined) return false;
    // An operator that reads the next state may assign it, and a passed function only gives a value.
    if (operand.kind === "operator")
      return !definition.isRecursive && analysis.reads.in(operand, context.instance).next;
    // TLC evaluates a strict parameter too. A recursive definition gets the others lazily: `isLazy`.
    if (strict.has(parameter) || definition.isRecursive) return false;
    // Inlining a definition with an alternative writes both bodies. To keep the code small, an
    // operand that is a parameter is evaluated early.
    if (analysis.alternativeOf(definition) !== undefined && isParameter(operand)) return false;
    // The body may not need this operand, so evaluating it early must not be able to fail.
    // An example is `Or(s = <<>>, Head(s) = 1)`, with `Or(a, b) == a \/ b`.
    return !isAtomic(analysis, operand, context);
  };
  const expanding = primesOperand(analysis, call, context) || definition.parameters.some(isByName);
  // Inlining a recursive definition would not end. `isByName` is never true for such a definition.
  if (expanding && definition.isRecursive)
    return unsupported(`a state passed to the recursive ${definition.name}`, definition.place);
  return expanding;
}

/** Whether the substitutions use none of the local names around them, and stand under no prime. */
function isClosed(analysis: Analysis, { substitutions }: InstanceScope): boolean {
  return substitutions.values().every(({ argument, context }) => {
    if (context.isPrimed || (context.instance && !isClosed(analysis, context.instance)))
      return false;
    return [...subexpressions(argument)].every((each) => {
      if (!("operator" in each)) return each.kind === "number" || each.kind === "string";
      const { operator } = each;
      if (operator.kind !== "definition") return operator.kind !== "parameter";
      return localOf(analysis.definition(operator.id), operator.id, context) === undefined;
    });
  });
}

/**
 * Whether the call passes a state expression that the body primes.
 * An example is `Add(x)`, with `Add(v) == v' = v + 1`. A constant operand does not count, because a
 * prime does not change it. An operator that primes its own operands does count.
 */
export function primesOperand(analysis: Analysis, call: Application, context: Context): boolean {
  const { primes } = analysis;
  return primes
    .operandsOf(call)
    .some((operand) => primes.isPrimingOperator(operand) || !isRigid(analysis, operand, context));
}

export function isParameter(operand: Argument): boolean {
  return operand.kind === "apply" && operand.operator.kind === "parameter";
}

/**
 * Inlines a call. An operand that the body uses several times is evaluated once, if that means the
 * same. A fresh parameter then stands for its value. Any other operand stays by name.
 *
 * @returns what `write` gave, and the assignments that the caller must put before it
 */
export function expandOnce<T>(
  writer: ExpressionWriter,
  definition: Definition,
  application: Application,
  context: Context,
  purpose: Purpose,
  write: WriteBody<T>,
): { readonly preparations: readonly string[]; readonly body: T } {
  const { analysis } = writer;
  const primed = analysis.primes.parametersOf(definition.id);
  const preparations: string[] = [];
  const bindings: (readonly [Id, Binding])[] = [];
  const operands = application.operands.map((operand, i): Argument => {
    // To return `operand` is to leave it by name.
    const parameter = definition.parameters[i];
    // An operator has no value. A primed operand has a different one in each of the two states.
    if (parameter === undefined || operand.kind === "operator" || primed.has(parameter))
      return operand;
    // A variable for it would save nothing.
    if (
      isAtomic(analysis, operand, context) ||
      analysis.evaluation.usesOf(parameter, definition.body) < 2
    )
      return operand;
    if (purpose === "states") {
      // It may assign a variable, or read one that has no value yet.
      if (context.isInitial || readsNext(analysis, operand, context)) return operand;
      if (isSplitAndReused(analysis, definition, parameter, operand, context))
        return unsupported(
          `a formula with alternatives that ${definition.name} uses more than once`,
          operand.place,
        );
    }
    const name = analysis.spec.parameters.get(parameter)?.name ?? "x";
    // An operand that the body may skip could fail, so it waits for its first use.
    const isEager = analysis.evaluation.strictParameters(definition.id).has(parameter);
    const shared = once(writer, name, isEager, () => writer.value(operand, context));
    preparations.push(...shared.preparations);
    const id = writer.freshParameterId();
    bindings.push([id, { kind: "value", value: shared.value }]);
    return applied({ kind: "parameter", id }, operand.place);
  });
  const callContext = bind(context, bindings);
  const body = expand(writer, definition, { ...application, operands }, callContext, write);
  return { preparations, body };
}

/**
 * Whether TLC may split an operand at its first use, and reuse its value afterwards. Neither a value
 * nor an operand by name does both, so the number of generated states could differ from TLC's.
 * Substitutions do not count: those of an unrelated INSTANCE must not make the model unsupported.
 */
export function isSplitAndReused(
  analysis: Analysis,
  { body }: Definition,
  parameter: Id,
  operand: Argument,
  context: Context,
): boolean {
  return (
    !context.isInitial &&
    analysis.evaluation.usesOf(parameter, body) > 1 &&
    mayBranch(analysis, operand, context, "text") &&
    analysis.isUsedAsFormula(parameter, body)
  );
}

/** Whether an operand, or the argument that a parameter is bound to, may have branches. */
export function mayBranch(
  analysis: Analysis,
  operand: Argument,
  context: Context,
  reach: Reach,
): boolean {
  if (operand.kind !== "apply" || operand.operator.kind !== "parameter")
    return analysis.hasBranches(operand, new Set(), reach);
  const binding = context.bindings.get(operand.operator.id);
  // TLC does not split an argument that it has evaluated. Splitting it could meet an error in a
  // disjunct that TLC skips.
  if (binding?.kind === "expression")
    return !binding.isReused && mayBranch(analysis, binding.expression, binding.context, reach);
  // A value was already split or evaluated further out.
  return binding?.kind !== "value" && binding?.kind !== "tuple";
}

/**
 * Writes the body of a module's definition with its parameters bound by name. The body sees none of
 * the caller's local names. A prime around the call still applies to it.
 */
export function expand<T>(
  writer: ExpressionWriter,
  definition: Definition,
  application: Application,
  context: Context,
  write: WriteBody<T>,
): T {
  const instance = instanceOf(writer.analysis, definition, context);
  const around = context.instance === null ? context.around : [...context.around, context.instance];
  const scope: Context = { ...context, bindings: new Map(), instance, around };
  return expandLocal(writer, { definition, scope }, application, context, write);
}

/**
 * Like `expand`, for a definition of a LET. The names in its body have their meaning in `scope`, where
 * it was written. The operands have theirs in `context`, where it is called.
 */
export function expandLocal<T>(
  writer: ExpressionWriter,
  { definition, scope }: { readonly definition: Definition; readonly scope: Context },
  application: Application,
  context: Context,
  write: WriteBody<T>,
): T {
  const mentioned = writer.analysis.parametersIn(definition.body);
  return writer.inline(application, definition, () => {
    const bindings = definition.parameters.map((parameter, i): readonly [Id, Binding] => {
      const operand = operandAt(application, i);
      if (operand.kind === "operator") return [parameter, bindingOf(operand.operator, context)];
      const isReused = mentioned.filter((id) => id === parameter).length > 1;
      return [parameter, { kind: "expression", expression: operand, context, isReused }];
    });
    return write(definition.body, bind(usedIn(scope, context), bindings));
  });
}

/** What a parameter is bound to if it gets an operator. One that is passed on keeps its binding. */
function bindingOf(operator: Operator, context: Context): Binding {
  const bound = operator.kind === "parameter" ? context.bindings.get(operator.id) : undefined;
  return bound ?? { kind: "operator", operator, context };
}
