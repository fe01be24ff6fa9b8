/**
 * Measures the compiled engine in a process of its own, as `lockstep check` runs. It repeatedly
 * checks the traces of a folder, which have one shape. It prints a `CheckTimings` as one line of
 * JSON.
 *
 * Usage: node check-compiled-run.js FOLDER RUNS WARM-UPS [OTHER-FOLDER]
 */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { checkExactSteps, decodeExactSteps } from "../../trace-check/index.ts";
import { secondsOfParsing, startCpuClock } from "./measuring.ts";

/** The CPU seconds of each run. */
export interface CheckTimings {
  readonly checking: readonly number[];
  /** Checking the other folder, if there is one: the mean of a few times before and after. */
  readonly checkingOthers: readonly number[];
  /** Reading alone, without the spec. */
  readonly reading: readonly number[];
  /** `JSON.parse` on the same lines, which were read and split before. */
  readonly parsing: readonly number[];
  /** The peak memory of checking, in KiB. */
  readonly peak: number;
}

async function checkAll(files: readonly string[]): Promise<void> {
  for (const file of files) {
    const counts = await checkExactSteps([{ file }], { rules: null });
    if (counts === null) throw new Error(`${file} is not valid: nothing was measured`);
  }
}

async function readAll(files: readonly string[]): Promise<void> {
  for (const file of files) await decodeExactSteps({ file });
}

async function secondsOf(work: () => Promise<void>): Promise<number> {
  const cpuSeconds = startCpuClock();
  await work();
  return cpuSeconds();
}

function filesIn(folder: string): readonly string[] {
  return readdirSync(folder).map((name) => join(folder, name));
}

const TIMES_OF_OTHERS = 3;

const [folder = "", runs, warmUps, otherFolder] = process.argv.slice(2);
const files = filesIn(folder);
const others = otherFolder === undefined ? [] : filesIn(otherFolder);
const repeatedOthers = Array.from({ length: TIMES_OF_OTHERS }, () => others).flat();
for (let run = 0; run < Number(warmUps); run++) await checkAll(files);
// Taken now, because `secondsOfParsing` loads whole files and would raise the peak.
const peak = process.resourceUsage().maxRSS;
for (let run = 0; run < Number(warmUps); run++) await readAll(files);
await checkAll(others);
const checking: number[] = [];
const checkingOthers: number[] = [];
const reading: number[] = [];
const parsing: number[] = [];
// Alternate, so that other load on the machine affects all of them alike.
for (let run = 0; run < Number(runs); run++) {
  const before = await secondsOf(() => checkAll(repeatedOthers));
  checking.push(await secondsOf(() => checkAll(files)));
  const after = await secondsOf(() => checkAll(repeatedOthers));
  checkingOthers.push((before + after) / (2 * TIMES_OF_OTHERS));
  reading.push(await secondsOf(() => readAll(files)));
  parsing.push(secondsOfParsing(files));
}
const timings: CheckTimings = { checking, checkingOthers, reading, parsing, peak };
console.log(JSON.stringify(timings));
