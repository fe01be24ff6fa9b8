/** Lets `lockstep fuzz --exec` search for one bug, within a budget of CPU time. */
import { mkdirSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { basename, join } from "node:path";
import { PLANTED } from "../go-driver.ts";
import type { Variant } from "./libraries.ts";
import { runMetered } from "./metered.ts";

/** The seeds of one search. After a failure that the bug did not cause, the search begins anew. */
const SEEDS = 1_000_000;

const SHRINK_SECONDS = 30;

export interface Hunt {
  /** The file of the `lockstep` command. */
  readonly lockstep: string;
  /** Keeps the schedules. */
  readonly folder: string;
  readonly faulty: Variant;
  readonly fixed: Variant;
  readonly budget: number;
  readonly seed: number;
}

export interface Result {
  /** Null for a miss. */
  readonly failure: Failure | null;
  /** For a miss, the last count that the search printed. */
  readonly runs: number;
  /** CPU time up to the failure, without shrinking it. */
  readonly seconds: number;
  /** The rules of failures that the library also has without the bug. */
  readonly unrelated: readonly string[];
}

interface Failure {
  readonly rule: string;
  readonly moves: number;
  readonly isShrunk: boolean;
  /** Whether the library without the bug fails the shrunk schedule too. */
  readonly hasSlid: boolean;
}

export async function hunt(plan: Hunt): Promise<Result> {
  rmSync(plan.folder, { recursive: true, force: true });
  const unrelated: string[] = [];
  let [runs, seconds] = [0, 0];
  for (let seed = plan.seed; seconds < plan.budget; seed += SEEDS) {
    const search = await searchOnce(plan, seed, plan.budget - seconds);
    runs += search.runs;
    seconds += search.seconds;
    let ruleWithoutBug: string | null = null;
    for (const schedule of search.schedules) {
      const hasSlid = ruleWithoutBug !== null;
      ruleWithoutBug = await brokenRule(plan, plan.fixed, schedule);
      const rule = ruleWithoutBug === null ? await brokenRule(plan, plan.faulty, schedule) : null;
      if (rule === null) continue;
      const moves = JSON.parse(readFileSync(schedule, "utf8")).moves.length;
      return {
        failure: { rule, moves, hasSlid, isShrunk: !basename(schedule).startsWith("unshrunk") },
        runs,
        seconds,
        unrelated,
      };
    }
    if (ruleWithoutBug !== null) unrelated.push(ruleWithoutBug);
  }
  return { failure: null, runs, seconds, unrelated };
}

/** Gives the schedules of the first failure: the shrunk one, if shrinking ended in time, and the whole one. */
async function searchOnce(plan: Hunt, seed: number, budget: number) {
  const cwd = join(plan.folder, `seed-${seed}`);
  mkdirSync(cwd, { recursive: true });
  let foundAt: number | undefined;
  const { exitCode, stderr, seconds } = await runMetered(
    fuzzArguments(
      plan,
      plan.faulty,
      "--seed",
      `${seed}`,
      "--runs",
      `${SEEDS}`,
      "--harm-moves",
      "0",
    ),
    { cwd, env: { ...process.env, [PLANTED]: plan.faulty.planted } },
    (now, printed) => {
      if (/^Seed \d+ fails/m.test(printed)) foundAt ??= now;
      return now > (foundAt === undefined ? budget : foundAt + SHRINK_SECONDS);
    },
  );
  if (exitCode !== null && exitCode > 1) throw new Error(`The search in ${cwd} broke:\n${stderr}`);
  const failedSeed = /^Seed (\d+) fails/m.exec(stderr)?.[1];
  if (failedSeed === undefined) {
    const counts = [...stderr.matchAll(/^([\d,]+) of /gm)];
    return { runs: Number(counts.at(-1)?.[1]?.replaceAll(",", "") ?? 0), seconds, schedules: [] };
  }
  const failures = join(cwd, "fuzz-failures");
  const names = readdirSync(failures).filter((name) => name.endsWith(".schedule.json"));
  return {
    runs: Number(failedSeed) - seed + 1,
    seconds: foundAt ?? seconds,
    schedules: names.sort().map((name) => join(failures, name)),
  };
}

/** The rule that a schedule breaks, or null. */
async function brokenRule(plan: Hunt, variant: Variant, schedule: string): Promise<string | null> {
  const { exitCode, stdout, stderr } = await runMetered(
    fuzzArguments(plan, variant, "--replay", schedule, "--json", "--harm-moves", "0"),
    { cwd: plan.folder, env: { ...process.env, [PLANTED]: variant.planted } },
  );
  if (exitCode !== 0 && exitCode !== 1)
    throw new Error(`The replay of ${schedule} broke:\n${stderr}`);
  return JSON.parse(stdout).failures[0]?.property ?? null;
}

function fuzzArguments({ lockstep }: Hunt, { program }: Variant, ...more: string[]): string[] {
  return [lockstep, "fuzz", "--exec", `"${program}"`, "--timeout", "120", ...more];
}
