/** A server that ignores a larger term is safe, but it differs from the paper. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";

const read = (name: string) =>
  readFileSync(join(import.meta.dirname, `samples/verdicts/ignores-a-later-${name}.ndjson`), "utf8")
    .trimEnd()
    .split("\n");

test("a leader that sends again after a reply of a larger term gets a note", async () => {
  const lines = read("reply");
  expect(await checkTraces({ lines })).toMatchObject({
    passed: true,
    differences: [{ kind: "LargerTermIgnored", line: 8 }],
  });
  expect((await checkTraces({ lines }, { strict: true })).divergences).toMatchObject([{ line: 8 }]);
});

const AFTER_REPLY = read("reply").slice(0, -1);
const TO_C = { type: "RequestVoteRequest", from: "a", to: "c", lastLogIndex: 0, lastLogTerm: 0 };
const asks = (term: number) => ({
  server: "a",
  sent: [{ ...TO_C, term }],
  state: { currentTerm: term, votedFor: "a", role: "Candidate", log: [], commitIndex: 0 },
});
const RESTART = {
  server: "a",
  restarted: true,
  state: { currentTerm: 1, votedFor: "a", role: "Follower", log: [], commitIndex: 0 },
};

test.for([
  ["ignores a candidate while it leads", read("candidate")],
  ["sends nothing more", AFTER_REPLY],
  ["reaches that term before it sends", [...AFTER_REPLY, RESTART, asks(2)]],
] as const)("a server that %s passes a strict check", async ([, lines]) => {
  expect(await checkTraces({ lines }, { strict: true })).toMatchObject({ passed: true });
});

const CANDIDATE = { currentTerm: 1, votedFor: "a", role: "Candidate", log: [] };
const askOf = (from: string, to: string, term: number) => ({ ...TO_C, from, to, term });
const voteOf = (from: string, term: number, voteGranted: boolean) => ({
  type: "RequestVoteResponse",
  from,
  to: "a",
  term,
  voteGranted,
});

/** The candidate a gets a message of term 2 from c, and then the vote of b in term 1. */
function winAfter(later: object | undefined) {
  const ofC = { currentTerm: 2, votedFor: "c", role: "Candidate", log: [] };
  const ofB = { ...CANDIDATE, role: "Follower" };
  return [
    { format: "lockstep-raft-handlers", version: 1, servers: ["a", "b", "c"] },
    { server: "a", sent: [askOf("a", "b", 1), askOf("a", "c", 1)], state: CANDIDATE },
    { server: "b", received: askOf("a", "b", 1), sent: [voteOf("b", 1, true)], state: ofB },
    { server: "c", sent: [askOf("c", "b", 1)], state: { ...ofC, currentTerm: 1 } },
    { server: "c", sent: [askOf("c", "a", 2)], state: ofC },
    { server: "c", received: askOf("a", "c", 1), sent: [voteOf("c", 2, false)], state: ofC },
    { server: "a", received: later, state: CANDIDATE },
    { server: "a", received: voteOf("b", 1, true), state: { ...CANDIDATE, role: "Leader" } },
  ];
}

test.for([
  ["a rejection", voteOf("c", 2, false)],
  ["a request for its vote", askOf("c", "a", 2)],
] as const)(
  "a candidate that wins after %s in a later term fails a strict check",
  async ([, later]) => {
    const lines = winAfter(later);
    expect(await checkTraces({ lines })).toMatchObject({
      passed: true,
      differences: [{ kind: "LargerTermIgnored", line: 8 }],
    });
    expect((await checkTraces({ lines }, { strict: true })).divergences).toMatchObject([
      { line: 8 },
    ]);
  },
);

test("a candidate that has not seen the later term may win in a strict check", async () => {
  const report = await checkTraces({ lines: winAfter(undefined) }, { strict: true });
  expect(report).toMatchObject({ passed: true });
});
