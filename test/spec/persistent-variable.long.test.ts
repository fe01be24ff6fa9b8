import { expect, test } from "vitest";
import { acceptEdits } from "../../src/tla/edits/accepted.ts";
import { useEditedClone } from "./first/edited-clone.ts";
import { IN_CORE, IN_PROOF, IN_SPEC } from "./persistent-variable.edits.ts";

const { edit, editSpec, locate, lockstep } = useEditedClone();

test("restart is proved with a new persistent variable", { timeout: 900_000 }, async () => {
  const prove = () => lockstep("prove Code --workers 1 --attempts 1 --only ^restart$");
  editSpec({ Raft: IN_SPEC });
  for (const [file, find, replacement] of IN_CORE) edit(file, find, replacement);
  // The guide accepts the edit before it proves the code. Here that leaves out the spec's proofs.
  await lockstep("model --list");
  edit("spec/data/accepted.json", /[\s\S]+/, acceptEdits(locate("spec")).text);
  expect((await prove()).stdout).toContain("NOT PROVED");

  edit(...IN_PROOF);

  const { exitCode, stdout, stderr } = await prove();
  expect(exitCode, stderr + stdout).toBe(0);
});
