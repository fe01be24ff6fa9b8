/** Gives the outcomes of the lab's tests in their order, however many cores have run them. */
import { type Lane, SideBySide, type Trial } from "../../teach/lab/side-by-side.ts";
import type { LabTest, Program, TestOutcome } from "../../teach/lab/tests.ts";
import type { CommandIo } from "../command.ts";
import { startWorker } from "../fuzz/search.ts";
import { type LabJob, LocalLane } from "./lanes.ts";

/** With so many lanes in one thread, one of them nearly always has an answer to check. */
const SHARED_LANES = 3;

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
 * Each test with its position and its outcome. A failure always comes from a stage that ran alone.
 * The caller must stop at the first one.
 */
export async function* runInOrder(
  testing: Testing,
  io: CommandIo,
): AsyncGenerator<[number, TestOutcome]> {
  const { tests, job, program, cores } = testing;
  const passed = cores > 1 ? yield* runSideBySide(testing) : 0;
  const doubted = tests[passed]?.stage;
  if (doubted === undefined) return;

  const alone = new LocalLane(job, { tests, unused: cores > 1 ? undefined : program });
  try {
    // The stage begins again, because its earlier tests may have left something in the process.
    for (let at = tests.findIndex(({ stage }) => stage === doubted); at < tests.length; at++) {
      const outcome = await alone.runFully(at);
      const hasPassed = outcome.failures.length === 0;
      if (at >= passed || !hasPassed) yield [at, outcome];
      if (at === passed && hasPassed && cores > 1) io.stderr(describeDoubt(tests[at] as LabTest));
    }
  } finally {
    await alone.stop();
  }
}

/** Gives the tests that pass, up to the first that does not. Returns how many they are. */
async function* runSideBySide(testing: Testing): AsyncGenerator<[number, TestOutcome], number> {
  const { tests } = testing;
  const together = new SideBySide(tests, openLanes(testing));
  try {
    for (const position of tests.keys()) {
      const notes = await together.trialOf(position);
      if (notes === null) return position;
      yield [position, { failures: [], notes }];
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
  return `note: The test "${name}" of ${stage.name} failed beside the other stages, and then passed alone. Either the machine was too busy, or your code uses a file, a clock or random numbers. The other stages now run one at a time.\n`;
}
