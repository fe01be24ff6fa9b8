import { cpSync } from "node:fs";
import { join } from "node:path";
import { adapterParameters, runSeed } from "../../src/fuzz/targets/adapter/faults/run.ts";
import { ChildAdapter } from "../../src/fuzz/targets/adapter/protocol/child.ts";
import { ADAPTER_SIZES, connectAdapter } from "../../src/fuzz/targets/adapter/search/campaign.ts";
import type { CheckMode } from "../../src/fuzz/targets/adapter/world/checks/checked-trace.ts";
import { packageFolder } from "../../src/support/environment.ts";
import { EnvironmentError } from "../../src/support/environment-error.ts";
import { LANGUAGES } from "../../src/teach/lab/languages.ts";
import { type Benchmark, figure } from "./benchmark.ts";
import { alternating, medianOf, medianRatio, secondsOf } from "./measuring.ts";

const SEEDS = 30;

/**
 * The same runs of the lab's solution in Python, with and without the checker. Two processes work,
 * so it measures wall time.
 */
export const execBenchmark: Pick<Benchmark, "measure"> = {
  measure: async (bench) => {
    const solution = join(packageFolder(), "test", "teach", "lab", "solutions", "raft.py");
    cpSync(join(packageFolder(), "lab", "python"), bench.folder, { recursive: true });
    cpSync(solution, join(bench.folder, "raft.py"));
    const child = bench.closeAtEnd(
      new ChildAdapter({
        command: LANGUAGES.python.command,
        cwd: bench.folder,
        env: process.env,
        seconds: 30,
      }),
    );
    const subject = await connectAdapter(child, "safety").catch(({ message }: Error) => {
      throw new EnvironmentError(`This benchmark needs Python. ${message}`);
    });
    const parametersOf = adapterParameters(ADAPTER_SIZES, subject.offers);
    const speed = async (checkMode: CheckMode) => {
      let moves = 0;
      const seconds = await secondsOf(async () => {
        for (let seed = 1; seed <= SEEDS; seed++) {
          const { world } = await runSeed({ ...subject, checkMode }, parametersOf(seed), seed);
          const { records, violation } = world;
          if (violation !== null) throw new Error(`seed ${seed}: ${violation.explanation}`);
          moves += records.length;
        }
      });
      return moves / seconds;
    };
    await speed("safety"); // so that no run pays for the compiler
    const { checked = [], unchecked = [] } = await alternating<CheckMode, number>(
      bench,
      "Python",
      { checked: "safety", unchecked: "off" },
      speed,
    );
    return [
      figure("unchecked", medianOf(unchecked), "moves a second"),
      figure("every move checked", medianOf(checked), "moves a second"),
      figure("checked, relative to unchecked", medianRatio(checked, unchecked), "times", {
        least: 0.5,
      }),
    ];
  },
};
