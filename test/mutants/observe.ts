import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { readRules } from "../spec/rule-names.ts";
import type { Defect, Observer, Replacement } from "./defect.ts";
import type { TrialRequest, TrialResult } from "./trial.ts";
import type { Workshop } from "./workshop.ts";

const run = promisify(execFile);

/** The simulator without its invariants, so that a run goes on to what another observer sees. */
export const BLINDFOLD: readonly Replacement[] = [
  {
    file: "src/fuzz/targets/core/world.ts",
    find: "    const violation = undeclared ?? this.invariants.check(record);\n",
    by: "    this.invariants.check(record);\n    const violation = undeclared;\n",
  },
  { file: "src/fuzz/targets/core/world.ts", find: "    if (broken) {\n", by: "    if (false) {\n" },
  {
    file: "src/fuzz/targets/core/oracles/output.ts",
    find: "if (missing === null) return null;",
    by: "return null;",
  },
];

/** A run of the implementation without a defect. */
export const UNPLANTED: Pick<Defect, "name" | "planted"> = { name: "Nothing", planted: [] };

/** How long a trial may take before it counts as one that never ends. */
const PATIENCE_MS = 300_000;

/** An observer who alone looks at the implementation with a defect in it. */
export interface Look {
  readonly defect: Pick<Defect, "name" | "planted">;
  readonly observer: Observer;
  /** After how many events the observer gives up. */
  readonly events: number;
}

/** Looks once. */
export async function observe(workshop: Workshop, look: Look): Promise<TrialResult> {
  const [result] = await observeInTurn(workshop, [look]);
  if (result === undefined) throw new Error(`the trial of ${look.defect.name} gave no result`);
  return result;
}

/**
 * Looks several times, in one process: that starts once, and the judges' code is compiled once.
 *
 * @returns the results in their order, up to the first trial that did not end
 */
export async function observeInTurn(
  workshop: Workshop,
  looks: readonly Look[],
): Promise<readonly TrialResult[]> {
  const rules = readRules().map(({ name }) => name);
  const requests = looks.map(({ defect, observer, events }): TrialRequest => {
    const isBlind = observer === "trace check" || observer === "oracles";
    const folder = workshop.plant({
      name: `${defect.name}-${isBlind ? "blind" : "seeing"}`,
      planted: [...defect.planted, ...(isBlind ? BLINDFOLD : [])],
    });
    return { folder, observer, events, rules };
  });
  const args = [workshop.trialProgram, JSON.stringify(requests)];
  const options = { timeout: PATIENCE_MS * looks.length, maxBuffer: 1e8 };
  const stdout = await run(process.execPath, args, options).then(
    (ended) => ended.stdout,
    (error: { readonly stdout: string; readonly stderr: string }) => {
      process.stderr.write(error.stderr);
      return error.stdout;
    },
  );
  const lines = stdout.split("\n").slice(0, -1);
  return lines.map((line) => JSON.parse(line));
}
