/** Whether it matters when, and in which state, an expression is evaluated. */
import type { Analysis } from "./analysis.ts";
import { builtinOperator } from "./operators.ts";
import { type Context, type InstanceScope, usedIn } from "./scope.ts";
import type { Argument, Definition } from "./tree.ts";

/**
 * Whether evaluating an operand costs nothing and cannot fail. That is true of a literal and its name,
 * of `@`, of a constant, of a variable of the current state, and of a parameter that is bound to one
 * of these or to a computed value.
 */
export function isAtomic(analysis: Analysis, operand: Argument, context: Context): boolean {
  if (operand.kind === "number" || operand.kind === "string" || operand.kind === "at") return true;
  if (operand.kind !== "apply" || operand.operands.length > 0) return false;
  const { operator } = operand;
  switch (operator.kind) {
    // TRUE and FALSE.
    case "builtin":
      return builtinOperator(operator.name).type === "boolean";
    // A variable of the generated state may have no value yet, and a substitution may be anything.
    case "declaration":
      return (
        !context.isPrimed && !context.isInitial && !context.instance?.substitutions.has(operator.id)
      );
    case "parameter": {
      const binding = context.bindings.get(operator.id);
      if (binding?.kind !== "expression")
        return binding?.kind === "value" && binding.value.isAtomic;
      return isAtomic(analysis, binding.expression, usedIn(binding.context, context));
    }
    case "definition": {
      const { body } = analysis.definition(operator.id);
      return body.kind === "number" || body.kind === "string";
    }
  }
}

/**
 * The context's instance, if the definition depends on its substitutions. Otherwise null, so that
 * one function serves the calls from all instances.
 */
export function instanceOf(
  analysis: Analysis,
  definition: Definition,
  { instance }: Context,
): InstanceScope | null {
  if (instance === null) return null;
  const declarations = analysis.declarationsIn(definition.id);
  return instance.substitutions.keys().some((id) => declarations.has(id)) ? instance : null;
}

/**
 * Whether an operand has the same value in each state. It must read no variable, and neither may an
 * argument that one of its parameters gets by name. "Bindings" in ../README.md explains those.
 */
export function isRigid(analysis: Analysis, operand: Argument, context: Context): boolean {
  const reads = analysis.reads.in(operand, context.instance);
  if (reads.state || reads.next) return false;
  return analysis.parametersIn(operand).every((id) => {
    const binding = context.bindings.get(id);
    if (binding?.kind === "expression")
      return isRigid(analysis, binding.expression, binding.context);
    if (binding?.kind === "function") return binding.target === undefined;
    // Any other binding is a value that has been computed, so a prime cannot change it.
    if (binding?.kind !== "operator") return true;
    const { operator } = binding;
    return isRigid(analysis, { kind: "operator", place: operand.place, operator }, binding.context);
  });
}

/** Whether an operand reads the next state, directly or through its parameters. */
export function readsNext(analysis: Analysis, operand: Argument, context: Context): boolean {
  if (analysis.reads.in(operand, context.instance).next) return true;
  // A primed parameter reads the next state if it is bound to a state expression.
  if (analysis.hasPrime(operand) && !isRigid(analysis, operand, context)) return true;
  // The argument itself may have the prime: `A` in `Do(A)`, called as `Do(x' = 0)`.
  return analysis.parametersIn(operand).some((id) => {
    const binding = context.bindings.get(id);
    if (binding?.kind === "function") return binding.target === "after";
    if (binding?.kind === "operator") {
      const { operator } = binding;
      return readsNext(
        analysis,
        { kind: "operator", place: operand.place, operator },
        binding.context,
      );
    }
    return (
      binding?.kind === "expression" && readsNext(analysis, binding.expression, binding.context)
    );
  });
}

/** Whether an operand uses a variable of the state that is being generated. */
export function mayAssign(analysis: Analysis, operand: Argument, context: Context): boolean {
  return context.isInitial
    ? !isRigid(analysis, operand, context)
    : readsNext(analysis, operand, context);
}
