/** In a log that counts from 0, as in Ratis, a pre-vote with the index 0 and a term names a real entry. */
import { expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";

const HEADER = {
  format: "lockstep-raft-wire",
  version: 1,
  servers: ["a", "b", "c"],
  firstIndex: 0,
};

function carry(from: string, to: string, fields: object) {
  const message = { from, to, term: 1, ...fields };
  return [
    { server: from, sent: message },
    { server: to, received: message },
  ];
}

/** b acknowledges so many entries, gets a snapshot, restarts, and shows a log that ends at index 0. */
function play(count: number, lastLogTerm: number) {
  const entries = Array.from({ length: count }, (_, index) => ({ term: 1, command: `c${index}` }));
  const start = { prevLogIndex: -1, prevLogTerm: 0, leaderCommit: -1 };
  return [
    HEADER,
    ...carry("a", "b", { type: "RequestVoteRequest", lastLogIndex: -1, lastLogTerm: 0 }),
    ...carry("b", "a", { type: "RequestVoteResponse", voteGranted: true }),
    ...carry("a", "b", { type: "AppendEntriesRequest", ...start, entries }),
    ...carry("b", "a", { type: "AppendEntriesResponse", success: true, matchIndex: count - 1 }),
    ...carry("a", "b", {
      type: "InstallSnapshotRequest",
      lastIncludedIndex: 0,
      lastIncludedTerm: 1,
    }),
    { server: "b", restarted: true },
    ...carry("b", "c", { type: "RequestVoteRequest", preVote: true, lastLogIndex: 0, lastLogTerm }),
  ];
}

test.for([
  ["that entry is all that it has acknowledged", 1, 1, true],
  ["it has acknowledged a further entry", 2, 1, false],
  ["it shows no term", 1, 0, false],
] as const)("%s", async ([, count, lastLogTerm, passed]) => {
  const result = await checkTraces({ lines: play(count, lastLogTerm) });
  expect(result.passed).toBe(passed);
  expect(JSON.stringify(result.rows).includes("zeroLogEnd")).toBe(!passed);
});
