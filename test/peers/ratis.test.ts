import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { checkTraces } from "../../trace-check/index.ts";

const home = mkdtempSync(join(tmpdir(), "lockstep-ratis-"));
afterAll(() => rmSync(home, { recursive: true, force: true }));

// These stand for the long tests, which need Maven and take minutes.
test.each([
  ["ratis-corrected", "passes"],
  ["ratis-heartbeat", "IsCommitted"],
  ["ratis-joint-phase", "LatestChangeIsCommitted"],
  ["ratis-members-forgotten", "IsMajority"],
  ["ratis-conflict-kept", "LogMatching"],
  ["ratis-late-append", "LogIsUpToDate"],
  ["ratis-late-snapshot", "IsMajority"],
])("the verdict on the recorded run %s is: %s", async (name, verdict) => {
  const file = join(import.meta.dirname, "recorded", `${name}.ndjson.gz`);
  const { passed, divergences } = await checkTraces(file);
  expect(passed ? "passes" : divergences[0]?.property).toBe(verdict);
});
