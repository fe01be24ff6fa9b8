import { copyFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { makeTemporaryFolder } from "../../temporary.ts";
import { ROOT, runProgram } from "../program.ts";

const folder = makeTemporaryFolder();
copyFileSync(join(ROOT, "dist", "lockstep.mjs"), join(folder, "lockstep.mjs"));
copyFileSync(join(ROOT, "docs/examples/votes-twice.ndjson"), join(folder, "calls.ndjson"));
copyFileSync(join(ROOT, "spec/examples/election.ndjson"), join(folder, "steps.ndjson"));

const CACHE = join(folder, "cache");

function lockstep(args: readonly string[], env: NodeJS.ProcessEnv = { LOCKSTEP_CACHE: CACHE }) {
  return runProgram(process.execPath, ["lockstep.mjs", ...args], { cwd: folder, env });
}

test("uses TLC on request", async () => {
  const { stdout } = await lockstep(
    ["check", "--engine=both", "--json", "calls.ndjson", "steps.ndjson"],
    process.env,
  );
  expect(JSON.parse(stdout)).toMatchObject({ valid: 1, invalid: 1, malformed: [] });
});
