import { expect, test } from "vitest";
import { describeUneditedCopies } from "../../src/cli/model/accept.ts";
import type { Unit } from "../../src/tla/edits/outline.ts";

/** The copies that are named after edits of these definitions. */
function listCopies(...keys: string[]) {
  const edited = keys.map((key) => key.split(".")).map(([module, name]) => ({ module, name }));
  return describeUneditedCopies("spec", edited as Unit[]).map((line) => line.split(" ")[2]);
}

test("accepting an edit names each copy that is unchanged", () => {
  expect(listCopies("Raft.BecomeLeader")).toEqual(["BecomeLeaderByVoters", "ReducedNext"]);
  const copies = ["RaftMembership.BecomeLeaderByVoters", "RaftReduced.ReducedBecomeLeader"];
  expect(listCopies("Raft.BecomeLeader", ...copies)).toEqual(["ReducedMembershipNext"]);
  expect(listCopies("RaftSnapshots.CompactLog")).toEqual([]);
});
