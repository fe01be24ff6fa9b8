/** Runs all tests on one student's code. What that code does can fail its tests, and nothing else. */
import { extname } from "node:path";
import { type Adapter, AdapterError } from "../../fuzz/targets/adapter/protocol/protocol.ts";
import { excerpt } from "../../support/text.ts";
import type { LabResult } from "../../teach/lab/junit.ts";
import { LANGUAGES, type Language } from "../../teach/lab/languages.ts";
import type { LabTest, Program } from "../../teach/lab/tests.ts";
import { forStudent } from "../../teach/lab/wording.ts";
import { type CommandError, type CommandIo, EXIT, exitCodeOf } from "../command.ts";
import { withProgram } from "./program.ts";
import { leftOutText, type Solution } from "./submissions.ts";
import type { User } from "./user.ts";

const MAX_MESSAGE_LENGTH = 2000;

/** After these failures the process is gone, and each further test might cost a timeout. */
const ENDS_STAGE = ["NeverHangs", "NeverExits"];

/** A result before the notes on the student's files are added. */
export interface RawResult extends LabResult {
  /** A program that does not start, or that throws, may need a file that was left out. */
  readonly mayLackFile?: boolean;
}

export interface Grading {
  readonly tests: readonly LabTest[];
  readonly hasHints: boolean;
  readonly strict: boolean;
  /** For one handler, and for all tests of one stage. */
  readonly seconds: number;
  readonly stageSeconds: number;
  readonly user?: User | undefined;
}

/**
 * One result for each test.
 *
 * @param folder a skeleton with the student's files
 * @param onProgress gets the results so far, at the start and after each test
 */
export async function resultsOf(
  folder: string,
  language: Language,
  grading: Grading,
  io: CommandIo,
  onProgress: (results: readonly RawResult[]) => void,
): Promise<readonly RawResult[]> {
  const { tests, strict, seconds, user } = grading;
  const options = { folder, language, strict, seconds, user, exec: undefined };
  const results = new Map<LabTest, RawResult>();
  const soFar = () => tests.map((test) => results.get(test) ?? resultOf(test, "not run", ""));
  onProgress(soFar());
  for (const stage of new Set(tests.map((each) => each.stage))) {
    const ofStage = tests.filter((each) => each.stage === stage);
    let hasStarted = false;
    try {
      await withProgram(options, io, async (program) => {
        hasStarted = true;
        const limited = withDeadline(program, grading.stageSeconds);
        for (const test of ofStage) {
          const { property, message } = await outcomeOf(test, limited, language, grading);
          const result = resultOf(test, property === null ? "passed" : "failed", message);
          results.set(test, { ...result, mayLackFile: property === "NeverThrows" });
          onProgress(soFar());
          if (ENDS_STAGE.includes(property ?? "")) return;
        }
      });
    } catch (error) {
      // Bad input is the student's fault. Any other error is the machine's, and must cost no
      // points.
      if (exitCodeOf(error) !== EXIT.badInput) throw error;
      // The name of the temporary folder would make two runs differ.
      const message = (error as CommandError).message.replaceAll(folder, ".");
      // Code that has never started is not tried again for each stage.
      if (!hasStarted && results.size === 0) return notStarted(tests, message);
      const stopped = ofStage.find((test) => !results.has(test));
      if (stopped !== undefined) results.set(stopped, resultOf(stopped, "failed", message));
    }
  }
  return soFar();
}

/** The results if there is nothing that runs. The first test of each stage has the cause. */
export function withoutProgram(tests: readonly LabTest[], cause: string): readonly LabResult[] {
  return tests.map((test, at) =>
    test.stage === tests[at - 1]?.stage
      ? resultOf(test, "not run", "")
      : resultOf(test, "failed", cause),
  );
}

/** Adds to a failure which files were missing or left out, where that may be its cause. */
export function withFileNotes(
  { mayLackFile, ...result }: RawResult,
  solution: Solution,
): LabResult {
  const { language, files } = solution;
  if (result.status !== "failed") return result;
  const raft = LANGUAGES[language].file;
  const service = `service${extname(raft)}`;
  if (mayLackFile) {
    const [cause = "", ...details] = result.message.split("\n");
    const note = leftOutText(solution);
    if (note === null) return result;
    return { ...result, message: [cause, note, ...details].join("\n") };
  }
  if (result.stage !== "key-value" || files.has(service)) return result;
  return { ...result, message: `There is no ${service} beside ${raft}.\n${result.message}` };
}

/** A compiler's last line says most, and a table of grades shows only the start of a cause. */
function notStarted(tests: readonly LabTest[], message: string): readonly RawResult[] {
  const last = /^\s*\| (.*)$/.exec(message.split("\n").at(-1) ?? "")?.[1];
  if (last === undefined) return withoutProgram(tests, message);
  const cause = `The program does not start: ${last}\n${message}`;
  return withoutProgram(tests, cause).map((result) => ({ ...result, mayLackFile: true }));
}

function resultOf({ stage, name }: LabTest, status: LabResult["status"], text: string): LabResult {
  return { stage: stage.name, name, status, message: excerpt(text, MAX_MESSAGE_LENGTH) };
}

async function outcomeOf(test: LabTest, program: Program, language: Language, grading: Grading) {
  const [failure] = (await test.run(program)).failures;
  if (failure === undefined) return { property: null, message: "" };
  const { property, explanation, diagnosis, advice, firstWrongStep } = forStudent(
    failure,
    language,
    grading.hasHints,
  );
  const what = property === "Scenario" ? explanation : `${property}: ${explanation}`;
  const rules = firstWrongStep?.because.flatMap(({ meaning }) => meaning ?? []) ?? [];
  const lines = [
    what,
    diagnosis,
    ...rules.map(({ sentence }) => `The rule: ${sentence}`),
    advice ?? firstWrongStep?.instead,
  ];
  return { property, message: lines.filter(Boolean).join("\n").trim() };
}

/** Each answer may come just in time, and all of them together still take days. */
function withDeadline({ subject, start }: Program, seconds: number): Program {
  const deadline = performance.now() + 1000 * seconds;
  const late = `the tests of this stage took more than ${seconds} s`;
  const limited = (adapter: Adapter): Adapter => ({
    call: async (request) => {
      if (performance.now() > deadline) throw new AdapterError(late, "NeverHangs");
      return await adapter.call(request);
    },
    takeOutput: () => adapter.takeOutput(),
  });
  return {
    subject: { ...subject, adapter: limited(subject.adapter) },
    start: () => {
      const child = start();
      return { ...limited(child), end: () => child.end() };
    },
    shrinks: false,
  };
}
