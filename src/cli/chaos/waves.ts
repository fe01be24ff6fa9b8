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
import type { Cause, Checker, RedTrace, WaveVerdict } from "../../chaos/checker.ts";
import type { CheckArguments } from "../check/arguments.ts";
import { combineResults } from "../check/combine.ts";

export class Waves implements Checker {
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

  listRed(): readonly RedTrace[] {
    const result = this.#conclude(this.combine());
    const first = findFirstRed(result)?.name;
    return result.rows
      .filter(({ accepted }) => !accepted)
      .toSorted((one, other) => Number(other.name === first) - Number(one.name === first))
      .flatMap((row) => {
        const cause = this.#findCause(result, row);
        return cause === undefined ? [] : [{ file: row.name, cause }];
      });
  }

  async findAgain(file: string, wanted: Cause): Promise<Cause | undefined> {
    // A broken rule needs no certificate, and a thread would only add its delay.
    const skipsCertificates = wanted.rule !== "UNCERTIFIED";
    const { thread, onVerdict, onCertificate, minimise, ...options } = this.#options;
    const result = this.#conclude(
      await checkPaths([file], { ...options, skipsCertificates, needsEvents: false }),
    );
    const [row] = result.rows;
    const cause = row && !row.accepted ? this.#findCause(result, row) : undefined;
    return cause?.name === wanted.name ? cause : undefined;
  }

  async putFirst(file: string): Promise<void> {
    this.#results.unshift(await checkPaths([file], this.#options));
  }

  /** The first cause of a red row that the user does not expect. */
  #findCause({ divergences }: CheckResult, { causes, verdict }: TraceRow): Cause | undefined {
    const expected = (this.#arguments.expectations ?? []).flatMap(({ expects }) => expects);
    const isNew = (it: TraceRow["causes"][number]) =>
      ![it.name, ...nameCauses([it])].some((name) => expected.includes(name));
    const cause = causes.find(isNew) ?? causes[0];
    if (cause === undefined || verdict === "NOTHING TO CHECK") return undefined;
    // A later line may be what shows that this one is wrong.
    const evidence = divergences.find(
      (it) => it.file === cause.file && it.line === cause.line,
    )?.before;
    const line = Math.max(cause.line, ...(evidence ?? []).map((it) => it.line));
    return { name: nameCauses([cause])[0] ?? cause.name, rule: cause.name, line };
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
