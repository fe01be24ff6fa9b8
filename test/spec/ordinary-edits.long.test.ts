/** A new constant, and a new field that is an index, in the commands that follow `model First`. */
import { expect, test } from "vitest";
import { useCopiedClone } from "../tools/copied-clone.ts";
import { commitByVote, limitBatches, PREFERRED_SERVERS } from "./ordinary-edits.edits.ts";
import type { Edit } from "./safe-ideas.ts";

const tla = String.raw;
const { edit, lockstep } = useCopiedClone();
const SLOW = { timeout: 1_800_000 };

function editAll(edits: readonly Edit[]): void {
  for (const each of edits) edit(...each);
}

const PROVE_CODE = "prove Code --only ^handleRequestVoteRequest$ --workers 1 --attempts 1";

test("the proof of the code takes the type of a new field", SLOW, async () => {
  editAll(commitByVote(tla`RoleAfter(s, m) # Leader /\ m.commitIndex <= LastIndex(s)`));

  expect(await lockstep(PROVE_CODE)).toMatchObject({ exitCode: 0 });
});

test("both proofs name the line of an index that may be beyond the log", SLOW, async () => {
  editAll(commitByVote("RoleAfter(s, m) # Leader"));
  const lines = /Raft\.tla, line 1\d\d, as line 3\d\d uses it/;

  const ofSpec = "prove Raft --only defined:HandleRequestVoteRequest --workers 1 --attempts 1";
  expect((await lockstep(ofSpec)).stdout).toMatch(lines);
  expect((await lockstep(PROVE_CODE)).stdout).toMatch(lines);
});

const PROVE_RAFT = "prove Raft --only :SendAppendEntries --workers 1";
const FUZZ = "fuzz --runs 3 --workers 1";

test("a constant is proved for all values, and fuzz says how to give it one", SLOW, async () => {
  editAll(
    limitBatches(tla`CONSTANT MaxBatch
ASSUME MaxBatch \in Nat`),
  );

  expect(await lockstep(PROVE_RAFT)).toMatchObject({ exitCode: 0 });
  expect(await lockstep(FUZZ)).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining("in place of the CONSTANT: MaxBatch =="),
  });
});

test("that advice works", SLOW, async () => {
  editAll(limitBatches("MaxBatch == 1000"));

  expect(await lockstep(PROVE_RAFT)).toMatchObject({ exitCode: 0 });
  // The edit is not accepted yet, so the runs cannot be green.
  expect(await lockstep(FUZZ)).toMatchObject({
    exitCode: 1,
    stdout: expect.stringMatching(/^UNCERTIFIED {2}nothing went wrong/m),
  });
});

test("a set of servers is proved as a constant", SLOW, async () => {
  editAll(PREFERRED_SERVERS);

  const prove = "prove Raft --only ^(defined|Vote).*:HandleRequestVoteRequest --workers 1";
  expect(await lockstep(prove)).toMatchObject({ exitCode: 0 });
});

test("the random behaviors take a constant from the .cfg of a model", SLOW, async () => {
  editAll(limitBatches("CONSTANT MaxBatch"));
  edit("spec/MCFirstFour.cfg", /$/, "CONSTANT MaxBatch = 1\n");

  const model = "model FirstFour --engine compiled --workers 1 --random-steps 2000";
  expect((await lockstep(model)).stdout).toMatch(/^ALL HOLDS.*\n.* of 4 servers/m);
});
