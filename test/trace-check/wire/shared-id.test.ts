/** A message of an unknown type may have the id of a request. */

import { expect, test } from "vitest";
import { checkTraces } from "../assuming.ts";
import { Script } from "./script.ts";

const REQUEST = { id: 2, from: "n3", to: "n2", type: "RequestVoteRequest", term: 2 };
const PING = { id: 2, from: "n3", to: "n2", type: "Ping", term: 1 };
const VOTE = { id: 2, from: "n2", to: "n3", type: "RequestVoteResponse", term: 2 };

/** n3 receives a vote. When n2 sends its reply, it has logged only the ping under that id. */
async function reportOn(voteGranted: boolean) {
  const request = { ...REQUEST, lastLogIndex: 0, lastLogTerm: 0 };
  const lines = [
    { format: "lockstep-raft-wire", version: 1, servers: ["n1", "n2", "n3"] },
    { server: "n3", sent: request },
    { server: "n3", sent: PING },
    { server: "n2", received: PING },
    { server: "n2", sent: { ...VOTE, voteGranted } },
    { server: "n3", received: { ...VOTE, voteGranted: true } },
    { server: "n2", received: request },
  ];
  return await checkTraces({ lines });
}

test("a vote that was sent breaks no rule, and is not certified without its request", async () => {
  expect(await reportOn(true)).toMatchObject({ rows: [{ verdict: "UNCERTIFIED" }] });
});

test("a vote that was sent as a rejection breaks WasSent", async () => {
  const report = await reportOn(false);
  expect(report).toMatchObject({ invalid: 1, divergences: [{ findings: [{ name: "WasSent" }] }] });
});

/** n1 receives an acknowledgement. n2 has logged only a pre-vote under that id. */
async function reportOnAcknowledgement(success: boolean) {
  const route = { id: 9, from: "n1", to: "n2", term: 1 };
  const entries = [{ term: 1, command: "x" }];
  const request = { ...route, type: "AppendEntriesRequest", entries };
  const preVote = { ...route, type: "RequestVoteRequest", preVote: true };
  const reply = { ...route, from: "n2", to: "n1", type: "AppendEntriesResponse", matchIndex: 1 };
  const lines = [
    ...new Script().elect(1, "2", 1).lines,
    { server: "n1", sent: request },
    { server: "n1", sent: preVote },
    { server: "n2", received: preVote },
    { server: "n2", sent: { ...reply, success } },
    { server: "n1", received: { ...reply, success: true } },
    { server: "n2", received: request },
  ];
  return await checkTraces({ lines });
}

test("an acknowledgement that was sent breaks no rule, also if a pre-vote has its id", async () => {
  expect(await reportOnAcknowledgement(true)).toMatchObject({ rows: [{ verdict: "UNCERTIFIED" }] });
  const { divergences } = await reportOnAcknowledgement(false);
  expect(divergences).toMatchObject([{ findings: [{ name: "WasSent" }] }]);
});
