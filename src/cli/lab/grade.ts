/** `lockstep lab grade`: tests the work of many students, and writes their points. */
import { existsSync, statSync } from "node:fs";
import { join } from "node:path";
import { counted } from "../../support/counted.ts";
import { EnvironmentError } from "../../support/environment-error.ts";
import { withScratchFolder } from "../../support/scratch.ts";
import {
  type Grade,
  gradeOf,
  gradesCsv,
  gradescopeResults,
  oneLine,
} from "../../teach/lab/grades.ts";
import type { LabResult } from "../../teach/lab/junit.ts";
import { LANGUAGES } from "../../teach/lab/languages.ts";
import { EDITION, STAGES } from "../../teach/lab/stages.ts";
import { randomRunsOf, scenariosOf } from "../../teach/lab/tests.ts";
import { badInput, type CommandIo, EXIT, type ExitCode, messageOf } from "../command.ts";
import { answerSeconds } from "../fuzz/options.ts";
import { jsonText } from "../io.ts";
import { JSON_OPTION, parseWords } from "../option-table.ts";
import { integerOption, refuseEmpty } from "../options.ts";
import { outFolder, writeOut } from "../out-folder.ts";
import { tuneV8 } from "../tune-v8.ts";
import { OPTIONS, runsAndSeed } from "./arguments.ts";
import { type Grading, resultsOf, withFileNotes, withoutProgram } from "./grade-one.ts";
import { withProgram } from "./program.ts";
import { readSettingsFile } from "./settings.ts";
import {
  type LanguageName,
  linkPackages,
  readSubmission,
  type Skipped,
  type StudentFiles,
  type Submission,
  studentsIn,
  writeWith,
} from "./submissions.ts";

/** The options that only `lab grade` has. */
export const GRADE_OPTIONS = {
  "out DIR": "where to write grades.csv and each results.json (grades)",
  "settings FILE": "a lab.json with the stages, their points and hints",
  one: "FOLDER is the work of one student",
  "stage-timeout T": "seconds that one stage may take (300)",
  "packages DIR": "a TypeScript skeleton after its npm install",
};

const ALL_OPTIONS = {
  ...GRADE_OPTIONS,
  "runs N": OPTIONS["runs N"],
  "seed S": OPTIONS["seed S"],
  "timeout T": OPTIONS["timeout T"],
  strict: OPTIONS.strict,
  "no-hints": OPTIONS["no-hints"],
  ...JSON_OPTION,
};

function parseGrade(args: readonly string[]) {
  const { values, positionals } = parseWords(args, ALL_OPTIONS);
  const [folder, ...others] = positionals;
  if (!folder || others.length > 0)
    throw badInput("Name one folder, with a subfolder for each student.");
  if (!statSync(folder, { throwIfNoEntry: false })?.isDirectory())
    throw badInput(`${folder} is not a folder. Name the folder of the submissions.`);
  const { settings: file, packages, out = "grades" } = values;
  refuseEmpty("--out", out);
  if (file !== undefined && !existsSync(file))
    throw badInput(`--settings ${file} does not exist. Name a file like the lab.json of lab new.`);
  if (packages !== undefined && !existsSync(join(packages, "node_modules")))
    throw badInput(`--packages ${packages} has no node_modules. Run npm install there first.`);
  // A student's own lab.json is never read.
  // Without --settings, the empty path names no file, and the defaults apply.
  const { stages, hints, points } = readSettingsFile(file ?? "", STAGES, EDITION);
  const { runs, seed } = runsAndSeed(values);
  const grading: Grading = {
    tests: stages.flatMap((stage) => [...scenariosOf(stage), randomRunsOf(stage, runs, seed)]),
    hasHints: hints && !values["no-hints"],
    strict: values.strict === true,
    seconds: answerSeconds(values.timeout),
    stageSeconds: integerOption("--stage-timeout", values["stage-timeout"], 1, 86_400) ?? 300,
  };
  const { students, skipped } = values.one
    ? { students: [folder], skipped: [] }
    : studentsIn(folder, out);
  return { ...values, out, students, skipped, grading, points };
}

/** Grades each student. The files have all who are done so far, also if the run is stopped. */
export async function gradeLab(args: readonly string[], io: CommandIo): Promise<ExitCode> {
  const { out, one, json, packages, students, skipped, grading, points } = parseGrade(args);
  outFolder(out);
  tuneV8();
  const table = join(out, "grades.csv");
  const write = (file: string, text: string) => writeOut(file, text, "name another --out");
  const grades: Grade[] = [];
  await withScratchFolder("lockstep-packages-", async (scratch) => {
    const grader = new Grader(grading, packages ?? scratch, io);
    for (const submission of students.map(readSubmission)) {
      const { name } = submission;
      const language = "language" in submission ? submission.language : "";
      const grade = gradeOf(name, language, await grader.resultsOf(submission), points);
      grades.push(grade);
      write(
        join(out, one ? "" : `students/${name}`, "results.json"),
        jsonText(gradescopeResults(grade)),
      );
      write(table, gradesCsv(grades));
      if (!json) io.stdout(lineOf(grade));
    }
  });
  io.stdout(
    json
      ? jsonText({ grades, skipped })
      : `${skipped.map(skippedLine).join("")}\nThe points of ${counted(grades.length, "student")} are in ${table}\n`,
  );
  // The exit code says that grading has worked, whatever the grades are.
  return EXIT.holds;
}

function skippedLine({ name, reason }: Skipped): string {
  return `NOT GRADED  ${oneLine(name)}  ${reason}\n`;
}

function lineOf({ name, points, maxPoints, cause }: Grade): string {
  const line = `${`${points}`.padStart(6)} of ${maxPoints}  ${oneLine(name)}  ${oneLine(cause).slice(0, 120)}`;
  return `${line.trimEnd()}\n`;
}

class Grader {
  readonly #grading: Grading;
  readonly #packages: string;
  readonly #io: CommandIo;
  /** The languages whose empty skeleton has started on this machine. */
  readonly #working = new Set<LanguageName>();

  constructor(grading: Grading, packages: string, io: CommandIo) {
    this.#grading = grading;
    this.#packages = packages;
    this.#io = io;
  }

  async resultsOf(submission: Submission): Promise<readonly LabResult[]> {
    if ("problem" in submission) return withoutProgram(this.#grading.tests, submission.problem);
    const { language, files } = submission;
    await this.#requireTools(language);
    const results = await this.#inSkeleton(language, files, (folder) =>
      resultsOf(folder, LANGUAGES[language], this.#grading, this.#io),
    );
    return results.map((result) => withFileNotes(result, submission));
  }

  /** A missing compiler must not cost a student the points. @throws EnvironmentError */
  async #requireTools(name: LanguageName): Promise<void> {
    if (this.#working.has(name)) return;
    await this.#inSkeleton(name, new Map(), async (folder) => {
      const options = {
        folder,
        language: LANGUAGES[name],
        seconds: 5,
        strict: false,
        exec: undefined,
      };
      await withProgram(options, this.#io, async () => {}).catch((error: unknown) => {
        throw new EnvironmentError(
          `The empty skeleton in ${name} does not start on this machine. Install its tools, and grade again.\n${messageOf(error)}`,
        );
      });
    });
    this.#working.add(name);
  }

  #inSkeleton<Result>(
    language: LanguageName,
    files: StudentFiles,
    use: (folder: string) => Promise<Result>,
  ): Promise<Result> {
    return withScratchFolder("lockstep-grade-", (folder) => {
      writeWith(folder, language, files);
      if (language === "typescript") linkPackages(folder, this.#packages, this.#io);
      return use(folder);
    });
  }
}
