/**
 * Tries the stages of the lab at the same time. It only finds out which tests pass. A failure may be
 * due to the other stages, which take the cores and share the folder. So the caller repeats its stage
 * alone.
 */
import type { LabTest } from "./tests.ts";

/** The notes of a test that has passed. Null if it has not. */
export type Trial = readonly string[] | null;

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
  readonly #lanes: readonly Lane[];
  readonly #trials: readonly Promise<Trial>[];
  readonly #settle: ((trial: Trial) => void)[] = [];
  /** The stages that no lane has taken yet, in their order. */
  #waiting: readonly Work[];
  /** No test after this position is needed. */
  #last = Number.POSITIVE_INFINITY;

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
    return this.#trials[position] ?? Promise.resolve(null);
  }

  /** Resolves when no lane has a process left. */
  async stop(): Promise<void> {
    this.#last = -1;
    await Promise.all(this.#lanes.map((lane) => lane.stop()));
  }

  async #work(lane: Lane): Promise<void> {
    for (let work = this.#take(lane); work !== undefined; work = this.#take(lane)) {
      for (const position of work.positions) {
        if (position > this.#last) break;
        // The run alone meets an error again, and reports it.
        const trial = await lane.run(position).catch(() => null);
        if (trial === null) this.#last = Math.min(this.#last, position);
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
