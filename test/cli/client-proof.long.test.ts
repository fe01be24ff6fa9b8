/** After an edit, the whole proof of linearizability runs. */
import { expect } from "vitest";
import { recordClientProof } from "../../src/cli/model/record-clients.ts";
import { test } from "../temporary.ts";
import { editCopy, io, listEdited, proveForStart, UNSAFE_EDITS } from "./client-proof.setup.ts";

const SLOW = { timeout: 1_200_000 };

test.for(UNSAFE_EDITS)(
  "an unsafe edit of %s loses an obligation",
  SLOW,
  async ([module, from, to], { folder }) => {
    const proof = await proveForStart(editCopy(folder, module, from, to));

    expect(proof).toMatchObject({ edited: [module], notProved: [expect.anything()] });
  },
);

test("a text that is not proved gets no record", SLOW, async ({ folder }) => {
  const home = editCopy(folder, ...UNSAFE_EDITS[0]);

  expect(await recordClientProof(home, undefined, io)).toEqual([
    expect.stringMatching(/^WITHDRAWN/),
  ]);
  expect(listEdited(home)).toEqual(["RaftWithClients"]);
});
