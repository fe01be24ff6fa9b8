/**
 * What the report of a search says about `--allow`. It advises the narrowest name that accepts a
 * failure, so that other bugs still fail. For example, it advises `VoteIsFree@RequestVoteRequest`,
 * and not the whole rule. It advises no name for a rule that has led to harm.
 */
import { faultInAllowed } from "../../../../../trace-check/index.ts";
import { counted } from "../../../../support/counted.ts";
import { isHarm } from "../../../engine/table.ts";
import type { Schedule } from "../../../moves/schedule.ts";
import { parseSchedule } from "../../../moves/schedule-file.ts";
import type { Counterexample } from "../counterexample/counterexample.ts";
import { nameRoot } from "../explain/root-stalls.ts";
import { PROGRESS_PROPERTIES } from "../progress/progress.ts";
import { isPlaceName, namePlace } from "../protocol/exceptions.ts";
import { AdapterError, Interrupted } from "../protocol/protocol.ts";
import { OWN_CHECKS } from "../world/checks/own-checks.ts";
import { NARROW_DEMANDS } from "../world/checks/stall-causes.ts";
import type { Subject } from "../world/subject.ts";

/** What `--allow` takes in a search, besides the rules and the safe designs. */
export const ALLOWABLE_DEMANDS: readonly string[] = [
  ...PROGRESS_PROPERTIES,
  ...NARROW_DEMANDS,
  ...OWN_CHECKS,
];

/** The demands among the allowed names. */
export function listAllowedDemands(allow: readonly string[] = []): readonly string[] {
  return allow.filter((name) => ALLOWABLE_DEMANDS.includes(name));
}

/** The same Raft with the names that a schedule has stored, so that its replay needs no option. */
export function withStoredNames<Raft extends Subject>(subject: Raft, { adapter }: Schedule): Raft {
  return { ...subject, allow: [...new Set([...(subject.allow ?? []), ...(adapter?.allow ?? [])])] };
}

/** What is wrong with the names for a search, and what to do; null if nothing is. */
export function findFaultInNames(names: readonly string[]): readonly [string, string] | null {
  const others = names.filter((name) => !isPlaceName(name));
  const exception = others.find((name) => `${name}`.startsWith("NeverThrows"));
  if (exception === undefined) return faultInAllowed(others, ALLOWABLE_DEMANDS);
  return [
    `${JSON.stringify(exception)} does not name the place of an exception`,
    "Give the file without its folder, and the line, as in NeverThrows@raft.go:12",
  ];
}

/**
 * How to accept those of these failures that can be allowed: none if no failure can.
 *
 * @param writeOption how the user gives these names
 */
export async function adviseAllowing(
  subject: Subject,
  failures: readonly Counterexample[],
  writeOption: (names: readonly string[]) => string,
): Promise<readonly string[]> {
  const names: string[] = [];
  const searches: string[] = [];
  for (const failure of failures) {
    const isStall = PROGRESS_PROPERTIES.includes(failure.property);
    const name = isStall ? await nameDemand(subject, failure) : nameRule(failure);
    if (name === undefined || names.includes(name)) continue;
    names.push(name);
    searches.push(...describeSearch(name, failure));
  }

  const advice = `To accept a failure by ${names.join(" or ")} as known, add ${writeOption(names)}. That also hides each other bug that fails in the same way.`;
  // An exception that the adapter does not catch ends its process.
  const lacksPlace = failures.some(
    ({ property, explanation }) =>
      property === "NeverExits" || (property === "NeverThrows" && namePlace(explanation) === null),
  );
  return [
    ...(names.length > 0 ? [[advice, ...searches].join(" ")] : []),
    ...(lacksPlace
      ? ['To accept an exception as known, first catch it, and answer with its stack in "error".']
      : []),
  ];
}

/** The reader may take the advice for a proof that the failure is harmless. */
function describeSearch(name: string, { movesWithoutHarm, cutShort = [] }: Counterexample) {
  if (!movesWithoutHarm) return [];
  const end = cutShort.includes("harm")
    ? ", until the time ran out. Give that search more time before you allow it"
    : "";
  return [`Harm from ${name} was sought in ${counted(movesWithoutHarm, "move")}${end}.`];
}

async function nameDemand(
  subject: Subject,
  { property, narrowName = property, schedule }: Counterexample,
): Promise<string> {
  try {
    const names = await nameRoot(subject, property, parseSchedule(schedule));
    return names.at(-1) ?? narrowName;
  } catch (error) {
    // The failure counts, even if the adapter answers no more calls.
    if (error instanceof AdapterError || error instanceof Interrupted) return narrowName;
    throw error;
  }
}

function nameRule({
  property,
  narrowName,
  explanation,
  firstWrongStep,
  harm,
  movesWithoutHarm,
}: Counterexample): string | undefined {
  if (harm !== null || isHarm(property)) return undefined;
  if (OWN_CHECKS.includes(property)) return narrowName ?? property;
  if (property === "NeverThrows") return namePlace(explanation) ?? undefined;
  if (firstWrongStep?.safeDesign) return firstWrongStep.safeDesign.name;
  // Without a search, this would invite the reader to allow a rule that hides harm.
  if (!movesWithoutHarm) return undefined;
  // The whole rule would also hide each bug that breaks it in another handler.
  return narrowName;
}
