/** Each benchmark runs to its end. No test checks the speed. test/cli/bench.test.ts has `hour`. */
import { expect } from "vitest";
import type { Figure } from "../../../src/cli/bench/benchmark.ts";
import { simulate } from "../../../src/cli/bench/simulated-traces.ts";
import { benchCommand } from "../../../src/cli/bench.ts";
import { nightly, sampled } from "../../nightly.ts";
import { run } from "../../tla/model-check/run-here.ts";

const QUICK = ["core"];
/** Most of these start JVMs or clusters. */
const NIGHTLY = [
  "sim",
  "restart",
  "check",
  "long",
  "explore",
  "cluster",
  "tracing",
  "validation",
  "members",
  "failover",
];
const SMALL = "--small --runs 1 --seconds 10 --megabytes 1 --json".split(" ");

sampled([...QUICK, ...NIGHTLY], (name) => QUICK.includes(name))(
  "bench %s gives figures",
  { timeout: 1_800_000 },
  async (name) => {
    const { code, stdout } = await run(benchCommand, [name, ...SMALL]);
    expect(code).toBe(0);
    const figures: readonly Figure[] = JSON.parse(stdout).benchmarks[0].figures;
    expect(figures.length).toBeGreaterThan(1);
    expect(figures.filter(({ value }) => !Number.isFinite(value))).toEqual([]);
  },
);

// `npm test` has the shorter traces of bench sim.
nightly("the simulator does not stop a long trace of bench check", () => {
  let events = 0;
  simulate({ traces: 1, eventsEach: 300_000, servers: 3, thinkTime: 125_000 }, 1, () => events++);
  expect(events).toBe(300_000);
});
