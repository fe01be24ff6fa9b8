/** One command lists most of five bugs, in few rows. */

import { readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect, test, vi } from "vitest";
import { type FuzzReport, fuzzRaft } from "../../../src/check.ts";
import { Random, scatter } from "../../../src/support/random.ts";
import { MAIN, runProgram } from "../../cli/program.ts";
import { isSoak, listSeeds, SEED_OFFSET } from "../../sample.ts";
import { makeTemporaryFolder } from "../../temporary.ts";
import { buildAdapter } from "./as-program.ts";
import { type Flaw, smallRaft } from "./small-raft.ts";

const cwd = makeTemporaryFolder();

/** Each flaw that is a bug. A set has at most one of a list, because one disables the code of the next. */
const BUGS: readonly (Flaw | readonly Flaw[])[] = [
  "acknowledges before it writes",
  "does not store an adopted term",
  "does not store its vote",
  "commits entries of earlier terms",
  "serves reads without a quorum",
  ["answers before it commits", "never answers"],
  "rejects reads after a change",
  "takes no command after a change",
  "makes only one change",
  ["ignores TimeoutNow", "rejects the votes of a transfer", "forwards a transfer to itself"],
  "ignores a failed write",
  "drops early reads",
  "begins a transfer to a learner",
  "resets its timer for every candidate",
  "never backs off",
  "needs s2 to commit",
];

/** A function needs no pipes, so it gets as far in much less time. */
const CPU_SECONDS = { command: 120, function: 30 };
const MILLISECONDS_BETWEEN_LOOKS = 20;

/** The sets of the first seeds were seen while the search was tuned. */
const UNSEEN_SEEDS = 100;

/**
 * New sets give about 3.6 bugs each, with a standard deviation of 1. So chance often puts the
 * median of ten below four, but hardly ever their mean below this.
 */
const LEAST_MEAN_OF_NEW_SETS = 2.6;

function drawBugs(seed: number): readonly Flaw[] {
  const random = new Random(scatter(UNSEEN_SEEDS + seed));
  const lists = new Set<(typeof BUGS)[number]>();
  while (lists.size < 5) lists.add(random.pick(BUGS));
  return [...lists].map((list) => random.pick([list].flat()));
}

/** The bugs that alone make a schedule fail in its way. If none does: those without which it does not. */
async function blame(bugs: readonly Flaw[], replay: string, property: string) {
  const fails = (flaws: readonly Flaw[]) =>
    fuzzRaft(smallRaft(flaws), { replay }).then(
      () => false,
      ({ cause }: { cause: FuzzReport }) => cause.failures[0]?.property === property,
    );
  expect([await fails(bugs), await fails([])], property).toEqual([true, false]);

  const blamed: Flaw[] = [];
  for (const bug of bugs) if (await fails([bug])) blamed.push(bug);
  if (blamed.length > 0) return blamed;
  for (const bug of bugs) if (!(await fails(bugs.filter((it) => it !== bug)))) blamed.push(bug);
  return blamed;
}

async function fuzzFunction(bugs: readonly Flaw[]): Promise<FuzzReport> {
  // The time limit then counts CPU time, as in cpu-clock.mjs. A spy would keep each call.
  const { now } = performance;
  let [lookedAt, usage] = [0, process.cpuUsage()];
  performance.now = () => {
    if (Date.now() - lookedAt > MILLISECONDS_BETWEEN_LOOKS)
      [lookedAt, usage] = [Date.now(), process.cpuUsage()];
    return (usage.user + usage.system) / 1000;
  };
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  try {
    const options = { keepGoing: true, timeLimit: 1000 * CPU_SECONDS.function, onFailure() {} };
    return await fuzzRaft(smallRaft(bugs), options).catch(
      (error) => error.cause ?? Promise.reject(error),
    );
  } finally {
    vi.useRealTimers();
    performance.now = now;
  }
}

async function fuzzCommand(bugs: readonly Flaw[]): Promise<FuzzReport> {
  const clock = ["--import", join(import.meta.dirname, "cpu-clock.mjs")];
  const args = ["--exec", buildAdapter(cwd, bugs), "--keep-going", "--workers=1", "--json"];
  const { stdout, stderr, exitCode } = await runProgram(
    process.execPath,
    [...clock, MAIN, "fuzz", ...args, `--for=${CPU_SECONDS.command}s`],
    { cwd },
  );
  expect(exitCode, stderr).toBe(1);
  const report = JSON.parse(stdout);
  for (const failure of report.failures)
    failure.schedule = readFileSync(resolve(cwd, failure.scheduleFile), "utf8");
  return report;
}

async function countBugs(bugs: readonly Flaw[], { causes = [], failures, runs }: FuzzReport) {
  const listed = new Set<Flaw | undefined>();
  const lines: string[] = [];
  for (const [index, { kind, property, schedule }] of causes.entries()) {
    const blamed = await blame(bugs, failures[index]?.schedule ?? "", property);
    // A row that fits several bugs counts for none.
    if (blamed.length === 1) listed.add(blamed[0]);
    lines.push(`  ${kind} ${property}, ${schedule.length} moves: ${blamed.join(" | ")}`);
  }

  const missed = bugs.filter((bug) => !listed.has(bug)).map((bug) => `  missed: ${bug}`);
  console.log(
    [`${listed.size} bugs, ${causes.length} rows, ${runs} runs`, ...lines, ...missed].join("\n"),
  );
  return { listed: listed.size, rows: causes.length };
}

const WAYS = [{ name: "fuzzRaft", fuzz: fuzzFunction }];
if (isSoak && process.platform === "linux") WAYS.push({ name: "the command", fuzz: fuzzCommand });

test.for(WAYS)(
  "$name lists most of five bugs, and in the median needs at most eight rows",
  { timeout: 7_200_000 },
  async ({ fuzz }) => {
    const results = [];
    for (const bugs of listSeeds({ long: 5, soak: 10 }).map(drawBugs))
      results.push(await countBugs(bugs, await fuzz(bugs)));

    const half = results.length / 2;
    const mean = results.reduce((sum, { listed }) => sum + listed, 0) / results.length;
    if (SEED_OFFSET > 0) expect(mean).toBeGreaterThanOrEqual(LEAST_MEAN_OF_NEW_SETS);
    else expect(results.filter(({ listed }) => listed >= 4).length).toBeGreaterThan(half);
    expect(results.filter(({ rows }) => rows <= 8).length).toBeGreaterThan(half);
  },
);
