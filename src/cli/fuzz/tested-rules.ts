/** Which rules of the paper's Figures 2 and 13 the runs have put to the test. */
import { HARD_CASES } from "../../fuzz/maelstrom/observer.ts";
import { PAPER_RULES } from "../../fuzz/maelstrom/paper-rules.ts";
import { table, withCommas } from "../progress.ts";

type Counts = Readonly<Record<string, number>>;

function countRules(counts: Counts) {
  return Object.entries(PAPER_RULES).map(([rule, ways]) => ({
    rule,
    count: Object.keys(ways).reduce((sum, way) => sum + (counts[way] ?? 0), 0),
    missed: Object.entries(ways).filter(([way]) => !counts[way]),
  }));
}

/** A line for each rule that has decided, and one for each way that never occurred. @param counts by way */
export function describeTestedRules(counts: Counts): readonly string[] {
  const rules = countRules(counts);
  const tested = rules
    .filter(({ count }) => count > 0)
    .map(({ rule, count }, index) => [index === 0 ? "tested " : "", withCommas(count), rule]);
  const untested = rules.flatMap(({ rule, count, missed }) =>
    count === 0 ? rule : missed.map(([, text]) => `${rule}, when ${text}`),
  );
  return [
    ...(tested.length === 0 ? [] : table(tested, [1]).split("\n")),
    ...untested.map((text) => `untested  ${text}`),
  ];
}

/** The rules that never decided, and those that decided only in some ways. @param counts by way */
export function describeUntestedRules(counts: Counts): readonly string[] {
  const rules = countRules(counts).filter(({ missed }) => missed.length > 0);
  const untested = rules.filter(({ count }) => count === 0).map(({ rule }) => rule);
  const partly = rules.filter(({ count }) => count > 0).map(({ rule }) => rule);
  return [
    ...(untested.length === 0 ? [] : [`untested  ${untested.join("; ")}`]),
    ...(partly.length === 0
      ? []
      : [`in part   ${partly.join("; ")}. --verbose names their untested cases.`]),
  ];
}

/** The hard cases that no run has reached. */
export function describeMissedCases(counts: Counts): readonly string[] {
  const missed = Object.entries(HARD_CASES).flatMap(([name, text]) => (counts[name] ? [] : text));
  return missed.length === 0 ? [] : [`never    These cases did not occur: ${missed.join("; ")}`];
}

/** A line for each hard case, with how often the runs have reached it. */
export function describeReachedCases(counts: Counts): readonly string[] {
  const rows = Object.entries(HARD_CASES).map(([name, text], index) => [
    index === 0 ? "reached" : "",
    withCommas(counts[name] ?? 0),
    text,
  ]);
  return table(rows, [1]).split("\n");
}
