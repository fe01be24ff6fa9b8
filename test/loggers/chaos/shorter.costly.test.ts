/** A red chaos test leaves a replay, which is red until the Raft is repaired. */
import { globSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { run } from "../wire/folder.ts";
import { BUGS } from "./bugs.ts";
import { createFolder, EXAMPLES, edit } from "./project.ts";

const { raft, command } = EXAMPLES.javascript;

// A busy machine has time for fewer tries, so the length of the short run is left open.
test("the replay of a red test is red by the same rule, and green after the repair", () => {
  const folder = createFolder();
  edit(folder, raft, BUGS["one vote in a term"].javascript);
  // One stream keeps the order of the lines.
  writeFileSync(join(folder, "test.sh"), `${command} 2>&1`);
  const found = run("sh test.sh", folder, { LOCKSTEP_SEEDS: "2", LOCKSTEP_SHRINK: "3s" });
  expect(found.status, found.output).toBe(1);
  expect(found.output).toMatch(
    /the seed \d+ is red by VoteIsFree\. Looking for a shorter run.*The chaos test failed.*\(VoteIsFree\)/s,
  );
  const [, LOCKSTEP_REPLAY] = /LOCKSTEP_REPLAY=(\S+\.replay)\s/.exec(found.output) ?? [];
  expect(LOCKSTEP_REPLAY, found.output).toBeDefined();

  const again = run(command, folder, { LOCKSTEP_REPLAY });
  expect(again.status, again.output).toBe(1);
  expect(again.output).toMatch(/FAILED .*\(VoteIsFree\)/);

  const repaired = run(command, createFolder(), { LOCKSTEP_REPLAY });
  expect(repaired.status, repaired.output).toBe(0);
  expect(repaired.output).toContain("PASSED");
});

// A replay has only a part of the chance of its seed. That of seed 3 does not reach the bug.
test("a replay that passes with the bug is neither written nor advised", () => {
  const folder = createFolder();
  edit(folder, EXAMPLES.python.raft, BUGS["one vote in a term"].python);

  const env = { LOCKSTEP_SEEDS: "3", LOCKSTEP_SHRINK: "0.001s" };
  const { status, output } = run(EXAMPLES.python.command, folder, env);

  expect([status, output]).toEqual([1, expect.stringContaining("No replay has repeated")]);
  expect(output).not.toContain("LOCKSTEP_REPLAY");
  expect(globSync("traces/**/*.replay", { cwd: folder })).toEqual([]);
});
