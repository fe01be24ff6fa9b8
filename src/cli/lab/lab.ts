/** `lockstep lab`: a skeleton of Raft for students, and its tests. */
import { keepWhole } from "../../support/keep-whole.ts";
import { LANGUAGES } from "../../teach/lab/languages.ts";
import { STAGES } from "../../teach/lab/stages.ts";
import { badInput, type Command } from "../command.ts";
import type { Help } from "../help.ts";
import { JSON_OPTION, parseWords } from "../option-table.ts";
import { OPTIONS, parseTest } from "./arguments.ts";
import { AUTOGRADER_OPTIONS, writeAutograder } from "./autograder.ts";
import { GRADE_OPTIONS, gradeLab } from "./grade.ts";
import { GRADING_OPTIONS } from "./grading-options.ts";
import { writeSkeleton } from "./new.ts";
import { testLab } from "./test.ts";

const HELP: Help = {
  summary: [
    `Write Raft yourself. "new" writes a skeleton with empty handlers. "test" runs the stages in order,
and stops at a failure. "grade" gives points to the work of many students, and "autograder" writes
that grader for Gradescope. See docs/teach.md.`,
    "",
    `Stages: ${STAGES.map(({ name }) => name).join(", ")}`,
  ],
  usages: [
    "lockstep lab new typescript|python|go FOLDER [--no-hints]",
    "lockstep lab test [FOLDER] [OPTIONS]",
    "lockstep lab grade FOLDER [OPTIONS]",
    "lockstep lab autograder --out FILE.zip [OPTIONS]",
  ],
  sections: [
    { table: OPTIONS },
    {
      heading:
        '"grade" and "autograder" take --runs, --seed, --strict, --no-hints, --timeout, --json and these:',
      table: GRADING_OPTIONS,
      only: ["settings", "stage-timeout"],
    },
    { heading: 'Only "grade":', table: GRADE_OPTIONS },
    { heading: 'Only "autograder":', table: AUTOGRADER_OPTIONS },
  ],
  examples: [
    "lockstep lab new python my-raft",
    "lockstep lab test my-raft",
    "lockstep lab test my-raft --runs 500 --junit results.xml",
    "lockstep lab grade submissions --seed 4711 --runs 100",
    "lockstep lab autograder --out autograder.zip --seed 4711",
  ],
  exitCodes:
    "0 done, or all tests pass; 1 a test fails; 2 bad usage, or the program does not start.",
};

export const labCommand: Command = {
  name: "lab",
  help: HELP,
  streamOptions: ["junit"],
  options: { ...OPTIONS, ...GRADING_OPTIONS, ...GRADE_OPTIONS, ...AUTOGRADER_OPTIONS },
  choices: () => ({
    options: { stage: STAGES.map(({ name }) => name) },
    words: [
      { choices: ["new", "test", "grade", "autograder"] },
      { after: "new", choices: Object.keys(LANGUAGES) },
    ],
  }),
  run: async (args, io) => {
    const at = args.findIndex((word) => word !== "--json");
    if (args[at] === "new") return writeSkeleton(args.toSpliced(at, 1), io);
    if (args[at] === "test") return await testLab(parseTest(args.toSpliced(at, 1)), io);
    if (args[at] === "grade") return await gradeLab(args.toSpliced(at, 1), io);
    if (args[at] === "autograder") return writeAutograder(args.toSpliced(at, 1), io);
    parseWords(args, JSON_OPTION);
    throw badInput(
      `Use ${keepWhole("lockstep lab new LANGUAGE FOLDER")}, ${keepWhole("lockstep lab test")}, ${keepWhole("lockstep lab grade FOLDER")}, or ${keepWhole("lockstep lab autograder --out FILE.zip")}.`,
    );
  },
};
