/**
 * Makes sure that only the answer has changed. In a clone, the reader edits the same files that the
 * checker reads. So the checker knows a checksum of each original.
 */
import { tokensOf } from "../../tla/parser/tokens.ts";
import { tokensOfAnswer } from "./answer-form.ts";
import { CHECKSUMS } from "./checksums.ts";
import { type ExerciseParts, splitExercise } from "./exercises.ts";
import { type AnswerVerdict, wrong } from "./verdict.ts";

/** An exercise's answer does not count, and neither do comments or the ends of lines. */
export function checksumOf(file: string, text: string): number {
  const parts = splitExercise(text);
  const frame = parts === null ? text : parts.before + parts.after;
  // The column of a bullet decides which list it belongs to.
  const meaning = file.endsWith(".tla")
    ? tokensOf(file.replace(".tla", ""), frame)
        .map(({ text, place }) => (["/\\", "\\/"].includes(text) ? text + place.column : text))
        .join(" ")
    : text.replaceAll(/\s/g, "");
  // The hash is FNV-1a.
  let sum = 0x811c9dc5;
  for (let at = 0; at < meaning.length; at++)
    sum = Math.imul(sum ^ meaning.charCodeAt(at), 0x01000193);
  return sum >>> 0;
}

/** Thrown for a file that is not the book's. */
export class ChangedFileError extends Error {
  readonly verdict: AnswerVerdict;

  constructor(file: string) {
    super(`${file} is not as the book has it.`);
    this.verdict = wrong("edited", this.message, [
      'Change only the lines between the comments "Your answer:" and "End of your answer."',
      "Undo your other changes to that file, and keep both comments.",
    ]);
  }
}

/**
 * The text of a file of the book.
 *
 * @throws ChangedFileError if it is missing or has been changed
 */
export function original(files: Readonly<Record<string, string>>, file: string): string {
  const text = files[file];
  if (text === undefined || checksumOf(file, text) !== CHECKSUMS[file])
    throw new ChangedFileError(file);
  return text;
}

/**
 * The modules that a module needs, and itself, by name.
 *
 * @throws ChangedFileError
 */
export function originalModules(
  files: Readonly<Record<string, string>>,
  root: string,
): Record<string, string> {
  const modules: Record<string, string> = {};
  const names = new Set([root]);
  // The loop also visits the names that it adds.
  for (const name of names) {
    const text = original(files, `${name}.tla`);
    modules[name] = text;
    for (const { text: word } of tokensOf(name, splitExercise(text)?.before ?? text)) {
      // EXTENDS comes before the first definition. A later word may only look like a module.
      if (word === "==") break;
      if (Object.hasOwn(CHECKSUMS, `${word}.tla`)) names.add(word);
    }
  }
  return modules;
}

/** The keywords that begin something other than a definition, and the line that ends a module. */
const DECLARING = /^(CONSTANTS?|VARIABLES?|ASSUME|ASSUMPTION|AXIOM|INSTANCE|EXTENDS|LOCAL|={4,})$/;

/** An answer may only define operators. Anything else could change the model. Null if it is fine. */
export function changeOfModel(module: string, parts: ExerciseParts): AnswerVerdict | null {
  const found = tokensOfAnswer(module, parts).find(({ text }) => DECLARING.test(text));
  if (found === undefined) return null;
  return wrong(
    "edited",
    `Your answer changes the model: line ${found.place.line} has ${found.text}.`,
    ["An answer may only have definitions."],
  );
}
