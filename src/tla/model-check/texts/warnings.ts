/** What limits a verdict of the compiled engine. */
import type { Violation } from "../../engine/search.ts";
import type { CompiledSpec } from "../../engine/spec.ts";

/** @param ownChoices see `ExploreOptions` */
export function listWarnings(
  spec: CompiledSpec,
  violation: Violation | null,
  ownChoices: ReadonlySet<string> = new Set(),
): readonly string[] {
  const warnings = [...ownChoices]
    .sort()
    .map(
      (place) =>
        `The CHOOSE at ${place} has several witnesses. TLC may take a different one than the compiled engine, and the result may depend on that.`,
    );
  if (spec.liveness === undefined) return warnings;
  if (violation === null && spec.constraints.length + spec.actionConstraints.length > 0)
    warnings.push(
      "Liveness is checked only on fair behaviors that stay within the constraints for ever. There may be none. Put the bounds into the actions.",
    );
  if (spec.view !== null && (violation === null || violation.loop))
    warnings.push(
      "States with the same VIEW count as one. The verdict on liveness is right only if they have the same steps, and no temporal formula tells them apart.",
    );
  return warnings;
}
