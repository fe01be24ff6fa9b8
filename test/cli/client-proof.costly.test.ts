/** `npm start` says "linearizable" only if the whole theorem is proved for the present text. */
import { expect } from "vitest";
import { recordClientProof } from "../../src/cli/model/record-clients.ts";
import { test } from "../temporary.ts";
import {
  editCopy,
  io,
  listEdited,
  proveForStart,
  readProofModules,
  UNSAFE_EDITS,
} from "./client-proof.setup.ts";

test("the record is current, so no solver runs", async () => {
  expect(listEdited("spec"), "run: npx lockstep model --accept spec").toEqual([]);
  expect(await proveForStart("spec")).toMatchObject({ obligations: 0, notProved: [] });
});

test.for([...UNSAFE_EDITS, ["RaftLemmas", "EXTENDS", "EXTENDS Naturals,"] as const])(
  "the record does not fit after an edit of %s",
  ([module, from, to], { folder }) => {
    expect(listEdited(editCopy(folder, module, from, to))).toEqual([module]);
  },
);

test("a text that is proved gets a record", async ({ folder }) => {
  const home = editCopy(folder, "RaftLemmas", "EXTENDS", "EXTENDS Naturals,");

  await recordClientProof(home, readProofModules(home), io);

  expect(listEdited(home)).toEqual([]);
});
