/**
 * The parser's advice is for a whole module. In an exercise, the reader may change only the answer.
 *
 * Mistakes are recognised by their texts, which must match those in src/tla/parser: name-advice.ts,
 * names.ts and syntax-advice.ts.
 */
import { MistakeError } from "../../tla/parser/mistake.ts";
import { standardModuleOf } from "../../tla/parser/standard-modules.ts";
import { tokensOfAnswer } from "./answer-form.ts";
import { type ExerciseParts, linesOfAnswer } from "./exercises.ts";

/** How the parser's messages name the operator `-.`. */
const MINUS_SIGN = "The minus sign";

/** For operators of the modules that some exercises do not extend. */
const INSTEAD: ReadonlyMap<string, string> = new Map([
  ["Len", "Len is for sequences. Write Cardinality(S) for the number of elements of a set."],
  [MINUS_SIGN, "Write 0 - x for -x."],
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
  // This matches the wording of src/tla/parser, as the patterns in the next two functions do.
  const [, name] = /^(.+) is not defined\.$/.exec(message) ?? [];
  if (name === undefined) return mistake;
  return new MistakeError(place, message, adviceOnName(name, mistake.advice ?? "", last));
}

/** Replaces the parser's advice on an undefined name. `lastLine` is the last line of the answer. */
function adviceOnName(name: string, advice: string, lastLine: number): string {
  // If the advice names no line, 0 makes the test below false.
  const [, line = "0"] = /^It is defined in line (\d+)/.exec(advice) ?? [];
  if (Number(line) > lastLine)
    return `The exercise defines it after your answer, in line ${line}. Write your answer without it.`;
  // The parser would advise extending a module, which an answer cannot do.
  const standard = standardModuleOf(name === MINUS_SIGN ? "-." : name);
  if (standard !== undefined)
    return (
      INSTEAD.get(name) ??
      `This exercise does not have the module ${standard}. Write your answer without ${name}.`
    );
  return advice
    .replace("Define it, or extend the module that does.", "Write your answer without it.")
    .replace("Define it above,", "Define it at the start of your answer,");
}

/** The book's own lines are correct, so the answer has caused a mistake in them. */
function movedIntoAnswer(
  { message }: MistakeError,
  module: string,
  parts: ExerciseParts,
): MistakeError {
  const tokens = tokensOfAnswer(module, parts);
  const start = { module, line: linesOfAnswer(parts).first, column: 1 };
  const [, name] = /^(\S+) is already defined/.exec(message) ?? [];
  if (name !== undefined) {
    const place = tokens.find(({ text }) => text === name)?.place ?? start;
    const taken = `The exercise uses the name ${name} after your answer.`;
    return new MistakeError(place, taken, "Choose another name.");
  }
  // An unfinished expression makes the parser fail at the first token after the answer.
  const end = tokens.at(-1);
  if (end !== undefined && message.endsWith("is not expected here."))
    return new MistakeError(
      end.place,
      `Your answer cannot end with ${end.text}.`,
      "Complete the expression, or remove its end. A comment begins with \\*.",
    );
  return new MistakeError(start, `Your answer does not fit the lines after it. ${message}`);
}
