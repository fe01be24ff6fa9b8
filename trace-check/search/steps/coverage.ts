/** Counts which actions a set of traces took, and which results the rules had. */

import type { TraceAction } from "../../../src/trace/format.ts";
import { MODULE, UNCOUNTED_RULES } from "../../../src/trace/protocol/index.ts";

/**
 * How often each rule applied (`granted`), and how often it did not (`refused`). A condition applies
 * if it is true. A rule that computes a value applies if that value makes a difference.
 */
export type RuleCounts = Readonly<Record<string, { granted: number; refused: number }>>;

/** What a set of traces covered. */
export interface CoverageCounts {
  /** How many events of each action were checked. */
  readonly coverage: Record<TraceAction, number>;
  /** Null unless the rules are counted. */
  readonly rules: RuleCounts | null;
}

/**
 * Rules that are never false in a valid trace.
 * - TakesCommands and NextIndexChoices: if they are false, nothing happens, so nothing is logged.
 * - MayBeOverwritten: Election Safety would have to be violated first.
 * - TermOfElection: the action has no other result.
 */
const NEVER_FALSE = ["TermOfElection", "TakesCommands", "MayBeOverwritten", "NextIndexChoices"];

/**
 * The actions and rules with their counts, and those that were never seen. The extensions of Raft
 * are optional, so an extension counts only if one of its actions was taken.
 */
export function coverageOf({ coverage, rules: counts }: CoverageCounts) {
  const modules = Object.values(MODULE);
  const used = modules.filter(
    (it) => it === MODULE.Raft || it.actions.some((each) => coverage[each]),
  );
  const leftOut: string[] = modules.flatMap((it) => (used.includes(it) ? [] : it.rules));
  const actions = used.flatMap((it) => it.actions.map((each) => [each, coverage[each]] as const));
  const rules = Object.entries(counts ?? {}).filter(([rule]) => !leftOut.includes(rule));
  const never = (answer: "granted" | "refused") =>
    rules.flatMap(([rule, count]) => (count[answer] === 0 ? rule : []));
  return {
    actions,
    rules,
    neverTaken: actions.flatMap(([action, count]) => (count === 0 ? action : [])),
    neverApplied: never("granted"),
    alwaysApplied: never("refused").filter((rule) => !NEVER_FALSE.includes(rule)),
  };
}

/** One line for each action, and each result of a rule, that the traces did not cover. */
export function coverageGaps(counts: CoverageCounts): readonly string[] {
  const { neverTaken, neverApplied, alwaysApplied } = coverageOf(counts);
  return [
    ...neverTaken.map((action) => `no trace has the action ${action}`),
    ...neverApplied.map((rule) => `the rule ${rule} never applied`),
    ...alwaysApplied.map((rule) => `the rule ${rule} always applied`),
  ];
}

/** Counts of zero for those of these rules that are counted. */
export function emptyRuleCounts(rules: readonly string[]): RuleCounts {
  const counted = rules.filter((rule) => !UNCOUNTED_RULES.includes(rule));
  return Object.fromEntries(counted.map((rule) => [rule, { granted: 0, refused: 0 }]));
}

/** Adds the results of rules. Each row has the name of a rule and its result. */
export function addAnswers(counts: RuleCounts, rows: readonly (readonly unknown[])[]): void {
  for (const [rule, answer] of rows) {
    const count = counts[String(rule)];
    if (count === undefined) throw new RangeError(`the spec answers for ${rule}, no rule`);
    count[answer === true ? "granted" : "refused"]++;
  }
}
