/**
 * Gives each step of a counterexample its action's name. TLC does not look inside a choice that
 * depends on the state, such as `\E m \in messages`, and calls such a step `Next`. The compiled
 * engine counts actions in the same way.
 */
import type { Configuration } from "../compiler/configuration.ts";
import { generate } from "../compiler/generate.ts";
import { formOf } from "../compiler/operators.ts";
import { type Argument, definitionsByName, operandAt, type SpecTree } from "../compiler/tree.ts";
import { currentStep, LABEL_SEPARATOR } from "../engine/failed-conjuncts.ts";
import { constantsOf, loadSpec, ModelValues } from "../engine/load.ts";
import { parseState } from "../engine/printed-value.ts";
import { engineValueOf } from "../engine/read-value.ts";
import { equal } from "../engine/runtime.ts";
import type { CompiledSpec, State } from "../engine/spec.ts";
import type { Value } from "../engine/values.ts";
import type { PrintedState } from "./tlc-report.ts";

/** Takes each step again. A step that the compiled engine cannot take keeps its name. */
export function nameActions(
  printed: readonly PrintedState[],
  tree: SpecTree,
  configuration: Configuration,
): readonly PrintedState[] {
  const definitions = definitionsByName(tree);
  const isUnnamed = (step: PrintedState) =>
    isNamedNext(step) || isChoice(definitions.get(step.action ?? "")?.body);
  return nameInnerActions(printed, tree, configuration, isUnnamed);
}

/** The same for the steps that the caller chooses. */
export function nameInnerActions(
  printed: readonly PrintedState[],
  tree: SpecTree,
  configuration: Configuration,
  isUnnamed: (step: PrintedState) => boolean,
): readonly PrintedState[] {
  if (!printed.some(isUnnamed)) return printed;

  try {
    const models = new ModelValues();
    const code = generate({
      spec: tree,
      configuration: { ...configuration, invariants: [], properties: [], postcondition: null },
      namesInnerActions: true,
    });
    const spec = loadSpec(code, constantsOf(configuration.constants, models));
    const readState = (index: number): State => {
      const variables = [...parseState(printed[index]?.text ?? "")];
      return Object.fromEntries(
        variables.map(([name, each]) => [name, engineValueOf(each, models)]),
      );
    };
    return printed.map((step, index) => {
      if (!isUnnamed(step)) return step;
      const after = readState(step.ending === "loop" ? step.number - 1 : index);
      return { ...step, action: findAction(spec, readState(index - 1), after) ?? step.action };
    });
  } catch {
    // A violation is reported, whatever happens to the names.
    return printed;
  }
}

/** Whether a step has the name of a whole next-state relation. */
export function isNamedNext({ action }: PrintedState): boolean {
  return action?.endsWith("Next") === true;
}

/** Whether a formula only chooses among others. */
function isChoice(formula: Argument | undefined): boolean {
  if (formula?.kind !== "apply") return false;
  return formOf(formula) === "exists" ? isChoice(operandAt(formula, 0)) : formOf(formula) === "or";
}

function findAction(spec: CompiledSpec, before: State, after: State): string | undefined {
  let action: string | undefined;
  spec.next?.(before, spec.blank(), (next) => {
    const isSame = (name: string) => equal(next[name] as Value, after[name] as Value);
    if (action === undefined && spec.variables.every(isSame))
      action = currentStep.label.split(LABEL_SEPARATOR)[0];
  });
  return action || undefined;
}
