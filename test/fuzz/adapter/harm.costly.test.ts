/** From a broken rule to its harm, and to a short counterexample. */
import { expect, test } from "vitest";
import { explainFailure } from "../../../src/fuzz/targets/adapter/explain/find.ts";
import { adapterParameters, runSeed } from "../../../src/fuzz/targets/adapter/faults/run.ts";
import { connectAdapter } from "../../../src/fuzz/targets/adapter/search/campaign.ts";
import { isLong } from "../../sample.ts";
import { alone } from "./alone.mjs";
import { ELECTION, expectHarm, failureOf, harmFrom } from "./searches.ts";
import { type Request, smallRaft } from "./small-raft.ts";

/** From the failure of this seed, few moves lead to the harm. */
const NEAR_HARM = 61;

test("a Raft that serves reads without a quorum goes on to a stale read", () =>
  expectHarm(
    "serves reads without a quorum",
    "LeaderIsConfirmed",
    /^ReadsAreFresh$/,
    isLong ? 1 : NEAR_HARM,
  ));
const LOST_VOTE = [...ELECTION, "restart s2"];

test("after a lost vote, a second candidate is elected", async () => {
  expect(await harmFrom("does not store its vote", LOST_VOTE, 3, 1000)).toMatchObject({
    cause: "RecoveredVotedFor",
    harm: "OneLeaderPerTerm",
    servers: 3,
  });
});

test("a search that finds no harm says so", async () => {
  const { counterexample, text } = await failureOf(smallRaft("acknowledges before it writes"), {
    harmMoves: 1,
  });
  expect(counterexample.harm).toBeNull();
  expect(text).toContain("A search of 1 more move has found no harm from it.");
});

test("a counterexample shows the adapter's settings and notes", async () => {
  const raft = alone();
  const talking = (request: Request) => ({
    ...raft(request as never),
    ...(request.do === "start" ? { settings: { preVote: true } } : { note: `Step(${request.do})` }),
  });
  const { text } = await failureOf(talking, { harmMoves: 0 });
  expect(text).toContain("The settings are: preVote true.");
  expect(text).toContain("timeout s1: Step(timeout)");
});

test("a failure that needs only a long log loses the faults before it", async () => {
  const raft = smallRaft(undefined, false);
  const call = async (line: string) => {
    const answer = raft(JSON.parse(line));
    const { commitIndex = 0 } = (answer.state ?? {}) as { commitIndex?: number };
    return JSON.stringify(commitIndex >= 8 ? { error: "the log is full" } : answer);
  };
  const subject = await connectAdapter({ call, takeOutput: async () => "" }, "safety");
  const worldOf = async (seed: number) =>
    (await runSeed(subject, adapterParameters([3], subject.offers)(seed), seed)).world;
  let world = await worldOf(1);
  while (world.violation === null || world.records.length < 200)
    world = await worldOf(world.seed + 1);
  const counterexample = await explainFailure(subject, world);
  expect(counterexample.explanation).toContain("the log is full");
  expect(counterexample.moves.length).toBeLessThan(50);
});
