/** Checks the messages of Apache Ratis. ratis/README.md describes the runs and the faults. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { checkTraces } from "../../trace-check/index.ts";
import { isLong, nightly } from "../nightly.ts";
import { RATIS_CORRECTIONS } from "./ratis-corrections.ts";
import { buildRatis, countEvents, driveRatis, runJava } from "./ratis-driver.ts";

const RUNS = 200;

const home = mkdtempSync(join(tmpdir(), "lockstep-ratis-"));
const newFolder = () => mkdtempSync(join(home, "part-"));
afterAll(() => rmSync(home, { recursive: true, force: true }));

// These stand for the nightly tests below, which need Maven and take minutes.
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

const lacksMaven = isLong && spawnSync("mvn", ["-version"]).status !== 0;

describe.skipIf(lacksMaven)("Apache Ratis, built with Maven", { timeout: 3_600_000 }, () => {
  let corrected: Promise<string> | undefined;
  const buildCorrected = () => {
    corrected ??= buildRatis(newFolder(), RATIS_CORRECTIONS);
    return corrected;
  };

  nightly("commits without a majority, as it is", async () => {
    const out = newFolder();
    await driveRatis(await buildRatis(newFolder()), out, "-runs", "24", "-changes", "false");
    const { divergences, malformed } = await checkTraces(out);
    expect(malformed).toEqual([]);
    expect(divergences.map(({ property }) => property)).toContain("IsCommitted");
  });

  nightly("passes once its faults are corrected", async () => {
    const out = newFolder();
    await driveRatis(await buildCorrected(), out, "-runs", `${RUNS}`);
    expect(await checkTraces(out)).toMatchObject({ divergences: [], malformed: [], valid: RUNS });
    const counts = await Promise.all(readdirSync(out).map((name) => countEvents(join(out, name))));
    for (const what of ["leaders", "restarts", "snapshots", "jointEntries", "applied"] as const) {
      const runs = counts.filter((count) => count[what] > 1);
      expect(runs.length, `runs with several ${what}`).toBeGreaterThan(RUNS / 2);
    }
  });

  nightly("runs the test of the manual, twice into one file", async () => {
    const out = newFolder();
    for (const seed of ["1", "2"]) await runJava(await buildCorrected(), out, "Example", seed);
    const trace = join(out, "trace.ndjson");
    expect(await checkTraces(trace)).toMatchObject({ passed: true, valid: 2 });
    expect((await countEvents(trace)).applied).toBeGreaterThanOrEqual(200);
  });

  nightly("snapshots outside the messages are an error, as is a closed network", async () => {
    const errors = await runJava(await buildCorrected(), newFolder(), "InvalidSetups");
    expect(errors).toMatch(/must carry the snapshots.*\n.*is closed/);
  });
});
