/** `node test/peers/canonical-raft.mjs`: searches for each old bug, and prints a row for it. */
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { PLANTED } from "../go-driver.ts";
import { hunt } from "../real-bugs/hunt.ts";
import { BUGS } from "./bugs.ts";
import { buildAdapter } from "./build.ts";
import { REPAIRS } from "./repairs.ts";

const USAGE = `Usage: node test/peers/canonical-raft.mjs CLONE [--build] [--seconds N] [FIX...]

  CLONE        a clone of https://github.com/canonical/raft
  --build      only build the adapter
  --seconds N  the budget for a bug, in CPU seconds (default 46)
  FIX          commits of test/peers/canonical-raft/fixes.md (default all)

It needs Linux, git and a C compiler. The adapter and the schedules are kept in
.lockstep/canonical-raft.`;

const ROOT = resolve(import.meta.dirname, "../../..");
const HOME = join(ROOT, ".lockstep", "canonical-raft");

function prepare() {
  try {
    const options = { build: { type: "boolean" }, seconds: { type: "string" } } as const;
    const { values, positionals } = parseArgs({ options, allowPositionals: true });
    const [clone, ...fixes] = positionals;
    if (clone === undefined) throw new Error("Name a clone of the library.");
    const unknown = fixes.find((each) => !BUGS.some(({ fix }) => fix === each));
    if (unknown !== undefined) throw new Error(`No fix is named "${unknown}".`);
    const budget = Number(values.seconds ?? 46);
    if (!(budget > 0)) throw new Error("--seconds takes a positive number.");
    const bugs = BUGS.filter(({ fix }) => fixes.length === 0 || fixes.includes(fix));
    return { bugs: values.build ? [] : bugs, budget, program: buildAdapter(clone, HOME) };
  } catch (error) {
    console.error(`${error instanceof Error ? error.message : error}\n\n${USAGE}`);
    process.exit(2);
  }
}

const { bugs, budget, program } = prepare();
const repairs = Object.keys(REPAIRS).join(",");
console.log(`The repaired library runs with ${PLANTED}=${repairs} ${program}`);
if (bugs.length > 0)
  console.log("\n| fix | found by | runs | CPU s | moves |\n|---|---|---|---|---|");
for (const { fix, hiddenBy = "" } of bugs) {
  const { failure, runs, seconds, unrelated } = await hunt({
    lockstep: join(ROOT, "dist", "src", "cli", "main.js"),
    folder: join(HOME, "schedules", fix),
    fixed: { program, planted: `${repairs},${hiddenBy}` },
    faulty: { program, planted: `${repairs},${hiddenBy},${fix}` },
    budget,
    seed: 1,
  });
  const others = unrelated.length > 0 ? ` (unrelated: ${unrelated.join(", ")})` : "";
  const verdict = failure === null ? "**missed**" : `\`${failure.rule}\``;
  const marks = `${failure?.isShrunk === false ? "*" : ""}${failure?.hasSlid ? " (shrunk to another bug)" : ""}`;
  console.log(
    `| ${fix} | ${verdict}${others} | ${runs} | ${seconds.toFixed(1)} | ${failure?.moves ?? ""}${marks} |`,
  );
}
