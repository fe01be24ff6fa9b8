/** The one answer of `lockstep model First`, and its text. */

import { ok } from "node:assert/strict";
import { keepWhole } from "../../../support/keep-whole.ts";
import { showSteps } from "../../../tla/model-check/counterexample.ts";
import { HARM, HARM_IN_WORDS, STRONG_SIGNS } from "../../../tla/model-check/first/properties.ts";
import {
  RANDOM_STEPS,
  type RandomCoverage,
} from "../../../tla/model-check/first/random/random-search.ts";
import { SITUATIONS } from "../../../tla/model-check/first/situations.ts";
import { ERROR_FACTS } from "../../../tla/model-check/verdict.ts";
import { counted, withCommas } from "../../progress.ts";
import type { UncheckedEdit } from "./other-checks.ts";
import type { Run } from "./search.ts";

/**
 * - `unsafe`: a run ends in harm.
 * - `holds`: each model passes, and they have checked each edit.
 * - `no-harm-found`: the same, but for some stricter properties.
 * - `no-verdict`: no harm was found, but a model or an edit could not be checked.
 */
export type Answer = "unsafe" | "holds" | "no-harm-found" | "no-verdict";

export interface Findings {
  readonly runs: readonly Run[];
  readonly unchecked: readonly UncheckedEdit[];
  /** The models that some of those edits need. */
  readonly leftOut: readonly string[];
}

export function decide({ runs, unchecked }: Findings): Answer {
  if (findHarm(runs) !== undefined) return "unsafe";
  if (unchecked.length > 0 || listIncomplete(runs).length > 0) return "no-verdict";
  return listBroken(runs).length > 0 ? "no-harm-found" : "holds";
}

function findHarm(runs: readonly Run[]): string | undefined {
  return runs.map(({ verdict }) => verdict.violated ?? "").findLast((it) => HARM.includes(it));
}

/** The stricter properties that no longer hold. */
export function listBroken(runs: readonly Run[]): string[] {
  return runs.flatMap(({ broken }) => broken ?? []);
}

function listIncomplete(runs: readonly Run[]): string[] {
  return runs
    .filter(({ broken }) => broken === null)
    .filter(
      ({ verdict, unreached }) => !verdict.ok || verdict.mayHideActions || unreached.length > 0,
    )
    .map(({ model }) => model.name);
}

interface Context {
  /** The command that was run, without `--allow` and `--random-steps`. */
  readonly command: string;
  /** The properties of `--allow`. */
  readonly allowed: readonly string[];
  /** What to say after `holds`. */
  readonly limits: readonly string[];
  readonly coverage: RandomCoverage;
  /** The value of `--random-steps`. */
  readonly randomSteps: number | undefined;
}

/** The lines after the verdicts of the models. */
export function describeAnswer(findings: Findings, context: Context): string[] {
  const { runs } = findings;
  const broken = listBroken(runs);
  const onTheWay =
    broken.length === 0 ? [] : [`  These stricter properties do not hold: ${broken.join(", ")}.`];
  switch (decide(findings)) {
    case "unsafe":
      return [describeHarm(runs), ...onTheWay];
    case "no-verdict":
      return [...showSigns(runs), ...describeGaps(findings), ...onTheWay];
    case "no-harm-found":
      return [...showSigns(runs), ...adviseAllow(runs, context)];
    case "holds": {
      const { allowed, limits, coverage } = context;
      const except =
        allowed.length === 0 ? "" : ` Allowed, and not checked: ${allowed.join(", ")}.`;
      return [
        `ALL HOLDS  Nothing is violated within the bounds.${except}`,
        ...describeCoverage(coverage),
        ...limits,
      ];
    }
  }
}

function describeHarm(runs: readonly Run[]): string {
  const property = findHarm(runs);
  ok(property !== undefined, "an unsafe edit has a run that ends in harm");
  return `UNSAFE  The steps above end in harm: ${HARM_IN_WORDS[property]} (${property}).`;
}

/** Their steps are held back while a run that ends in harm may still come. */
function showSigns(runs: readonly Run[]): string[] {
  return runs.flatMap(({ model, verdict, broken }) => {
    if (broken === null) return [];
    if (verdict.result === "error")
      return [`${broken} has no value in ${model.name}:`, ...verdict.problems];
    return [
      `The steps that violate ${broken} in ${model.name}:`,
      showSteps(verdict.counterexample),
    ];
  });
}

/** What was searched beyond the budgets of the models. */
function describeCoverage({ behaviors, eventful, steps, servers, gaps }: RandomCoverage): string[] {
  const sizes = servers
    .toSorted()
    .join(", ")
    .replace(/, (?=\d+$)/, " and ");
  const searched =
    behaviors === 0
      ? "No random behavior has searched beyond the budgets of the models."
      : `Beyond the budgets, ${counted(behaviors, "random behavior")} of ${sizes} servers took ${counted(steps, "step")}. ` +
        `${withCommas(eventful)} of them had a commit and several leaders.`;
  return [searched, ...gaps].map((line) => `  ${line}`);
}

function adviseAllow(runs: readonly Run[], context: Context): string[] {
  const { command, allowed, coverage, randomSteps } = context;
  const broken = listBroken(runs);
  const options = [...allowed, ...broken].map((name) => `--allow ${name}`);
  if (randomSteps !== undefined) options.push(`--random-steps ${randomSteps}`);
  const longer = 10 * Math.max(randomSteps ?? 0, RANDOM_STEPS);
  return [
    `NO HARM FOUND  But these stricter properties no longer hold: ${broken.join(", ")}.`,
    ...describeCoverage(coverage),
    `  ${weighSigns(broken)} To search longer, add --random-steps ${longer}.`,
    "  Read the steps above. If your design means to allow them, accept just these properties:",
    keepWhole(`    ${command} ${options.join(" ")}`),
  ];
}

function weighSigns(broken: readonly string[]): string {
  const strong = broken.filter((name) => STRONG_SIGNS.includes(name));
  return strong.length === 0
    ? "A safe design may break these properties. So may a mistake whose harm is rare."
    : `A violation of ${strong.join(" or ")} nearly always means a mistake, whose harm is rare.`;
}

/** What to do about a search that has no result, or has missed a situation. */
function adviseOnGap({ model, verdict, unreached }: Run): string[] {
  const reason = verdict[ERROR_FACTS]?.reason;
  if (reason?.code === "incompleteStep")
    return [
      `  A step gives no next value to ${reason.variables.join(", ")}. Look at UNCHANGED in each branch of the definitions that you have edited.`,
    ];
  if (unreached.length === 0) return [];
  return [
    `  With your edit, it no longer reaches these situations of spec/${model.module}.tla:`,
    ...Object.entries(SITUATIONS)
      .filter(([name]) => unreached.includes(name))
      .map(
        ([name, [kinds, budget]]) => `    ${name}: raise the ${kinds} of the budget "${budget}".`,
      ),
    "  If your design rules a situation out, delete its line in WatchedNext.",
  ];
}

function describeGaps({ runs, unchecked, leftOut }: Findings): string[] {
  const incomplete = listIncomplete(runs);
  const where = runs.some(({ unreached }) => unreached.length > 0) ? "" : " The reason is above.";
  const lines = [
    incomplete.length > 0
      ? `NO VERDICT  ${incomplete.join(" and ")} could not check everything.${where}`
      : `NO VERDICT  No model of this command checks these edits${leftOut.length > 0 ? " in full" : ""}.`,
    ...runs.flatMap(adviseOnGap),
  ];
  if (leftOut.length > 0)
    lines.push(
      `  Left out: ${leftOut.join(", ")}. They would miss a guard in CompleteNext, or a new variable. Put such a guard inside its action, and such a variable into their VIEW.`,
    );
  for (const { definition, commands } of unchecked) {
    lines.push(
      commands.length === 0
        ? `  ${definition} is edited, but nothing uses it. Add an action to its module's Next. Name a property in spec/MCFirst.cfg or spec/MCFirstComplete.cfg.`
        : `  ${definition} is edited. Check it with: ${commands.map(keepWhole).join(", or ")}`,
    );
  }
  if (unchecked.some(({ commands }) => commands.length > 0))
    lines.push(
      `  An edit counts until you accept it: ${keepWhole("npx lockstep model --accept spec")}`,
    );
  return lines;
}
