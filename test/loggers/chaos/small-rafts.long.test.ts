/** The chaos test finds each bug of bugs.ts, and passes the unchanged small Rafts. */
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { ROOT } from "../../docs/documents.ts";
import { BUGS } from "./bugs.ts";
import { PRE_VOTE } from "./pre-vote.ts";
import { createFolder, EXAMPLES, edit, type Language } from "./project.ts";

const MAX_RUNS = 600;
const GREEN_RUNS = 120;
const REPLAYS = 10;

const RAFTS = [
  { name: "Python", language: "python", edits: [] },
  { name: "JavaScript", language: "javascript", edits: [] },
  { name: "JavaScript with pre-votes", language: "javascript", edits: PRE_VOTE },
] as const;

/** The CPU time includes the check. */
function play(language: Language, folder: string, variables: NodeJS.ProcessEnv) {
  const LOCKSTEP = join(ROOT, "dist/lockstep.mjs");
  const env = {
    ...process.env,
    LOCKSTEP,
    LOCKSTEP_SHRINK: "0",
    LOCKSTEP_COLUMNS: "0",
    ...variables,
  };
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
  // An edited Raft may throw before a message shows its bug. The unchanged one never does.
  const [, rule, missing] = /FAILED {2}.*\((\w+)\)|(UNCERTIFIED)/.exec(stdout) ?? [];
  return { status, output: stdout, seconds: seconds.toFixed(1), cause: rule ?? missing };
}

describe.for(RAFTS)("the small Raft in $name", ({ name, language, edits }) => {
  function create(bug?: readonly [string, string]): string {
    const folder = createFolder();
    for (const each of [...(bug ? [bug] : []), ...edits])
      edit(folder, EXAMPLES[language].raft, each);
    return folder;
  }

  test.for(Object.entries(BUGS))("is red without the rule: %s", ([rule, bug]) => {
    const seeds = { LOCKSTEP_SEEDS: `1-${MAX_RUNS}` };
    const { status, output, seconds, cause } = play(language, create(bug[language]), seeds);
    const [seed] = /LOCKSTEP_SEEDS=[\d-]+/.exec(output) ?? [];
    console.log(`${name}, ${rule}: ${seed}, ${seconds} CPU seconds, ${cause}`);
    expect(cause, output).toBeDefined();
    expect(status).toBe(1);
  });

  test("is green unchanged", () => {
    const { status, output } = play(language, create(), { LOCKSTEP_SEEDS: `1-${GREEN_RUNS}` });
    expect(status, output).toBe(0);
    expect(output).toMatch(/PASSED: \d+ traces, certified/);
  });
});

test.for(Object.entries(BUGS))("the short run repeats without the rule: %s", ([rule, bug]) => {
  const folder = createFolder();
  edit(folder, EXAMPLES.javascript.raft, bug.javascript);
  const red = play("javascript", folder, { LOCKSTEP_SEEDS: `1-${MAX_RUNS}`, LOCKSTEP_SHRINK: "" });
  const [, size] = /The short run has (.*?)\. It has repeated/.exec(red.output) ?? [];
  const [, LOCKSTEP_REPLAY] = /LOCKSTEP_REPLAY=(\S+\.replay)/.exec(red.output) ?? [];
  console.log(`short run, ${rule}: ${size}, ${red.seconds} CPU seconds with the test`);
  expect(size, red.output).toBeDefined();

  // A replay goes on after its red line, so its report may begin with a consequence.
  for (let left = REPLAYS; left > 0; left--) {
    const { status, output } = play("javascript", folder, { LOCKSTEP_REPLAY });
    expect([status, output]).toEqual([1, expect.stringContaining(red.cause ?? "a cause")]);
  }
  const repaired = play("javascript", createFolder(), { LOCKSTEP_REPLAY });
  expect(repaired.status, repaired.output).toBe(0);
});
