/** The manual's chaos tests, in virtual time and with real timers. */
import { globSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { runChild } from "../../src/support/processes/children.ts";
import { type Bench, type Benchmark, type Figure, figure, sized } from "./benchmark.ts";
import { copyGuide } from "./chaos.ts";
import { alternating, medianOf, medianRatio, secondsOf, withCpuTime } from "./measuring.ts";

const RUNS = 48;

type Command = readonly [program: string, ...args: string[]];

const callPython = (module: string): Command => [
  "python3",
  "-c",
  `import ${module}; ${module}.test_chaos()`,
];

const TESTS: Readonly<Record<string, Readonly<Record<"virtual" | "real", Command>>>> = {
  JavaScript: {
    virtual: [process.execPath, "chaos.test.mjs"],
    real: [process.execPath, "real.test.mjs"],
  },
  Python: { virtual: callPython("test_chaos"), real: callPython("test_threads") },
};

export const chaosRunsBenchmark: Benchmark = {
  name: "chaos-runs",
  summary: "the manual's chaos tests in virtual time, beside the same with real timers",
  isOnRequest: true,
  async measure(bench) {
    const env = await copyGuide(bench.folder);
    const guide = readFileSync(join(bench.folder, "chaos.test.mjs"), "utf8");
    writeFileSync(
      join(bench.folder, "real.test.mjs"),
      guide.replace("virtual: true", "together: 3"),
    );

    const figures: Figure[] = [];
    for (const [language, ways] of Object.entries(TESTS)) {
      const { virtual = [], real = [] } = await alternating(bench, language, ways, (command) =>
        play(bench, command, env),
      );
      for (const [field, what, unit] of MEASURES) {
        const [ours = [], others = []] = [virtual, real].map((all) => all.map((it) => it[field]));
        figures.push(
          figure(`${language}, virtual time: ${what}`, medianOf(ours), unit),
          figure(`${language}, virtual by real time: ${what}`, medianRatio(ours, others), "times"),
        );
      }
    }
    return figures;
  },
};

const MEASURES = [
  ["seconds", "the whole test", "s"],
  ["cpuOfRun", "the CPU of a run, with its check", "CPU s"],
  ["stepsOfRun", "the steps of a run, without its waits", "steps"],
] as const;

async function play(bench: Bench, [program, ...args]: Command, env: NodeJS.ProcessEnv) {
  const LOCKSTEP_TRACES = mkdtempSync(join(bench.folder, "traces-"));
  const own = { ...env, LOCKSTEP_TRACES, LOCKSTEP_SEEDS: `1-${sized(bench, RUNS)}` };
  const { seconds, cpuSeconds } = await withCpuTime(async () => ({
    seconds: await secondsOf(() => runChild(program, args, { cwd: bench.folder, env: own })),
  }));
  const files = globSync(join(LOCKSTEP_TRACES, "*", "*.steps"));
  const steps = files.reduce((sum, file) => sum + readFileSync(file, "utf8").split("\n").length, 0);
  return { seconds, cpuOfRun: cpuSeconds / files.length, stepsOfRun: steps / files.length };
}
