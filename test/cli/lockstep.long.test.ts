import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { makeTemporaryFolder } from "../temporary.ts";
import { lockstep, lockstepAgain } from "./program.ts";

/** A machine without Java: a PATH with nothing on it, and an empty home. */
const bare = makeTemporaryFolder();

function withoutJava() {
  return { HOME: bare, LOCKSTEP_CACHE: join(bare, "cache"), PATH: bare, NO_COLOR: "1" };
}

describe("without Java", () => {
  test("lockstep start runs the whole loop, and reports what TLC would have added", async () => {
    const { exitCode, stdout } = await lockstep(["start", "--runs", "200"], { env: withoutJava() });
    expect(stdout).toMatch(/✓ the implementation .*200 executions/);
    expect(stdout).toMatch(/✓ checked, compiled .*200 executions are steps/);
    expect(stdout).toMatch(/✓ the spec +all 34,970 states of Smoke keep every property/);
    expect(stdout).toContain("left out  the model Plain, and a second opinion on the steps: TLC");
    expect(stdout).toMatch(/No Java was found\..*JAVA_HOME/);
    expect(exitCode).toBe(0);
  });
});

describe("lockstep model", () => {
  test("explains a counterexample by actions, parameters and what changed", async () => {
    const { stdout } = await lockstepAgain(["model", "ForgetVoteIsFree"], {
      env: { ...process.env, NO_COLOR: "1" },
    });
    expect(stdout).toMatch(/✓ ForgetVoteIsFree: ElectionSafety is violated, as expected/);
    expect(stdout).toMatch(/2 {2}Timeout\(server = s\d\)\n +role\[s\d\]: Follower → Candidate/);
  });
});
