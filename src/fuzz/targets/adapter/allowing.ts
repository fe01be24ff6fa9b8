/** What the report of a search says about `--allow`. */
import { isAllowable } from "../../../../trace-check/index.ts";
import { isHarm } from "../../engine/table.ts";
import { parseSchedule } from "../../moves/schedule-file.ts";
import type { Counterexample } from "./counterexample.ts";
import { PROGRESS_PROPERTIES } from "./progress.ts";
import { AdapterError, Interrupted } from "./protocol.ts";
import { findRoot } from "./root-stalls.ts";
import { MEMBERS_MATCH_LOG } from "./shown-members.ts";
import type { Subject } from "./subject.ts";

/** What `--allow` takes in a search, besides the rules and the safe designs. */
export const ALLOWABLE_DEMANDS: readonly string[] = [...PROGRESS_PROPERTIES, MEMBERS_MATCH_LOG];

/** The demands among the allowed names. */
export function listAllowedDemands(allow: readonly string[] = []): readonly string[] {
  return allow.filter((name) => ALLOWABLE_DEMANDS.includes(name));
}

/**
 * How to accept those of these failures that can be allowed: one note, or none.
 *
 * @param writeOption how the user gives these names
 */
export async function adviseAllowing(
  subject: Subject,
  failures: readonly Counterexample[],
  writeOption: (names: readonly string[]) => string,
): Promise<readonly string[]> {
  const names: string[] = [];
  for (const failure of failures) {
    const isStall = PROGRESS_PROPERTIES.includes(failure.property);
    const name = isStall ? await nameDemand(subject, failure) : nameRule(failure);
    if (name !== undefined && !names.includes(name)) names.push(name);
  }
  if (names.length === 0) return [];
  return [
    `To accept a failure by ${names.join(" or ")} as known, add ${writeOption(names)}. That also hides each other bug that fails in the same way.`,
  ];
}

async function nameDemand(
  subject: Subject,
  { property, schedule }: Counterexample,
): Promise<string> {
  try {
    return (await findRoot(subject, property, parseSchedule(schedule))) ?? property;
  } catch (error) {
    // The failure counts, even if the adapter answers no more calls.
    if (error instanceof AdapterError || error instanceof Interrupted) return property;
    throw error;
  }
}

function nameRule({
  property,
  firstWrongStep,
  harm,
  movesWithoutHarm,
}: Counterexample): string | undefined {
  if (harm !== null || isHarm(property)) return undefined;
  if (property === MEMBERS_MATCH_LOG) return property;
  if (firstWrongStep?.safeDesign) return firstWrongStep.safeDesign.name;
  // Without a search, this would invite the reader to allow a rule that hides harm.
  return movesWithoutHarm && isAllowable(property) ? property : undefined;
}
