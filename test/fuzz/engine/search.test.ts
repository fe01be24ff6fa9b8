/** The engine on a target that knows nothing of Raft: a run is its seed, and some seeds fail. */
import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, test } from "vitest";
import { Causes } from "../../../src/fuzz/engine/causes.ts";
import { Deadline } from "../../../src/fuzz/engine/deadline.ts";
import { search } from "../../../src/fuzz/engine/search.ts";
import type { Target } from "../../../src/fuzz/engine/target.ts";

const TARGET: Target<number, number, { seed: number }> = {
  planner: { plan: (seed) => seed },
  runner: async (seed) => seed,
  take: async (seed) => (seed % 5 === 0 ? { seed } : null),
};

test("a search ends at its first failure, or with the first run after its deadline", async () => {
  expect(await search(TARGET, { seed: 1, runs: 100 })).toEqual({ seed: 5 });

  const made: number[] = [];
  await search(TARGET, {
    seed: 1,
    runs: 100,
    deadline: new Deadline(0),
    onRun: (seed) => made.push(seed),
  });
  expect(made).toEqual([1]);
});

test.each([1, 3])(
  "with %i runners, each cause is announced once, and keeps its shortest failure",
  async (length) => {
    const announced: number[] = [];
    const causes = new Causes<{ seed: number }>(
      {
        identify: ({ seed }) => ({
          key: `${seed % 2}`,
          property: "",
          after: [],
          length: Math.abs(seed - 16),
        }),
        millisecondsForEach: 0,
        onNew: (_, runs) => announced.push(runs),
      },
      new Deadline(),
    );
    const runners = Array.from({ length }, (_, index) =>
      index === 0 ? (seed: number) => nextTurn(seed) : TARGET.runner,
    );

    await search(TARGET, { seed: 1, runs: 25, runners, causes });
    expect(announced).toEqual([5, 10]);
    expect(causes.groups).toMatchObject([
      { count: 3, example: { seed: 15 } },
      { count: 2, example: { seed: 20 } },
    ]);
  },
);
