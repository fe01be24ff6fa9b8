/** Checks the traces of a chaos test while it runs, each once, and adds up the results. */
import { basename } from "node:path";
import {
  type CheckOptions,
  type CheckResult,
  checkPaths,
  concludeRun,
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

  /** Gives the first of these files that is red, and not expected. */
  async check(files: readonly string[]): Promise<string | undefined> {
    const result = await checkPaths(files, this.#options);
    this.#results.push(result);
    // Only all runs together must cover the spec.
    const { rows } = concludeRun(result, { ...this.#arguments, requireCoverage: false });
    const red = rows.filter(({ accepted }) => !accepted).map(({ name }) => basename(name));
    return files.find((file) => red.includes(basename(file)));
  }

  /** The result of all traces so far. */
  combine(): CheckResult {
    return combineResults(this.#results, this.#arguments);
  }
}
