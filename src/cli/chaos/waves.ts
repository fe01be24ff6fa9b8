/** Checks the traces of a chaos test while it runs, each once, and adds up the results. */
import { basename } from "node:path";
import {
  type CheckOptions,
  type CheckResult,
  checkPaths,
  concludeRun,
  findFirstRed,
} from "../../../trace-check/index.ts";
import type { CheckArguments } from "../check/arguments.ts";
import { combineResults } from "../check/combine.ts";

export class Waves {
  readonly #arguments: CheckArguments;
  readonly #results: CheckResult[] = [];
  readonly #options: CheckOptions;

  /** The progress of each check would only lengthen the report, so it is left out. */
  constructor(
    checkArguments: CheckArguments,
    { onProgress, onStage, onNamesQuestion, ...options }: CheckOptions,
  ) {
    this.#arguments = checkArguments;
    this.#options = { ...options, folder: checkArguments.paths };
  }

  /** Gives the red file that the report explains first. An expected failure is not red. */
  async check(files: readonly string[]): Promise<string | undefined> {
    const result = await checkPaths(files, this.#options);
    this.#results.push(result);
    // Only all runs together must cover the spec.
    const red = findFirstRed(concludeRun(result, { ...this.#arguments, requireCoverage: false }));
    return red && files.find((file) => basename(file) === basename(red.name));
  }

  /** The result of all traces so far. */
  combine(): CheckResult {
    return combineResults(this.#results, this.#arguments);
  }
}
