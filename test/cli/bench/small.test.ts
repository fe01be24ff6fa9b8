/** Each benchmark runs to its end. No test checks the speed. test/cli/bench.test.ts has `hour`. */
import { expect } from "vitest";
import type { Figure } from "../../../tools/bench/benchmark.ts";
import { benchCommand } from "../../../tools/bench/command.ts";
import { sampled } from "../../sample.ts";
import { run } from "../../tla/model-check/run-here.ts";

const QUICK = ["core", "elections"];
/** Most of these start JVMs or clusters. */
const SLOW = [
  "sim",
  "restart",
  "check",
  "chaos",
  "chaos-runs",
  "loggers",
  "start",
  "long",
  "explore",
  "bag",
  "lab",
  "cluster",
  "tracing",
  "validation",
  "members",
  "failover",
];
const SMALL = "--small --runs 1 --seconds 5 --megabytes 1 --json".split(" ");

sampled([...QUICK, ...SLOW], (name) => QUICK.includes(name))(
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
