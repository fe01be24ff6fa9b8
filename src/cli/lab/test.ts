/** `lockstep lab test`: runs the tests up to the first failure, and reports them. */

import { availableParallelism } from "node:os";
import { join } from "node:path";
import type { Counterexample } from "../../fuzz/targets/adapter/counterexample/counterexample.ts";
import type { RunNote } from "../../fuzz/targets/adapter/world/run-note.ts";
import { keepWhole } from "../../support/keep-whole.ts";
import { type LabResult, labJunit } from "../../teach/lab/junit.ts";
import { type LabTest, type Program, replayOf } from "../../teach/lab/tests.ts";
import { forStudent } from "../../teach/lab/wording.ts";
import { type CommandIo, EXIT, type ExitCode, messageOf } from "../command.ts";
import { openCounterexample, savedCounterexample } from "../fuzz/exec.ts";
import { saveFailure } from "../fuzz/failure-files.ts";
import { FAILURE_FOLDER } from "../fuzz/options.ts";
import { readSchedule } from "../fuzz/read-schedule.ts";
import { jsonText, mark, styled, verdictWord, withoutLayout } from "../io.ts";
import { requireNoTrace } from "../keep-traces.ts";
import { writeOut } from "../out-folder.ts";
import { LOCKSTEP, quotedAll } from "../quoted.ts";
import { tuneV8 } from "../tune-v8.ts";
import type { TestOptions } from "./arguments.ts";
import { withGradedFiles } from "./graded-copy.ts";
import { listTests } from "./lanes.ts";
import { runInOrder } from "./outcomes.ts";
import { type Restart, withProgram } from "./program.ts";

/** Tests the code in a lab's folder. */
export async function testLab(options: TestOptions, io: CommandIo): Promise<ExitCode> {
  const { stages, junit, runs, seed } = options;
  await requireNoTrace("--junit", junit);
  const schedule = options.replay === undefined ? null : await readSchedule(options.replay);
  const chosen = { stages: stages.map(({ name }) => name), runs, seed };
  const tests =
    schedule === null ? listTests(chosen) : stages.map((stage) => replayOf(stage, schedule));
  const results = tests.map(
    ({ stage, name }): LabResult => ({
      stage: stage.name,
      name,
      status: "not run",
      message: "Not run: the tests stopped before this one.",
    }),
  );
  const say = (text: string) => options.json || junit === "-" || io.stdout(text);
  const kinds = new Set<string>();
  // This also adds the kind to the set.
  const isNewKind = ({ kind }: RunNote) => kinds.size < kinds.add(kind).size;
  // A grader finds the results so far, also if the program does not start or the run is killed.
  const writeJunit = () =>
    junit === undefined ||
    junit === "-" ||
    writeOut(junit, labJunit(results), "name another file with --junit");
  writeJunit();
  tuneV8();
  const runTests = async (program: Program, { child, canOverlap }: Restart) => {
    const job = { kind: "lab", child, strict: options.strict, ...chosen } as const;
    const cores =
      stages.length === 1 ? 1 : (options.workers ?? (canOverlap ? availableParallelism() : 1));
    let shown: LabTest["stage"] | undefined;
    const showStage = (stage = shown) => {
      if (stage !== shown && stage !== undefined) say(`${styled(io, "bold", stage.name)}\n`);
      shown = stage;
    };
    showStage(tests[0]?.stage);
    for await (const [at, { failures, notes }] of runInOrder({ tests, job, program, cores }, io)) {
      const each = tests[at] as LabTest;
      const { stage, name } = each;
      const counterexample =
        failures[0] && forStudent(failures[0], options.language, options.hasHints);
      const message =
        counterexample === undefined ? "" : failureText(counterexample, each, options, io);
      results[at] = {
        stage: stage.name,
        name,
        status: counterexample ? "failed" : "passed",
        message,
      };
      writeJunit();
      const noteLines = notes.filter(isNewKind).map(({ text }) => `    note: ${text}\n`);
      say(`  ${mark(io, !counterexample)} ${name}\n${noteLines.join("")}`);
      if (counterexample !== undefined) return { counterexample, message };
      showStage(tests[at + 1]?.stage);
    }
    return null;
  };
  // An error outside a test, such as a program that does not start, fails the next test in the
  // JUnit file.
  const runIn = (folder: string) => withProgram({ ...options, folder }, io, runTests);
  const failure = await withGradedFiles(options, io, runIn)
    .catch((error: unknown) => {
      const at = results.findIndex(({ status }) => status === "not run");
      const stopped = results[at];
      if (stopped !== undefined)
        results[at] = { ...stopped, status: "failed", message: messageOf(error) };
      writeJunit();
      throw error;
    })
    .finally(() => junit === "-" && withoutLayout(io).stdout(labJunit(results)));
  const verdict = failure === null ? "holds" : "violated";
  const passed =
    schedule === null ? chosen.stages.join(", ") : "these moves; now run all tests again";
  say(`\n${verdictWord(io, verdict)}  ${failure?.message ?? `${passed}\n`}`);
  if (options.json) io.stdout(jsonText({ verdict, tests: results }));
  if (failure !== null && options.open) await openCounterexample(failure.counterexample, io);
  return EXIT[verdict];
}

function failureText(
  counterexample: Counterexample,
  { stage }: LabTest,
  options: TestOptions,
  io: CommandIo,
): string {
  const { folder, exec, strict, runs = stage.runs, seed } = options;
  // A scenario has fixed moves, so its stage is enough to repeat it. Any other failure needs its
  // schedule, or the seed if no schedule was saved.
  const isScenario = counterexample.property === "Scenario";
  const commandOf = (file: string | null) => {
    const moves = file === null ? ["--runs", `${runs}`, "--seed", `${seed}`] : ["--replay", file];
    const flags = [
      ...(exec ? ["--exec", exec] : []),
      ...(strict ? ["--strict"] : []),
      ...(options["no-hints"] ? ["--no-hints"] : []),
      ...(isScenario ? [] : moves),
    ];
    return `${LOCKSTEP} lab test ${quotedAll([folder, "--stage", stage.name, ...flags])}`;
  };
  const output = { folder: join(folder, FAILURE_FOLDER), replayOf: commandOf, warn: io.stderr };
  const { text } = savedCounterexample(
    counterexample,
    saveFailure(output, stage.name, counterexample),
  );
  return `${text}lesson    "${stage.lesson}", on the page of ${keepWhole(`${LOCKSTEP} explore`)}\n`;
}
