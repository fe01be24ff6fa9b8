/**
 * Without a rule of SafeRaft, TLC follows a script of MCSafeHarm to a violation. With the rule in
 * place, it finds none. LOCKSTEP_MEASURE=1 writes the counts into the manifest.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { folderOf, type Model, readManifest } from "../../src/tla/model-check/manifest.ts";
import { runTlc } from "../../src/tla/model-check/run-tlc.ts";
import { verdictOnModel } from "../../src/tla/model-check/verdict.ts";
import { TlcPool } from "../../src/tla/setup/tlc-pool.ts";
import { makeTemporaryFolder } from "../temporary.ts";
import { findChecker, TLC_MILLISECONDS } from "./checker.ts";
import { isMeasuring, type Measurement, writeMeasurements } from "./measurements.ts";
import { forgottenIn, rememberedConfig } from "./rule-names.ts";

const checker = await findChecker();
const models = readManifest().filter(({ module }) => module === "MCSafeHarm");
const pool = typeof checker === "string" ? undefined : new TlcPool(checker);
const scratch = makeTemporaryFolder();
const measured: Measurement[] = [];

async function verdictOn(model: Model) {
  if (typeof checker === "string") throw new Error(checker);
  const options = { folder: folderOf(model), workers: 1 };
  const report = await runTlc({ ...checker, ...options, pool, model, coverage: false });
  return verdictOnModel(model, { ...options, report, seconds: model.seconds ?? 0 });
}

describe.skipIf(typeof checker === "string")("SafeRaft", () => {
  test.each(models)("$name violates $expected", { timeout: TLC_MILLISECONDS }, async (model) => {
    const { distinctStates, generatedStates, depth, ...uncounted } = model;
    expect(forgottenIn(model.config)).toEqual([model.name.replace("SafeWithout", "")]);
    const verdict = await verdictOn(isMeasuring ? uncounted : model);
    measured.push({ name: model.name, verdict });
    expect(verdict.problems).toEqual([]);
    const config = join(scratch, model.config);
    writeFileSync(config, rememberedConfig(model.config));
    const remembered = await verdictOn({ ...uncounted, config, expected: "pass" });
    expect(remembered.problems).toEqual([]);
  });
});

afterAll(async () => {
  await pool?.close();
  if (isMeasuring) writeMeasurements(measured);
});
