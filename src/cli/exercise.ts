/** `lockstep exercise`: checks an answer to an exercise of the book, as the book's page does. */

import { existsSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { packageFolder, readPackageFile } from "../support/environment.ts";
import { endingAtSignal } from "../support/exit-on-signals.ts";
import { keepWhole } from "../support/keep-whole.ts";
import { decodeText } from "../support/typed-text.ts";
import { type AnswerVerdict, checkExercise } from "../teach/exercises/check.ts";
import { CHECKSUMS } from "../teach/exercises/checksums.ts";
import { EXERCISES, type Exercise, splitExercise } from "../teach/exercises/exercises.ts";
import { showValue } from "../tla/engine/printed-value.ts";
import { changesBetween, showSteps } from "../tla/model-check/counterexample.ts";
import type { ShownStep, TextError } from "../tla/model-check/texts/check-texts.ts";
import { parserInNode } from "../tla/parser/in-node.ts";
import { badInput, type Command, type CommandIo, EXIT } from "./command.ts";
import type { Help } from "./help.ts";
import { jsonText, styled } from "./io.ts";
import { parseWords } from "./option-table.ts";

const OPTIONS = { json: "one JSON document: exercise, result, kind, message, details[], trace[]" };

const SPECS = "docs/book/specs";

const HELP: Help = {
  summary: [
    "Checks your answer to an exercise of the book. It needs no Java.",
    "Every answer passes that is safe in some small models, and does what the exercise asks.",
  ],
  usages: ["lockstep exercise ID [ANSWER | FILE] [--json]"],
  operands: [
    `ID is one of ${EXERCISES.map(({ id }) => id).join(", ")}.`,
    `ANSWER is a number or a name, if the exercise asks for one. Write any other answer into the
exercise's .tla file, and run the command in the folder of that file: ${SPECS} in a clone.
FILE is your own spec, for exercise 13. It may be in any folder.`,
  ],
  sections: [{ table: OPTIONS }],
  examples: ["lockstep exercise 1a 12", "lockstep exercise 5", "lockstep exercise 13 Move.tla"],
  exitCodes: "0 the answer is right; 1 it is wrong; 2 it is missing, or is not correct TLA+.",
};

export const exerciseCommand: Command = {
  name: "exercise",
  help: HELP,
  options: OPTIONS,
  choices: () => ({ words: [{ choices: EXERCISES.map(({ id }) => id) }] }),
  run: async (args, io) => {
    const { values, positionals } = parseWords(args, OPTIONS);
    const [id, ...words] = positionals;
    const exercise = EXERCISES.find((each) => each.id === id);
    if (exercise === undefined)
      throw badInput(`name one of the exercises: ${EXERCISES.map((each) => each.id).join(", ")}.`);
    // A reader's own spec may have the name of one of the book's files.
    const read = exercise.kind === "specification" ? readBookFile : readSpecFile;
    const files = Object.fromEntries(Object.keys(CHECKSUMS).map((file) => [file, read(file)]));
    const attempt = { id: exercise.id, answer: answerTo(exercise, words), files };
    const parser = await parserInNode();
    const verdict = await endingAtSignal(() => checkExercise(parser, attempt));
    if (verdict.result === "error") throw badInput(errorText(verdict));
    const trace = verdict.trace.map(({ action, state }) => ({ action, state: shown(state) }));
    io.stdout(
      values.json
        ? jsonText({ exercise: id, kind: null, ...verdict, trace, facts: undefined })
        : report(exercise, verdict, io),
    );
    return verdict.result === "right" ? EXIT.holds : EXIT.violated;
  },
};

/** A file of the current folder comes first, so that a change of it is not silently ignored. */
function readSpecFile(file: string): string {
  return existsSync(file) ? readFileSync(file, "utf8") : readBookFile(file);
}

function readBookFile(file: string): string {
  return readPackageFile(`${SPECS}/${file}`);
}

function answerTo(exercise: Exercise, words: readonly string[]): string {
  const command = keepWhole(`lockstep exercise ${exercise.id}`);
  if (exercise.kind === "specification") return readOwnSpec(words, command);
  if (exercise.kind !== "definition") {
    if (words.length === 1) return words.join();
    const what = exercise.kind === "number" ? "a number" : `one of ${exercise.choices.join(", ")}`;
    throw badInput(`write ${what} after ${command}.`);
  }
  const file = `${exercise.module}.tla`;
  if (words.length > 0) throw badInput(`write your answer into ${file}, and run only ${command}.`);
  if (!existsSync(file)) {
    const from = join(packageFolder(), SPECS, file);
    throw badInput(`this folder has no ${file}. Copy ${from} here, and write your answer into it.`);
  }
  // The checker reports a file that has lost its marks.
  return splitExercise(readSpecFile(file))?.answer ?? "";
}

function readOwnSpec([file, ...others]: readonly string[], command: string): string {
  if (file === undefined || others.length > 0)
    throw badInput(`write the name of your file after ${command}, such as Move.tla.`);
  if (!statSync(file, { throwIfNoEntry: false })?.isFile())
    throw badInput(`there is no file ${file}. Create it, and write your spec into it.`);
  return decodeText(readFileSync(file));
}

const shown = (state: ShownStep["state"]): Record<string, string> =>
  Object.fromEntries([...state].map(([name, value]) => [name, showValue(value)]));

function report(
  { id }: Exercise,
  verdict: Exclude<AnswerVerdict, TextError>,
  io: CommandIo,
): string {
  const mark = verdict.result === "right" ? styled(io, "green", "✓") : styled(io, "red", "✗");
  const details = verdict.details.map((line) => `  ${line}`);
  const first = `${mark} Exercise ${id}: ${verdict.message}`;
  return `${[first, ...details, ...traceLines(verdict.trace)].join("\n")}\n`;
}

function traceLines(trace: readonly ShownStep[]): readonly string[] {
  const last = trace.at(-1);
  if (last === undefined) return [];
  const state = Object.entries(shown(last.state)).map(([name, text]) => `      ${name} = ${text}`);
  if (trace.length === 1) return ["  The state:", ...state];
  const steps = trace.map(({ action, state }, index) => ({
    number: index + 1,
    action: action ?? "Init",
    parameters: {},
    changes: changesBetween(trace[index - 1]?.state ?? new Map(), state),
  }));
  return [`  In state ${trace.length}:`, ...state, "  The steps:", showSteps(steps)];
}

function errorText({ message, place, advice, trace }: TextError): string {
  const margin = `  ${place?.line} | `;
  const located =
    place === null
      ? [message]
      : [
          `${place.module}.tla, line ${place.line}, column ${place.column}: ${message}`,
          `${margin}${place.text}`,
          `${"| ".padStart(margin.length)}${"^".padStart(place.column)}`,
        ];
  return [...located, ...(advice === null ? [] : [advice]), ...traceLines(trace)].join("\n");
}
