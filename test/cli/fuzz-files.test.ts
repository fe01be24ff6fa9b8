/** What the fuzzer leaves in a folder that already has other files. */
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { saveFailure } from "../../src/cli/fuzz/failure-files.ts";

test("no schedule is left beside the trace of another failure", () => {
  const folder = mkdtempSync(join(tmpdir(), "lockstep-files-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, "seed-1.ndjson"), "another trace");
  const output = { folder, replayOf: () => "replay", warn: expect.unreachable };
  saveFailure(output, "seed-1", { schedule: "schedule", trace: "trace" });
  expect(readdirSync(folder).sort()).toEqual([
    "seed-1-2.ndjson",
    "seed-1-2.schedule.json",
    "seed-1.ndjson",
  ]);
});
