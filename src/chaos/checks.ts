/** Has the traces of a test checked in their order, and deletes the green ones. */
import { basename } from "node:path";
import type { Checker } from "./checker.ts";
import type { Recording } from "./recording.ts";
import type { Run } from "./run.ts";
import type { Clock } from "./settings.ts";

/**
 * In virtual time, so many waves play beside the check of an earlier one. The number is fixed, so
 * that the machine's speed does not decide which runs a red test plays.
 */
const WAVES_AHEAD = 3;

export class Checks {
  /** The first run that is red, or that has nothing to check. It ends the test. */
  firstRed: Run | undefined;
  readonly #checker: Checker | undefined;
  /** In real time, a check would take CPU from a running Raft. */
  readonly #ahead: number;
  readonly #keepsTraces: boolean;
  /** For each wave that nobody has waited for: its red run. */
  readonly #pending: Promise<Run | undefined>[] = [];
  /** Each run whose trace is not green, by the name of its file. */
  readonly #kept = new Map<string, Run>();
  /** The green traces of the last wave. They stay for a test that is red because it shows too little. */
  #spare: readonly Recording[] = [];

  /** @param checker undefined if the runs write no traces */
  constructor(checker: Checker | undefined, clock: Clock, keepsTraces: boolean) {
    this.#checker = checker;
    this.#ahead = clock === "real" ? 0 : WAVES_AHEAD;
    this.#keepsTraces = keepsTraces;
  }

  /** Begins the check of a wave. */
  add(runs: readonly Run[]): void {
    const earlier = this.#pending.at(-1) ?? Promise.resolve();
    const checked = earlier.then(() => this.#checkWave(runs));
    // Its error comes out where it is awaited.
    checked.catch(() => {});
    this.#pending.push(checked);
  }

  /** Resolves when the next wave may begin. */
  async catchUp(ahead = this.#ahead): Promise<void> {
    while (this.#pending.length > ahead) {
      const red = await this.#pending[0];
      this.#pending.shift();
      this.firstRed ??= red;
    }
  }

  /** Resolves when all waves are checked. */
  finish(): Promise<void> {
    return this.catchUp(0);
  }

  /** The run of a trace that is not green. */
  findRun(file: string): Run | undefined {
    return this.#kept.get(basename(file));
  }

  async #checkWave(runs: readonly Run[]): Promise<Run | undefined> {
    const recordings = runs.flatMap(({ recording }) => recording ?? []);
    if (recordings.length === 0 || this.#checker === undefined) return undefined;
    const { red, green } = await this.#checker.check(recordings.map(({ file }) => file));

    for (const recording of this.#spare) recording.remove();
    this.#spare = this.#keepsTraces ? [] : recordings.filter(({ file }) => green.includes(file));
    for (const run of runs)
      if (run.recording && !green.includes(run.recording.file))
        this.#kept.set(basename(run.recording.file), run);
    return runs.find(({ recording }) => recording?.file === red);
  }
}
