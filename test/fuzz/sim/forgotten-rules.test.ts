import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { forgetRule, RULE_NAMES } from "../../../src/fuzz/moves/forgotten-rules.ts";
import type { Failure } from "../../../src/fuzz/moves/shrink/failure.ts";
import { shortestFailure } from "../../../src/fuzz/moves/shrink/shrink.ts";
import { defaultParameters, runCampaign } from "../../../src/fuzz/targets/core/campaign.ts";
import { coreFailureOf } from "../../../src/fuzz/targets/core/core-failure.ts";
import { replaySchedule } from "../../../src/fuzz/targets/core/schedule.ts";
import { sampled } from "../../sample.ts";

const RUNS = 500;

/** Each with the most moves that it may take once shrunk. */
const CAUGHT_BY_INVARIANTS: readonly (readonly [rule: string, moves: number])[] = [
  ["EntryIsOfThisTerm", 14],
  ["LogIsUpToDate", 12],
  ["LastTermsDiffer", 18],
  ["VoteIsFree", 4],
  ["RecoveredVotedFor", 4],
  ["PreviousTermMatches", 15],
  ["CommitIndexWithin", 25],
  ["IsMajority", 7],
  ["MayCompact", 12],
  ["RecoveredSnapshotIndex", 18],
  ["HasCommittedInTerm", 25],
];

/** These take hundreds of runs, or long to shrink. */
const SLOW = ["PreviousTermMatches", "CommitIndexWithin", "LastTermsDiffer", "HasCommittedInTerm"];

describe("the rules that can be forgotten", () => {
  it("are those of spec/data/rules.json, in its order", () => {
    const document: unknown = JSON.parse(
      readFileSync(new URL("../../../spec/data/rules.json", import.meta.url), "utf8"),
    );
    const { rules } = document as { readonly rules: readonly { readonly name: string }[] };
    expect(RULE_NAMES).toEqual(rules.map(({ name }) => name));
    for (const name of RULE_NAMES) expect(forgetRule(name)).not.toBe(null);
    expect(forgetRule("constructor")).toBe(null);
  });

  sampled(CAUGHT_BY_INVARIANTS, ([rule]) => !SLOW.includes(rule))(
    "forgetting %s is caught within 500 runs, and shrinks to at most %i moves",
    { timeout: 120_000 },
    async (forgotten, maxMoves) => {
      const options = {
        seed: 1,
        runs: RUNS,
        sizes: [3, 4, 5],
        forgotten,
        checker: null,
        checkEvery: 1,
      };
      const { failure } = await runCampaign(options);
      if (failure === null || failure.violation === null) throw new Error("it was not caught");
      const shrunk = await shortestFailure(
        coreFailureOf(failure, forgotten) as Failure,
        (seed) => ({ parameters: defaultParameters(options)(seed), forgotten, moves: [] }),
      );
      const { moves } = shrunk;
      expect(moves.length).toBeLessThanOrEqual(maxMoves);
      const again = replaySchedule(shrunk, { isTraced: false });
      expect(again.violation?.property).toBe(failure.violation.property);
      expect(replaySchedule({ ...shrunk, forgotten: null }, { isTraced: false }).violation).toBe(
        null,
      );
    },
  );
});
