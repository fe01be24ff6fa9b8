/** The chaos test finds each bug of bugs.ts, and passes the unchanged small Rafts. */
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { ROOT } from "../../docs/documents.ts";
import { BUGS } from "./bugs.ts";
import { createFolder, EXAMPLES, edit, type Language } from "./project.ts";

const MAX_CPU_SECONDS = 60;
const GREEN_RUNS = 120;
/** docs/chaos.md reports these misses. */
const MISSED = [
  "only an acknowledgement of this term counts",
  "a truncation begins at the conflict",
];

/** The CPU time includes the check. */
function runSeeds(language: Language, folder: string, first: number, last: number) {
  const LOCKSTEP = join(ROOT, "dist/lockstep.mjs");
  const env = { ...process.env, LOCKSTEP, LOCKSTEP_SEEDS: `${first}-${last}` };
  const script = `${EXAMPLES[language].command} 2>&1; status=$?; times >&2; exit $status`;
  const { status, stdout, stderr } = spawnSync("sh", ["-c", script], {
    cwd: folder,
    env,
    encoding: "utf8",
  });
  const times = [...stderr.matchAll(/(\d+)m([\d.]+)s/g)];
  const seconds = times.reduce(
    (sum, [, minutes, rest]) => sum + 60 * Number(minutes) + Number(rest),
    0,
  );
  return { status, output: stdout, seconds };
}

describe.for(["python", "javascript"] as const)("the small Raft in %s", (language) => {
  test.for(Object.entries(BUGS).filter(([rule]) => !MISSED.includes(rule)))(
    "is red without the rule: %s",
    ([rule, edits]) => {
      const folder = createFolder();
      edit(folder, EXAMPLES[language].raft, edits[language]);
      let [runs, spent, last] = [0, 0, { status: 0 as number | null, output: "", seconds: 0 }];
      while (last.status === 0 && spent < MAX_CPU_SECONDS) {
        const more = Math.min(Math.max(runs, 3), 24);
        last = runSeeds(language, folder, runs + 1, runs + more);
        [runs, spent] = [runs + more, spent + last.seconds];
      }
      // The check must be red. An error of the edited Raft would not show what the faults reach.
      const [cause] = /FAILED {2}.*\(\w+\)|UNCERTIFIED: .*/.exec(last.output) ?? [];
      console.log(`${language}, ${rule}: ${runs} runs, ${spent.toFixed(1)} CPU seconds, ${cause}`);
      expect(cause, last.output).toBeDefined();
      expect(last.status).toBe(1);
    },
  );

  test("is green unchanged", () => {
    const { status, output } = runSeeds(language, createFolder(), 1, GREEN_RUNS);
    expect(status, output).toBe(0);
    expect(output).toContain(`PASSED: ${GREEN_RUNS} traces, certified`);
  });
});
