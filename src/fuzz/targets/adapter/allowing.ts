/** What the report of a search says about `--allow`. */
import { isAllowable } from "../../../../trace-check/index.ts";
import { joined } from "../../../support/text.ts";
import { isHarm } from "../../engine/table.ts";
import type { Counterexample } from "./counterexample.ts";
import { PROGRESS_PROPERTIES } from "./progress.ts";

/** The demands of progress among the allowed names. */
export function listAllowedDemands(allow: readonly string[] = []): readonly string[] {
  return allow.filter((name) => PROGRESS_PROPERTIES.includes(name));
}

/**
 * How to accept those of these failures that can be allowed: one note, or none.
 *
 * @param writeOption how the user gives these names
 */
export function adviseAllowing(
  failures: readonly Counterexample[],
  writeOption: (names: readonly string[]) => string,
): readonly string[] {
  const names = [...new Set(failures.flatMap((failure) => nameToAllow(failure) ?? []))];
  if (names.length === 0) return [];
  return [
    `To accept ${joined(names)} as known, add ${writeOption(names)}. That also hides each other bug that fails in the same way.`,
  ];
}

function nameToAllow({
  property,
  firstWrongStep,
  harm,
  movesWithoutHarm,
}: Counterexample): string | undefined {
  if (PROGRESS_PROPERTIES.includes(property)) return property;
  if (harm !== null || isHarm(property)) return undefined;
  if (firstWrongStep?.safeDesign) return firstWrongStep.safeDesign.name;
  // Without a search, this would invite the reader to allow a rule that hides harm.
  return movesWithoutHarm && isAllowable(property) ? property : undefined;
}
