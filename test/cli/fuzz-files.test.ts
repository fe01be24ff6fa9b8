/** What the fuzzer leaves in a folder that already has other files. */
import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { saveFailure } from "../../src/cli/fuzz/failure-files.ts";
import { test } from "../temporary.ts";

test("no schedule is left beside the trace of another failure", ({ folder }) => {
  writeFileSync(join(folder, "seed-1.ndjson"), "another trace");
  const output = { folder, replayOf: () => "replay", warn: expect.unreachable };
  saveFailure(output, "seed-1", { schedule: "schedule", trace: "trace" });
  expect(readdirSync(folder).sort()).toEqual([
    "seed-1-2.ndjson",
    "seed-1-2.schedule.json",
    "seed-1.ndjson",
  ]);
});
