/** A failure under batches of calls is confirmed without them. Of a long stall, the beginning is enough. */
import { expect, test } from "vitest";
import { faultFreeParameters } from "../../../src/fuzz/moves/parameters.ts";
import { emptySchedule } from "../../../src/fuzz/targets/adapter/faults/run.ts";
import { connectAdapter } from "../../../src/fuzz/targets/adapter/search/campaign.ts";
import { adapterRunner } from "../../../src/fuzz/targets/adapter/search/runner.ts";
import { smallRaft } from "./small-raft.ts";

/** One run without faults, in which clients get no answer from a call in a batch. */
async function run({ answersAlone }: { answersAlone: boolean }) {
  const raft = smallRaft();
  const calls = { alone: 0, inBatch: 0 };
  const answer = (line: string, way: keyof typeof calls) => {
    calls[way]++;
    const answers = answersAlone && way === "alone";
    return JSON.stringify({ ...raft(JSON.parse(line)), ...(!answers && { answered: [] }) });
  };
  const adapter = {
    call: async (line: string) => answer(line, "alone"),
    callAll: async (lines: readonly string[]) => lines.map((line) => answer(line, "inBatch")),
    takeOutput: async () => "",
  };

  const subject = await connectAdapter(adapter, "safety");
  // Long election timeouts make a long stall.
  const offers = { ...subject.offers, electionTicks: 20 };
  const runner = adapterRunner({ ...subject, offers }, { repeatedSeed: 0, keepsTraces: false });
  const start = emptySchedule({ ...faultFreeParameters, servers: 3 }, 1);
  const { hasFailed } = await runner({ seed: 1, choices: 1, start, newMoves: 0 });
  return { hasFailed, calls };
}

test("a long stall is not made twice", async () => {
  const { hasFailed, calls } = await run({ answersAlone: false });
  expect(hasFailed).toBe(true);
  expect(calls.alone).toBeGreaterThan(1000);
  expect(calls.alone).toBeLessThan(calls.inBatch / 3);
});

test("a long stall that only batches cause is no failure", async () => {
  const { hasFailed, calls } = await run({ answersAlone: true });
  expect(hasFailed).toBe(false);
  expect(calls.inBatch).toBeGreaterThan(10_000);
});
