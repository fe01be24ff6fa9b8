/** A change that breaks a proof fails `npm test`. The nightly run ignores the records: proofs.test.ts. */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { proofNames } from "../../../src/prove/prover/prove.ts";
import { inputsOf, type ProofRecord, proveWhatChanged } from "./proof-record.ts";
import { treeOf } from "./tools.ts";

test.each(proofNames())("%s is proved as it is now", { timeout: 3_600_000 }, async (name) => {
  const file = join(import.meta.dirname, "proved", `${name}.json`);
  const known: ProofRecord | undefined = existsSync(file)
    ? JSON.parse(readFileSync(file, "utf8"))
    : undefined;
  const inputs = inputsOf(name);
  const { record, work } = await proveWhatChanged(known, inputs, () => treeOf(name));
  expect(record).toMatchObject(inputs);
  if (work !== "nothing" && process.env.CI === undefined) {
    writeFileSync(file, `${JSON.stringify(record, null, 2)}\n`);
  }
});
