/** The figures of docs/measurements.md for whole designs: the search, and then the proofs. */
import { expect, test } from "vitest";
import { thin } from "../../sample.ts";
import { DESIGNS } from "./designs.ts";
import { COMPILED, useEditedClone } from "./edited-clone.ts";

const { editSpec, lockstep } = useEditedClone();
const LONG = { timeout: 3_600_000 };
const ALL = Object.entries(DESIGNS);

async function runFirst() {
  const { exitCode, stdout } = await lockstep(`model First ${COMPILED} --json`);
  return { exitCode, ...JSON.parse(stdout) };
}

test.each(thin(ALL, 2))("it is proved that %s", LONG, async (_, { safe, proof = {} }) => {
  editSpec(safe);
  editSpec(proof);

  const { exitCode, answer, proof: result } = await runFirst();

  expect({ exitCode, answer, gap: result?.gap }).toEqual({
    exitCode: 0,
    answer: "holds",
    gap: null,
  });
  expect(result.proved).toContain("RaftComplete");
});

// These come second, so that they meet the record of what was proved for the safe designs.
test.each(ALL)("the twin is not green: %s", LONG, async (_, { twin, proof = {}, isHarmRare }) => {
  editSpec(twin);
  editSpec(proof);

  const { exitCode, answer } = await runFirst();

  expect(isHarmRare ? ["unsafe", "no-harm-found", "not-proved"] : ["unsafe"]).toContain(answer);
  expect(exitCode).toBe(1);
});
