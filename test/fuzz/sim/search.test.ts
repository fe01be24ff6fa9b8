import { setImmediate as nextTurn } from "node:timers/promises";
import { describe, expect, test } from "vitest";
import { Corpus } from "../../../src/fuzz/engine/corpus.ts";
import { search } from "../../../src/fuzz/engine/search.ts";
import type { Runner } from "../../../src/fuzz/engine/target.ts";
import { faultFreeParameters } from "../../../src/fuzz/moves/parameters.ts";
import { MovePlanner, type Plan } from "../../../src/fuzz/moves/planner.ts";
import type { Schedule } from "../../../src/fuzz/moves/schedule.ts";
import { formatSchedule, parseSchedule } from "../../../src/fuzz/moves/schedule-file.ts";
import type { Failure } from "../../../src/fuzz/moves/shrink/failure.ts";
import { shortestFailure } from "../../../src/fuzz/moves/shrink/shrink.ts";
import {
  type CheckedDivergence,
  coreTarget,
  defaultParameters,
} from "../../../src/fuzz/targets/core/campaign.ts";
import { coreFailureOf } from "../../../src/fuzz/targets/core/core-failure.ts";
import { type CoreRun, coreRunner } from "../../../src/fuzz/targets/core/core-runner.ts";
import { replaySchedule } from "../../../src/fuzz/targets/core/schedule.ts";
import { Random } from "../../../src/support/random.ts";

type Run = CoreRun<CheckedDivergence>;
const runner: Runner<Plan, Run> = coreRunner({
  seed: 1,
  checkEvery: 1,
  keepsEvents: false,
  isGuiding: true,
});
const parametersOf = defaultParameters({
  sizes: [3],
  steps: { min: 40, max: 80 },
  forgotten: null,
});

async function searchCore(
  runners: readonly Runner<Plan, Run>[],
  runs: number,
  earlier: readonly Schedule[] = [],
) {
  const planner = new MovePlanner((seed) => ({
    parameters: parametersOf(seed),
    forgotten: null,
    moves: [],
  }));
  planner.earlier = earlier;
  const take = async (run: Run) => (run.hasFailed ? run : null);
  const made: { plan: Plan; run: Run }[] = [];
  await search<Plan, Run, Run>(
    { planner, runner, take },
    {
      seed: 1,
      runs: earlier.length + runs,
      runners,
      onRun: (run, plan) => void made.push({ plan, run }),
    },
  );
  const summary = made.map(({ plan, run }) => [plan.seed, run.result?.steps, run.moves.length]);
  return { corpus: planner.corpus, made, summary };
}

const slowed =
  (turns: number): Runner<Plan, Run> =>
  async (plan) => {
    for (let turn = 0; turn < turns; turn++) await nextTurn();
    return await runner(plan);
  };

describe("a search", () => {
  const alone = searchCore([runner], 50);

  test("makes the same runs with any number of runners, whichever ends first", async () => {
    const { summary } = await searchCore([slowed(7), slowed(0), slowed(2)], 40);
    expect(summary).toEqual((await alone).summary.slice(0, 40));
  });

  test("varies runs that reached something new, and finds nothing wrong in our core", async () => {
    const { made } = await alone;
    expect(made.filter(({ run }) => run.hasFailed)).toEqual([]);
    const varied = made.filter(({ plan }) => plan.start.moves.length > 0);
    expect(varied.length).toBeGreaterThan(2);
    for (const { plan, run } of varied)
      expect(run.moves.slice(0, plan.start.moves.length)).toEqual(plan.start.moves);
  });

  test("reaches all features again by the schedules of its corpus", async () => {
    const { corpus } = await alone;
    const saved = corpus.schedules.map((each) => parseSchedule(formatSchedule(each)));
    expect((await searchCore([runner], 0, saved)).corpus.features).toBe(corpus.features);
  });

  test("reports the first failure in the order of the seeds, not the one that ends first", async () => {
    const failing =
      (turns: number): Runner<Plan, Run> =>
      async (plan) => ({ ...(await slowed(turns)(plan)), hasFailed: true });
    const { made } = await searchCore([failing(9), failing(0)], 10);
    expect(made.map(({ plan }) => plan.seed)).toEqual([1]);
  });
});

test("a change that is asked for during a joint one names no server as voter and learner", async () => {
  const parameters = { ...faultFreeParameters, servers: 3, firstVoters: 3, changeEvery: 1 };
  const deliver = (from: number, to: number, message: string) =>
    ({ type: "deliver", from, to, message, age: 0, held: false }) as const;
  // s1 leads, and begins to make itself a learner.
  const moves: Schedule["moves"] = [
    { type: "timeout", server: 0, held: false },
    deliver(0, 1, "RequestVoteRequest"),
    deliver(1, 0, "RequestVoteResponse"),
    { type: "change", server: 0, voters: [1, 2], learners: [0], held: false },
  ];
  const start = { parameters, forgotten: null, moves };
  let changes = 0;
  for (let seed = 0; seed < 100; seed++) {
    const run = await runner({ seed, choices: seed, start, newMoves: 5 });
    expect(run.result?.violation).toBe(null);
    changes += run.moves.slice(moves.length).filter(({ type }) => type === "change").length;
  }
  expect(changes).toBeGreaterThan(10);
});

test("the corpus is bounded, and prefers the moves that lead to a rare feature", () => {
  const corpus = new Corpus();
  const move = { type: "restart", server: 0 } as const;
  const schedule = { parameters: faultFreeParameters, forgotten: null, moves: [move, move, move] };
  corpus.add(schedule, { slots: [1, 2], after: [1, 2] });
  for (let run = 0; run < 50; run++) corpus.add(schedule, { slots: [1], after: [1] });
  expect(corpus.schedules.map(({ moves }) => moves.length)).toEqual([2]);
  const random = new Random(1);
  const lengths = Array.from({ length: 100 }, () => corpus.pick(random)?.moves.length);
  // Half of the picks go back a little. Without the preference, about 27 would have both moves.
  expect(lengths.filter((length) => length === 2).length).toBeGreaterThan(45);
  for (let slot = 3; slot < 1500; slot++) corpus.add(schedule, { slots: [slot], after: [3] });
  expect(corpus.schedules.length).toBeLessThanOrEqual(1000);
});

test("a lack of progress in our core is shrunk to a schedule that shows it again", async () => {
  const forgotten = "TermIsLarger";
  // With this first seed, the scheduler makes the run of seed 1.
  const scheduled = coreRunner({ seed: 0, checkEvery: 1, keepsEvents: false, isGuiding: true });
  const target = coreTarget({
    seed: 1,
    runs: 1,
    sizes: [3],
    forgotten,
    checker: null,
    checkEvery: 1,
    parametersOf: () => ({ ...faultFreeParameters, steps: 10 }),
  });
  const failure = await search(target, { seed: 1, runs: 1, runners: [scheduled] });
  if (!failure?.violation) throw new Error("it was not caught");
  const shrunk = await shortestFailure(coreFailureOf(failure, forgotten) as Failure);
  const saved = parseSchedule(formatSchedule(shrunk));
  expect(saved.moves.length).toBeLessThan(5);
  expect(replaySchedule(saved, { isTraced: false }).violation?.property).toBe("Liveness");
  expect(replaySchedule({ ...saved, forgotten: null }, { isTraced: false }).violation).toBe(null);
});
