/** The assumptions of a pass in a report. */

import { counted } from "../../../src/support/counted.ts";
import { ASSUMPTIONS, type Assumption, type AssumptionName } from "../../verdict/assumptions.ts";
import { describeNextStep, locationText, type UncertifiedTrace } from "./certification.ts";
import { printable } from "./result.ts";

const LOOKS_THE_SAME = "This bug would look the same";

/** For each name: its first assumption, and the line with its name and its place. */
function groupByName(all: readonly Assumption[]): readonly (Assumption & { head: string })[] {
  const byName = Map.groupBy(all, (each) => each.name);
  return [...byName.values()].flatMap(([first, ...others]) => {
    if (first === undefined) return [];
    const more = others.length > 0 ? ` and ${counted(others.length, "more trace")}` : "";
    return { ...first, head: printable(`assumed: ${first.name} in ${locationText(first)}${more}`) };
  });
}

/**
 * One paragraph for each name, with its first place.
 *
 * @param separator what follows the place
 */
export function describeAssumptions(
  all: readonly Assumption[] = [],
  separator = ": ",
): readonly string[] {
  return groupByName(all).map(
    ({ head, seen, bug }) => head + separator + printable(`${seen}. ${LOOKS_THE_SAME}: ${bug}`),
  );
}

/** The same for those that make the run red, each with its advice. */
export function adviseOnAssumptions(
  all: readonly Assumption[],
  { isBrief }: { readonly isBrief: boolean },
): readonly string[] {
  return groupByName(all).flatMap((each) => {
    const { head, seen, bug } = each;
    const step = toUncertified("", each);
    const what = step.next.includes(bug) ? `${seen}.` : `${seen}. ${LOOKS_THE_SAME}: ${bug}`;
    return [head, ...(isBrief ? [] : [`  ${printable(what)}`]), describeNextStep(step)];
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
