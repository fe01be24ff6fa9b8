/** Runs the lab's tests in this process, or in a worker. Each stage gets a new process of the code. */
import { BlockingPipe } from "../../fuzz/targets/adapter/protocol/blocking-pipe.ts";
import { ChildAdapter, type ChildOptions } from "../../fuzz/targets/adapter/protocol/child.ts";
import {
  type Adapter,
  AdapterError,
  LateAnswer,
} from "../../fuzz/targets/adapter/protocol/protocol.ts";
import { connectAdapter } from "../../fuzz/targets/adapter/search/campaign.ts";
import { type Lane, type Trial, UNFINISHED } from "../../teach/lab/side-by-side.ts";
import { STAGES } from "../../teach/lab/stages.ts";
import {
  type LabTest,
  type Program,
  randomRunsOf,
  scenariosOf,
  type TestOutcome,
} from "../../teach/lab/tests.ts";

/** What another process needs to run the same tests. */
export interface LabJob {
  readonly kind: "lab";
  /** Starts the code, which is compiled already. */
  readonly child: ChildOptions;
  readonly strict: boolean;
  readonly stages: readonly string[];
  readonly runs: number | undefined;
  readonly seed: number;
}

/** The scenarios and the random runs of each stage, in the order of the report. */
export function listTests({ stages, runs, seed }: Pick<LabJob, "stages" | "runs" | "seed">) {
  return stages
    .flatMap((name) => STAGES.filter((stage) => stage.name === name))
    .flatMap((stage): LabTest[] => [...scenariosOf(stage), randomRunsOf(stage, runs, seed)]);
}

/** What a lane finds in its process. */
interface Place {
  readonly tests?: readonly LabTest[];
  /** A process of the code that has started, and has run no test yet. */
  readonly unused?: Program | undefined;
  /** Whether other lanes use this thread while this one waits for an answer. */
  readonly isShared?: boolean;
}

/**
 * A stage begins in a process in which no other has run, as with `--stage` and in grading. So its
 * result does not depend on which lane has taken it.
 */
export class LocalLane implements Lane {
  readonly #job: LabJob;
  readonly #tests: readonly LabTest[];
  readonly #isShared: boolean;
  #unused: Program | null;
  #program: Program | null = null;
  #adapter: ChildAdapter | null = null;
  #running: Promise<unknown> = Promise.resolve();
  /** While a pipe is opened, it has a folder. */
  #opening: Promise<unknown> = Promise.resolve();
  #isStopped = false;

  constructor(job: LabJob, { tests = listTests(job), unused, isShared = false }: Place = {}) {
    this.#job = job;
    this.#tests = tests;
    this.#unused = unused ?? null;
    this.#isShared = isShared;
  }

  /** Runs a test, and explains its failure. */
  async runFully(position: number): Promise<TestOutcome> {
    const program = await this.#programFor(position);
    return await (this.#tests[position] as LabTest).run(program);
  }

  run(position: number): Promise<Trial> {
    const trial = this.#try(position).catch(describeError);
    this.#running = trial.catch(() => {});
    return trial;
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#running;
    await this.end();
  }

  /** Ends the process of the current stage, also during a test. */
  async end(): Promise<void> {
    this.#isStopped = true;
    await this.#opening;
    await this.#adapter?.end();
  }

  async #try(position: number): Promise<Trial> {
    const { subject, start } = await this.#programFor(position);
    const adapter = this.#untilStopped(subject.adapter);
    const program = { subject: { ...subject, adapter }, start, shrinks: false, isTrial: true };
    const { failures, notes } = await (this.#tests[position] as LabTest).run(program);
    const [failure] = failures;
    if (failure === undefined) return { kind: "passed", notes };
    return failure.property === "NeverHangs" ? UNFINISHED : { kind: "failed", failure };
  }

  async #programFor(position: number): Promise<Program> {
    const isNewStage = this.#tests[position]?.stage !== this.#tests[position - 1]?.stage;
    if (isNewStage || this.#program === null) this.#program = this.#unused ?? (await this.#start());
    this.#unused = null;
    return this.#program;
  }

  async #start(): Promise<Program> {
    const { child, strict } = this.#job;
    const opening = this.#isShared ? Promise.resolve(null) : BlockingPipe.open();
    this.#opening = opening;
    const [pipe] = await Promise.all([opening, this.#adapter?.end()]);
    this.#adapter = new ChildAdapter(child, pipe);
    const subject = await connectAdapter(this.#adapter, strict ? "strict" : "safety");
    return { subject, start: () => new ChildAdapter(child), shrinks: true };
  }

  /** A test ends at its next call, once the lane is stopped. */
  #untilStopped(adapter: Adapter): Adapter {
    const { callAll } = adapter;
    const stopped = () => Promise.reject(new Error("The lane has stopped."));
    return {
      call: (call) => (this.#isStopped ? stopped() : adapter.call(call)),
      ...(callAll && { callAll: (calls) => (this.#isStopped ? stopped() : callAll(calls)) }),
      close: () => adapter.close?.(),
      takeOutput: () => adapter.takeOutput(),
    };
  }
}

/** @throws the error, unless the code or a time limit has caused it */
function describeError(error: unknown): Trial {
  if (!(error instanceof AdapterError)) throw error;
  return error instanceof LateAnswer ? UNFINISHED : { kind: "invalid", message: error.message };
}
