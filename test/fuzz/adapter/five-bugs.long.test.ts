/** One command lists most of five bugs, in few rows. docs/fuzzing.md has the result of a soak. */
import { readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect, test } from "vitest";
import { type CauseRow, type FuzzReport, fuzzRaft } from "../../../src/check.ts";
import { Random, scatter } from "../../../src/support/random.ts";
import { MAIN, runProgram } from "../../cli/program.ts";
import { chooseCount, listSeeds } from "../../sample.ts";
import { cwd } from "./exec.setup.ts";
import { buildAdapter } from "./keep-going.setup.ts";
import { type Flaw, smallRaft } from "./small-raft.ts";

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

const CPU_SECONDS = chooseCount({ long: 30, soak: 45 });

function drawBugs(seed: number): readonly Flaw[] {
  const random = new Random(scatter(seed));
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

async function measure(bugs: readonly Flaw[]) {
  const clock = ["--import", join(import.meta.dirname, "cpu-clock.mjs")];
  const args = ["--exec", buildAdapter(cwd, bugs), "--keep-going", "--workers=1", "--json"];
  const { stdout, stderr, exitCode } = await runProgram(
    process.execPath,
    [...clock, MAIN, "fuzz", ...args, `--for=${CPU_SECONDS}s`],
    { cwd },
  );
  expect(exitCode, stderr).toBe(1);
  const { causes, failures, runs } = JSON.parse(stdout);

  const listed = new Set<Flaw | undefined>();
  const lines: string[] = [];
  for (const [index, { kind, property, schedule }] of (causes as CauseRow[]).entries()) {
    const replay = readFileSync(resolve(cwd, failures[index].scheduleFile), "utf8");
    const blamed = await blame(bugs, replay, property);
    // A row that fits several bugs counts for none.
    if (blamed.length === 1) listed.add(blamed[0]);
    lines.push(`  ${kind} ${property}, ${schedule.length} moves: ${blamed.join(" | ")}`);
  }

  const missed = bugs.filter((bug) => !listed.has(bug)).map((bug) => `  missed: ${bug}`);
  console.log(
    [`${listed.size} bugs, ${causes.length} rows, ${runs} runs`, ...lines, ...missed].join("\n"),
  );
  return { listed: listed.size, rows: causes.length as number };
}

test.runIf(process.platform === "linux")(
  "in the median, at least four of five bugs are listed, in at most eight rows",
  { timeout: 3_600_000 },
  async () => {
    const results = [];
    for (const seed of listSeeds({ long: 1, soak: 10 }))
      results.push(await measure(drawBugs(seed)));

    const half = results.length / 2;
    expect(results.filter(({ listed }) => listed >= 4).length).toBeGreaterThan(half);
    expect(results.filter(({ rows }) => rows <= 8).length).toBeGreaterThan(half);
  },
);
