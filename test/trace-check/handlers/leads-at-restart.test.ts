/** A single voter may elect itself in the call of its restart, as canonical/raft does. */
import { expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import { HEADER } from "./lines.ts";

function restartAsLeader(voters: readonly string[]) {
  const leads = {
    currentTerm: 1,
    votedFor: "n1",
    role: "Leader",
    log: [{ term: 1, command: null }],
  };
  const follows = { currentTerm: 0, votedFor: null, role: "Follower", log: [] };
  const read = { asked: [{ id: "r1", read: true }], answered: [{ id: "r1", refused: true }] };
  const lines = [
    { ...HEADER, voters },
    { server: "n1", state: follows },
    { server: "n1", restarted: true, state: leads },
    { server: "n2", ...read, state: follows },
  ];
  return checkTraces({ lines });
}

test("its line keeps its place, so a trace with clients is certified", async () => {
  expect(await restartAsLeader(["n1"])).toMatchObject({ certified: true });
});

test("one of three voters cannot do that", async () => {
  expect(await restartAsLeader(HEADER.servers)).toMatchObject({ passed: false });
});
