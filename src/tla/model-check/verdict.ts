/** Compares TLC's report on a model with the manifest. */

import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { type Configuration, parseConfiguration } from "../compiler/configuration.ts";
import { findUnchecked, type Unchecked } from "../edits/unchecked.ts";
import type { ErrorFacts } from "../engine/errors.ts";
import { specFolders } from "../setup/spec-folders.ts";
import { type CounterexampleStep, explain } from "./counterexample.ts";
import { describeModel } from "./describe-model.ts";
import type { Model } from "./manifest.ts";
import { NO_FAIR_BEHAVIOR } from "./texts/warnings.ts";
import type { TlcReport } from "./tlc-report.ts";
import { findUnusedOverrides } from "./unused-overrides.ts";

/** The key of what is known of an engine's error. As a symbol, it stays out of the JSON report. */
export const ERROR_FACTS = Symbol("the facts of the error");

/** The verdict on one model. */
export interface ModelVerdict {
  readonly name: string;
  readonly size: Model["size"];
  /** `pass`, or the property that must be violated. */
  readonly expected: string;
  readonly result: TlcReport["result"];
  /** The violated property. Null if none is violated, or if it is not known which one. */
  readonly violated: string | null;
  /** This and the next two are null if the engine has not reported them: see `TlcReport`. */
  readonly distinctStates: number | null;
  readonly generatedStates: number | null;
  readonly depth: number | null;
  readonly seconds: number;
  readonly workers: number;
  /** How often each action was taken. Empty if that was not counted. */
  readonly actions: Readonly<Record<string, number>>;
  /** After a pass, the actions with the count 0. */
  readonly neverTaken: readonly string[];
  /** Present if `neverTaken` may lack an action inside a counted one. */
  readonly mayHideActions?: true;
  /** Present if no behavior is fair, so that liveness was not checked. */
  readonly isVacuous?: true;
  /** The invariants and properties of the configuration, and `Deadlock` if it is looked for. */
  readonly checked: readonly string[];
  /** The engine's warnings. */
  readonly warnings: readonly string[];
  /** Present if no violation was found, but a part of the spec was ignored. `problems` names it. */
  readonly ignoresSpec?: true;
  /** Present if the result is as expected, but a number of states or the depth is not. */
  readonly countsDiffer?: true;
  /** Whether the result matches the manifest. */
  readonly ok: boolean;
  /** Each difference from the manifest. */
  readonly problems: readonly string[];
  readonly [ERROR_FACTS]?: ErrorFacts;
  /** Empty unless a property is violated. */
  readonly counterexample: readonly CounterexampleStep[];
  /** For a model for edits: the last state of the counterexample, in TLA+. */
  readonly lastState?: string;
}

export interface Measured {
  readonly report: TlcReport;
  readonly seconds: number;
  readonly workers: number;
  readonly folder: string;
  /** Where its other modules are. By default, in the package. */
  readonly libraries?: readonly string[];
  /** The engine's name in messages. By default, TLC. */
  readonly engine?: string;
  /** Whether TLC resumed a checkpoint. It has then generated only the remaining states. */
  readonly isResumed?: boolean;
}

/** Each difference from the manifest is a problem. A model without problems is ok. */
export function verdictOnModel(model: Model, measured: Measured): ModelVerdict {
  const { report, seconds, workers, engine = "TLC" } = measured;
  const configuration = readConfiguration(model, measured.folder);
  const { invariants, properties, checkDeadlock, specification, next } = configuration;
  // A configuration without steps has no search in which a deadlock could be found.
  const deadlock = checkDeadlock && (specification ?? next) !== null ? ["Deadlock"] : [];
  const violated = report.result === "fail" ? violatedProperty(report, properties) : null;
  // A counterexample stands, whatever else the spec says.
  const unchecked =
    report.result === "pass" ? findIgnored(model, measured) : { problems: [], warnings: [] };
  const ofResult = resultProblems(model, report, violated, engine);
  // With another result the search ends elsewhere, so its counts say nothing.
  const ofCounts =
    ofResult.length > 0 || model.isForEdits ? [] : countProblems(model, measured, engine);
  const problems = [
    ...ofResult,
    ...ofCounts,
    ...(report.isVacuous ? [NO_FAIR_BEHAVIOR] : []),
    ...coverageProblems(model, report),
    ...unchecked.problems,
  ];
  const lastState = report.counterexample.at(-1)?.text;
  return {
    name: model.name,
    size: model.size,
    expected: model.expected,
    result: report.result,
    violated,
    distinctStates: report.distinctStates,
    generatedStates: report.generatedStates,
    depth: depthOf(report),
    seconds,
    workers,
    actions: Object.fromEntries(report.actions),
    neverTaken: listNeverTaken(report),
    ...(report.mayHideActions && { mayHideActions: true }),
    ...(report.isVacuous && { isVacuous: true }),
    checked: report.result === "error" ? [] : [...invariants, ...properties, ...deadlock],
    warnings: [...(report.warnings ?? []), ...unchecked.warnings].filter(
      (each) => each !== NO_FAIR_BEHAVIOR,
    ),
    ...(unchecked.problems.length > 0 && { ignoresSpec: true }),
    ...(ofCounts.length > 0 && { countsDiffer: true }),
    ok: problems.length === 0,
    problems,
    ...(report.facts && { [ERROR_FACTS]: report.facts }),
    counterexample: explain(report.counterexample),
    ...(model.isForEdits && lastState && { lastState }),
  };
}

/** The edits and the replacements that a model ignores. Its text shows them, without a search. */
export function findIgnored(
  model: Model,
  { folder, libraries = specFolders() }: Pick<Measured, "folder" | "libraries">,
): Unchecked {
  const configuration = readConfiguration(model, folder);
  // Random behaviors do not compare states.
  const view = model.simulate === undefined ? configuration.view : null;
  const check = describeModel(model.module, { ...configuration, view }, [folder, ...libraries]);
  const { sharesEdits = false, isBesidePlain = false } = model;
  const edits = findUnchecked({ ...check, sharesEdits, isBesidePlain });
  if (edits.problems.length > 0) return edits;
  const { problems, warnings } = findUnusedOverrides(check, model.config);
  return { problems, warnings: [...edits.warnings, ...warnings] };
}

/** The `.cfg` of a model whose module is in this folder. */
export function readConfiguration({ config }: Model, folder: string): Configuration {
  return parseConfiguration(readFileSync(resolve(folder, config), "utf8"));
}

/** The depth of the search, or the length of the counterexample if there is one. */
function depthOf(report: TlcReport): number | null {
  if (report.result !== "fail") return report.depth;
  return report.counterexample.filter(({ ending }) => ending === null).length;
}

/**
 * TLC names a violated invariant, and an action property that has a name. For a temporal property
 * it gives no name, and for a refinement only a location. Those two are known only if the
 * configuration has one PROPERTY.
 */
function violatedProperty(report: TlcReport, properties: readonly string[]): string | null {
  const named = report.violated;
  // A location has spaces, and a name has none.
  if (named !== null && !/\s/.test(named)) return named;
  const [only] = properties;
  return properties.length === 1 && only !== undefined ? only : named;
}

function resultProblems(
  model: Model,
  report: TlcReport,
  violated: string | null,
  engine: string,
): string[] {
  if (report.result === "error") return [`${engine} could not check it: ${report.problem}`];
  if (model.expected === "pass") {
    return report.result === "pass" ? [] : [`${violated ?? "a property"} does not hold`];
  }
  if (report.result === "pass")
    return [`${model.expected} should be violated, but every property holds`];
  if (violated === model.expected) return [];
  return [
    violated === null
      ? `TLC does not say which property is violated: give the model one PROPERTY (${model.expected})`
      : `${model.expected} should be violated, but ${violated} is`,
  ];
}

/**
 * Compares the numbers of states and the depth with the manifest. A number is compared only if every
 * correct run of this kind gives the same one. Otherwise a correct model would fail by chance.
 */
function countProblems(model: Model, measured: Measured, engine: string): string[] {
  const { report, workers, isResumed = false } = measured;
  // The manifest may say that its numbers hold only for one number of workers.
  const manifestApplies = workers === (model.workers ?? workers);
  // Several workers visit the states in an order that changes from run to run.
  const hasFixedOrder = workers === 1;
  // A failing search stops at the violation, so its counts depend on that order.
  const visitsAllStates = model.expected === "pass";
  const problems: string[] = [];
  const compare = (what: string, expected: number | undefined, actual: number | null): void => {
    // A number that the manifest lacks is not checked. One that the engine lacks is a problem.
    if (expected === undefined || actual === expected) return;
    problems.push(`${what}: the manifest says ${expected}, ${engine} ${actual}`);
  };
  // The manifest has no counts for random behaviors.
  if (model.simulate !== undefined) return [];
  if (manifestApplies && (visitsAllStates || hasFixedOrder)) {
    compare("distinct states", model.distinctStates, report.distinctStates);
    // A checkpoint keeps the distinct states, but a resumed run generates only the remaining ones.
    if (!isResumed) compare("generated states", model.generatedStates, report.generatedStates);
  }
  // The depth depends on the order even if the search visits all states.
  if (manifestApplies && hasFixedOrder) compare("depth", model.depth, depthOf(report));
  return problems;
}

/** An action that is never taken is not checked, so a passing model must take all its actions. */
function coverageProblems(model: Model, report: TlcReport): string[] {
  return listNeverTaken(report)
    .filter((action) => !model.notTaken?.includes(action))
    .map(describeUntaken);
}

/** The problem that an action was never taken. */
export function describeUntaken(action: string): string {
  return `the action ${action} was never taken`;
}

/** It is empty after a search that has stopped early, which may not have reached an action yet. */
export function listNeverTaken({ result, actions }: TlcReport): string[] {
  return result === "pass" ? [...actions.keys()].filter((name) => actions.get(name) === 0) : [];
}
