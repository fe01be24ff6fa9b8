/** The long run does not start tlapm. It demands the record that tlapm has checked these proofs. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { readTlapsProof, TLAPS_PROOFS } from "../../../src/prove/tlaps/proof.ts";
import { findRecord } from "../../../src/prove/tlaps/record.ts";

test("a release has a current record", () => {
  const isRelease = !/^## \[Unreleased]/m.test(readFileSync("CHANGELOG.md", "utf8"));
  const modules = [...TLAPS_PROOFS.values()].flatMap((file) => readTlapsProof(file));
  const due = modules.filter((each) => isRelease && each.needsCheck && !findRecord(each));
  expect(
    due.map(({ name }) => name),
    "run lockstep prove --engine tlaps --record",
  ).toEqual([]);
});
