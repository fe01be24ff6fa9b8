// Covers 0.12.0: schema adapter #/offers
// Covers 0.12.0: schema adapter #/offers/members
// Covers 0.12.0: schema adapter #/offers/writesLater
// Covers 0.12.0: schema adapter #/offers/preVotes
// Covers 0.12.0: schema adapter #/offers/stickyLeader
// Covers 0.12.0: schema adapter #/offers/stalledDisks
// Covers 0.12.0: schema adapter #/offers/answersChanges
// Covers 0.12.0: schema adapter #/offers/longSeries
// Covers 0.12.0: schema adapter #/offers/witnesses
import assert from "node:assert/strict";
import { fuzzRaft } from "lockstep-raft/check";

// A sole voter with the offers that newer ones extend. It takes any `id` for that of a command.
const offers = { members: "append", writesLater: true, answers: true };
const state = { currentTerm: 0, votedFor: null, role: "Follower", log: [], commitIndex: 0 };
const changes = [];

function answer(call) {
  if (call.do === "timeout")
    Object.assign(state, { currentTerm: 1, votedFor: "s1", role: "Leader" });
  if (call.do === "change") changes.push(call);
  return { state, ...(call.do === "start" && { offers }) };
}

const replay = JSON.stringify({
  format: "lockstep-schedule",
  version: 1,
  forgotten: null,
  adapter: { seed: 1, heals: false },
  dials: { servers: 2, firstVoters: 1 },
  moves: ["timeout s1", "change s1 to s1,s2"],
});
assert.equal((await fuzzRaft(answer, { replay })).verdict, "holds");
assert.deepEqual(changes, [{ do: "change", server: "s1", voters: ["s1", "s2"], learners: [] }]);
