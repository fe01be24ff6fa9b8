/** Checks the traces of a chaos test while it runs, each once, and adds up the results. */
import { basename } from "node:path";
import {
  type CheckResult,
  checkPaths,
  concludeRun,
  findFirstRed,
  type ThreadedOptions,
} from "../../../trace-check/index.ts";
import type { WaveVerdict } from "../../chaos/checks.ts";
import type { CheckArguments } from "../check/arguments.ts";
import { combineResults } from "../check/combine.ts";

export class Waves {
  readonly #arguments: CheckArguments;
  readonly #results: CheckResult[] = [];
  readonly #options: ThreadedOptions;

  /** The progress of each check would only lengthen the report, so it is left out. */
  constructor(
    checkArguments: CheckArguments,
    { onProgress, onStage, onNamesQuestion, ...options }: ThreadedOptions,
  ) {
    this.#arguments = checkArguments;
    this.#options = { ...options, folder: checkArguments.paths };
  }

  /** Checks the traces of one wave. */
  async check(files: readonly string[]): Promise<WaveVerdict> {
    const result = await checkPaths(files, this.#options);
    this.#results.push(result);
    // Only all runs together must cover the spec.
    const concluded = concludeRun(result, { ...this.#arguments, requireCoverage: false });
    const red = findFirstRed(concluded);
    const findFile = ({ name }: { readonly name: string }) =>
      files.find((file) => basename(file) === basename(name));
    if (red === undefined) return { red: undefined, green: files };
    const passed = concluded.rows.filter(({ verdict }) => verdict === "PASSED");
    return { red: findFile(red), green: passed.flatMap((row) => findFile(row) ?? []) };
  }

  /** The result of all traces so far. */
  combine(): CheckResult {
    return combineResults(this.#results, this.#arguments);
  }
}
