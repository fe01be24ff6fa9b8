/** Checks an answer in TLA+: first what it reads, then each criterion in each of its models. */
import { definitionsByName, type SpecTree } from "../../tla/compiler/tree.ts";
import type { Reason, SourceLocation } from "../../tla/engine/errors.ts";
import { type PrintedValue, showValue } from "../../tla/engine/printed-value.ts";
import type { Progress } from "../../tla/engine/search.ts";
import {
  checkTexts,
  type LoadedSpecs,
  type ModelTexts,
  type ModuleParser,
  type ShownStep,
  type TextError,
  type TextResult,
} from "../../tla/model-check/texts/check-texts.ts";
import { explainedEvaluation } from "../../tla/model-check/texts/evaluation-advice.ts";
import { failingExpression } from "../../tla/model-check/texts/failing-expression.ts";
import { lineOf } from "../../tla/parser/mistake.ts";
import { resolveSpec } from "../../tla/parser/modules.ts";
import { linesOfAnswer, splitExercise } from "./exercises.ts";
import { type Overreach, overreachOf } from "./knowledge.ts";
import { type Criterion, nameOf, type Question } from "./question.ts";
import { type AnswerVerdict, right, unchecked, wrong } from "./verdict.ts";

/** The module of an exercise with the reader's answer in it, and the modules that it extends. */
export type Answered = Pick<ModelTexts, "root" | "modules">;

/** An action can make ever new states. No right answer comes near this number. */
const MAX_STATES = 10_000;

const MAX_DRAWN_ENTRIES = 24;

class TooManyStatesError extends Error {}

/**
 * A forbidden read is reported first, and then the first error or counterexample. An unclear read or
 * an unfinished search never passes, but is reported only if nothing else is found.
 *
 * @throws MistakeError, UnreadError
 */
export function checkDefinition(
  parse: ModuleParser,
  answered: Answered,
  question: Question,
  onProgress: (progress: Progress) => void,
): AnswerVerdict {
  const parser = remembering(parse);
  const modules = new Map(Object.entries(answered.modules));
  const spec = resolveSpec(parser, answered.root, (name) => modules.get(name));
  const { knowledge } = question;
  const overreach = knowledge === null ? null : overreachOf(spec, nameOf(question), knowledge);
  if (overreach?.isCertain) return verdictOnRead(overreach, answered);
  const loaded: LoadedSpecs = new Map();
  let isComplete = true;
  const limited = (progress: Progress): void => {
    if (progress.distinctStates > MAX_STATES) throw new TooManyStatesError();
    onProgress(progress);
  };
  for (const search of searchesOf(question)) {
    try {
      for (const model of search[0].models) {
        const texts = textsOf(answered, question, search, model);
        const result = checkTexts(parser, texts, limited, loaded);
        if (result.result === "error") {
          const locate = (message: string) =>
            placeInAnswer(parser, texts, answered, message, limited);
          return errorOfAnswer(result, spec, answered, question, locate);
        }
        if (result.result === "violated") return failed(search, model, result);
      }
    } catch (error) {
      if (!(error instanceof TooManyStatesError)) throw error;
      // A later criterion may still show what is wrong.
      isComplete = false;
    }
  }
  // Only now, since an error or a counterexample tells the reader more.
  if (overreach !== null) return verdictOnRead(overreach, answered);
  if (!isComplete)
    return unchecked("refused", "Your answer leads to too many states.", "Let no value grow.");
  const checked = question.criteria.map((criterion) => criterion.checked);
  return right([...checked, "Nothing else was checked, so this is not a proof."]);
}

/** All models have the same modules, so each is parsed once. */
function remembering(parse: ModuleParser): ModuleParser {
  const parsed = new Map<string, ReturnType<ModuleParser>>();
  return (module, text) => {
    const syntax = parsed.getOrInsertComputed(text, () => parse(module, text));
    return syntax;
  };
}

/** An answer with an unclear read is neither accused nor passed. */
function verdictOnRead(read: Overreach, { root, modules }: Answered): AnswerVerdict {
  const text = lineOf(modules[root] ?? "", read.place.line);
  if (read.isCertain)
    return wrong("forbidden", read.message, [`Line ${read.place.line}: ${text.trim()}`, read.why]);
  return { ...unchecked("refused", read.message, read.why), place: { ...read.place, text } };
}

/** Criteria that follow each other and have the same states. One search checks them all. */
type Search = readonly [Criterion, ...Criterion[]];

function searchesOf({ criteria }: Question): readonly Search[] {
  const statesOf = ({ models, steps, definitions }: Criterion) =>
    JSON.stringify([models, steps, definitions]);
  const searches: [Criterion, ...Criterion[]][] = [];
  for (const criterion of criteria) {
    const last = searches.at(-1);
    if (last !== undefined && statesOf(last[0]) === statesOf(criterion)) last.push(criterion);
    else searches.push([criterion]);
  }
  return searches;
}

/** The names under which the configuration has the criterion at this position of its search. */
function claimsOf(criterion: Criterion, position: number): string {
  if ("property" in criterion) return criterion.property;
  return "invariants" in criterion ? criterion.invariants : `None${position}_`;
}

/**
 * The generated module Checker and its configuration, for one model of a search. `Cases_` has one set for
 * each criterion, which is empty if it has no `cases`. `failed` finds a set by its position.
 */
function textsOf(
  { root, modules }: Answered,
  question: Question,
  search: Search,
  model: string,
): ModelTexts {
  const cases = search.map((each, position) => {
    const set = "cases" in each ? each.cases : "{}";
    return `Cases${position}_ ==\n  ${set}\nNone${position}_ == Cases${position}_ = {}`;
  });
  const checker = [
    `---- MODULE Checker ----\nEXTENDS ${root}`,
    search[0].definitions ?? "",
    question.definitions ?? "",
    ...cases,
    `Cases_ == <<${search.map((_, position) => `Cases${position}_`).join(", ")}>>`,
    "====",
  ];
  const claims = search.map(
    (each, position) =>
      `${"property" in each ? "PROPERTY" : "INVARIANTS"} ${claimsOf(each, position)}`,
  );
  const lines = [`CONSTANTS ${model}`, search[0].steps, ...claims, "CHECK_DEADLOCK FALSE"];
  return {
    root: "Checker",
    modules: { ...modules, Checker: checker.join("\n") },
    configuration: lines.join("\n"),
    shown: "Cases_",
  };
}

/** The verdict for a counterexample. The first tuple of the violated `cases` fills in `says`. */
function failed(
  search: Search,
  model: string,
  { violated, trace, shown }: Extract<TextResult, { result: "violated" }>,
): AnswerVerdict {
  // If no criterion has the violated name, `position` is -1. The first one then gives the texts,
  // without values.
  const position = search.findIndex((each, at) => claimsOf(each, at).split(" ").includes(violated));
  const { fault, says, isStateOnly, isMadeUp } = search[position] ?? search[0];
  const cases = shown?.kind === "sequence" ? shown.items[position] : undefined;
  const [first] = cases?.kind === "set" ? cases.items : [];
  const values = first?.kind === "sequence" ? first.items.map(showValue) : [];
  // `$1` in `says` stands for the first value of the tuple, and so on.
  const message =
    says?.replaceAll(/\$(\d)/g, (_, number) => values[Number(number) - 1] ?? "") ??
    `With your answer, ${violated} is violated.`;
  // With `isStateOnly`, only the last state is shown.
  const steps = shownSteps(trace.slice(isStateOnly ? -1 : 0));
  const which = steps.length > 1 ? "The first state" : "This state";
  // The bounds, such as MaxTerm, do not limit a state that is made up. So they are not shown.
  const constants = model
    .split(/ (?=\w+ =)/)
    .filter((each) => !isMadeUp || !each.startsWith("Max"));
  const details = [
    ...(isMadeUp
      ? [`${which} is made up to test your answer. The design may never reach it.`]
      : []),
    ...(constants.length > 0 ? [`The model: ${constants.join(", ")}.`] : []),
  ];
  return wrong(fault, message, details, steps);
}

/** Without the checker's own variables and marks. Empty if a log is too long to be drawn. */
function shownSteps(trace: readonly ShownStep[]): readonly ShownStep[] {
  if (trace.some(({ state }) => isTooLong(state.get("log")))) return [];
  return trace.map(({ action, state }, index) => ({
    action: index === 0 ? null : (action?.replace(/_$/, "") ?? null),
    state: new Map([...state].filter(([name]) => !name.endsWith("_"))),
  }));
}

function isTooLong(log: PrintedValue | undefined): boolean {
  if (log?.kind === "function") return log.parts.values().some(isTooLong);
  return log?.kind === "sequence" && log.items.length > MAX_DRAWN_ENTRIES;
}

/** A function of the servers was applied to something else. A pair has the engine's advice. */
function noServerAdvice(reason: Reason | undefined): string | null {
  if (reason?.code !== "outOfDomain" || reason.firstKey !== "s1" || reason.isPair) return null;
  return "One server is needed here. Give the server itself, and not its log, a number or a set.";
}

/** The expression of the answer that fails with this message, if there is one. */
function placeInAnswer(
  parser: ModuleParser,
  texts: ModelTexts,
  { root, modules }: Answered,
  message: string,
  onProgress: (progress: Progress) => void,
): SourceLocation | null {
  const parts = splitExercise(modules[root] ?? "");
  if (parts === null) return null;
  const { first, last } = linesOfAnswer(parts);
  const isInAnswer = ({ module, line }: SourceLocation) =>
    module === root && line >= first && line <= last;
  return failingExpression(parser, texts, message, isInAnswer, onProgress);
}

/**
 * The engine names the action or invariant that it was evaluating. That belongs to the book or to
 * the generated module Checker, and both are correct. So the error is shown at the answer.
 */
function errorOfAnswer(
  { facts: { reason, original } = {}, ...error }: TextError,
  spec: SpecTree,
  { root, modules }: Answered,
  question: Question,
  locate: (message: string) => SourceLocation | null,
): TextError {
  const defines = nameOf(question);
  const trace = shownSteps(error.trace);
  const start = definitionsByName(spec).get(defines)?.place;
  // Without `original`, no evaluation has failed. The error keeps a place that the reader can see.
  if (original === undefined || start === undefined) {
    // A module of null means the configuration, which is generated too.
    const isHidden = error.place?.module === "Checker" || error.place?.module === null;
    return { ...error, place: isHidden ? null : error.place, trace };
  }
  const found = locate(original.message);
  const { message } = explainedEvaluation(original.message, { reason });
  const shown = found ?? start;
  const place = { ...shown, text: lineOf(modules[root] ?? "", shown.line) };
  const caution = found === null ? `\nThe line below is only where ${defines} begins.` : "";
  // The engine reports an error that TLC may not meet as unsupported. For the reader, it is still
  // an error.
  const isMistake = error.kind !== "refused" || original.isUncertain;
  // The first criterion of such a question tests `\in Int`, which throws for other values.
  const isNoNumber = question.isNumber && reason?.code === "notInIntegers" && reason.set === "Int";
  return {
    ...error,
    kind: isMistake ? "evaluation" : "refused",
    message: message.replaceAll(/\b(\w+)_\b/g, "$1") + caution,
    advice: isNoNumber
      ? `${defines} must give a number.`
      : (noServerAdvice(reason) ?? error.advice),
    place,
    trace,
  };
}
