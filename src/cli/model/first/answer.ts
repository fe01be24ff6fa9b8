/** The one answer of `lockstep model First`, and its text. */
import { showSteps } from "../../../tla/model-check/counterexample.ts";
import { HARM } from "../../../tla/model-check/first/properties.ts";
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
}

export function decide({ runs, unchecked }: Findings): Answer {
  if (runs.some(({ verdict }) => HARM.includes(verdict.violated ?? ""))) return "unsafe";
  if (unchecked.length > 0 || listIncomplete(runs).length > 0) return "no-verdict";
  return listBroken(runs).length > 0 ? "no-harm-found" : "holds";
}

/** The stricter properties that no longer hold. */
export function listBroken(runs: readonly Run[]): string[] {
  return runs.flatMap(({ broken }) => broken ?? []);
}

function listIncomplete(runs: readonly Run[]): string[] {
  return runs
    .filter(({ verdict, broken }) => broken === null && (!verdict.ok || verdict.mayHideActions))
    .map(({ model }) => model.name);
}

interface Context {
  /** The command that was run, without `--allow`. */
  readonly command: string;
  /** The properties of `--allow`. */
  readonly allowed: readonly string[];
  /** What to say after `holds`. */
  readonly limits: readonly string[];
}

/** The lines after the verdicts of the models. */
export function describeAnswer(findings: Findings, context: Context): string[] {
  const { runs } = findings;
  const broken = listBroken(runs);
  const onTheWay =
    broken.length === 0 ? [] : [`  These stricter properties do not hold: ${broken.join(", ")}.`];
  switch (decide(findings)) {
    case "unsafe":
      return [
        `UNSAFE  The steps above end in harm: ${runs.at(-1)?.verdict.violated} is violated.`,
        ...onTheWay,
      ];
    case "no-verdict":
      return [...showSigns(runs), ...describeGaps(findings), ...onTheWay];
    case "no-harm-found":
      return [...showSigns(runs), ...adviseAllow(broken, context)];
    case "holds": {
      const { allowed, limits } = context;
      const except =
        allowed.length === 0 ? "" : ` Allowed, and not checked: ${allowed.join(", ")}.`;
      return [`ALL HOLDS  Nothing is violated within the bounds.${except}`, ...limits];
    }
  }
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

function adviseAllow(broken: readonly string[], { command, allowed }: Context): string[] {
  const options = [...allowed, ...broken].map((name) => `--allow ${name}`);
  return [
    `NO HARM FOUND  But these stricter properties no longer hold: ${broken.join(", ")}.`,
    "  A safe design may break them. So may a mistake whose harm needs more steps than the budgets allow.",
    "  Read the steps above. If your design means to allow them, accept just these properties:",
    `    ${command} ${options.join(" ")}`,
  ];
}

function describeGaps({ runs, unchecked }: Findings): string[] {
  const incomplete = listIncomplete(runs);
  const lines = [
    incomplete.length > 0
      ? `NO VERDICT  ${incomplete.join(" and ")} could not check everything. The reason is above.`
      : "NO VERDICT  No model of this command checks these edits.",
  ];
  for (const { definition, commands } of unchecked) {
    lines.push(
      commands.length === 0
        ? `  ${definition} is edited, but nothing uses it. Add an action to its module's Next. Name a property in spec/MCFirst.cfg or spec/MCFirstComplete.cfg.`
        : `  ${definition} is edited. Check it with: ${commands.join(", or ")}`,
    );
  }
  if (unchecked.some(({ commands }) => commands.length > 0))
    lines.push("  An edit counts until you accept it: npx lockstep model --accept spec");
  return lines;
}
