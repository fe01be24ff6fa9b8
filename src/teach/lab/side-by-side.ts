/**
 * Tries the stages of the lab at the same time. The caller repeats a stage that has not passed, to
 * explain its failure. The other stages take the cores, so that second try excuses a time limit. It
 * excuses nothing else.
 */
import type { Counterexample } from "../../fuzz/targets/adapter/counterexample/counterexample.ts";
import type { LabTest, TestOutcome } from "./tests.ts";

/** What a test has shown against the code. */
export type Fault =
  | { readonly kind: "failed"; readonly failure: Counterexample }
  /** The code has broken the protocol, or has not started. */
  | { readonly kind: "invalid"; readonly message: string };

/** The result of one test, as plain data. */
export type Trial =
  | { readonly kind: "passed"; readonly notes: TestOutcome["notes"] }
  /** A time limit or the end of its lane has stopped the test. */
  | { readonly kind: "unfinished" }
  | Fault;

export const UNFINISHED: Trial = { kind: "unfinished" };

/** What runs one stage after another. */
export interface Lane {
  /** Tries the test at a position among all tests. It gets those of a stage in their order. */
  run(position: number): Promise<Trial>;
  /** Resolves when its processes have ended. */
  stop(): Promise<void>;
}

/** The positions of a stage's tests, and how long it takes in comparison with the others. */
interface Work {
  readonly positions: readonly number[];
  readonly size: number;
}

export class SideBySide {
  /** By position. A later stage may have failed before an earlier one has run out of time. */
  readonly faults = new Map<number, Fault>();
  readonly #lanes: readonly Lane[];
  readonly #trials: readonly Promise<Trial>[];
  readonly #settle: ((trial: Trial) => void)[] = [];
  /** The stages that no lane has taken yet, in their order. */
  #waiting: readonly Work[];
  /** No test after this position is needed. */
  #last = Number.POSITIVE_INFINITY;
  #isStopped = false;

  constructor(tests: readonly Pick<LabTest, "stage">[], lanes: readonly Lane[]) {
    this.#lanes = lanes;
    this.#trials = tests.map(() => new Promise((resolve) => this.#settle.push(resolve)));
    this.#waiting = [...new Set(tests.map(({ stage }) => stage))].map((stage) => ({
      positions: [...tests.keys()].filter((at) => tests[at]?.stage === stage),
      size: stage.runs,
    }));
    for (const lane of lanes) void this.#work(lane);
  }

  /** Ask in the order of the positions, and only up to the first test that has not passed. */
  trialOf(position: number): Promise<Trial> {
    return this.#trials[position] ?? Promise.resolve(UNFINISHED);
  }

  /** Resolves when no lane has a process left. */
  async stop(): Promise<void> {
    this.#last = -1;
    this.#isStopped = true;
    await Promise.all(this.#lanes.map((lane) => lane.stop()));
  }

  async #work(lane: Lane): Promise<void> {
    for (let work = this.#take(lane); work !== undefined; work = this.#take(lane)) {
      for (const position of work.positions) {
        if (position > this.#last) break;
        // That is an error of Lockstep. The run alone meets it again, and reports it.
        const trial = await lane.run(position).catch(() => UNFINISHED);
        if (trial.kind !== "passed") this.#last = Math.min(this.#last, position);
        // A stop ends the code's process, which must not count as its fault.
        const isFault = trial.kind === "failed" || trial.kind === "invalid";
        if (isFault && !this.#isStopped) this.faults.set(position, trial);
        this.#settle[position]?.(trial);
      }
    }
  }

  /**
   * The first lane goes in the order of the report, so that an early failure shows soon. The others
   * take the longest stages, so that none of those begins last.
   */
  #take(lane: Lane): Work | undefined {
    const needed = this.#waiting.filter(({ positions: [first = 0] }) => first < this.#last);
    const [next] = lane === this.#lanes[0] ? needed : needed.toSorted((a, b) => b.size - a.size);
    this.#waiting = needed.filter((each) => each !== next);
    return next;
  }
}
