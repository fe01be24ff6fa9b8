/** `lockstep bench`: measures speed, beside other programs. */

import { badInput, type Command, EXIT } from "../../src/cli/command.ts";
import type { Help } from "../../src/cli/help.ts";
import { jsonText } from "../../src/cli/io.ts";
import { requireNoTrace } from "../../src/cli/keep-traces.ts";
import { JSON_OPTION, parseWords } from "../../src/cli/option-table.ts";
import { integerOption } from "../../src/cli/options.ts";
import { table } from "../../src/cli/progress.ts";
import { isClone, requireClone } from "../../src/support/clone.ts";
import { withCommas } from "../../src/support/counted.ts";
import { packageFolder } from "../../src/support/environment.ts";
import { suggestion } from "../../src/support/suggest.ts";
import { renewInClone } from "../../src/support/up-to-date.ts";
import { bagBenchmark } from "./bag.ts";
import {
  type Benchmark,
  type BenchSettings,
  type Figure,
  isReached,
  runBenchmark,
} from "./benchmark.ts";
import { chaosBenchmark } from "./chaos.ts";
import { chaosRunsBenchmark } from "./chaos-runs.ts";
import { checkBenchmark } from "./check.ts";
import { coreBenchmark } from "./core.ts";
import { electionsBenchmark } from "./elections.ts";
import { exploreBenchmark } from "./explore.ts";
import { longBenchmark } from "./long.ts";
import { hourBenchmark } from "./server/hour.ts";
import { membersBenchmark } from "./server/members.ts";
import { restartBenchmark } from "./server/restart.ts";
import { simBenchmark } from "./sim.ts";
import { startBenchmark } from "./start.ts";
import { wireBenchmark } from "./wire.ts";

const BENCHMARKS: readonly Benchmark[] = [
  coreBenchmark,
  simBenchmark,
  checkBenchmark,
  exploreBenchmark,
  bagBenchmark,
  restartBenchmark,
  {
    name: "cluster",
    summary: "three processes with fsync on loopback, beside hashicorp/raft and etcd (needs Go)",
    needsClone: true,
    measure: async (bench) => (await import("./server/cluster.ts")).clusterBenchmark.measure(bench),
  },
  {
    name: "tracing",
    summary: "what tracing costs a cluster of three processes with fsync (needs Go)",
    isOnRequest: true,
    needsClone: true,
    measure: async (bench) => (await import("./server/tracing.ts")).tracingBenchmark.measure(bench),
  },
  {
    name: "validation",
    summary: "whether checking keeps up with a traced cluster of 64 clients (needs Go)",
    isOnRequest: true,
    needsClone: true,
    measure: async (bench) =>
      (await import("./server/validation.ts")).validationBenchmark.measure(bench),
  },
  hourBenchmark,
  membersBenchmark,
  {
    name: "failover",
    summary: "time without writes when a leader stops or is killed, or a link is cut one way",
    isOnRequest: true,
    needsClone: true,
    measure: async (bench) =>
      (await import("./server/failover.ts")).failoverBenchmark.measure(bench),
  },
  {
    name: "exec",
    summary: "fuzz --exec on a Raft in Python, with and without the check of each move",
    isOnRequest: true,
    needsClone: true,
    measure: async (bench) => (await import("./exec.ts")).execBenchmark.measure(bench),
  },
  {
    name: "lab",
    summary: "lab test on the solution in Python, beside that solution alone",
    isOnRequest: true,
    needsClone: true,
    measure: async (bench) => (await import("./lab.ts")).labBenchmark.measure(bench),
  },
  wireBenchmark,
  chaosBenchmark,
  chaosRunsBenchmark,
  {
    name: "loggers",
    summary: "a logged message beside a plain line of JSON, in six languages (needs their tools)",
    isOnRequest: true,
    needsClone: true,
    measure: async (bench) => (await import("./loggers.ts")).loggersBenchmark.measure(bench),
  },
  startBenchmark,
  longBenchmark,
  electionsBenchmark,
];

const DEFAULT_RUNS = 5;

/** The help lines of the benchmarks that run by default, or only on request. */
function listOf({ isOnRequest }: { readonly isOnRequest: boolean }): readonly string[] {
  return BENCHMARKS.filter((benchmark) => (benchmark.isOnRequest === true) === isOnRequest).map(
    ({ name, summary }) => `  ${name.padEnd(10)}  ${summary}`,
  );
}

const OPTIONS = {
  "runs N": `how often each is run (${DEFAULT_RUNS})`,
  "commands N": `the number of commands in the benchmarks "restart" (1000000) and "hour"
    (10000000)`,
  "seconds SECONDS": `how long the benchmarks "hour" (3600) and "validation" (60) run, and how
    long "members" runs before it replaces a server (10)`,
  "megabytes N": `the size of the state that the benchmark "members" copies to the new server
    (1000, at most 4000)`,
  "samples FILE": `write the samples of the benchmark "hour", one every ten seconds, as CSV`,
  "curves FILE": `draw the results of the benchmark "elections", as SVG`,
  "examples FOLDER": `a clone of github.com/tlaplus/Examples: the benchmark "explore" then checks
    five of its models too`,
  small: `a hundredth of the work of core, sim, check, explore, restart and elections, and a shorter
    load in cluster, tracing and validation. It shows that they run. The figures mean nothing`,
  list: "list the benchmarks, and run none",
  ...JSON_OPTION,
};

const HELP: Help = {
  summary: [
    `Measures speed beside other programs. They take turns several times, and the result is the median.
On a busy machine the ratios are reliable, the times are not.`,
  ],
  usages: ["lockstep bench [NAME...] [OPTIONS]"],
  operands: [
    ...listOf({ isOnRequest: false }),
    "",
    "Only if you name them:",
    ...listOf({ isOnRequest: true }),
  ],
  sections: [{ table: OPTIONS }],
  examples: [
    "lockstep bench",
    "lockstep bench core --runs 3 --json",
    "lockstep bench hour --samples hour.csv",
    "lockstep bench elections --curves elections.svg",
  ],
  exitCodes: `0 everything was measured, whatever the figures; 2 bad usage; 3 a benchmark lacks
something that it needs.`,
};

export const benchCommand: Command = {
  name: "bench",
  help: HELP,
  options: OPTIONS,
  choices: () => ({ words: [{ choices: BENCHMARKS.map(({ name }) => name), repeats: true }] }),
  run: async (args, io) => {
    const { values, positionals } = parseWords(args, OPTIONS);
    const settings: BenchSettings = {
      runs: integerOption("--runs", values.runs, 1, 999) ?? DEFAULT_RUNS,
      commands: integerOption("--commands", values.commands, 1, 1e9),
      seconds: integerOption("--seconds", values.seconds, 1, 1e6, "seconds"),
      megabytes: integerOption("--megabytes", values.megabytes, 1, 4000),
      isSmall: values.small,
      samplesFile: values.samples,
      curvesFile: values.curves,
      examplesFolder: values.examples,
    };
    const benchmarks = select(positionals, values.list);
    if (values.list) {
      const list = benchmarks.map(({ name, summary }) => ({ name, summary }));
      io.stdout(
        values.json
          ? jsonText({ benchmarks: list })
          : `${table(list.map(({ name, summary }) => [name, summary]))}\n`,
      );
      return EXIT.holds;
    }
    await requireNoTrace("--samples", values.samples);
    if (values.curves !== undefined) checkCurves(values.curves, benchmarks);
    for (const { name, needsClone } of benchmarks) {
      if (needsClone && positionals.length > 0) requireClone(`bench ${name}`);
    }
    // The programs of a clone's sources start more slowly than those that users have.
    renewInClone("package");
    process.env.LOCKSTEP_BUILT = packageFolder();
    const results = [];
    for (const benchmark of benchmarks) {
      const { name } = benchmark;
      const say = (line: string): void => io.stderr(`${name}: ${line}\n`);
      if (benchmark.needsClone && !isClone()) {
        say("left out, because it needs a clone of Lockstep");
        continue;
      }
      const measured = await runBenchmark(benchmark, settings, say);
      const figures = measured.map((figure) => ({ ...figure, reached: isReached(figure) }));
      results.push({ name, figures });
      if (!values.json) io.stdout(`${name}\n${figuresText(figures, io.columns)}\n`);
    }
    if (values.json) io.stdout(jsonText({ runs: settings.runs, benchmarks: results }));
    return EXIT.holds;
  },
};

/** The named benchmarks. Without a name: all for `--list`, and otherwise the default ones. */
function select(names: readonly string[], isListing: boolean): readonly Benchmark[] {
  const known = BENCHMARKS.map(({ name }) => name);
  for (const name of names) {
    if (known.includes(name)) continue;
    throw badInput(
      `there is no benchmark ${name}${suggestion(name, known)}; there are: ${known.join(", ")}.`,
    );
  }
  return BENCHMARKS.filter(({ name, isOnRequest }) =>
    names.length === 0 ? isListing || isOnRequest !== true : names.includes(name),
  );
}

function checkCurves(file: string, benchmarks: readonly Benchmark[]): void {
  if (!benchmarks.includes(electionsBenchmark))
    throw badInput(`only elections has curves. Run: lockstep bench elections --curves ${file}`);
  if (!/\.svg$/i.test(file))
    throw badInput(`--curves ${file}: the picture is SVG. Name a file that ends in .svg.`);
}

/** In a narrow terminal the figure comes first, because only the last column can be broken. */
function figuresText(figures: readonly Figure[], columns = Number.POSITIVE_INFINITY): string {
  const wide = table(
    figures.map(({ what, value, unit }) => [`  ${what}`, numberText(value), unit]),
    [1],
  );
  if (wide.split("\n").every((line) => line.length <= columns)) return wide;

  const rows = figures.map(({ what, value, unit }) => [
    "",
    numberText(value),
    unit === "" ? what : `${unit}: ${what}`,
  ]);
  return table(rows, [1]);
}

function numberText(value: number): string {
  if (value >= 1000) return withCommas(Math.round(value));
  return value.toPrecision(3);
}
