/** What is proved on its own: the tags in the code say so. */
import { ts } from "ts-morph";
import { RefusedError } from "../../tla/engine/errors.ts";
import { executeAction, INIT, NO_ACTION } from "./actions.ts";
import { isSummarized, type Subject } from "./contracts.ts";
import { layoutsOf } from "./core-layout.ts";
import type { Execution } from "./execution.ts";
import { executeLemmas, executeReceipts, executeSummarized, executeWrites } from "./helpers.ts";
import { executeHostWrites, executeLostSteps } from "./host-freedoms.ts";
import { HOST_QUERIES } from "./host-queries.ts";
import { run, UnsupportedCode } from "./machine.ts";
import { executeQuery } from "./queries.ts";
import { actionOf, notUnderstood, placeOf, tagsOf } from "./source.ts";
import { executeStep, isStep } from "./steps.ts";

export interface Target {
  /** The name of the function; for `receive` also the type of the message. */
  readonly name: string;
  readonly kind: "action" | "step" | "helper" | "query" | "container";
  /** The action of the spec that it takes. */
  readonly action?: string;
  readonly node?: ts.FunctionDeclaration;
  /** Where it stands, if it has no node. */
  readonly place?: string;
  /** @throws RefusedError for code that is not understood wherever it is reached */
  execute(): Execution[];
}

/** All targets, the actions first. @throws RefusedError if an action of the spec has no function */
// biome-ignore lint/complexity/noExcessiveCognitiveComplexity: split it before it grows
export function targetsOf(subject: Subject): Target[] {
  const { program, spec } = subject;
  const lemma = (name: string, execute: Target["execute"]): Target => ({
    name,
    kind: "helper",
    execute: () => reportingUnsupported(execute),
  });
  const targets: Target[] = [
    lemma("Represents", () => [executeLemmas(subject)]),
    lemma("HostWrites", () => [executeHostWrites(subject)]),
    lemma("LostSteps", () => executeLostSteps(subject)),
    lemma("Receipts", () => [executeReceipts(subject)]),
    lemma("Writes", () => [executeWrites(subject)]),
  ];
  for (const [name, node] of program.functions) {
    const action = actionOf(node);
    const add = (kind: Target["kind"], execute: Target["execute"], more: Partial<Target> = {}) =>
      targets.push({ name, kind, node, execute: () => reportingUnsupported(execute), ...more });
    if (action !== undefined) {
      const isOfSpec = spec.actions.includes(action);
      if (!isOfSpec && action !== INIT && action !== NO_ACTION) {
        throw notUnderstood(`@action ${action}, which CompleteNext does not have`, placeOf(node));
      }
      add(isOfSpec ? "action" : "helper", () => [executeAction(subject, node, action)], { action });
    } else if (isStep(node)) {
      const [first, ...others] = node.parameters.map(({ type }) => type?.getText());
      if (first !== "Server") throw notUnderstood("a @step without a server", placeOf(node));
      // One target for each type of message, because each has other fields.
      if (!others.includes("Message")) add("step", () => executeStep(subject, node));
      else
        for (const type of layoutsOf(program).messages.keys()) {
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
  for (const [name, query] of Object.entries(HOST_QUERIES)) {
    const execute = () => reportingUnsupported(() => [executeQuery(subject, name, query)]);
    targets.push({ name: `query(${name})`, kind: "query", place: "host-queries.ts", execute });
  }
  const missing = [INIT, ...spec.actions].find((action) =>
    targets.every((each) => each.action !== action),
  );
  if (missing !== undefined)
    throw new RefusedError(`No function of the core has @action ${missing}.`);
  const order = ["action", "step", "helper", "query"];
  return targets.sort((a, b) => order.indexOf(a.kind) - order.indexOf(b.kind));
}

/** Runs executions. @throws RefusedError in place of `UnsupportedCode` */
export function reportingUnsupported(execute: () => Execution[]): Execution[] {
  try {
    return execute();
  } catch (error) {
    if (error instanceof UnsupportedCode) throw notUnderstood(error.message, run.place);
    const reason = error instanceof RefusedError ? error.facts.reason : undefined;
    if (reason?.code !== "missingField") throw error;
    throw new RefusedError(
      `The spec reads the field ${reason.name}, which the core's type lacks. If you have renamed it, restore its name, or rename it in spec/proofs/Code.tla too. ${(error as Error).message}`,
    );
  }
}

/** A function of the code, with its place. */
export interface PlacedFunction {
  readonly name: string;
  readonly place: string;
}

/** The functions whose bodies have not run. It does not look at a function inside another one. */
export function functionsLeftOut(
  files: readonly ts.SourceFile[],
  called: ReadonlySet<ts.Node>,
): PlacedFunction[] {
  const missed: PlacedFunction[] = [];
  const walk = (node: ts.Node): void => {
    // The type of a function is "function-like" too, but has no body.
    if (!ts.isFunctionLike(node) || !("body" in node)) node.forEachChild(walk);
    else if (!called.has(node)) {
      const name = ts.getNameOfDeclaration(node)?.getText() ?? "constructor";
      missed.push({ name, place: placeOf(node) });
    }
  };
  for (const file of files) walk(file);
  return missed;
}
