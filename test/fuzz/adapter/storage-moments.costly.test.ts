/** The search tries the moments at which memory and disk may differ. */
import { expect, test } from "vitest";
import { formatMove } from "../../../src/fuzz/moves/move.ts";
import { adapterParameters, runSeed } from "../../../src/fuzz/targets/adapter/faults/run.ts";
import { connectAdapter } from "../../../src/fuzz/targets/adapter/search/campaign.ts";
import { type Flaw, smallRaft } from "./small-raft.ts";

const SEEDS = 8;

/** How many runs have these moves, with the moments and without them. */
async function countRuns(flaws: readonly Flaw[], pattern: RegExp) {
  const raft = smallRaft(flaws, false);
  const call = async (line: string) => JSON.stringify(raft(JSON.parse(line)));
  const subject = await connectAdapter({ call, takeOutput: async () => "" }, "safety");
  const parametersOf = adapterParameters([3], subject.offers);
  const count = async (storageMoments: boolean) => {
    const own = { ...subject, demands: { ...subject.demands, storageMoments } };
    let runs = 0;
    for (let seed = 1; seed <= SEEDS; seed++) {
      const { moves } = await runSeed(own, { ...parametersOf(seed), firstVoters: 0 }, seed);
      if (pattern.test(moves.map(formatMove).join("; "))) runs++;
    }
    return runs;
  };
  return { withMoments: await count(true), without: await count(false) };
}

test("a write fails, its request comes again, and the server restarts", async () => {
  const pattern = /failStorage (s\d); (deliver s\d to \1 \w+Request[^;]*); \2; restart \1/;
  const { withMoments, without } = await countRuns(["ignores a failed write"], pattern);
  expect([withMoments >= SEEDS / 4, without]).toEqual([true, 0]);
});

test("a server restarts just after a change that its disk lacks", async () => {
  const raft = smallRaft("does not store an adopted term", false);
  const call = async (line: string) => {
    const answer = raft(JSON.parse(line));
    return JSON.stringify(
      answer.offers
        ? { ...answer, offers: { ticks: true, appliesLater: true, answers: true } }
        : answer,
    );
  };
  const subject = await connectAdapter({ call, takeOutput: async () => "" }, "safety");
  const parametersOf = adapterParameters([3], subject.offers);
  const countFailures = async (storageMoments: boolean) => {
    const own = { ...subject, demands: { ...subject.demands, storageMoments } };
    let failures = 0;
    for (let seed = 1; seed <= SEEDS; seed++)
      if ((await runSeed(own, parametersOf(seed), seed)).hasFailed) failures++;
    return failures;
  };
  expect(await countFailures(true)).toBeGreaterThan(await countFailures(false));
});
