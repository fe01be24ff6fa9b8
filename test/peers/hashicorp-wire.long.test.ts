/** The messages of hashicorp/raft, whose goroutines run freely. See hashicorp-raft/README.md. */

import { mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { chooseCount, SEED_OFFSET, thin } from "../sample.ts";
import { makeTemporaryFolder } from "../temporary.ts";
import { checkTraces } from "../trace-check/assuming.ts";
import { buildPatchedDriver, drive, hashicorpWithLoggers } from "./go-driver.ts";
import { HASHICORP_WIRE_CORRECTIONS } from "./plants.ts";
import { HASHICORP_WIRE_PLANTS } from "./wire-plants.ts";

const RUNS = chooseCount({ long: 20, soak: 200 });

const home = makeTemporaryFolder();
const newFolder = () => mkdtempSync(join(home, "part-"));

let program: Promise<string> | undefined;

async function checkRuns(runs: number, planted = "") {
  const patches = [...HASHICORP_WIRE_CORRECTIONS, ...HASHICORP_WIRE_PLANTS];
  program ??= buildPatchedDriver(newFolder(), patches, hashicorpWithLoggers(newFolder()));
  const out = newFolder();
  const flags = ["-wire", "-runs", `${runs}`, "-seed", `${SEED_OFFSET + 1}`];
  const counts = await drive<Record<string, number>>(await program, out, flags, planted);
  const report = await checkTraces(out);
  rmSync(out, { recursive: true });
  return { counts, report };
}

describe("hashicorp/raft by its messages", { timeout: 3_600_000 }, () => {
  test("passes once its known faults are corrected", async () => {
    const { counts, report } = await checkRuns(RUNS);
    expect(report).toMatchObject({ divergences: [], malformed: [], valid: RUNS });
    // A run that ends in a panic has a shorter trace, which could pass.
    expect(counts).not.toHaveProperty("panic");
    for (const what of ["leader", "restart", "snapshot installed", "change", "command"])
      expect(counts[what], what).toBeGreaterThan(3 * RUNS);
  });

  test.each(thin(HASHICORP_WIRE_PLANTS, 4))("fails if it $name", async ({ name, rule }) => {
    let rules = "";
    // Few runs show most bugs, so more are made only where needed.
    for (let runs = 10; runs < 1000 && !rule.test(rules); runs *= 4) {
      const { report } = await checkRuns(runs, name);
      rules = report.divergences.map(({ property }) => property).join();
    }
    expect(rules).toMatch(rule);
  });
});
