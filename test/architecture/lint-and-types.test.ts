import { expect, test } from "vitest";
import { ROOT, runProgram } from "../cli/program.ts";

test.each([
  ["Biome accepts all code", "@biomejs/biome/bin/biome check ."],
  ["the types are right", "typescript/bin/tsc --noEmit -p test/tsconfig.json"],
  ["the types of the page are right", "typescript/bin/tsc -p src/teach/explorer/tsconfig.json"],
])("%s", async (_, command) => {
  const words = `node_modules/${command}`.split(" ");
  const { exitCode, stdout, stderr } = await runProgram(process.execPath, words, { cwd: ROOT });
  expect(exitCode, stdout + stderr).toBe(0);
});
