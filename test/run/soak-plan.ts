/** What a soak runs: its arguments, its test files, and their seeds. */
import { randomInt } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";

export const USAGE = `Usage: npm run test:soak -- DURATION [WORD...] [--seed N] [--workers N]

  DURATION     such as 90s, 30m or 8h; "once" runs each file once, however long that takes
  WORD         only the test files with one of these words in their paths
  --seed N     what the first round adds to each seed (by default a random number)
  --workers N  how many files run at a time (one for each core)`;

/** No test takes so many seeds, so two rounds share none. */
const SEEDS_PER_ROUND = 200_000;
/** The fuzzer's seeds end at 2^31 - 1. */
const OFFSET_LIMIT = 2_000_000_000;

const MILLISECONDS: Readonly<Record<string, number>> = { s: 1000, m: 60_000, h: 3_600_000 };
/** A timer of Node cannot wait much longer. */
const MAX_HOURS = 500;

/** These names of test/sample.ts say what a file does in a soak. */
const TAKES_NEW_SEEDS = /^import \{[^}]*\b(SEED_OFFSET|listSeeds)\b/m;
const TAKES_MORE_CASES = /^import \{[^}]*\b(isSoak|chooseCount|thin|thinned)\b/m;

interface SoakFile {
  readonly path: string;
  /** Otherwise a second round would only repeat the first. */
  readonly takesNewSeeds: boolean;
}

export interface SoakPlan {
  readonly milliseconds: number | "once";
  readonly files: readonly SoakFile[];
  readonly firstOffset: number;
  readonly workers: number;
}

/** One run of one test file, which adds `offset` to its seeds. */
export interface SoakJob {
  readonly path: string;
  readonly offset: number;
}

/** The plan for these arguments, in the clone at `root`. It throws if they are invalid. */
export function planSoak(args: string[], root: string): SoakPlan {
  const options = { seed: { type: "string" }, workers: { type: "string" } } as const;
  const { values, positionals } = parseArgs({ args, options, allowPositionals: true });
  const [duration, ...words] = positionals;

  return {
    milliseconds: parseDuration(duration),
    firstOffset: parseInteger("--seed", values.seed, 0) ?? randomInt(SEEDS_PER_ROUND, OFFSET_LIMIT),
    workers: parseInteger("--workers", values.workers, 1) ?? availableParallelism(),
    files: selectFiles(findFiles(root, "test"), words),
  };
}

function parseDuration(text: string | undefined): number | "once" {
  if (text === undefined) throw new Error("The duration is missing.");
  if (text === "once") return text;

  const milliseconds = Number(text.slice(0, -1)) * Number(MILLISECONDS[text.slice(-1)]);
  if (milliseconds > 0 && milliseconds <= MAX_HOURS * 3_600_000) return Math.ceil(milliseconds);
  throw new Error(`"${text}" is not a duration of up to ${MAX_HOURS}h.`);
}

function parseInteger(option: string, text: string | undefined, least: number): number | undefined {
  if (text === undefined) return undefined;

  const value = Number(text);
  if (/^\d+$/.test(text) && value >= least && value < OFFSET_LIMIT) return value;
  throw new Error(`${option} needs a whole number from ${least} to ${OFFSET_LIMIT - 1}.`);
}

function findFiles(root: string, folder: string): SoakFile[] {
  return readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = `${folder}/${entry.name}`;
    // Cargo leaves thousands of files in `target`.
    if (entry.isDirectory()) return entry.name === "target" ? [] : findFiles(root, path);
    if (!path.endsWith(".test.ts")) return [];

    const text = readFileSync(join(root, path), "utf8");
    const takesNewSeeds = TAKES_NEW_SEEDS.test(text);
    return takesNewSeeds || TAKES_MORE_CASES.test(text) ? [{ path, takesNewSeeds }] : [];
  });
}

function selectFiles(files: readonly SoakFile[], words: readonly string[]): readonly SoakFile[] {
  if (words.length === 0) return files;

  const unknown = words.find((word) => !files.some(({ path }) => path.includes(word)));
  if (unknown !== undefined) {
    const all = files.map(({ path }) => `\n  ${path}`).join("");
    throw new Error(`No file of the soak has "${unknown}" in its path. These are its files:${all}`);
  }
  return files.filter(({ path }) => words.some((word) => path.includes(word)));
}

/** The jobs, round after round. The first round has all files, and the others those with new seeds. */
export function* listJobs({ files, firstOffset, milliseconds }: SoakPlan): Generator<SoakJob> {
  // A short soak does not finish a round, so each soak begins at another file.
  const start = firstOffset % files.length;
  let round = [...files.slice(start), ...files.slice(0, start)];

  for (let offset = firstOffset; round.length > 0; offset += SEEDS_PER_ROUND) {
    for (const { path } of round) yield { path, offset: offset % OFFSET_LIMIT };

    if (milliseconds === "once") return;
    round = round.filter(({ takesNewSeeds }) => takesNewSeeds);
  }
}
