/** The parser's advice is for a whole module. In an exercise, the reader may change only the answer. */
import {
  DuplicateNameError,
  MistakeError,
  showSymbol,
  UnexpectedTokenError,
  UnknownNameError,
} from "../../tla/parser/mistake.ts";
import { adviseToBind } from "../../tla/parser/name-advice.ts";
import { tokensOfAnswer } from "./answer-form.ts";
import { type ExerciseParts, linesOfAnswer } from "./exercises.ts";

/** For operators of the modules that some exercises do not extend. */
const INSTEAD: ReadonlyMap<string, string> = new Map([
  ["Len", "Len is for sequences. Write Cardinality(S) for the number of elements of a set."],
  ["-.", "Write 0 - x for -x."],
]);

/** The mistake at a place in the answer, with advice that the reader can follow there. */
export function withinAnswer(
  mistake: MistakeError,
  module: string,
  parts: ExerciseParts,
): MistakeError {
  const { first, last } = linesOfAnswer(parts);
  const { place, message } = mistake;
  if (place.module !== module || place.line < first || place.line > last)
    return movedIntoAnswer(mistake, module, parts);
  if (!(mistake instanceof UnknownNameError)) return mistake;
  return new MistakeError(place, message, adviceOnName(mistake, last));
}

/** Replaces the parser's advice on an undefined name. `lastLine` is the last line of the answer. */
function adviceOnName({ symbol, hint }: UnknownNameError, lastLine: number): string {
  if (hint.kind === "definedLater" && hint.line > lastLine)
    return `The exercise defines it after your answer, in line ${hint.line}. Write your answer without it.`;
  switch (hint.kind) {
    // The parser would advise extending a module, which an answer cannot do.
    case "standard":
      return (
        INSTEAD.get(symbol) ??
        `This exercise does not have the module ${hint.module}. Write your answer without ${showSymbol(symbol)}.`
      );
    case "unknownSymbol":
      return "Write your answer without it.";
    case "unknownWord":
      return `Define it at the start of your answer, or ${adviseToBind(symbol)}`;
    default:
      return hint.advice;
  }
}

/** The book's own lines are correct, so the answer has caused a mistake in them. */
function movedIntoAnswer(
  mistake: MistakeError,
  module: string,
  parts: ExerciseParts,
): MistakeError {
  const tokens = tokensOfAnswer(module, parts);
  const start = { module, line: linesOfAnswer(parts).first, column: 1 };
  if (mistake instanceof DuplicateNameError) {
    const name = mistake.symbol;
    const place = tokens.find(({ text }) => text === name)?.place ?? start;
    const taken = `The exercise uses the name ${name} after your answer.`;
    return new MistakeError(place, taken, "Choose another name.");
  }
  // An unfinished expression makes the parser fail at the first token after the answer.
  const end = tokens.at(-1);
  if (end !== undefined && mistake instanceof UnexpectedTokenError)
    return new MistakeError(
      end.place,
      `Your answer cannot end with ${end.text}.`,
      "Complete the expression, or remove its end. A comment begins with \\*.",
    );
  return new MistakeError(start, `Your answer does not fit the lines after it. ${mistake.message}`);
}
