/** The first idea of docs/change-the-spec.md, from the edit of the spec to the proved core. */
import { expect, test } from "vitest";
import { useCopiedClone } from "../tools/copied-clone.ts";
import { MISTAKE, SECTIONS } from "./change-the-spec.edits.ts";
import { followGuide } from "./change-the-spec.setup.ts";

const clone = useCopiedClone();

test("a safe idea is proved, and a mistake in it is not", { timeout: 3_600_000 }, async () => {
  const results = await followGuide(clone, SECTIONS);

  expect(results.map(({ exitCode }) => exitCode)).toEqual([0, 1, 0, 0, 0]);
  expect(results[3]?.stdout).not.toContain("left out");
  const model = await clone.lockstep("model spec/MCRaft.cfg --engine compiled");
  expect(model.exitCode).toBe(0);

  clone.edit(...MISTAKE);
  const proof = await clone.lockstep("prove Code --only ^handleAppendEntriesRequest$");
  expect(proof.stdout).toMatch(/^NOT PROVED.*code: .*conflictTerm 1.*spec: .*conflictTerm 0/ms);
  expect(proof.exitCode).toBe(1);
});
