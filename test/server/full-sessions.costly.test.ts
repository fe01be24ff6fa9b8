/** The answers that sessions keep cannot fill the heap. */
import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";

test.each([
  ["store", "1.1"],
  ["wrapper", "1.2"],
])("a %s keeps 50 MB of answers under a heap of 40 MB", async (kind, firstAnswer) => {
  const program = join(import.meta.dirname, "full-sessions.ts");
  const flags = ["--max-old-space-size=40", "--max-semi-space-size=8"];
  const { stdout } = await promisify(execFile)(process.execPath, [...flags, program, kind]);
  expect(stdout).toContain(`"${firstAnswer}語`);
});
