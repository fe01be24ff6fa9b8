/** What the benchmarks measure with. */
import { existsSync, readFileSync } from "node:fs";
import { runChild } from "../../src/support/processes/children.ts";
import type { Bench } from "./benchmark.ts";

/** The median. NaN for an empty list. */
export function medianOf(numbers: readonly number[]): number {
  const sorted = [...numbers].sort((a, b) => a - b);
  const middle = Math.floor(sorted.length / 2);
  const upper = sorted[middle] ?? Number.NaN;
  return sorted.length % 2 === 1 ? upper : ((sorted[middle - 1] ?? Number.NaN) + upper) / 2;
}

/**
 * The median of the ratios of each run. On a busy machine, a ratio within one minute is reliable,
 * and a time is not.
 */
export function medianRatio(ones: readonly number[], others: readonly number[]): number {
  return medianOf(ones.map((one, run) => one / (others[run] ?? Number.NaN)));
}

/** A clock of the CPU time that this process takes from now on, in seconds. */
export function startCpuClock(): () => number {
  const begin = process.cpuUsage();
  return () => {
    const { user, system } = process.cpuUsage(begin);
    return Math.max(1, user + system) / 1e6;
  };
}

/** Runs a program to its end. @returns the JSON that it printed */
export async function runForResult<Result>(
  program: string,
  args: readonly string[],
): Promise<Result> {
  const { stdout } = await runChild(program, [...args]);
  return JSON.parse(stdout);
}

/** How many seconds some work takes. */
export async function secondsOf(work: () => Promise<unknown>): Promise<number> {
  const begin = performance.now();
  await work();
  return (performance.now() - begin) / 1000;
}

/** Measures something once in each run. `measure` is given the number of the run, from 1. */
export async function repeat<Result>(
  { runs, progress }: Bench,
  what: string,
  measure: (run: number) => Result | Promise<Result>,
): Promise<readonly Result[]> {
  const results: Result[] = [];
  for (let run = 1; run <= runs; run++) {
    progress(`${what}, run ${run} of ${runs}`);
    results.push(await measure(run));
  }
  return results;
}

/**
 * Measures each subject once in each run, because only measurements of the same minute can be
 * compared. The order is reversed from one run to the next.
 *
 * @returns the results of each subject, by name
 */
export async function alternating<Subject, Result>(
  bench: Bench,
  what: string,
  subjects: Readonly<Record<string, Subject>>,
  measure: (subject: Subject, run: number) => Result | Promise<Result>,
): Promise<Readonly<Record<string, readonly Result[]>>> {
  const results: Record<string, Result[]> = {};
  const order = Object.entries(subjects);
  await repeat(bench, what, async (run) => {
    for (const [name, subject] of run % 2 === 0 ? order.toReversed() : order) {
      results[name] = [...(results[name] ?? []), await measure(subject, run)];
    }
  });
  return results;
}

/** The CPU seconds of `JSON.parse` on the lines of files, without reading and splitting them. */
export function secondsOfParsing(files: readonly string[]): number {
  return files.reduce((sum, file) => {
    const lines = readFileSync(file, "utf8").trimEnd().split("\n");
    const cpuSeconds = startCpuClock();
    for (const line of lines) JSON.parse(line);
    return sum + cpuSeconds();
  }, 0);
}

/** Adds the CPU time of the processes that some work has started. It is NaN except on Linux. */
export async function withCpuTime<Result extends object>(
  work: () => Promise<Result>,
): Promise<Result & { cpuSeconds: number }> {
  const before = cpuSecondsOfChildren();
  const result = await work();
  return { ...result, cpuSeconds: cpuSecondsOfChildren() - before };
}

function cpuSecondsOfChildren(): number {
  const file = "/proc/self/stat";
  if (!existsSync(file)) return Number.NaN;
  // After the program's name come the fields from the third on. These two are in hundredths.
  const fields = readFileSync(file, "utf8")
    .replace(/^.*\) /s, "")
    .split(" ");
  return (Number(fields[13]) + Number(fields[14])) / 100;
}
