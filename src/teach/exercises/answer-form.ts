/** Finds mistakes in the form of an answer, which the parser would blame on the book or the engine. */
import { MistakeError } from "../../tla/parser/mistake.ts";
import { type Token, tokensOf } from "../../tla/parser/tokens.ts";
import { type ExerciseParts, linesOfAnswer } from "./exercises.ts";

/** The tokens of the answer alone, with their places in the module. */
export function tokensOfAnswer(module: string, parts: ExerciseParts): readonly Token[] {
  const { first, last } = linesOfAnswer(parts);
  return tokensOf(module, parts.before + parts.answer + parts.after).filter(
    ({ place }) => place.line >= first && place.line <= last,
  );
}

/** What follows the name in a head: parameters, if any, and `==` or its slips `=` and `:=`. */
const AFTER_NAME = /^(\([^)]*\))? ?(==|:?=)(?: |$)/;

/**
 * @param head the left side of the definition that the exercise asks for, such as `IsNew(r)`
 * @throws MistakeError
 */
export function requireHead(module: string, parts: ExerciseParts, head: string): void {
  const [name = "", ...parameters] = head.match(/\w+/g) ?? [];
  const tokens = tokensOfAnswer(module, parts);
  // Each place where the name looks like the head of a definition, with its number of parameters.
  const heads = tokens.flatMap(({ text, place }, index) => {
    const rest = text === name ? tokens.slice(index + 1).map((each) => each.text) : [];
    const [, list = "", sign] = AFTER_NAME.exec(rest.join(" ")) ?? [];
    return sign === undefined ? [] : [{ place, sign, count: list.match(/\w+/g)?.length ?? 0 }];
  });
  // `Name = x` may be a comparison. It counts as a slip only if there is no real definition.
  const found = heads.find(({ sign }) => sign === "==") ?? heads[0];
  if (found === undefined) {
    const start = { module, line: parts.before.split("\n").length, column: 1 };
    const advice = `Begin with "${head} ==", and write your formula after it.`;
    throw new MistakeError(
      tokens[0]?.place ?? start,
      `Your answer does not define ${name}.`,
      advice,
    );
  }
  if (found.sign !== "==")
    throw new MistakeError(found.place, `${found.sign} defines nothing.`, `Write "${head} ==".`);
  if (found.count !== parameters.length) {
    const message = `The exercise uses ${name} with another number of parameters.`;
    throw new MistakeError(found.place, message, `Keep "${head} ==" as it was given.`);
  }
}

/** @throws MistakeError */
export function requireWholeNumbers(module: string, parts: ExerciseParts): void {
  const tokens = tokensOfAnswer(module, parts);
  const decimal = tokens.find(({ kind, text }) => kind === "number" && text.includes("."));
  if (decimal === undefined) return;
  const advice = "Multiply both sides: write 2 * x > 5 for x > 2.5.";
  throw new MistakeError(decimal.place, `${decimal.text} is not a whole number.`, advice);
}
