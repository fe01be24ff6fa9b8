import { describe, expect, test } from "vitest";
import { noActions, RAFT_ACTIONS, SNAPSHOT_ACTIONS } from "../../src/trace/format.ts";
import { type CheckResult, coverageGaps, Tally } from "../../trace-check/index.ts";
import { coverageOf } from "../../trace-check/search/steps/coverage.ts";

function result(
  coverage: Partial<CheckResult["coverage"]>,
  rules: CheckResult["rules"],
): CheckResult {
  return {
    ...new Tally("compiled").result(),
    coverage: { ...noActions(), ...coverage },
    rules,
  };
}

const all = Object.fromEntries(RAFT_ACTIONS.map((action) => [action, 1]));

describe("coverage", () => {
  test("requires the actions of snapshots and reads only if one of them was taken", () => {
    expect(coverageGaps(result(all, null))).toEqual([]);
    const one = { ...all, CompactLog: 1 };
    expect(coverageGaps(result(one, null))).toEqual(
      SNAPSHOT_ACTIONS.filter((action) => action !== "CompactLog").map(
        (action) => `no trace has the action ${action}`,
      ),
    );
    expect(coverageOf(result(all, null)).actions).toHaveLength(RAFT_ACTIONS.length);
  });

  test("requires the rules of snapshots in the same way", () => {
    const rules = { MayApply: { granted: 1, refused: 1 }, MayCompact: { granted: 0, refused: 0 } };
    expect(coverageGaps(result(all, rules))).toEqual([]);
    expect(coverageOf(result(all, rules)).rules.map(([rule]) => rule)).toEqual(["MayApply"]);
    const used = Object.fromEntries(SNAPSHOT_ACTIONS.map((action) => [action, 1]));
    expect(coverageGaps(result({ ...all, ...used }, rules))).toEqual([
      "the rule MayCompact never applied",
      "the rule MayCompact always applied",
    ]);
  });

  test("lists a rule that had only one result, unless the other cannot be seen", () => {
    const rules = {
      LogIsUpToDate: { granted: 3, refused: 0 },
      VoteIsFree: { granted: 0, refused: 2 },
      TakesCommands: { granted: 1, refused: 0 },
    };
    expect(coverageGaps(result(all, rules))).toEqual([
      "the rule VoteIsFree never applied",
      "the rule LogIsUpToDate always applied",
    ]);
  });
});
