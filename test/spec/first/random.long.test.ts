/** What `lockstep model First` says of its random behaviors, if they find no harm. */
import { beforeEach, expect, test } from "vitest";
import { COMPILED, useEditedClone } from "./edited-clone.ts";
import { SAFE_VARIANTS } from "./safe-variants.ts";
import { extend, type SpecEdit } from "./text-edits.ts";

const tla = String.raw;
const { editSpec, shrinkBudgets, lockstep } = useEditedClone();
const runFirst = () => lockstep(`model First ${COMPILED} --random-steps 20000`);

beforeEach(shrinkBudgets);

test("steps that Next does not have accuse nobody", async () => {
  const hasty = tla`  \/ Cardinality(elections) = 3 /\ role[s] = Candidate /\ Lead(s)`;
  editSpec({ MCFirst: [extend("Reaction", hasty)] });

  const { stdout } = await runFirst();

  expect(stdout).toMatch(/does not allow its steps[\s\S]*^NO VERDICT/m);
});

test("an early sign that only a random behavior has is reported, with what was searched", async () => {
  editSpec(SAFE_VARIANTS["an entry on all servers is committed"] as SpecEdit);

  const { stdout } = await runFirst();

  expect(stdout).toMatch(/^The steps that violate OnlyOwnTermIsCounted in Random behaviors/m);
  expect(stdout).toMatch(/^NO HARM FOUND .*\n.* of 3, 4 and 5 servers took 20,\d{3} steps/m);
});
