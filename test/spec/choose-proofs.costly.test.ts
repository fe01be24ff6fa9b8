/** Which proofs `model --accept` and `model First` run for an edit. */
import { readdirSync } from "node:fs";
import { expect, test } from "vitest";
import { chooseProofs, PROOFS } from "../../src/cli/model/safety-proofs.ts";

test("each proof of the project is listed", () => {
  const files = readdirSync("spec/proofs").filter((name) => name.endsWith("Proof.tla"));

  expect(PROOFS.map((name) => `${name}.tla`).sort()).toEqual(files.sort());
});

test.each([
  ["LeaseHasTimeLeft", "RaftLeases", ["LeasesProof"]],
  ["LogCouldWin", "RaftPreVote", ["PreVoteProof"]],
  ["OneRoundTrip", "RaftRoundTrip", ["RoundTripProof"]],
  ["HasLeader", "RaftAvailability", ["AvailabilityProof", "ServerAvailabilityProof"]],
  ["VoteIsFree", "Raft", ["RaftProof", "RaftCompleteProof"]],
])("an edit of %s in %s needs the proofs %j", (name, module, proofs) => {
  expect(chooseProofs("spec", { edited: [{ name, module }], removed: [] })).toEqual({
    proofs,
    read: new Set([`${name} of ${module}.tla`]),
  });
});
