/** Judges an answer in TLA+: first what it reads, then each criterion in each of its models. */
import { showValue } from "../../tla/engine/printed-value.ts";
import type { Progress } from "../../tla/engine/search.ts";
import {
  checkTexts,
  type ModelTexts,
  type ModuleParser,
  type TextError,
  type TextResult,
} from "../../tla/model-check/texts/check-texts.ts";
import { lineOf } from "../../tla/parser/mistake.ts";
import { resolveSpec } from "../../tla/parser/modules.ts";
import { type Judgement, right, unjudged, wrong } from "./judgement.ts";
import { overreachOf } from "./knowledge.ts";
import type { Criterion, Question } from "./question.ts";

/** The module of an exercise with the reader's answer in it, and the modules that it extends. */
export type Answered = Pick<ModelTexts, "root" | "modules">;

/** An action can make ever new states. No right answer comes near this number. */
const MAX_STATES = 10_000;

class TooManyStatesError extends Error {}

/** @throws MistakeError, UnreadError */
export function judgeDefinition(
  parser: ModuleParser,
  answered: Answered,
  question: Question,
  onProgress: (progress: Progress) => void,
): Judgement {
  const forbidden = forbiddenRead(parser, answered, question);
  if (forbidden !== null) return forbidden;
  let isComplete = true;
  const limited = (progress: Progress): void => {
    if (progress.distinctStates > MAX_STATES) throw new TooManyStatesError();
    onProgress(progress);
  };
  for (const criterion of question.criteria) {
    try {
      for (const model of criterion.models) {
        const result = checkTexts(parser, textsOf(answered, question, criterion, model), limited);
        if (result.result === "error") return withoutJudge(result);
        if (result.result === "violated") return failed(criterion, model, result);
      }
    } catch (error) {
      if (!(error instanceof TooManyStatesError)) throw error;
      // A later criterion may still show what is wrong.
      isComplete = false;
    }
  }
  if (!isComplete)
    return unjudged("refused", "Your answer leads to too many states.", "Let no value grow.");
  const checked = question.criteria.map((criterion) => criterion.checked);
  return right([...checked, "Larger models were not checked, so this is no proof."]);
}

function forbiddenRead(
  parser: ModuleParser,
  { root, modules }: Answered,
  { defines, knowledge }: Question,
): Judgement | null {
  const texts = new Map(Object.entries(modules));
  const spec = resolveSpec(parser, root, (name) => texts.get(name));
  const found = knowledge === null ? null : overreachOf(spec, defines, knowledge);
  if (found === null) return null;
  const { line } = found.place;
  const quoted = `Line ${line}: ${lineOf(modules[root] ?? "", line).trim()}`;
  return wrong("forbidden", found.message, [quoted, found.why]);
}

function textsOf(
  { root, modules }: Answered,
  { definitions = "" }: Question,
  criterion: Criterion,
  model: string,
): ModelTexts {
  const cases = "cases" in criterion ? `Cases_ == ${criterion.cases}\nNone_ == Cases_ = {}` : "";
  const judge = `---- MODULE Judge ----\nEXTENDS ${root}\n${definitions}\n${cases}\n====\n`;
  const claim =
    "property" in criterion
      ? `PROPERTY ${criterion.property}`
      : `INVARIANTS ${"invariants" in criterion ? criterion.invariants : "None_"}`;
  return {
    root: "Judge",
    modules: { ...modules, Judge: judge },
    configuration: `CONSTANTS ${model}\n${criterion.steps}\n${claim}\nCHECK_DEADLOCK FALSE`,
    ...(cases !== "" && { shown: "Cases_" }),
  };
}

function failed(
  { fault, says, isStateOnly }: Criterion,
  model: string,
  { violated, trace, shown }: Extract<TextResult, { result: "violated" }>,
): Judgement {
  const [first] = shown?.kind === "set" ? shown.items : [];
  const values = first?.kind === "sequence" ? first.items.map(showValue) : [];
  const message =
    says?.replaceAll(/\$(\d)/g, (_, position) => values[Number(position) - 1] ?? "") ??
    `With your answer, ${violated} is violated.`;
  const steps = trace.slice(isStateOnly ? -1 : 0).map(({ action, state }, index) => ({
    action: index === 0 ? null : (action?.replace(/_$/, "") ?? null),
    state,
  }));
  return wrong(fault, message, [`The model: ${model.replaceAll(/ (?=\w+ =)/g, ", ")}.`], steps);
}

/** The reader cannot see the module Judge, so its lines would only confuse. */
function withoutJudge(error: TextError): TextError {
  const message = error.message.replace(/\s*It is met in [^\n]*module Judge[^\n]*/, "");
  const isHidden = error.place?.module === "Judge" || error.place?.module === null;
  return { ...error, message, place: isHidden ? null : error.place };
}
