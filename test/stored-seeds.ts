/** The seeds that find planted defects are stored, so that a test need not search for them. */
import { readFileSync, writeFileSync } from "node:fs";
import { relative } from "node:path";

/** A JSON file with a seed for each defect. Only one test file may use it in a run that writes it. */
export class StoredSeeds {
  readonly #file: string;
  readonly #names: readonly string[];

  /** `names` are all defects. The seeds of others are dropped when the file is written. */
  constructor(file: string, names: readonly string[]) {
    this.#file = file;
    this.#names = names;
  }

  /**
   * Returns the first finding of `attempt`, which gives null if a seed misses the defect. The stored
   * seed comes first, and then the seeds from 1 to `lastSeed`. It throws if all miss. With
   * UPDATE_SEEDS=1, it stores the seed that found the defect.
   *
   * @param isPromising such seeds are tried before the others
   */
  async find<Finding>(
    name: string,
    lastSeed: number,
    attempt: (seed: number) => Promise<Finding | null>,
    isPromising: (seed: number) => boolean = () => true,
  ): Promise<Finding> {
    const stored = this.#read()[name];
    const all = Array.from({ length: lastSeed }, (_, position) => position + 1);

    const first = stored === undefined ? [] : [stored];
    for (const seed of new Set([...first, ...all.filter(isPromising), ...all])) {
      const finding = await attempt(seed);
      if (finding === null) continue;

      if (seed !== stored) this.#noteNewSeed(name, seed);
      return finding;
    }
    throw new Error(`No seed from 1 to ${lastSeed} finds the defect "${name}".`);
  }

  #read(): Record<string, number> {
    return JSON.parse(readFileSync(this.#file, "utf8"));
  }

  #noteNewSeed(name: string, seed: number): void {
    if (process.env.UPDATE_SEEDS !== "1") {
      const file = relative(".", this.#file);
      console.warn(`${file} lacks seed ${seed} for "${name}". To store it, set UPDATE_SEEDS=1.`);
      return;
    }

    const seeds = { ...this.#read(), [name]: seed };
    writeFileSync(this.#file, `${JSON.stringify(seeds, [...this.#names], 2)}\n`);
  }
}
