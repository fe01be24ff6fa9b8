/** `node test/peers/mutants.mjs`: prints a row for each mutant of a sample, and the totals. */
import { execSync, spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { tuneV8 } from "../../../src/cli/tune-v8.ts";
import { LIBRARIES, MutatedLibrary, UNCHANGED } from "./library.ts";
import { drawSample, type Mutant } from "./sample.ts";
import { type Report, searchWithin } from "./search.ts";

const USAGE = `Usage: node test/peers/mutants.mjs etcd|dragonboat [OPTIONS]

  --count N      the size of the sample (default 60)
  --sample N     the seed that draws it (default 1)
  --only REGEX   only those of the sample whose names match
  --calls N      the budget of each search (default 60000)
  --seed N       the first seed of each search (default 1)
  --tests        also run the library's own tests

It needs Linux and Go. The build is kept in .lockstep/mutants.`;

function readArguments() {
  try {
    const text = { type: "string" } as const;
    const options = {
      count: text,
      sample: text,
      only: text,
      calls: text,
      seed: text,
      tests: { type: "boolean" },
    } as const;
    const { values, positionals } = parseArgs({ options, allowPositionals: true });
    const name = positionals.join(" ");
    const library = LIBRARIES[name];
    if (library === undefined) throw new Error("Name one library.");

    const readNumber = (option: "count" | "sample" | "calls" | "seed", usual: number) => {
      const value = Number(values[option] ?? usual);
      if (Number.isSafeInteger(value) && value > 0) return value;
      throw new Error(`--${option} takes a positive integer.`);
    };
    return {
      name,
      library,
      count: readNumber("count", 60),
      sampleSeed: readNumber("sample", 1),
      budget: { calls: readNumber("calls", 60_000), seed: readNumber("seed", 1) },
      only: new RegExp(values.only ?? ""),
      runsTests: values.tests === true,
    };
  } catch (error) {
    return stop(`${error instanceof Error ? error.message : error}\n\n${USAGE}`);
  }
}

function stop(message: string): never {
  console.error(message);
  process.exit(2);
}

const { name, library, count, sampleSeed, budget, only, runsTests } = readArguments();
const cwd = resolve(import.meta.dirname, "../../../.lockstep/mutants", name);
const built = new MutatedLibrary(library, cwd);
const sample = drawSample(built.mutants, count, sampleSeed).filter((each) => only.test(each.name));
if (sample.length === 0) stop("--only matches no mutant of the sample.");

/** By mutant: why it does no harm. */
const harmless: Readonly<Record<string, string>> =
  JSON.parse(readFileSync(join(import.meta.dirname, "harmless.json"), "utf8"))[name] ?? {};

/** A report on a mutant means nothing unless the unchanged library passes. */
async function recordUnchanged(): Promise<void> {
  const command = built.formatCommand(UNCHANGED);
  const calls: string[] = [];
  const alarm = await searchWithin(command, budget, (call) => calls.push(`${call}\n`));
  if (alarm !== null) stop(`The unchanged library is reported, by ${alarm.by}.`);
  writeFileSync(join(cwd, "calls"), calls.join(""));
  execSync(`${command} <calls >answers`, { cwd });

  if (!runsTests) return;
  built.buildTests();
  if (!built.passesTests(UNCHANGED)) stop("The unchanged library fails its own tests.");
}

/** The search depends only on the answers. With the same ones it passes, so it need not be made. */
function hasSameAnswers({ id }: Mutant): boolean {
  const seconds = Math.ceil(budget.calls / 10_000);
  const command = `(ulimit -t ${seconds}; ${built.formatCommand(id)}) <calls | cmp -s - answers`;
  return spawnSync(command, { shell: true, cwd, stdio: "ignore" }).status === 0;
}

function describeReport({ by, calls }: Report): string {
  return `${by}, ${calls} calls`;
}

tuneV8();
await recordUnchanged();
console.log(`${sample.length} of ${built.mutants.length} mutants, ${budget.calls} calls each.\n`);
console.log("id\tmutant\tfuzzer\tlibrary's tests\tline");

const totals = new Map<string, number>();
for (const mutant of sample) {
  const isSame = hasSameAnswers(mutant);
  const report = isSame ? null : await searchWithin(built.formatCommand(mutant.id), budget);
  const result = report ? describeReport(report) : `survives, ${isSame ? "same" : "other"} answers`;
  const tests = runsTests ? `tests ${built.passesTests(mutant.id) ? "pass" : "fail"}` : "";
  console.log([mutant.id, mutant.name, result, tests, mutant.line].join("\t"));

  const survival = mutant.name in harmless ? "survives, harmless" : "survives";
  const outcome = report !== null ? "reported" : survival;
  const key = runsTests ? `${outcome}; ${tests}` : outcome;
  totals.set(key, (totals.get(key) ?? 0) + 1);
}
console.log(["", ...[...totals].sort().map(([key, total]) => `${key}: ${total}`)].join("\n"));
