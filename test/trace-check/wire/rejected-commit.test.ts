/** openraft takes the commit index also from a request that it rejects for its term. */
import { expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import { standingOf } from "../handlers/lines.ts";

const HEADER = { format: "lockstep-raft-wire", version: 1, servers: ["n1", "n2", "n3"] };

const send = (from: string, to: string, fields: object) => ({
  server: from,
  sent: { from, to, ...fields },
});

function carry(from: string, to: string, fields: object) {
  const line = send(from, to, fields);
  return [line, { server: to, received: line.sent }];
}

/** Only the first term begins with an empty log. */
function elect(leader: string, voter: string, term: number) {
  const last = { lastLogIndex: term - 1, lastLogTerm: term - 1 };
  return [
    ...carry(leader, voter, { type: "RequestVoteRequest", term, ...last }),
    ...carry(voter, leader, { type: "RequestVoteResponse", term, voteGranted: true }),
  ];
}

/** The request with the one entry of a term, whose index is that term. */
function request(term: number, leaderCommit: number) {
  const before = { prevLogIndex: term - 1, prevLogTerm: term - 1 };
  const entries = [{ term, command: `c${term}` }];
  return { type: "AppendEntriesRequest", term, ...before, entries, leaderCommit };
}

const replicate = (leader: string, follower: string, term: number) => [
  ...carry(leader, follower, request(term, 0)),
  ...carry(follower, leader, {
    type: "AppendEntriesResponse",
    term,
    success: true,
    matchIndex: term,
  }),
];

/** n1 has committed entry 1, and has told nobody. n2 leads term 2. */
const OPENING = [
  HEADER,
  ...elect("n1", "n2", 1),
  ...replicate("n1", "n2", 1),
  ...replicate("n1", "n3", 1),
  ...elect("n2", "n3", 2),
  send("n2", "n1", request(2, 0)),
];

const reject = (server: string, leaderCommit: number) => [
  ...carry("n1", server, request(1, leaderCommit)),
  send(server, "n1", { type: "AppendEntriesResponse", term: 2, success: false }),
];

const claim = (index: number) => send("n2", "n3", request(2, index));
const apply = (index: number) => ({ server: "n3", applied: { index, command: `c${index}` } });
const FOLLOWS = [...carry("n2", "n3", request(2, 0)), replicate("n2", "n3", 2)[2] ?? {}];

test.for([
  ["a leader passes it on", "certified", [...reject("n2", 1), claim(1)]],
  ["a leader passes on more than it has received", "IsCommitted", [...reject("n2", 1), claim(2)]],
  [
    "a leader passes on what only another server has got",
    "uncertified",
    [...reject("n3", 1), claim(1)],
  ],
  ["a leader passes it on before it arrives", "uncertified", [claim(1), ...reject("n2", 1)]],
  ["a follower applies it", "certified", [...FOLLOWS, ...reject("n3", 1), apply(1)]],
  ["a follower applies more", "MayApply", [...FOLLOWS, ...reject("n3", 1), apply(1), apply(2)]],
] as const)("%s: %s", async ([, standing, lines]) => {
  const result = await checkTraces({ lines: [...OPENING, ...lines] });
  expect(standingOf(result)).toBe(standing);
});
