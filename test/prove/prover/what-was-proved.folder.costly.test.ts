import { renameSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { lockstepAgain } from "../../cli/program.ts";
import { writeModules } from "./tools.ts";
import { SAFE, writeProof } from "./what-was-proved.setup.ts";

test.each([
  ["x' = 0", 0],
  ["x' = 1", 1],
])("a module with %s that only the current folder has gives exit code %i", async (step, code) => {
  const proof = writeProof({ next: `Next == ${step} /\\ y' = y`, rest: SAFE });
  const cwd = writeModules({});
  renameSync(join(proof, "..", "S.tla"), join(cwd, "S.tla"));
  const { exitCode, stderr } = await lockstepAgain(
    ["prove", proof, "--workers=1", "--attempts=1"],
    { cwd },
  );
  expect(exitCode, stderr).toBe(code);
});
