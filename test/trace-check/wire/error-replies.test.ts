/** A halted server answers each request with one type of error. Which ones a run has must not matter. */
import { expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import { EMPTY, entry, Script } from "./script.ts";

const REQUESTS = {
  preVote: { type: "RequestVoteRequest", preVote: true, lastLogIndex: 0, lastLogTerm: 0 },
  vote: { type: "RequestVoteRequest", lastLogIndex: 0, lastLogTerm: 0 },
  entries: { type: "AppendEntriesRequest", prevLogIndex: 0, prevLogTerm: 0, entries: [] },
};

type Request = keyof typeof REQUESTS;

function failAt(requests: readonly Request[], reply: object, followers: string): Script {
  const run = new Script().elect(1, "2", 1).copy(1, "2", 1, EMPTY, []);
  run.copy(1, followers, 1, EMPTY, [entry(1)]);
  for (const name of requests) {
    const { id } = run.receive(run.send(1, 3, { term: 1, ...REQUESTS[name] }));
    run.receive(run.send(3, 1, { ...reply, id }));
  }
  return run.commit(1, 1, [1, 1]);
}

const REPLIES = [
  { type: "ErrorResponse", errorCode: 1015, errorMsg: "not active" },
  { type: "Halted", code: 7 },
];
const SETS: readonly Request[][] = [
  ["preVote"],
  ["entries"],
  ["preVote", "entries"],
  ["preVote", "vote", "entries"],
];

test.for(
  REPLIES.flatMap((reply) => SETS.map((requests) => [reply.type, requests, reply] as const)),
)("%s in reply to %j counts for nothing", async ([, requests, reply]) => {
  const { rows } = await checkTraces(failAt(requests, reply, "2"));
  expect(rows, JSON.stringify(rows)).toMatchObject([{ verdict: "PASSED" }]);
  expect((await checkTraces(failAt(requests, reply, ""))).accepted).toBe(false);
});
