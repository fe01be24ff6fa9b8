/** First and its companions notice the loss of each safety rule, and a Raft that does nothing. */
import { expect, test } from "vitest";
import { sampled } from "../../sample.ts";
import { readRules } from "../rule-names.ts";
import { RAFT, removeRule, searchEdited } from "./search.ts";

const RULES = readRules()
  .filter(({ kind, name }) => kind === "safety" && RAFT.includes(`\n${name}(`))
  .map(({ name }) => name);

test("Raft.tla has at least the 26 safety rules of the manual", () => {
  expect(RULES.length).toBeGreaterThanOrEqual(26);
});

sampled(RULES, (rule) => ["VoteIsFree", "HoldersOf", "RecoveredVotedFor"].includes(rule))(
  "a property of safety is violated without %s",
  { timeout: 600_000 },
  async (rule) => {
    // Three and four servers are safe without this rule.
    const model = rule === "ResponseIsOfThisTerm" ? "FirstFive" : "First";

    expect(await searchEdited(removeRule(rule), [model])).toMatch(/: (?!Ideal)[A-Z]/);
  },
);

test.each([
  ["> Cardinality(Server)", ">= Cardinality(Server)", "ElectionSafety"],
  ["\\/ \\E s \\in Server : BecomeLeader(s)", "", "IdealRunIsOfNext"],
  ["IsMajority(votesGranted[s])", "FALSE", "IdealRunElects"],
  ["IsMajority(HoldersOf(s, index))", "FALSE", "IdealRunCommits"],
])("four servers notice if %s becomes %s", async (right, wrong, property) => {
  expect(await searchEdited(RAFT.replace(right, wrong), ["FirstFour"])).toBe(
    `FirstFour: ${property}`,
  );
});

test("five servers notice votes that outlive a timeout", async () => {
  const raft = RAFT.replace("[votesGranted EXCEPT ![s] = {s}]", "votesGranted");

  expect(await searchEdited(raft, ["FirstFive"])).toBe("FirstFive: ElectionSafety");
});

test("a reaction that changes nothing hides no mistake", async () => {
  const raft = removeRule("HoldersOf").replace("(lastApplied[s] + 1) ..", "lastApplied[s] ..");

  expect(await searchEdited(raft, ["FirstFour"])).toBe("FirstFour: CommittedOnMajority");
});
