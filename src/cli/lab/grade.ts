/** `lockstep lab grade`: tests the work of many students, and writes their points. */
import { chmodSync, existsSync, renameSync } from "node:fs";
import { join } from "node:path";
import { counted } from "../../support/counted.ts";
import { EnvironmentError } from "../../support/environment-error.ts";
import { statsOf } from "../../support/folders.ts";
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
import { badInput, type CommandIo, EXIT, type ExitCode, messageOf } from "../command.ts";
import { jsonText } from "../io.ts";
import { parseWords } from "../option-table.ts";
import { requireNonEmpty } from "../options.ts";
import { cannotWrite, outFolder, writeOut } from "../out-folder.ts";
import { tuneV8 } from "../tune-v8.ts";
import {
  type Grading,
  type RawResult,
  resultsOf,
  withFileNotes,
  withoutProgram,
} from "./grade-one.ts";
import { GRADING_OPTIONS, parseGrading } from "./grading-options.ts";
import { isZip } from "./handed-in.ts";
import { linkPackages } from "./packages.ts";
import { withProgram } from "./program.ts";
import { type LanguageName, type StudentFiles, writeWith } from "./skeleton.ts";
import {
  leftOutText,
  readSubmission,
  type Skipped,
  type Submission,
  studentsIn,
} from "./submissions.ts";
import { keepNeededVariables, shareSkeleton, userNamed } from "./user.ts";

const STAGE_SECONDS = 300;
const UNFINISHED =
  "The grader did not reach its end, probably at a limit of time or memory. A test that was not run gets no points.";

/** The options that only `lab grade` has. */
export const GRADE_OPTIONS = {
  "out DIR": "where to write grades.csv and each results.json (grades)",
  one: "FOLDER is the work of one student, or a zip archive of it",
  "packages DIR": `take TypeScript's compiler from this lab folder, in which you have run npm
    install`,
  "user NAME": "run the students' code as this user; needs root, on Linux",
};

function parseGrade(args: readonly string[], io: CommandIo) {
  const { values, positionals } = parseWords(args, { ...GRADE_OPTIONS, ...GRADING_OPTIONS });
  const [folder, ...others] = positionals;
  if (!folder || others.length > 0)
    throw badInput("Name one folder, with a subfolder for each student.");
  const isArchive = values.one && isZip(folder) && statsOf(folder)?.isFile();
  if (!isArchive && !statsOf(folder)?.isDirectory())
    throw badInput(`${folder} is not a folder. Name the folder of the submissions.`);
  const { packages, out = "grades" } = values;
  requireNonEmpty("--out", out);
  requireNonEmpty("--user", values.user);
  if (packages !== undefined && !existsSync(join(packages, "node_modules")))
    throw badInput(`--packages ${packages} has no node_modules. Run npm install there first.`);
  const { settings, grading } = parseGrading(values, STAGE_SECONDS, io);
  const user = values.user === undefined ? undefined : userNamed(values.user, io.env);
  const { students, skipped } = values.one
    ? { students: [folder], skipped: [] }
    : studentsIn(folder, out);
  return {
    ...values,
    out,
    students,
    skipped,
    grading: { ...grading, user },
    settings,
  };
}

/** Grades each student. The files have all tests that are done so far, also if the run is stopped. */
export async function gradeLab(args: readonly string[], io: CommandIo): Promise<ExitCode> {
  const { out, one, json, packages, students, skipped, grading, settings } = parseGrade(args, io);
  outFolder(out);
  tuneV8();
  const table = join(out, "grades.csv");
  const grades: Grade[] = [];
  await withScratchFolder("lockstep-packages-", async (scratch) => {
    if (grading.user !== undefined) chmodSync(scratch, 0o755);
    const grader = new Grader(grading, packages ?? scratch, io);
    for (const source of students) {
      const submission = rejectInternals(readSubmission(source));
      const { name } = submission;
      const language = "language" in submission ? submission.language : "";
      const leftOut = "language" in submission ? leftOutText(submission) : null;
      const record = (results: readonly LabResult[], ...more: readonly string[]) => {
        const notes = [...(leftOut === null ? [] : [leftOut]), ...more];
        const grade = { ...gradeOf(name, language, results, settings.points), notes };
        const file = join(out, one ? "" : `students/${name}`, "results.json");
        writeWhole(file, jsonText(gradescopeResults(grade, settings.visibility)));
        return grade;
      };
      const grade = record(await grader.resultsOf(submission, (it) => record(it, UNFINISHED)));
      grades.push(grade);
      writeWhole(table, gradesCsv(grades));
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

/** Code that uses the skeleton's records is not run. */
function rejectInternals(submission: Submission): Submission {
  const problem = "internals" in submission ? submission.internals : null;
  return problem === null ? submission : { ...submission, problem };
}

/** A grader that is killed must not leave half a file. */
function writeWhole(file: string, text: string): void {
  const remedy = "name another --out";
  writeOut(`${file}.part`, text, remedy, file);
  try {
    renameSync(`${file}.part`, file);
  } catch (error) {
    throw cannotWrite(file, error, remedy);
  }
}

function skippedLine({ name, reason }: Skipped): string {
  return `NOT GRADED  ${oneLine(name)}  ${reason}\n`;
}

function lineOf({ name, points, maxPoints, cause, notes }: Grade): string {
  const line = `${`${points}`.padStart(6)} of ${maxPoints}  ${oneLine(name)}  ${oneLine(cause).slice(0, 120)}`;
  return `${line.trimEnd()}\n${notes.map((note) => `        note: ${oneLine(note)}\n`).join("")}`;
}

class Grader {
  readonly #grading: Grading;
  readonly #packages: string;
  readonly #io: CommandIo;
  /** For the students' code. Only npm gets all variables, since it may need a proxy or a token. */
  readonly #studentIo: CommandIo;
  /** The languages whose empty skeleton has started on this machine. */
  readonly #working = new Set<LanguageName>();

  constructor(grading: Grading, packages: string, io: CommandIo) {
    this.#grading = grading;
    this.#packages = packages;
    this.#io = io;
    this.#studentIo = { ...io, env: keepNeededVariables(io.env) };
  }

  async resultsOf(
    submission: Submission,
    onProgress: (results: readonly LabResult[]) => void,
  ): Promise<readonly LabResult[]> {
    if ("problem" in submission) return withoutProgram(this.#grading.tests, submission.problem);
    const { language, files } = submission;
    await this.#requireTools(language);
    const noted = (results: readonly RawResult[]) =>
      results.map((result) => withFileNotes(result, submission));
    const results = await this.#inSkeleton(language, files, (folder) =>
      resultsOf(folder, LANGUAGES[language], this.#grading, this.#studentIo, (it) =>
        onProgress(noted(it)),
      ),
    );
    return noted(results);
  }

  /** A missing compiler must not cost a student the points. @throws EnvironmentError */
  async #requireTools(name: LanguageName): Promise<void> {
    if (this.#working.has(name)) return;
    await this.#inSkeleton(name, new Map(), async (folder) => {
      const options = {
        folder,
        language: LANGUAGES[name],
        seconds: Math.max(5, this.#grading.seconds),
        user: this.#grading.user,
        strict: false,
        exec: undefined,
      };
      await withProgram(options, this.#studentIo, async () => {}).catch((error: unknown) => {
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
      if (this.#grading.user !== undefined) shareSkeleton(folder, this.#grading.user);
      return use(folder);
    });
  }
}
