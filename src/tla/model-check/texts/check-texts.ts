/** Checks a model that is given as texts. It uses no API of Node, so it runs in a browser's worker. */

import { type Configuration, parseConfiguration } from "../../compiler/configuration.ts";
import { compileModel } from "../../compiler/model.ts";
import {
  type ErrorFacts,
  EvaluationError,
  RefusedError,
  SymmetryError,
  UndefinedNameError,
} from "../../engine/errors.ts";
import type { LoadedSpecs } from "../../engine/load.ts";
import { type PrintedValue, parseValue } from "../../engine/printed-value.ts";
import { explore, type Loop, type Progress, type TakenStep } from "../../engine/search.ts";
import { show } from "../../engine/show.ts";
import type { Value } from "../../engine/values.ts";
import { lineOf, MistakeError } from "../../parser/mistake.ts";
import { resolveSpec } from "../../parser/modules.ts";
import { primedPartIn } from "../../parser/primed-part.ts";
import type { ModuleParser } from "../../parser/syntax.ts";
import { ConfigurationError } from "../../setup/configuration-tokens.ts";
import { addUntakenActions } from "../untaken-actions.ts";
import { explainedEvaluation } from "./evaluation-advice.ts";
import { ignoredConstant, ignoredSection } from "./ignored-parts.ts";
import { listWarnings, NO_FAIR_BEHAVIOR } from "./warnings.ts";

export { loadParser, type ModuleParser, type ParserFiles } from "../../parser/syntax.ts";

export interface ModelTexts {
  /** The name of the root module. */
  readonly root: string;
  /** The text of each module, by its name without `.tla`. The standard modules are built in. */
  readonly modules: Readonly<Record<string, string>>;
  /** The text of the `.cfg`. */
  readonly configuration: string;
  /** A definition without parameters, to be evaluated in the last state of a counterexample. */
  readonly shown?: string;
  /** Whether `neverTaken` also has the actions inside others. That takes a second search. */
  readonly namesInnerActions?: boolean;
}

/** A state of a counterexample. The first has no action. */
export interface ShownStep {
  readonly action: string | null;
  readonly state: ReadonlyMap<string, PrintedValue>;
}

export interface TextError {
  readonly result: "error";
  /** "refused" means that the model may be correct, but only TLC can check it. */
  readonly kind: "mistake" | "configuration" | "evaluation" | "refused";
  readonly message: string;
  readonly advice: string | null;
  /** Null if no line is known. The module is null for a line of the configuration. */
  readonly place: { module: string | null; line: number; column: number; text: string } | null;
  /** The steps to the state in which an evaluation failed. */
  readonly trace: readonly ShownStep[];
  /** Only if a search has met the error. */
  readonly facts?: ErrorFacts;
}

/** It can be posted from a worker. */
export type TextResult =
  | TextError
  | (Progress & {
      readonly result: "holds";
      /** The invariants and properties that the configuration names. There may be none. */
      readonly checked: readonly string[];
      readonly neverTaken: readonly string[];
      readonly warnings: readonly string[];
    })
  | (Progress & {
      readonly result: "violated";
      /** The name of the invariant or property, or "Deadlock". */
      readonly violated: string;
      readonly trace: readonly ShownStep[];
      /** How the behavior goes on for ever, if it violates liveness. */
      readonly loop?: Loop;
      /** The value of the definition that `ModelTexts.shown` names. */
      readonly shown?: PrintedValue;
    });

export type { LoadedSpecs, Loop };

/**
 * Visits all states of the model. It returns only at the end: to stop it, end its worker or throw
 * from `onProgress`, which is called at least every 256 states.
 *
 * @param loaded give the same map to checks that differ only in constants, and they run faster
 */
export function checkTexts(
  parser: ModuleParser,
  texts: ModelTexts,
  onProgress: (progress: Progress) => void = () => undefined,
  loaded: LoadedSpecs = new Map(),
): TextResult {
  let configuration: Configuration;
  try {
    configuration = parseConfiguration(texts.configuration);
  } catch (error) {
    if (!(error instanceof Error)) throw error;
    const facts = error instanceof ConfigurationError ? { place: error.place } : {};
    return failure("configuration", error.message, texts, facts);
  }
  const ignored =
    ignoredSection(configuration) ?? ignoredConstant(configuration, Object.values(texts.modules));
  if (ignored !== null)
    return failure("configuration", `The configuration is not valid. ${ignored}`, texts);
  try {
    return search(parser, texts, configuration, onProgress, loaded);
  } catch (error) {
    return textErrorOf(error, texts);
  }
}

/** The result for an error of the parser, the compiler or the engine. It throws any other again. */
export function textErrorOf(error: unknown, texts: ModelTexts): TextError {
  if (error instanceof MistakeError) return mistakeResult(error, texts);
  if (error instanceof UndefinedNameError || error instanceof SymmetryError)
    return failure("configuration", error.message, texts, error.facts);
  if (error instanceof RefusedError) return failure("refused", error.message, texts, error.facts);
  if (error instanceof EvaluationError)
    return failure("evaluation", error.message, texts, error.facts);
  throw error;
}

function search(
  parser: ModuleParser,
  texts: ModelTexts,
  configuration: Configuration,
  onProgress: (progress: Progress) => void,
  loaded: LoadedSpecs,
): TextResult {
  const modules = new Map(Object.entries(texts.modules));
  const used = new Set<string>();
  const textOf = (module: string): string | undefined => {
    if (modules.has(module)) used.add(module);
    return modules.get(module);
  };
  const values = texts.shown === undefined ? [] : [texts.shown];
  const tree = resolveSpec(parser, texts.root, textOf);
  const { namesInnerActions = false } = texts;
  const spec = compileModel({ spec: tree, configuration, values, namesInnerActions }, loaded);
  const { violation, actions, labels, countsAsTlc, isVacuous, ...counts } = explore(spec, {
    onProgress,
  });
  if (violation === null) {
    // Without a state, every property would hold.
    if (counts.distinctStates === 0)
      return failure("evaluation", "There is no initial state. See Init and the constants.", texts);
    if (isVacuous) return failure("evaluation", NO_FAIR_BEHAVIOR, texts);
    const all = spec.inner
      ? addUntakenActions(actions, { ...spec.inner, counts: labels }, tree, { isDeep: true })
      : actions;
    const neverTaken = [...all].flatMap(([name, taken]) => (taken === 0 ? [name] : []));
    const checked = [...configuration.invariants, ...configuration.properties];
    return {
      result: "holds",
      ...counts,
      checked,
      neverTaken,
      warnings: listWarnings(spec, { violation, isVacuous }),
    };
  }
  const { kind, name, facts = {} } = violation;
  const trace = violation.trace.map(shownStep);
  if (kind !== "error" && kind !== "assumption") {
    const shown = values.map((each) =>
      spec.operators[each]?.(violation.trace.at(-1)?.state as never),
    );
    return {
      result: "violated",
      violated: kind === "deadlock" ? "Deadlock" : name,
      ...counts,
      trace,
      ...(violation.loop && { loop: violation.loop }),
      ...(shown.length > 0 && { shown: parseValue(show(shown[0] as Value)) }),
    };
  }
  // For an error or a false assumption, `name` is the message.
  const primed = primedPartIn(facts, [...used], textOf);
  return {
    ...(primed ? mistakeResult(primed, texts) : failure("evaluation", name, texts, facts)),
    trace,
  };
}

function shownStep({ action, state }: TakenStep): ShownStep {
  const variables = Object.entries(state).map(
    ([name, value]) => [name, parseValue(show(value as Value))] as const,
  );
  return { action, state: new Map(variables) };
}

function mistakeResult({ place, message, advice }: MistakeError, texts: ModelTexts): TextError {
  const shown = { ...place, text: lineOf(texts.modules[place.module] ?? "", place.line) };
  return { result: "error", kind: "mistake", message, advice, place: shown, trace: [] };
}

/** An error of the compiler or the engine. */
function failure(
  kind: TextError["kind"],
  message: string,
  texts: ModelTexts,
  facts: ErrorFacts = {},
): TextError {
  const place = facts.place === undefined ? null : withLine(facts.place, texts);
  const explained = explainedEvaluation(message, facts);
  return {
    result: "error",
    kind,
    ...explained,
    place,
    trace: [],
    ...(facts.original && { facts }),
  };
}

function withLine({ module, line, column }: NonNullable<ErrorFacts["place"]>, texts: ModelTexts) {
  const source = module === null ? texts.configuration : (texts.modules[module] ?? "");
  return { module, line, column, text: lineOf(source, line) };
}
