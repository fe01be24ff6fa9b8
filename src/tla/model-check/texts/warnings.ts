/** What limits a verdict of the compiled engine. */
import type { Exploration } from "../../engine/search.ts";
import type { CompiledSpec } from "../../engine/spec.ts";

export const NO_FAIR_BEHAVIOR =
  "No behavior of this model is fair, so every liveness property holds. Check that Next and the constraints allow the steps that the fairness demands.";

/** @param ownChoices see `ExploreOptions` */
export function listWarnings(
  spec: CompiledSpec,
  { violation, isVacuous }: Pick<Exploration, "violation" | "isVacuous">,
  ownChoices: ReadonlySet<string> = new Set(),
): readonly string[] {
  const warnings = [...ownChoices]
    .sort()
    .map(
      (place) =>
        `The CHOOSE at ${place} has several witnesses. TLC may take a different one than the compiled engine, and the result may depend on that.`,
    );
  if (spec.liveness === undefined) return warnings;
  if (isVacuous) warnings.push(NO_FAIR_BEHAVIOR);
  const fairness = violation?.loop && spec.liveness().fairness;
  if (fairness && "parts" in fairness && fairness.parts.length === 0)
    warnings.push(
      "The model has no fairness, so a behavior may stop in any state. Use a SPECIFICATION with a condition such as WF_vars(Next).",
    );
  if (violation === null && spec.constraints.length + spec.actionConstraints.length > 0)
    warnings.push(
      "Liveness is checked only on fair behaviors that stay within the constraints for ever. Put the bounds into the actions.",
    );
  if (spec.view !== null && (violation === null || violation.loop))
    warnings.push(
      "States with the same VIEW count as one. The verdict on liveness is right only if they have the same steps, and no temporal formula tells them apart.",
    );
  return warnings;
}
