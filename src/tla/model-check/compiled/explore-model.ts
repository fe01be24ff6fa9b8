/** Checks one model of the manifest with the compiled engine, and reports as TLC does. */

import type { SpecTree } from "../../compiler/tree.ts";
import { EvaluationError } from "../../engine/errors.ts";
import type { LoadedModel } from "../../engine/load.ts";
import { explore, type Progress, type Violation } from "../../engine/search.ts";
import type { CompiledSpec } from "../../engine/spec.ts";
import { walk } from "../../engine/walk.ts";
import { completeForEdits } from "../for-edits.ts";
import { folderOf, type Model, type Simulation } from "../manifest.ts";
import { nameActions } from "../name-actions.ts";
import { stateText } from "../state-text.ts";
import { listWarnings } from "../texts/warnings.ts";
import type { Observer, PrintedState, TlcProgress, TlcReport } from "../tlc-report.ts";
import { type ModelVerdict, readConfiguration, verdictOnModel } from "../verdict.ts";
import { HelperThreads } from "./helper-threads.ts";
import { MemoryWatch } from "./memory.ts";
import { withUntakenActions } from "./with-untaken.ts";

/** The compiled engine's result for a model. */
export interface CompiledVerdict extends ModelVerdict {
  /** Why its counts were not compared with the manifest. Null if they were. */
  readonly notCompared: string | null;
}

/** Explores a compiled model, and compares the result with the manifest. `tree` names its steps. */
export function exploreModel(
  model: Model,
  spec: LoadedModel,
  options: Pick<SearchOptions, "onProgress" | "workers" | "megabytes"> & {
    readonly tree?: SpecTree;
  } = {},
): CompiledVerdict {
  const begin = performance.now();
  const { countsAsTlc, hasOwnChoices, ...report } = exploreCompiled(spec, {
    ...options,
    simulate: model.simulate,
  });
  const notCompared = whyNotCompared(model, report, countsAsTlc);
  const seconds = (performance.now() - begin) / 1000;
  const engine = "the compiled engine";
  const folder = folderOf(model);
  const { tree, megabytes } = options;
  const configuration = readConfiguration(model, folder);
  const named =
    model.isForEdits || model.simulate !== undefined
      ? completeForEdits(report, model, tree ?? null, configuration, megabytes)
      : tree && {
          ...withUntakenActions(report, tree, configuration, megabytes),
          counterexample: nameActions(report.counterexample, tree, configuration),
        };
  // With any number of workers, the states are visited in the order of one.
  const measured = { report: named ?? report, seconds, workers: 1, folder, engine };
  // `verdictOnModel` compares only the counts that the model has.
  const { distinctStates, generatedStates, ...uncounted } = model;
  const verdict = verdictOnModel(notCompared === null ? model : uncounted, measured);
  return { ...verdict, workers: options.workers ?? 1, notCompared };
}

/**
 * Why the counts of states must not be compared with the manifest. Null if they must be, or if there
 * are none. A failing search stops inside a level, and each engine visits a level in its own order.
 *
 * @param countsAsTlc see `Exploration`. A search that ends early, or is random, does not report it.
 */
function whyNotCompared(model: Model, found: TlcReport, countsAsTlc = true): string | null {
  const { distinctStates, generatedStates } = model;
  if (distinctStates === undefined || model.simulate !== undefined || model.isForEdits) return null;
  if (found.result !== "pass") {
    return "its counts are not compared with the manifest: each engine visits the last level in its own order";
  }
  const isSame =
    distinctStates === found.distinctStates && generatedStates === found.generatedStates;
  if (isSame || countsAsTlc) return null;
  return (
    "its counts are not compared with the manifest: VIEW leaves out a variable that the others do " +
    "not determine, so TLC distinguishes some states that are equal under SYMMETRY, depending on " +
    "the order in which its parser met the names"
  );
}

/** Ends a search that takes too long. */
class SearchTimeout extends Error {
  readonly progress: TlcProgress;

  constructor(progress: TlcProgress) {
    super("the time is up");
    this.progress = progress;
  }
}

interface SearchOptions extends Pick<Observer, "onProgress"> {
  /** Random behaviors, in place of all states. */
  readonly simulate?: Simulation | undefined;
  /** The search ends with an error after this time. */
  readonly timeoutSeconds?: number;
  /** How many threads work. No result depends on it. */
  readonly workers?: number | undefined;
  /** The most memory that the process may take. */
  readonly megabytes?: number | undefined;
}

/**
 * Runs a compiled model, of the manifest or a user's, and reports as TLC does.
 *
 * @throws EnvironmentError if the memory runs out
 */
export function exploreCompiled(
  spec: LoadedModel,
  { simulate, onProgress, timeoutSeconds = Infinity, workers = 1, megabytes }: SearchOptions = {},
): TlcReport & {
  readonly countsAsTlc?: boolean;
  readonly hasOwnChoices?: boolean;
  readonly isTimeUp?: true;
} {
  if (simulate !== undefined) return simulateBehaviours(spec, simulate);
  const end = performance.now() + timeoutSeconds * 1000;
  const memory = new MemoryWatch(megabytes, { hasLiveness: spec.liveness !== undefined });
  const helpers = workers > 1 ? new HelperThreads(spec.code, workers) : undefined;
  // The search never yields, so no timer could stop it. The time is checked when it reports
  // progress.
  const checkTime = (progress: Progress): void => {
    if (performance.now() > end) throw new SearchTimeout(progress);
    memory.check(progress);
    onProgress?.(progress);
  };
  try {
    const ownChoices = new Set<string>();
    // The cached code takes over early, before V8 spends time on optimising the plain code.
    const tuning = { plainStates: 500 };
    const found = explore(spec, { onProgress: checkTime, helpers, ownChoices, tuning });
    const { violation, distinctStates, generatedStates, depth, countsAsTlc } = found;
    return {
      ...resultOf(violation),
      counterexample: printedStates(violation),
      distinctStates,
      generatedStates,
      depth,
      countsAsTlc,
      ...(found.isVacuous && { isVacuous: true }),
      hasOwnChoices: ownChoices.size > 0,
      warnings: listWarnings(spec, found, ownChoices),
      // A search that has stopped early has counted only a part of the steps.
      actions: violation === null ? found.actions : new Map(),
      ...(violation === null && spec.inner && { labels: { ...spec.inner, counts: found.labels } }),
    };
  } catch (error) {
    if (!(error instanceof SearchTimeout)) throw memory.explained(error);
    const nothing = { violated: null, counterexample: [], depth: null, actions: new Map() };
    return {
      result: "error",
      problem: error.message,
      isTimeUp: true,
      ...nothing,
      ...error.progress,
    };
  } finally {
    helpers?.close();
  }
}

function resultOf(
  violation: Violation | null,
): Pick<TlcReport, "result" | "violated" | "problem" | "facts"> {
  if (violation === null) return { result: "pass", violated: null, problem: null };
  switch (violation.kind) {
    case "error":
    case "assumption":
      return { result: "error", violated: null, problem: violation.name, facts: violation.facts };
    case "deadlock":
      return { result: "fail", violated: "Deadlock", problem: null };
    case "invariant":
    case "property":
      return { result: "fail", violated: violation.name, problem: null };
  }
}

function printedStates(violation: Violation | null): readonly PrintedState[] {
  const { trace = [], loop } = violation ?? {};
  const states = trace.map(({ action, state }, index) => ({
    number: index + 1,
    action,
    text: stateText(state),
    ending: null,
  }));
  if (loop === undefined) return states;
  const { start, action } = loop;
  if (action === null)
    return [...states, { number: trace.length + 1, action, text: "", ending: "stuttering" }];
  return [...states, { number: start + 1, action, text: "", ending: "loop" }];
}

/** Explores random behaviors, each with its own seed, until one violates a property. */
function simulateBehaviours(
  spec: CompiledSpec,
  { behaviours, depth, seed }: Simulation,
): TlcReport {
  let generatedStates = 0;
  let violation: Violation | null = null;
  for (let i = 0; i < behaviours && violation === null; i++) {
    try {
      const { trace, violated } = walk(spec, { seed: seed + i, steps: depth });
      generatedStates += trace.length;
      if (violated !== null) violation = { kind: "property", name: violated, trace };
    } catch (error) {
      if (!(error instanceof EvaluationError)) throw error;
      violation = { kind: "error", name: error.message, facts: error.facts, trace: [] };
    }
  }
  return {
    ...resultOf(violation),
    counterexample: printedStates(violation),
    distinctStates: null,
    generatedStates,
    depth: null,
    actions: new Map(),
  };
}
