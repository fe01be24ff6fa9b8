import { describe, expect, test } from "vitest";
import { type SearchResult, search } from "../../../src/teach/explorer/model/search/search.ts";
import {
  frameOf,
  makeMove,
  newSession,
  type Session,
} from "../../../src/teach/explorer/model/session.ts";
import type { RuleWords, Sources } from "../../../src/teach/explorer/model/sources.ts";
import { RULE } from "../../../src/trace/protocol/index.ts";
import { readSources } from "../../../tools/build/page.ts";
import { thinned } from "../../sample.ts";

const sources: Sources = readSources();
/** For other rules the search takes up to a million steps. */
const QUICKLY_FOUND = ["VoteIsFree", "IsMajority", "LogIsUpToDate"];
const harmful = sources.rules.filter(
  ({ name, lost }) => lost !== null && RULE[name].module !== "RaftMembership",
);

/** These properties only restate the forgotten rule, so a search does not end at them. */
const RESTATEMENTS = [
  "OneVoteATerm",
  "TermGrows",
  "OnlyOwnTermIsCounted",
  "CommitIndexGrows",
  "SnapshotIsApplied",
  "SnapshotIndexGrows",
  "TypeOK",
];

function without(rule: string): Session {
  const begun = makeMove(newSession(3), { kind: "forget", forgotten: { rule, where: "both" } });
  if (typeof begun === "string") throw new Error(begun);
  return begun;
}

async function find(rule: RuleWords, maxSteps: number, seed = 1): Promise<SearchResult> {
  const session = without(rule.name);
  return await search({ session, rule, seed, yieldControl: ({ steps }) => steps < maxSteps });
}

describe("a search from the beginning, with a rule forgotten", () => {
  const cases = harmful.map((rule) => [rule.name, rule] as const);
  thinned(
    cases,
    ([name]) => QUICKLY_FOUND.includes(name),
    4,
  )("finds a violation without %s, and spec and code take the same steps", async (_name, rule) => {
    const { found } = await find(rule, 3_000_000);
    if (found === null) throw new Error("nothing found");
    const { session, broken } = found;
    expect(frameOf(session).forgotten?.rule).toBe(rule.name);
    expect(session.path.divergesAt).toBeNull();
    expect([...session.path.violatedAt(session.position).keys()]).toEqual(
      expect.arrayContaining([...broken]),
    );
    expect(broken.filter((name) => !RESTATEMENTS.includes(name))).not.toEqual([]);
    expect(frameOf(session).broken).not.toEqual([]);
  });

  test("finds the same from the same seed", async () => {
    const rule = harmful.find(({ name }) => name === "VoteIsFree");
    if (rule === undefined) throw new Error("there is no such rule");
    const [once, again] = [await find(rule, 100_000), await find(rule, 100_000)];
    const movesOf = ({ found }: SearchResult) =>
      found === null
        ? null
        : Array.from(
            { length: found.session.position },
            (_, i) => found.session.path.at(i + 1).move,
          );
    expect(movesOf(once)).not.toBeNull();
    expect(movesOf(again)).toEqual(movesOf(once));
  });

  test("stops on request, and finds nothing if the rule protects no property", async () => {
    const cost = sources.rules.find(({ name }) => name === "MatchIndexAfter");
    if (cost === undefined) throw new Error("there is no such rule");
    const { found, walks, steps } = await find(cost, 12_000);
    expect(found).toBeNull();
    expect(walks).toBeGreaterThan(20);
    expect(steps).toBeLessThan(14_000);
  });
});
