/** Searches for a failure and its harm, for the tests of this folder. */
import { expect } from "vitest";
import {
  checkTraces,
  type FuzzRaftOptions,
  type FuzzReport,
  fuzzRaft,
} from "../../../src/check.ts";
import { parseSchedule } from "../../../src/fuzz/moves/schedule-file.ts";
import { replayToHarm, searchForHarm } from "../../../src/fuzz/targets/adapter/explain/harm.ts";
import { replay, scheduleOf } from "../../../src/fuzz/targets/adapter/faults/replay.ts";
import { emptySchedule } from "../../../src/fuzz/targets/adapter/faults/run.ts";
import type { AdapterAnswer } from "../../../src/fuzz/targets/adapter/protocol/protocol.ts";
import { connectAdapter } from "../../../src/fuzz/targets/adapter/search/campaign.ts";
import { type Flaw, type Request, smallRaft } from "./small-raft.ts";

type Raft = (request: Request) => AdapterAnswer;

export async function failureOf(raft: Raft, options: FuzzRaftOptions = {}) {
  const error = await fuzzRaft(raft as never, { servers: [3], onFailure() {}, ...options }).catch(
    (it) => it,
  );
  const report = error.cause as FuzzReport;
  const [counterexample] = report.failures;
  return {
    report,
    counterexample: counterexample as NonNullable<typeof counterexample>,
    text: error.message as string,
  };
}

export async function expectHarm(flaw: Flaw, rule: string, property: RegExp, seed = 1) {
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

/** The smallest failure of each flaw: a server restarts after it has answered. */
export const ELECTION = [
  "timeout s1",
  "flush s1",
  "deliver s1 to s2 RequestVoteRequest",
  "flush s2",
];

/** Searches from these moves of three servers, in a campaign with this many. */
export async function harmFrom(
  flaw: Flaw | undefined,
  moves: string[],
  servers: number,
  limit: number,
) {
  const subject = await subjectOf(smallRaft(flaw));
  const file = { format: "lockstep-schedule", version: 1, forgotten: null, dials: {}, moves };
  const long = parseSchedule(JSON.stringify({ ...file, adapter: { seed: 1, heals: false } }));
  const clusterOf = (seed: number) => emptySchedule({ ...long.parameters, servers }, seed);
  const { world } = await searchForHarm(subject, long, { long, clusterOf }, limit);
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
