/** Checks the traces of a chaos test while it runs, each once, and adds up the results. */
import { basename } from "node:path";
import {
  type CheckResult,
  checkPaths,
  concludeRun,
  findFirstRed,
  nameCauses,
  type ThreadedOptions,
  type TraceRow,
} from "../../../trace-check/index.ts";
import type { WaveVerdict } from "../../chaos/checks.ts";
import type { CheckArguments } from "../check/arguments.ts";
import { combineResults } from "../check/combine.ts";

export class Waves {
  readonly #arguments: CheckArguments;
  readonly #results: CheckResult[] = [];
  readonly #options: ThreadedOptions;
  /** The accepted causes and assumptions that have a kept trace. */
  readonly #shown = new Set<string>();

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
    const concluded = this.#conclude(result);
    const red = findFirstRed(concluded);
    const findFile = ({ name }: { readonly name: string }) =>
      files.find((file) => basename(file) === basename(name));
    const green = concluded.rows.filter((row) => row.accepted && !this.#takeAsExample(row));
    return { red: red && findFile(red), green: green.flatMap((row) => findFile(row) ?? []) };
  }

  /** The red trace that the report of all waves explains first. */
  findFirstRed(): string | undefined {
    return findFirstRed(this.#conclude(this.combine()))?.name;
  }

  /** Only all runs together must cover the spec. */
  #conclude(result: CheckResult): CheckResult {
    return concludeRun(result, { ...this.#arguments, requireCoverage: false });
  }

  /** A later red report names the first trace of each thing that is expected or allowed. */
  #takeAsExample({ verdict, causes, expected, assumptions = [] }: TraceRow): boolean {
    const { size } = this.#shown;
    if (verdict !== "PASSED") this.#shown.add(`${verdict} ${nameCauses(causes)} ${expected}`);
    for (const { name } of assumptions) this.#shown.add(name);
    return this.#shown.size > size;
  }

  /** The result of all traces so far. */
  combine(): CheckResult {
    return combineResults(this.#results, this.#arguments);
  }
}
