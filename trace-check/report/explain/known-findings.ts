/** Names the known bug that a failure fits. Tests try each on a trace of its library. */
import { KNOWN_FAULTS, type KnownFault } from "../../verdict/known-faults.ts";

/** What has happened to the accused server before. The failing step does not show that. */
export interface Ingredients {
  readonly gotSnapshot: boolean;
}

/**
 * The field `known` of an explanation, if the failure has a known shape and its ingredients.
 *
 * @param fits the bug whose shape the failing step has
 */
export function nameKnownFinding(
  fits: KnownFault | undefined,
  seen: Ingredients,
): { known?: string; knownFault?: string } {
  if (fits === undefined || (fits === "lateSnapshotResetsMembers" && !seen.gotSnapshot)) return {};
  return { knownFault: fits, known: describeKnownFault(fits) };
}

/** The bug and its library, in whole sentences. */
export function describeKnownFault(fault: KnownFault): string {
  const { library, cause } = KNOWN_FAULTS[fault];
  return `A known bug of ${library} fails in this way: ${cause}. See Lockstep's docs/findings.md.`;
}
