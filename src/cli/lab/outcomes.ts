/** Gives the outcomes of the lab's tests in their order, however many cores have run them. */
import { AdapterError } from "../../fuzz/targets/adapter/protocol/protocol.ts";
import { type Fault, type Lane, SideBySide, type Trial } from "../../teach/lab/side-by-side.ts";
import type { LabTest, Program, TestOutcome } from "../../teach/lab/tests.ts";
import type { CommandIo } from "../command.ts";
import { startWorker } from "../fuzz/search.ts";
import { type LabJob, LocalLane } from "./lanes.ts";

/** With so many lanes in one thread, one of them nearly always has an answer to check. */
const SHARED_LANES = 3;

const PASSED_LATER =
  "A second try of this test has passed. So your code depends on chance, a clock, a file or the order of a map. If it must use a file, add --workers 1.";

/** The tests, and what runs them. */
export interface Testing {
  readonly tests: readonly LabTest[];
  readonly job: LabJob;
  /** The first process of the code. */
  readonly program: Program;
  /** How many cores the stages may use. With one, they run one at a time. */
  readonly cores: number;
}

/**
 * Each test with its position and its outcome. A stage that has not passed is repeated alone, which
 * explains its failure. If it passes then, the first failure stands. The caller must stop at the
 * first one.
 */
export async function* runInOrder(
  testing: Testing,
  io: CommandIo,
): AsyncGenerator<[number, TestOutcome]> {
  const { tests, job, program, cores } = testing;
  const together = cores > 1 ? new SideBySide(tests, openLanes(testing)) : null;
  const passed = together === null ? 0 : yield* listPasses(tests, together);
  const doubted = tests[passed]?.stage;
  if (doubted === undefined) return;

  const alone = new LocalLane(job, { tests, unused: cores > 1 ? undefined : program });
  try {
    // The stage begins again, because its earlier tests may have left something in the process.
    for (let at = tests.findIndex(({ stage }) => stage === doubted); at < tests.length; at++) {
      const outcome = keepFault(await alone.runFully(at), together?.faults.get(at));
      const hasPassed = outcome.failures.length === 0;
      if (at >= passed || !hasPassed) yield [at, outcome];
      if (at === passed && hasPassed && cores > 1) io.stderr(describeDoubt(tests[at] as LabTest));
    }
  } finally {
    await alone.stop();
  }
}

/** A pass does not undo what an earlier try has shown. @throws AdapterError */
function keepFault(outcome: TestOutcome, earlier: Fault | undefined): TestOutcome {
  if (earlier === undefined || outcome.failures.length > 0) return outcome;
  if (earlier.kind === "invalid") throw new AdapterError(`${earlier.message}\n${PASSED_LATER}`);
  return { failures: [{ ...earlier.failure, warning: PASSED_LATER }], notes: [] };
}

/** Gives the tests that pass, up to the first that does not. Returns how many they are. */
async function* listPasses(
  tests: readonly LabTest[],
  together: SideBySide,
): AsyncGenerator<[number, TestOutcome], number> {
  try {
    for (const position of tests.keys()) {
      const trial = await together.trialOf(position);
      if (trial.kind !== "passed") return position;
      yield [position, { failures: [], notes: trial.notes }];
    }
    return tests.length;
  } finally {
    await together.stop();
  }
}

/**
 * A worker needs some CPU seconds until V8 has optimised its checker. With two cores that does not
 * pay. There this thread checks several stages, and the student's processes get the other core.
 */
function openLanes({ tests, job, program, cores }: Testing): readonly Lane[] {
  const isShared = cores === 2;
  const count = Math.min(job.stages.length, isShared ? SHARED_LANES : cores);
  return Array.from({ length: count }, (_, number) => {
    if (number === 0) return new LocalLane(job, { tests, unused: program, isShared });
    return isShared ? new LocalLane(job, { tests, isShared }) : startLane(job);
  });
}

function startLane(job: LabJob): Lane {
  const worker = startWorker<number, Trial>(job);
  const stop = async () => {
    worker.close();
    await worker.ended;
  };
  return { run: worker.run, stop };
}

function describeDoubt({ stage, name }: LabTest): string {
  return `note: The test "${name}" of ${stage.name} ran out of time beside the other stages, and then passed alone. Probably the machine was too busy. The other stages now run one at a time.\n`;
}
