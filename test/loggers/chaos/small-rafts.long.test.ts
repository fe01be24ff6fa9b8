/** The chaos test finds each bug of bugs.ts, and passes the unchanged small Rafts. */
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { ROOT } from "../../docs/documents.ts";
import { BUGS } from "./bugs.ts";
import { createFolder, EXAMPLES, edit, type Language } from "./project.ts";

const MAX_RUNS = 600;
const GREEN_RUNS = 120;

/** The CPU time includes the check. */
function runSeeds(language: Language, folder: string, runs: number) {
  const LOCKSTEP = join(ROOT, "dist/lockstep.mjs");
  const env = { ...process.env, LOCKSTEP, LOCKSTEP_SEEDS: `1-${runs}`, LOCKSTEP_SHRINK: "0" };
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
  test.for(Object.entries(BUGS))("is red without the rule: %s", ([rule, edits]) => {
    const folder = createFolder();
    edit(folder, EXAMPLES[language].raft, edits[language]);
    const { status, output, seconds } = runSeeds(language, folder, MAX_RUNS);
    // An edited Raft may throw before a message shows its bug. The unchanged one never does.
    const [cause] =
      /FAILED {2}.*\(\w+\)|UNCERTIFIED: .*|had an error \(NoError\)/.exec(output) ?? [];
    const [seed] = /LOCKSTEP_SEEDS=[\d-]+/.exec(output) ?? [];
    console.log(`${language}, ${rule}: ${seed}, ${seconds.toFixed(1)} CPU seconds, ${cause}`);
    expect(cause, output).toBeDefined();
    expect(status).toBe(1);
  });

  test("is green unchanged", () => {
    const { status, output } = runSeeds(language, createFolder(), GREEN_RUNS);
    expect(status, output).toBe(0);
    expect(output).toMatch(/PASSED: \d+ traces, certified/);
  });
});
