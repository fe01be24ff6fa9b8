/** `--keep-going` changes a run only to get past a frequent failure. */
import { expect, test } from "vitest";
import { MovePlanner } from "../../../src/fuzz/moves/planner.ts";
import type { Counterexample } from "../../../src/fuzz/targets/adapter/counterexample/counterexample.ts";
import { adapterParameters, emptySchedule } from "../../../src/fuzz/targets/adapter/faults/run.ts";
import { connectAdapter } from "../../../src/fuzz/targets/adapter/search/campaign.ts";
import { Detours } from "../../../src/fuzz/targets/adapter/search/detours.ts";
import { adapterRunner } from "../../../src/fuzz/targets/adapter/search/runner.ts";
import { alone } from "./alone.mjs";

test("after a rare failure, a run has all moves of a plain search", async () => {
  const answer = alone();
  const call = async (line: string) => JSON.stringify(answer(JSON.parse(line)));
  const subject = await connectAdapter({ call, takeOutput: async () => "" }, "safety");
  const run = adapterRunner(subject, { repeatedSeed: 0, keepsTraces: false });
  const planner = new MovePlanner((seed) =>
    emptySchedule({ ...adapterParameters([1], {})(seed), steps: 10 }, seed),
  );

  const detours = new Detours();
  detours.note("VoteIsFree@other", { property: "VoteIsFree" } as Counterexample, []);
  for (const seed of [1, 2, 3]) {
    const plan = planner.plan(seed, 0);
    const steered = detours.steer(plan, 100);
    expect(steered).toEqual({ ...plan, keepsGoing: { skips: [], hasFailed: true } });
    expect((await run(steered)).moves).toEqual((await run(plan)).moves);
    expect(detours.steer(plan, 5).keepsGoing?.skips).toEqual(["VoteIsFree@other"]);
  }
});
