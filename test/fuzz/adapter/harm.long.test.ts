/** The long cases of harm.costly.test.ts. */
import { expect, test } from "vitest";
import { ELECTION, expectHarm, failureOf, harmFrom } from "./searches.ts";
import { smallRaft } from "./small-raft.ts";

test("a Raft that acknowledges before it writes goes on to a lost write", () =>
  expectHarm(
    "acknowledges before it writes",
    "RecoveredLog",
    /^(OneEntryPerIndex|AcknowledgedIs\w+)$/,
  ));
const LOST_TERM = [
  ...ELECTION,
  "flush s2",
  "deliver s2 to s1 RequestVoteResponse",
  "deliver s1 to s3 AppendEntriesRequest",
  "flush s3",
  "flush s3",
  "restart s3",
];

test("after a lost term, the old leader replaces a committed entry", async () => {
  expect(await harmFrom("does not store an adopted term", LOST_TERM, 5, 30_000)).toMatchObject({
    cause: "RecoveredCurrentTerm",
    harm: "OneEntryPerIndex",
    servers: 5,
  });
});

test("a commit of an earlier term's entry goes on to Figure 8", async () => {
  const raft = smallRaft("commits entries of earlier terms");
  const { counterexample } = await failureOf(raft, { harmMoves: 30_000 });
  expect(counterexample).toMatchObject({
    property: "EntryIsOfThisTerm",
    harm: { property: "OneEntryPerIndex" },
  });
});

test("the same moves do no harm to a correct Raft", async () => {
  expect(await harmFrom(undefined, LOST_TERM, 5, 10_000)).toBeNull();
});

test("only a search without harm suggests a safe design, and a replay can make that search", async () => {
  const raft = smallRaft("serves reads without a quorum");
  const { counterexample, text } = await failureOf(raft, { harmMoves: 0 });
  const replay = counterexample.schedule;
  for (const each of [text, (await failureOf(raft, { replay })).text]) {
    expect(each).toContain("No search for harm was made.");
    expect(each).not.toContain("By design?");
  }
  expect((await failureOf(raft, { replay, harmMoves: 1 })).text).toContain("By design?");
  const { harm } = (await failureOf(raft, { replay, harmMoves: 100_000 })).counterexample;
  expect(harm?.property).toBe("ReadsAreFresh");
});
