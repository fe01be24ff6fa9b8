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
import { EDITED, UNPROVED } from "./acceptance.ts";
import type { ChangedClaim } from "./coverage.ts";
import type { UncheckedEdit } from "./other-checks.ts";
import type { EditProof } from "./proof.ts";
import { describeClaims, describeGap, describeRemarks } from "./proof-text.ts";
import type { Run } from "./search.ts";

/**
 * - `unsafe`: a run ends in harm.
 * - `holds`: each model passes, they have checked each edit, and safety is proved with the edits.
 * - `needs-review`: the same, but an edit changes what the proofs claim.
 * - `not-proved`: each model passes, but safety is not proved.
 * - `no-harm-found`: each model passes, but for some stricter properties.
 * - `no-verdict`: no harm was found, but a model or an edit could not be checked.
 */
export type Answer =
  "unsafe" | "holds" | "needs-review" | "not-proved" | "no-harm-found" | "no-verdict";

export interface Findings {
  readonly runs: readonly Run[];
  readonly unchecked: readonly UncheckedEdit[];
  /** The models that some of those edits need. */
  readonly leftOut: readonly string[];
  /** Null if there is no edit, or if the search has found something. */
  readonly proof: EditProof | null;
  /** The names of `--allow` that are about the proof. */
  readonly accepted: readonly string[];
}

export function decide(findings: Findings): Answer {
  const { runs, unchecked, proof } = findings;
  if (findHarm(runs) !== undefined) return "unsafe";
  if (unchecked.length > 0 || listIncomplete(runs).length > 0) return "no-verdict";
  if (listBroken(runs).length > 0) return "no-harm-found";
  if (proof?.gap) return "not-proved";
  return listOpenClaims(findings).length > 0 ? "needs-review" : "holds";
}

function listOpenClaims({ proof, accepted }: Findings): ChangedClaim[] {
  return proof?.changedClaims.filter(({ name }) => !accepted.includes(EDITED + name)) ?? [];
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
  /** The names of `--allow`. */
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
    case "not-proved":
    case "needs-review":
      return adviseAccept(findings, context);
    case "holds":
      return describePass(findings, context);
  }
}

function describePass({ proof }: Findings, { allowed, limits, coverage }: Context): string[] {
  const isProved = proof !== null && proof.proved.length > 0;
  const isSkipped = proof !== null && allowed.includes(UNPROVED);
  const except = allowed.length === 0 ? "" : ` Allowed, and not checked: ${allowed.join(", ")}.`;
  const claim = isProved
    ? `Safety is proved with your edit (${proof.proved.join(", ")}).`
    : `Nothing is violated within the bounds.${isSkipped ? " Safety is NOT PROVED with your edit." : ""}`;
  return [
    `ALL HOLDS  ${claim}${except}`,
    ...describeCoverage(coverage),
    ...(proof === null ? [] : describeRemarks(proof)),
    ...(isProved ? [] : limits),
  ];
}

function adviseAccept(findings: Findings, context: Context): string[] {
  const { proof } = findings;
  ok(proof !== null, "only a proof leaves something to accept");
  const claims = listOpenClaims(findings);
  const names = claims.map(({ name }) => EDITED + name);
  const basis =
    proof.proved.length > 0 ? "The proofs hold" : "Nothing is violated within the bounds";
  const verdict =
    proof.gap === null
      ? [`NEEDS REVIEW  ${basis}, but your edit changes what is claimed.`]
      : [
          "NOT PROVED  The search has found no harm, but safety is not proved.",
          ...describeGap(proof.gap, proof),
        ];
  return [
    ...verdict,
    ...describeClaims(claims),
    ...describeRemarks(proof),
    ...describeCoverage(context.coverage),
    proof.gap === null
      ? "  Read those edits. If the properties still say what you mean, accept them:"
      : "  To go on without a proof:",
    repeatCommand(proof.gap === null ? names : [UNPROVED, ...names], context),
  ];
}

/** The command that was run, with more names for `--allow`. */
function repeatCommand(names: readonly string[], { command, allowed, randomSteps }: Context) {
  const options = [...new Set([...allowed, ...names])].map((name) => `--allow ${name}`);
  if (randomSteps !== undefined) options.push(`--random-steps ${randomSteps}`);
  return keepWhole(`    ${command} ${options.join(" ")}`);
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
function describeCoverage(coverage: RandomCoverage): string[] {
  const { behaviors, eventful, steps, servers, taken, gaps } = coverage;
  const sizes = servers
    .toSorted()
    .join(", ")
    .replace(/, (?=\d+$)/, " and ");
  const searched =
    behaviors === 0
      ? "No random behavior has searched beyond the budgets of the models."
      : `Beyond the budgets, ${counted(behaviors, "random behavior")} of ${sizes} servers took ${counted(steps, "step")}. ` +
        `${withCommas(eventful)} of them had a commit and several leaders.`;
  const { Timeout: timeouts, ...added } = taken;
  const counts = Object.entries(added).map(([name, count]) => `${name} ${withCommas(count)}`);
  const ofActions =
    timeouts === undefined
      ? []
      : [
          `Their steps of new actions: ${counts.join(", ")}. For comparison: Timeout ${withCommas(timeouts)}.`,
        ];
  return [searched, ...ofActions, ...gaps].map((line) => `  ${line}`);
}

function adviseAllow(runs: readonly Run[], context: Context): string[] {
  const { coverage, randomSteps } = context;
  const broken = listBroken(runs);
  const longer = 10 * Math.max(randomSteps ?? 0, RANDOM_STEPS);
  return [
    `NO HARM FOUND  But these stricter properties no longer hold: ${broken.join(", ")}.`,
    ...describeCoverage(coverage),
    `  ${weighSigns(broken)} To search longer, add --random-steps ${longer}.`,
    "  Read the steps above. If your design means to allow them, accept just these properties:",
    repeatCommand(broken, context),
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
