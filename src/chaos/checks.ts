/** Has the traces of a test checked in their order, and deletes the green ones. */
import { basename } from "node:path";
import type { Recording } from "./recording.ts";
import type { Run } from "./run.ts";
import type { Clock } from "./settings.ts";

/** What the check of one wave has found. */
export interface WaveVerdict {
  /** The red trace that the report explains first. An expected failure is not red. */
  readonly red: string | undefined;
  /** The traces that no report of a red test needs. */
  readonly green: readonly string[];
}

/**
 * In virtual time, so many waves play beside the check of an earlier one. The number is fixed, so
 * that the machine's speed does not decide which runs a red test plays.
 */
const WAVES_AHEAD = 3;

export class Checks {
  /** Checks the traces of one wave. A test with a folder must set it. */
  check: ((files: readonly string[]) => Promise<WaveVerdict>) | undefined;
  /** The seed of the red trace that the report explains first. */
  redSeed: number | undefined;
  /** In real time, a check would take CPU from a running Raft. */
  readonly #ahead: number;
  readonly #keepsTraces: boolean;
  /** For each wave that nobody has waited for: its red seed. */
  readonly #pending: Promise<number | undefined>[] = [];
  /** The seed of each trace that is not green, by the name of its file. */
  readonly #seeds = new Map<string, number>();
  /** The green traces of the last wave. They stay for a test that is red because it shows too little. */
  #spare: readonly Recording[] = [];

  constructor(clock: Clock, keepsTraces: boolean) {
    this.#ahead = clock === "real" ? 0 : WAVES_AHEAD;
    this.#keepsTraces = keepsTraces;
  }

  /** Begins the check of a wave. With a problem, its green traces may show the cause. */
  add(runs: readonly Run[], { hasProblem }: { readonly hasProblem: boolean }): void {
    const earlier = this.#pending.at(-1) ?? Promise.resolve();
    const checked = earlier.then(() => this.#checkWave(runs, hasProblem));
    // Its error comes out where it is awaited.
    checked.catch(() => {});
    this.#pending.push(checked);
  }

  /** Resolves when the next wave may begin. */
  async catchUp(ahead = this.#ahead): Promise<void> {
    while (this.#pending.length > ahead) {
      const red = await this.#pending[0];
      this.#pending.shift();
      this.redSeed ??= red;
    }
  }

  /** Resolves when all waves are checked. */
  finish(): Promise<void> {
    return this.catchUp(0);
  }

  /** Names the trace that the report of all waves explains first. It may be of a wave that played ahead. */
  explainFirst(file = ""): void {
    this.redSeed = this.#seeds.get(basename(file)) ?? this.redSeed;
  }

  async #checkWave(runs: readonly Run[], hasProblem: boolean): Promise<number | undefined> {
    const recordings = runs.flatMap(({ recording }) => recording ?? []);
    if (recordings.length === 0 || this.check === undefined) return undefined;
    const { red, green } = await this.check(recordings.map(({ file }) => file));

    for (const recording of this.#spare) recording.remove();
    const mayRemove = !this.#keepsTraces && !hasProblem;
    this.#spare = mayRemove ? recordings.filter(({ file }) => green.includes(file)) : [];
    for (const { recording, seed } of runs)
      if (recording && !green.includes(recording.file))
        this.#seeds.set(basename(recording.file), seed);
    return runs.find(({ recording }) => recording?.file === red)?.seed;
  }
}
