/** Servers that have a term, a log or a snapshot before their first call. */
import { expect, test } from "vitest";
import { reportOn, verdictOf } from "./lines.ts";

const entry = (term: number, command: string) => ({ term, command });
const begins = (server: string, state: object) => ({ server, initial: true, state });

/** n1 takes the lead in term 4, and sends the last entry that n2 lacks. */
const calls = [
  { server: "n1", state: { currentTerm: 4, role: "Candidate", votedFor: "n1" } },
  {
    server: "n2",
    received: { type: "RequestVote", from: "n1", term: 4, lastLogIndex: 5, lastLogTerm: 3 },
    sent: [{ type: "RequestVoteResponse", to: "n1", term: 4, voteGranted: true }],
    state: { currentTerm: 4, votedFor: "n1", commitIndex: 4 },
  },
  {
    server: "n1",
    received: { type: "RequestVoteResponse", from: "n2", term: 4, voteGranted: true },
    sent: [
      {
        type: "AppendEntries",
        to: "n2",
        term: 4,
        prevLogIndex: 4,
        prevLogTerm: 3,
        entries: [entry(3, "e")],
        leaderCommit: 4,
      },
    ],
    state: { currentTerm: 4, role: "Leader", commitIndex: 4 },
  },
];

test("may have a log as a snapshot on one server, and as entries on the others", async () => {
  const log = ["a", "b", "c", "d", "e"].map((command) => entry(3, command));
  const report = await reportOn([
    begins("n1", { currentTerm: 3, log, commitIndex: 4, lastApplied: 2 }),
    begins("n2", { currentTerm: 3, log: [], snapshotIndex: 4, snapshotTerm: 3 }),
    ...calls,
  ]);
  expect(report).toMatchObject({ passed: true, basis: { committed: 4 } });
});

test("must keep what was committed before", async () => {
  const log = [entry(1, "a"), entry(3, "b")];
  const report = await reportOn([
    begins("n1", { currentTerm: 3, log: [entry(3, "x")] }),
    begins("n2", { currentTerm: 3, log, commitIndex: 2 }),
    calls[0] as object,
    {
      ...calls[1],
      received: { type: "RequestVote", from: "n1", term: 4 },
      state: { currentTerm: 4, votedFor: "n1", role: "Follower", log, commitIndex: 4 },
    },
  ]);
  const [divergence] = report.divergences;
  expect(divergence).toMatchObject({ server: "n2", action: "HandleRequestVoteRequest" });
});

test("cannot win a term that has had a leader", async () => {
  const vote = { type: "RequestVoteResponse", from: "n3", to: "n1", term: 2, voteGranted: true };
  const request = { type: "RequestVote", from: "n1", to: "n3", term: 2 };
  const report = await reportOn([
    begins("n1", { currentTerm: 1, log: [] }),
    begins("n2", { currentTerm: 2, log: [entry(2, "a")] }),
    { server: "n1", state: { currentTerm: 2, role: "Candidate", votedFor: "n1", log: [] } },
    { server: "n3", received: request, sent: [vote], state: { currentTerm: 2, votedFor: "n1" } },
    { server: "n1", received: vote, state: { role: "Leader" } },
    { server: "n1", state: { role: "Leader", log: [entry(2, "b")] } },
  ]);
  expect(verdictOf(report)).toBe("ContinuesStart");
});

test.each([
  ["a log without a term", [begins("n1", { log: [] })], /currentTerm: the field is missing/],
  [
    "a snapshot without its term",
    [begins("n1", { currentTerm: 1, log: [], snapshotIndex: 3 })],
    /snapshotTerm: the field is missing/,
  ],
  [
    "different entries that are committed",
    [
      begins("n1", { currentTerm: 1, log: [entry(1, "a")], commitIndex: 1 }),
      begins("n2", { currentTerm: 1, log: [entry(1, "b")], commitIndex: 1 }),
    ],
    /calls:3: .*n2 and n1 have committed different entries at index 1/,
  ],
  [
    "a state after the first call",
    [calls[0] as object, begins("n1", { currentTerm: 4, log: [] })],
    /n1 has begun already/,
  ],
])("do not begin with %s", async (_, lines, message) => {
  expect(verdictOf(await reportOn(lines))).toMatch(message);
});
