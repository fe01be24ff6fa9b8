/**
 * Finds the action of the spec in each step of a counterexample, with its arguments. It takes the
 * step again and records the calls, so it also knows an action that an edit has added.
 */
import type { Configuration } from "../compiler/configuration.ts";
import { generate } from "../compiler/generate.ts";
import { formOf } from "../compiler/operators.ts";
import type { Argument, Definition, SpecTree } from "../compiler/tree.ts";
import { type Call, openCalls } from "../engine/calls.ts";
import { constantsOf, loadSpec, ModelValues } from "../engine/load.ts";
import { parseState } from "../engine/printed-value.ts";
import { engineValueOf } from "../engine/read-value.ts";
import { equal, show } from "../engine/runtime.ts";
import type { CompiledSpec, State } from "../engine/spec.ts";
import { Stop, untilStopped } from "../engine/stop.ts";
import type { Value } from "../engine/values.ts";
import { IDLE_STEP } from "./counterexample.ts";
import { isRealState } from "./real-state.ts";
import type { PrintedState, TakenCall } from "./tlc-report.ts";

/** The words that traces and reports have for the spec's short names. */
const PARAMETER_WORDS: Readonly<Record<string, string>> = {
  s: "server",
  p: "peer",
  m: "message",
  next: "configuration",
};

/** A step that the compiled engine cannot take keeps its name. */
export function nameCalls(
  printed: readonly PrintedState[],
  tree: SpecTree,
  given: Configuration,
): readonly PrintedState[] {
  if (printed.length < 2) return printed;
  try {
    const models = new ModelValues();
    const configuration = { ...given, invariants: [], properties: [], postcondition: null };
    const code = generate({ spec: tree, configuration, recordsCalls: true });
    const spec = loadSpec(code, constantsOf(configuration.constants, models));
    const states = printed.filter(isRealState).map(({ text }): State => {
      const variables = [...parseState(text)];
      return Object.fromEntries(variables.map(([name, it]) => [name, engineValueOf(it, models)]));
    });
    return printed.map((step, index) => {
      const [before, after] = [states[index - 1], states[index]];
      const call = before && after && findCall(spec, tree, before, after);
      return call === undefined ? step : { ...step, call };
    });
  } catch {
    // A violation is reported, whatever happens to the names.
    return printed;
  }
}

function findCall(spec: CompiledSpec, tree: SpecTree, before: State, after: State) {
  let call: TakenCall | undefined;
  untilStopped(() =>
    spec.next?.(before, spec.blank(), (next) => {
      if (!spec.variables.every((name) => equal(next[name] as Value, after[name] as Value))) return;
      call = describeCalls(openCalls, tree);
      throw new Stop();
    }),
  );
  return call;
}

/** The outermost action of the spec, within the outermost step of the model. */
function describeCalls(calls: readonly Call[], tree: SpecTree): TakenCall {
  const steps = calls
    .map(({ definition, operands }) => ({
      ...(tree.definitions.get(definition) as Definition),
      operands,
    }))
    .filter((each) => !isList(each));
  const isOfModel = ({ place }: Definition) =>
    place.module === tree.rootModule || place.module.startsWith("MC");
  const taken = steps.find((each) => !isOfModel(each));
  const [outermost] = steps;
  if (taken === undefined) return { action: outermost?.name ?? IDLE_STEP, parameters: {} };

  const parameters = taken.operands.map((evaluate, position) => {
    const name = tree.parameters.get(taken.parameters[position] as number)?.name ?? "";
    return [PARAMETER_WORDS[name] ?? name, show(evaluate())];
  });
  return {
    // RaftComplete takes the action Xxx as DoXxx.
    action: taken.name.replace(/^Do(?=[A-Z])/, ""),
    ...(outermost !== undefined && outermost !== taken && { within: outermost.name }),
    parameters: Object.fromEntries(parameters),
  };
}

/** Whether a definition only chooses among actions, as `Next` and `Receive` do. */
function isList({ name, body }: Definition): boolean {
  return /Next$|Step$|^StepWithout/.test(name) || (isChoice(body) && onlyCalls(body));
}

function isChoice(formula: Argument): boolean {
  return formula.kind === "apply" && ["or", "exists"].includes(formOf(formula) ?? "");
}

function onlyCalls(formula: Argument): boolean {
  if (formula.kind !== "apply") return false;
  return isChoice(formula)
    ? formula.operands.every(onlyCalls)
    : formula.operator.kind === "definition";
}
