/**
 * Checks an answer to an exercise of the book by what it means. Nothing in this folder uses an API
 * of Node, so the page and `lockstep exercise` run the same function.
 *
 * 1. unchanged.ts: only the answer has changed.
 * 2. answer-form.ts: it defines what is asked for.
 * 3. knowledge.ts: the answer reads only what its server can know.
 * 4. criteria.ts: it is safe, and allows what the question asks for.
 *
 * answer-advice.ts keeps the advice on a mistake inside the answer. The last exercise asks for a
 * whole spec, and own-spec/ checks it.
 */
import type { Progress } from "../../tla/engine/search.ts";
import { type ModuleParser, textErrorOf } from "../../tla/model-check/texts/check-texts.ts";
import { MistakeError } from "../../tla/parser/mistake.ts";
import { withinAnswer } from "./answer-advice.ts";
import { requireHead, requireWholeNumbers } from "./answer-form.ts";
import { checkDefinition } from "./check-definition.ts";
import { WORD_CHECKERS } from "./check-word.ts";
import { QUESTIONS } from "./criteria.ts";
import { EXERCISES, splitExercise } from "./exercises.ts";
import { checkOwnSpec } from "./own-spec/check-own-spec.ts";
import { ChangedFileError, changeOfModel, originalModules } from "./unchanged.ts";
import { type AnswerVerdict, type Attempt, unchecked } from "./verdict.ts";

export type { AnswerVerdict, Attempt, Fault } from "./verdict.ts";

/**
 * It returns only at the end: to stop it, end its worker or throw from `onProgress`. The counts of
 * `onProgress` begin again with each of the exercise's models.
 */
export function checkExercise(
  parser: ModuleParser,
  attempt: Attempt,
  onProgress: (progress: Progress) => void = () => undefined,
): AnswerVerdict {
  const { id, files } = attempt;
  const exercise = EXERCISES.find((each) => each.id === id);
  if (exercise === undefined) {
    const ids = EXERCISES.map((each) => each.id).join(", ");
    return unchecked("configuration", `There is no exercise ${id}.`, `Choose one of ${ids}.`);
  }
  // The `catch` below quotes the line of an error from these, so they get the answer too.
  let modules = Object.fromEntries(
    Object.entries(files).map(([file, text]) => [file.replace(".tla", ""), text]),
  );
  try {
    if (exercise.kind === "specification") return checkOwnSpec(parser, attempt, onProgress);
    if (exercise.kind !== "definition") {
      const answer = attempt.answer.trim();
      if (exercise.kind === "choice" && !exercise.choices.includes(answer)) {
        const advice = `Choose one of ${exercise.choices.join(", ")}.`;
        return unchecked("mistake", "The answer is not one of the choices.", advice);
      }
      return known(WORD_CHECKERS[id])(parser, { id, answer, files }, onProgress);
    }
    const root = exercise.module;
    modules = originalModules(files, root);
    const frame = splitExercise(modules[root] ?? "");
    if (frame === null) throw new ChangedFileError(`${root}.tla`);
    modules[root] = frame.before + attempt.answer + frame.after;
    const parts = { ...frame, answer: attempt.answer };
    // The form of the answer is checked before the parser runs. `change` is a verdict if the
    // answer would alter the model.
    const change = changeOfModel(root, parts);
    if (change !== null) return change;
    const question = known(QUESTIONS[id]);
    requireHead(root, parts, question.head);
    requireWholeNumbers(root, parts);
    try {
      return checkDefinition(parser, { root, modules }, question, onProgress);
    } catch (error) {
      throw error instanceof MistakeError ? withinAnswer(error, root, parts) : error;
    }
  } catch (error) {
    if (error instanceof ChangedFileError) return error.verdict;
    return textErrorOf(error, { root: "", modules, configuration: "" });
  }
}

function known<Part>(part: Part | undefined): Part {
  if (part === undefined) throw new Error("An exercise of the list has no checker.");
  return part;
}
