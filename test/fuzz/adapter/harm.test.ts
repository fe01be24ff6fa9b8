/** From a broken rule to its harm, and to a short counterexample. */
import { expect, test } from "vitest";
import {
  checkTraces,
  type FuzzRaftOptions,
  type FuzzReport,
  fuzzRaft,
} from "../../../src/check.ts";
import { connectAdapter } from "../../../src/fuzz/adapter/campaign.ts";
import { explainFailure } from "../../../src/fuzz/adapter/find.ts";
import { replayToHarm, searchForHarm } from "../../../src/fuzz/adapter/harm.ts";
import type { AdapterAnswer } from "../../../src/fuzz/adapter/protocol.ts";
import { replay, scheduleOf } from "../../../src/fuzz/adapter/replay.ts";
import { adapterParameters, emptySchedule, runSeed } from "../../../src/fuzz/adapter/run.ts";
import { parseSchedule } from "../../../src/fuzz/sim/schedule-file.ts";
import { isLong, nightly } from "../../nightly.ts";
import { alone } from "./alone.mjs";
import { type Flaw, type Request, smallRaft } from "./small-raft.ts";

type Raft = (request: Request) => AdapterAnswer;

async function failureOf(raft: Raft, options: FuzzRaftOptions = {}) {
  const error = await fuzzRaft(raft as never, { servers: [3], ...options }).catch((it) => it);
  const report = error.cause as FuzzReport;
  const [counterexample] = report.failures;
  return {
    report,
    counterexample: counterexample as NonNullable<typeof counterexample>,
    text: error.message as string,
  };
}

async function expectHarm(flaw: Flaw, rule: string, property: RegExp, seed = 1) {
  const { counterexample, text } = await failureOf(smallRaft(flaw), { seed });
  const { harm, moves, schedule } = counterexample;
  expect(counterexample.property).toBe(rule);
  expect(harm?.property).toMatch(property);
  expect(moves[(harm?.causeMove ?? 0) - 1]?.mark).toContain("the cause");
  expect(moves.at(-1)?.mark).toContain("the harm");
  expect(text).not.toMatch(/By design|\bline \d/);
  expect(moves.length).toBeLessThan(50);
  expect((await checkTraces({ lines: [counterexample.trace] })).divergences[0]?.property).toBe(
    rule,
  );

  const again = await failureOf(smallRaft(flaw), { replay: schedule });
  expect(again.counterexample.harm).toEqual(harm);
  expect(again.report.events).toBe(moves.length);
  await expect(fuzzRaft(smallRaft() as never, { replay: schedule })).resolves.toBeDefined();
}

/** From the failure of this seed, few moves lead to the harm. */
const NEAR_HARM = 61;

test("a Raft that serves reads without a quorum goes on to a stale read", () =>
  expectHarm(
    "serves reads without a quorum",
    "LeaderIsConfirmed",
    /^ReadsAreFresh$/,
    isLong ? 1 : NEAR_HARM,
  ));

// The test above takes the same way from a rule to its harm.
nightly("a Raft that acknowledges before it writes goes on to a lost write", () =>
  expectHarm(
    "acknowledges before it writes",
    "RecoveredLog",
    /^(OneEntryPerIndex|AcknowledgedIs\w+)$/,
  ),
);

/** The smallest failure of each flaw: a server restarts after it has answered. */
const ELECTION = ["timeout s1", "flush s1", "deliver s1 to s2 RequestVoteRequest", "flush s2"];
const LOST_VOTE = [...ELECTION, "restart s2"];
const LOST_TERM = [
  ...ELECTION,
  "flush s2",
  "deliver s2 to s1 RequestVoteResponse",
  "deliver s1 to s3 AppendEntriesRequest",
  "flush s3",
  "flush s3",
  "restart s3",
];

/** Searches from these moves of three servers, in a campaign with this many. */
async function harmFrom(flaw: Flaw | undefined, moves: string[], servers: number, limit: number) {
  const subject = await subjectOf(smallRaft(flaw));
  const file = { format: "lockstep-schedule", version: 1, forgotten: null, dials: {}, moves };
  const long = parseSchedule(JSON.stringify({ ...file, adapter: { seed: 1, heals: false } }));
  const clusterOf = (seed: number) => emptySchedule({ ...long.parameters, servers }, seed);
  const world = await searchForHarm(subject, long, { long, clusterOf }, limit);
  if (world === null) return null;
  const schedule = scheduleOf(world);
  const again = await replayToHarm(subject, schedule);
  expect(again?.trace.harm).toEqual(world.trace.harm);
  expect((await replay(await subjectOf(smallRaft()), schedule)).violation).toBeNull();
  return { cause: world.trace.cause?.rule, harm: world.trace.harm?.rule, ...schedule.parameters };
}

async function subjectOf(raft: Raft) {
  const call = async (line: string) => JSON.stringify(raft(JSON.parse(line)));
  const subject = await connectAdapter({ call, takeOutput: async () => "" }, "safety");
  // Without other seeds to try, the search begins at once.
  return { ...subject, offers: { ...subject.offers, seed: false } };
}

test("after a lost vote, a second candidate is elected", async () => {
  expect(await harmFrom("does not store its vote", LOST_VOTE, 3, 1000)).toMatchObject({
    cause: "RecoveredVotedFor",
    harm: "OneLeaderPerTerm",
    servers: 3,
  });
});

nightly("after a lost term, the old leader replaces a committed entry", async () => {
  expect(await harmFrom("does not store an adopted term", LOST_TERM, 5, 30_000)).toMatchObject({
    cause: "RecoveredCurrentTerm",
    harm: "OneEntryPerIndex",
    servers: 5,
  });
});

nightly("a commit of an earlier term's entry goes on to Figure 8", async () => {
  const raft = smallRaft("commits entries of earlier terms");
  const { counterexample } = await failureOf(raft, { harmMoves: 30_000 });
  expect(counterexample).toMatchObject({
    property: "EntryIsOfThisTerm",
    harm: { property: "OneEntryPerIndex" },
  });
});

nightly("the same moves do no harm to a correct Raft", async () => {
  expect(await harmFrom(undefined, LOST_TERM, 5, 10_000)).toBeNull();
});

test("a search that finds no harm says so", async () => {
  const { counterexample, text } = await failureOf(smallRaft("acknowledges before it writes"), {
    harmMoves: 1,
  });
  expect(counterexample.harm).toBeNull();
  expect(text).toContain("A search of 1 more move has found no harm from it.");
});

nightly(
  "only a search without harm suggests a safe design, and a replay can make that search",
  async () => {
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
  },
);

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
