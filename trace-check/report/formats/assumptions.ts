/** The assumptions of a pass in a report. */

import { obtain } from "../../../src/support/collections.ts";
import { counted } from "../../../src/support/counted.ts";
import { ASSUMPTIONS, type Assumption, type AssumptionName } from "../../verdict/assumptions.ts";
import { locationText, type UncertifiedTrace } from "./certification.ts";
import { printable } from "./result.ts";

/**
 * One paragraph for each name, with its first place.
 *
 * @param separator what follows the place
 */
export function describeAssumptions(
  all: readonly Assumption[] = [],
  separator = ": ",
): readonly string[] {
  const byName = new Map<string, Assumption[]>();
  for (const each of all) obtain(byName, each.name, () => []).push(each);
  return [...byName.values()].map(([first, ...others]) => {
    const { name, seen, bug, ...place } = first as Assumption;
    const more = others.length > 0 ? ` and ${counted(others.length, "more trace")}` : "";
    return [
      `assumed: ${name} in ${locationText(place)}${more}`,
      `${seen}. This bug would look the same: ${bug}`,
    ]
      .map(printable)
      .join(separator);
  });
}

/** The missing certificate that stands for an assumption which nobody has accepted. */
export function toUncertified(trace: string, { name, file, line }: Assumption): UncertifiedTrace {
  const {
    seen,
    safe,
    bug,
    remedy = `Look for this bug: ${bug}`,
  } = ASSUMPTIONS[name as AssumptionName];
  const next = `${remedy}. Add --allow ${name} only if this is true: ${safe}`;
  return { trace, file, line, reason: seen, cause: "unexplainedLine", assumption: name, next };
}
