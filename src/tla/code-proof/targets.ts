/** What is proved on its own: the tags in the code say so. */
import { ts } from "ts-morph";
import { RefusedError } from "../engine/errors.ts";
import { executeAction, INIT, NO_ACTION } from "./actions.ts";
import { isSummarized, type Subject } from "./contracts.ts";
import { MESSAGES } from "./core-layout.ts";
import type { Execution } from "./execution.ts";
import { executeLemmas, executeSummarized } from "./helpers.ts";
import { executeHostWrites, executeLostSteps } from "./host-freedoms.ts";
import { Refusal, run } from "./machine.ts";
import { notUnderstood } from "./restrictions.ts";
import { actionOf, placeOf, tagsOf } from "./source.ts";
import { executeStep, isStep } from "./steps.ts";

export interface Target {
  /** The name of the function; for `receive` also the type of the message. */
  readonly name: string;
  readonly kind: "action" | "step" | "helper" | "container";
  /** The action of the spec that it takes. */
  readonly action?: string;
  readonly node?: ts.FunctionDeclaration;
  /** Where it stands, if it has no node. */
  readonly place?: string;
  /** @throws RefusedError for code that is not understood wherever it is reached */
  execute(): Execution[];
}

/** All targets, the actions first. @throws RefusedError if an action of the spec has no function */
export function targetsOf(subject: Subject): Target[] {
  const { program, spec } = subject;
  const targets: Target[] = [
    { name: "Represents", kind: "helper", execute: () => [executeLemmas(subject)] },
    { name: "HostWrites", kind: "helper", execute: () => [executeHostWrites(subject)] },
    { name: "LostSteps", kind: "helper", execute: () => executeLostSteps(subject) },
  ];
  for (const [name, node] of program.functions) {
    const action = actionOf(node);
    const add = (kind: Target["kind"], execute: Target["execute"], more: Partial<Target> = {}) =>
      targets.push({ name, kind, node, execute: () => refusing(execute), ...more });
    if (action !== undefined) {
      const isOfSpec = spec.actions.includes(action);
      if (!isOfSpec && action !== INIT && action !== NO_ACTION) {
        throw notUnderstood(`@action ${action}, which CompleteNext does not have`, placeOf(node));
      }
      add(isOfSpec ? "action" : "helper", () => [executeAction(subject, node, action)], { action });
    } else if (isStep(node)) {
      const [first, ...others] = node.parameters.map(({ type }) => type?.getText());
      if (first !== "Server") throw notUnderstood("a @step without a server", placeOf(node));
      // One target for each type of message, because a `switch` is understood only on a known
      // string.
      if (!others.includes("Message")) add("step", () => executeStep(subject, node));
      else
        for (const type of Object.keys(MESSAGES)) {
          add("step", () => executeStep(subject, node, type), { name: `${name}(${type})` });
        }
    } else if (isSummarized(node)) add("helper", () => [executeSummarized(subject, node)]);
    else if (tagsOf(node, "ensures").length > 0) {
      // No target would prove this `@ensures`.
      throw notUnderstood(
        "@ensures on a function of a server without @action or @step",
        placeOf(node),
      );
    }
  }
  const missing = [INIT, ...spec.actions].find((action) =>
    targets.every((each) => each.action !== action),
  );
  if (missing !== undefined)
    throw new RefusedError(`No function of the core has @action ${missing}.`);
  const order = ["action", "step", "helper"];
  return targets.sort((a, b) => order.indexOf(a.kind) - order.indexOf(b.kind));
}

/** Runs executions. @throws RefusedError in place of a refusal */
export function refusing(execute: () => Execution[]): Execution[] {
  try {
    return execute();
  } catch (error) {
    throw error instanceof Refusal ? notUnderstood(error.message, run.place) : error;
  }
}

/** A function of the code, with its place. */
export interface PlacedFunction {
  readonly name: string;
  readonly place: string;
}

/**
 * The functions with `@trusted`, and the others whose bodies have not run. It does not look at a
 * function inside another one.
 */
export function functionsLeftOut(
  files: readonly ts.SourceFile[],
  called: ReadonlySet<ts.Node>,
): { trusted: PlacedFunction[]; missed: PlacedFunction[] } {
  const found = { trusted: [] as PlacedFunction[], missed: [] as PlacedFunction[] };
  const walk = (node: ts.Node): void => {
    // The type of a function is "function-like" too, but has no body.
    if (!ts.isFunctionLike(node) || !("body" in node)) {
      node.forEachChild(walk);
      return;
    }
    const isTrusted = tagsOf(node, "trusted").length > 0;
    // A function with `@trusted` is listed even if its body has run.
    if (called.has(node) && !isTrusted) return;
    const name = ts.getNameOfDeclaration(node)?.getText() ?? "constructor";
    (isTrusted ? found.trusted : found.missed).push({ name, place: placeOf(node) });
  };
  for (const file of files) walk(file);
  return found;
}
