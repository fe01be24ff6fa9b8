/** What `lockstep model` prints about models: the list, the progress and the verdicts. */

import type { CompiledVerdict } from "../../tla/model-check/compiled/explore-model.ts";
import { showSteps } from "../../tla/model-check/counterexample.ts";
import { folderOf, type Model } from "../../tla/model-check/manifest.ts";
import type { TlcProgress } from "../../tla/model-check/tlc-report.ts";
import {
  describeUntaken,
  findIgnored,
  type Measured,
  type ModelVerdict,
} from "../../tla/model-check/verdict.ts";
import type { CommandIo } from "../command.ts";
import { mark, styled } from "../io.ts";
import { counted, duration, progressReporter, table, withCommas } from "../progress.ts";
import { adviseOnViolation } from "./early-signs.ts";

/** The text of `--list`. Below each model stands what it shows. */
export function listing(models: readonly Model[]): string {
  const entries = models.map(({ name, size, expected, distinctStates, shows }) => {
    const result = expected === "pass" ? "passes" : `violates ${expected}`;
    const states = distinctStates === undefined ? "" : `, ${counted(distinctStates, "state")}`;
    return `${name} (${size}): ${result}${states}\n    ${shows}\n`;
  });
  return entries.join("");
}

/** Says before a search that it cannot pass. The search still runs, because a violation would stand. */
export function announceIgnored(
  model: Model,
  io: CommandIo,
  where: Pick<Measured, "folder" | "libraries"> = { folder: folderOf(model) },
): void {
  const problems = model.expected === "pass" ? findIgnored(model, where).problems : [];
  if (problems.length === 0) return;
  const heading = `${model.name} cannot pass. Its search can only find a violation.`;
  io.stderr(`${[heading, ...problems].join("\n  ")}\n`);
}

/** Returns a function that reports the progress of the search from time to time. */
export function modelProgressReporter(
  model: Model,
  workers: number,
  io: CommandIo,
): (progress: TlcProgress) => void {
  io.stderr(`${model.name}: ${model.bounds} (${counted(workers, "worker")})\n`);
  const begin = performance.now();
  const report = progressReporter(io, { everySeconds: 2 });
  return (progress) =>
    report(() => `  ${model.name}: ${progressText(model, progress, performance.now() - begin)}`);
}

function progressText(model: Model, progress: TlcProgress, milliseconds: number): string {
  const rate = (progress.generatedStates * 1000) / Math.max(milliseconds, 1);
  return (
    `${counted(progress.distinctStates, "distinct state")}, ` +
    `${withCommas(progress.queue)} in the queue, ` +
    (describeShare(model, progress, rate) ?? `${withCommas(Math.round(rate))} generated a second`)
  );
}

/** Before this share of the states, the JVM is still warming up and its rate predicts nothing. */
const SHARE_TO_GUESS_FROM = 0.02;

/** Null if the total is not known. */
function describeShare(
  model: Model,
  { generatedStates }: TlcProgress,
  rate: number,
): string | null {
  const expected = model.generatedStates ?? 0;
  const left = expected - generatedStates;
  const isTooEarly = generatedStates < expected * SHARE_TO_GUESS_FROM;
  if (model.expected !== "pass" || left <= 0 || isTooEarly) return null;
  return `${Math.floor((100 * generatedStates) / expected)} % done, ${duration(left / rate)} left`;
}

/** The verdict as text. If the model is the only one, its steps and action counts are shown too. */
export function verdictText(
  model: Model,
  verdict: ModelVerdict & Partial<CompiledVerdict>,
  isOnly: boolean,
  io: CommandIo,
  { lacksSome = false } = {},
): string {
  const counts = countsText(verdict);
  const depth = verdict.depth === null ? "" : `, depth ${verdict.depth}`;
  const lines = [
    `${mark(io, verdict.ok)} ${model.name}: ${resultText(verdict, lacksSome ? { passText: "the other properties hold" } : {})}${counts}${depth}, ${duration(verdict.seconds)}`,
  ];
  for (const problem of verdict.problems) lines.push(`  ${styled(io, "red", problem)}`);
  if (verdict.countsDiffer && !verdict.ignoresSpec)
    lines.push(
      "  If your edit explains that, write the new counts into spec/models/manifest.json.",
    );
  if (isOnly || verdict.warnings.length > 0) lines.push(...checkedLines(verdict));
  const showsSteps = isOnly || !verdict.ok;
  if (showsSteps && verdict.counterexample.length > 0) {
    // The manifest's sentence describes the expected result.
    const shows = verdict.violated === model.expected ? `${model.shows} ` : "";
    lines.push(`  ${shows}The steps:`, showSteps(verdict.counterexample));
  }
  // Only a verdict of the compiled engine has that field.
  const engine = "notCompared" in verdict ? " --engine compiled" : "";
  lines.push(...adviseOnViolation(verdict, model.name + engine));
  if (model.isForEdits && verdict.neverTaken.some((action) => !model.notTaken?.includes(action)))
    lines.push(
      `  So the model says nothing about it. Read its guards, or raise Budgets in ${model.module}.tla.`,
    );
  if (model.isForEdits && verdict.mayHideActions)
    lines.push("  The compiled engine could not check that each action of Next was taken.");
  // A search that has stopped at a violation has counted only a part of the steps.
  if (isOnly && verdict.result === "pass" && Object.keys(verdict.actions).length > 0)
    lines.push(actionsText(verdict));
  const leftOut = verdict.neverTaken.filter((action) => model.notTaken?.includes(action));
  if (isOnly && leftOut.length > 0) lines.push(`  Never taken, on purpose: ${leftOut.join(", ")}`);
  if (isOnly && verdict.notCompared) lines.push(`  ${verdict.notCompared}`);
  return `${lines.join("\n")}\n`;
}

/** Random behaviors may revisit states, and TLC does not count the distinct ones then. */
export function countsText({ distinctStates, generatedStates }: ModelVerdict): string {
  if (generatedStates === null) return "";
  const states = counted(generatedStates, "state");
  return distinctStates === null
    ? `, ${states}`
    : `, ${withCommas(distinctStates)} distinct of ${states}`;
}

/** The result in a few words. `unnamed` stands for a violated property that TLC does not name. */
export function resultText(
  {
    result,
    violated,
    ok,
    checked,
    warnings,
    ignoresSpec,
    isVacuous,
    countsDiffer,
    expected,
    problems,
    neverTaken,
  }: ModelVerdict,
  { unnamed = "a property", passText = "every property holds" } = {},
): string {
  if (result === "error") return "not checked";
  if (ignoresSpec) return "a part of the spec was not checked";
  if (isVacuous) return "liveness was not checked, because no behavior is fair";
  if (result === "pass") {
    const lacksAction = neverTaken.some((action) => problems.includes(describeUntaken(action)));
    if (countsDiffer && !lacksAction)
      return "the number of states has changed, and no property is violated";
    if (expected !== "pass") return `the expected violation of ${expected} was not found`;
    if (!ok) return "an action was never taken, and no property is violated";
    if (warnings.length > 0) return "no violation was found, but see the warning";
    // Deadlock is checked by default, so it does not count as a property that the user has named.
    return checked.some((name) => name !== "Deadlock")
      ? passText
      : "no error, but the configuration names no property";
  }
  if (countsDiffer) return `the number of states has changed, and ${violated} is still violated`;
  return `${violated ?? unnamed} is violated${ok ? ", as expected" : ""}`;
}

/** The warnings, and what a model that passed was checked for. */
export function checkedLines({ result, checked, warnings }: ModelVerdict): readonly string[] {
  const names = checked.map((name) => (name === "Deadlock" ? "no deadlock" : name));
  return [
    ...warnings.map((warning) => `  Warning: ${warning.replaceAll("\n", "\n  ")}`),
    ...(result === "pass" && names.length > 0 ? [`  Checked: ${names.join(", ")}`] : []),
  ];
}

export function actionsText(verdict: ModelVerdict): string {
  const rows = Object.entries(verdict.actions).map(([action, taken]) => [
    `  ${action}`,
    withCommas(taken),
  ]);
  const limit = verdict.mayHideActions
    ? "\n  A row may stand for several actions. The compiled engine could not check that each was taken."
    : "";
  return `  How often each action was taken:\n${table(rows, [1])}${limit}`;
}
