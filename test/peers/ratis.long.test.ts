/** Fresh runs of Apache Ratis. They need Maven. */

import { spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { chooseCount, SEED_OFFSET } from "../sample.ts";
import { makeTemporaryFolder } from "../temporary.ts";
import { checkTraces } from "../trace-check/assuming.ts";
import { RATIS_CORRECTIONS } from "./ratis-corrections.ts";
import { buildRatis, countEvents, driveRatis, runJava } from "./ratis-driver.ts";

const RUNS = chooseCount({ long: 8, soak: 200 });

const home = makeTemporaryFolder();
const newFolder = () => mkdtempSync(join(home, "part-"));

const lacksMaven = spawnSync("mvn", ["-version"]).status !== 0;

describe.skipIf(lacksMaven)("Apache Ratis, built with Maven", { timeout: 3_600_000 }, () => {
  let corrected: Promise<string> | undefined;
  const buildCorrected = () => {
    corrected ??= buildRatis(newFolder(), RATIS_CORRECTIONS);
    return corrected;
  };

  test("commits without a majority, as it is", async () => {
    const program = await buildRatis(newFolder());
    const broken: unknown[] = [];
    // Its threads decide which run shows the fault, so the search goes on until one does.
    for (let seed = 1; seed < 100 && !broken.includes("IsCommitted"); seed += 8) {
      const out = newFolder();
      await driveRatis(program, out, "-runs", "8", "-seed", `${seed}`, "-changes", "false");
      const { divergences, malformed } = await checkTraces(out);
      expect(malformed).toEqual([]);
      broken.push(...divergences.map(({ property }) => property));
    }
    expect(broken).toContain("IsCommitted");
  });

  test("passes once its faults are corrected", async () => {
    const out = newFolder();
    await driveRatis(
      await buildCorrected(),
      out,
      "-runs",
      `${RUNS}`,
      "-seed",
      `${SEED_OFFSET + 1}`,
    );
    expect(await checkTraces(out)).toMatchObject({ divergences: [], malformed: [], valid: RUNS });
    const counts = await Promise.all(readdirSync(out).map((name) => countEvents(join(out, name))));
    for (const what of ["leaders", "restarts", "snapshots", "jointEntries", "applied"] as const) {
      const runs = counts.filter((count) => count[what] > 1);
      expect(runs.length, `runs with several ${what}`).toBeGreaterThan(RUNS / 2);
    }
  });

  test("runs the test of the manual, twice into one file", async () => {
    const out = newFolder();
    for (const seed of ["1", "2"]) await runJava(await buildCorrected(), out, "Example", seed);
    const trace = join(out, "trace.ndjson");
    expect(await checkTraces(trace)).toMatchObject({ passed: true, valid: 2 });
    expect((await countEvents(trace)).applied).toBeGreaterThanOrEqual(200);
  });

  test("a leader that is alone needs no assumption for its entries without a command", async () => {
    const out = newFolder();
    expect(await runJava(await buildCorrected(), out, "SoleVoter", "LISTENER")).toMatch(
      /^lockstep check: .*PASSED(?!.*assumed)/s,
    );
  });

  test("with changing voters, a leader that removes its last follower needs no assumption", async () => {
    const out = newFolder();
    const output = await runJava(await buildCorrected(), out, "SoleVoter", "FOLLOWER");
    expect(output).toMatch(/^lockstep check: .*PASSED(?!.*assumed)/s);
  });

  test("snapshots outside the messages are an error, as is a closed network", async () => {
    const errors = await runJava(await buildCorrected(), newFolder(), "InvalidSetups");
    expect(errors).toMatch(/must carry the snapshots.*\n.*is closed/);
  });
});
