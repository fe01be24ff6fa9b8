/** `node test/peers/real-bugs.mjs`: searches for each bug, and prints a row of the table for it. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { tuneV8 } from "../../../src/cli/tune-v8.ts";
import { formatSchedule } from "../../../src/fuzz/moves/schedule-file.ts";
import { buildDriver } from "../go-driver.ts";
import type { RealBug } from "./bug.ts";
import { hunt, type Result } from "./hunt.ts";
import { buildLibrary, LIBRARIES, type Library, setAside } from "./libraries.ts";
import { runMetered } from "./metered.ts";
import { searchTogether } from "./together.ts";

const USAGE = `Usage: node test/peers/real-bugs.mjs (--baseline FOLDER | --seconds N | --together N) [--seed N] [--jobs N] [SELECTION...]

  --baseline FOLDER  a built clone of release 0.3.0: the budget for a bug is the CPU time of its 200 default runs
  --seconds N        the budget in CPU seconds
  --together N       one search of N runs for all bugs of a library, without shrinking
  --seed N           the first seed of each search (default 1)
  --jobs N           how many bugs are searched for at once (default 1)
  SELECTION          commits of fixes, libraries, or the groups studied, new and set-aside (default all)

It needs Linux, Go 1.27 and Rust. Adapters and schedules are kept in .lockstep/real-bugs.`;

const ROOT = resolve(import.meta.dirname, "../../..");
const HOME = join(ROOT, ".lockstep", "real-bugs");
const COMMAND = join("dist", "src", "cli", "main.js");
const SET_ASIDE = setAside();

function groupOf(bug: RealBug): string {
  return bug.studied ? "studied" : SET_ASIDE.has(bug) ? "set-aside" : "new";
}

/** The old release runs with its own adapter of etcd's raft, since it knows none of the new offers. */
async function measureBudget(clone: string): Promise<number> {
  const source = join(clone, "test", "peers", "etcd-raft");
  const program = await buildDriver(HOME, { source, build: ["./adapter"] });
  const args = [join(clone, COMMAND), "fuzz", "--exec", `"${program}"`, "--timeout", "120"];
  const { exitCode, stderr, seconds } = await runMetered([...args, "--runs", "200"], { cwd: HOME });
  if (exitCode !== 0) throw new Error(`The baseline in ${clone} did not pass:\n${stderr}`);
  return seconds;
}

function rowOf(
  library: string,
  bug: RealBug,
  { failure, runs, seconds, unrelated }: Result,
): string {
  const others = unrelated.length > 0 ? ` (unrelated: ${[...new Set(unrelated)].join(", ")})` : "";
  const cells = [
    `${library} ${bug.fix}${bug.studied ? ` (${bug.studied})` : ""}`,
    bug.date,
    bug.what,
    groupOf(bug),
    (failure === null ? "**missed**" : `\`${failure.rule}\``) + others,
    failure === null ? `${runs}+` : runs,
    seconds.toFixed(1),
    failure === null
      ? ""
      : `${failure.moves}${failure.isShrunk ? "" : "*"}${failure.hasSlid ? " (**shrunk to another bug**)" : ""}`,
  ];
  return `| ${cells.join(" | ")} |`;
}

function readArguments() {
  try {
    const text = { type: "string" } as const;
    const options = { baseline: text, seconds: text, together: text, seed: text, jobs: text };
    const { values, positionals } = parseArgs({ options, allowPositionals: true });
    const names = LIBRARIES.flatMap(({ name, bugs }) => [
      name,
      ...bugs.flatMap((bug) => [bug.fix, groupOf(bug)]),
    ]);
    const unknown = positionals.find((each) => !names.includes(each));
    if (unknown !== undefined) throw new Error(`No bug, library or group is named "${unknown}".`);
    const [seconds, seed] = [Number(values.seconds), Number(values.seed ?? 1)];
    const together = Number(values.together ?? 0);
    if (values.baseline === undefined && !(seconds > 0 || together > 0))
      throw new Error("Give a budget.");
    if (!Number.isSafeInteger(seed)) throw new Error("--seed takes an integer.");
    const jobs = Number(values.jobs ?? 1);
    if (!Number.isSafeInteger(jobs) || jobs < 1)
      throw new Error("--jobs takes a positive integer.");
    return { baseline: values.baseline, seconds, together, seed, jobs, selection: positionals };
  } catch (error) {
    console.error(`${error instanceof Error ? error.message : error}\n\n${USAGE}`);
    process.exit(2);
  }
}

const { baseline, seconds, together, seed, jobs, selection } = readArguments();
mkdirSync(HOME, { recursive: true });

function selectBugs({ name, bugs }: Library): readonly RealBug[] {
  if (selection.length === 0) return bugs;
  return bugs.filter((bug) => [name, bug.fix, groupOf(bug)].some((it) => selection.includes(it)));
}

async function huntTogether(library: Library): Promise<void> {
  const bugs = selectBugs(library);
  if (bugs.length === 0) return;
  const variantsOf = await buildLibrary(HOME, library);

  // Older code, or an older release, would change what the other bugs do.
  const apart = bugs.filter(({ edits, olderCode }) => !edits || olderCode);
  for (const group of [bugs.filter((bug) => !apart.includes(bug)), ...apart.map((bug) => [bug])]) {
    const suspects = await Promise.all(
      group.map(async (bug) => ({ fix: bug.fix, ...(await variantsOf(bug)) })),
    );
    const missed = await searchTogether(suspects, { seed, runs: together }, (find) => {
      writeFileSync(join(HOME, `${find.fix}.schedule.json`), formatSchedule(find.schedule));
      console.log(`${library.name} ${find.fix}: ${find.rule} in run ${find.runs}`);
    });
    for (const { fix } of missed) console.log(`${library.name} ${fix}: missed`);
  }
}

if (together > 0) {
  tuneV8();
  for (const library of LIBRARIES) await huntTogether(library);
  process.exit();
}

const budget = baseline === undefined ? seconds : await measureBudget(resolve(baseline));
console.log(`The budget for a bug is ${budget.toFixed(1)} s of CPU time.\n`);
console.log("| fix | date | bug | group | found by | runs | CPU s | moves |");
console.log("|---|---|---|---|---|---|---|---|");
const hunts: (() => Promise<void>)[] = [];
const groups = new Map<string, boolean[]>();
for (const library of LIBRARIES) {
  const bugs = selectBugs(library);
  if (bugs.length === 0) continue;
  const variantsOf = await buildLibrary(HOME, library);
  for (const bug of bugs) {
    hunts.push(async () => {
      const folder = join(HOME, "schedules", bug.fix);
      const lockstep = join(ROOT, COMMAND);
      const result = await hunt({ ...(await variantsOf(bug)), lockstep, folder, budget, seed });
      console.log(rowOf(library.name, bug, result));
      for (const group of [groupOf(bug), "all"])
        groups.set(group, [...(groups.get(group) ?? []), result.failure !== null]);
    });
  }
}
await Promise.all(
  Array.from({ length: jobs }, async () => {
    for (let next = hunts.shift(); next !== undefined; next = hunts.shift()) await next();
  }),
);
console.log("\n* Shrinking was stopped early, so these are the moves of the whole run.\n");
for (const [group, results] of [...groups].sort())
  console.log(`${group}: found ${results.filter(Boolean).length} of ${results.length}`);
