/** The rules of RaftPreVote.tla: a failure with their offer, and a note without it. */
import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { type AdapterOffers, checkTraces } from "../../../src/check.ts";
import { PRE_VOTE_RULES } from "../../../trace-check/index.ts";
import { type AskingRaft, askingRaft, type Flaw } from "./asking-raft.ts";
import { ELECTED, nameFailure, play, trip } from "./asking-replays.ts";

const BOTH = { preVotes: true, stickyLeader: true };
/** All three have the first entry. */
const SETTLED = `${ELECTED}; ${trip("s1", "s3", "AppendEntries")}`;
const asks = (from: string, to: string) => `timeout ${from}; ${trip(from, to, "PreVote")}`;

const CASES: readonly [Flaw, string, string][] = [
  ["takes the term of a pre-vote", "HandleQuestion", asks("s1", "s2")],
  ["takes the term of the asker", "HandleQuestion@sendersTerm", `${ELECTED}; ${asks("s2", "s3")}`],
  [
    "does not compare logs",
    "LogCouldWin",
    `${ELECTED}; deliver s1 to s3 RequestVoteRequest; restart s2; ${asks("s3", "s2")}`,
  ],
  [
    "grants stale pre-votes",
    "TermCouldWin",
    `timeout s3; ${asks("s1", "s2")}; deliver s1 to s2 RequestVoteRequest; ${asks("s2", "s1")};
      deliver s3 to s2 PreVoteRequest`,
  ],
  ["needs one pre-vote", "MayCampaign", asks("s1", "s2")],
  ["grants as a leader", "LeaderRejects", `${SETTLED}; ${asks("s3", "s1")}`],
  ["grants as a follower", "FollowerRejects", `${SETTLED}; ${asks("s3", "s2")}`],
  [
    "keeps asking under a leader",
    "PreVotesUnderLeader",
    `${SETTLED}; restart s2; timeout s3; deliver s3 to s2 PreVoteRequest; tick s1;
      deliver s1 to s3 AppendEntriesRequest; deliver s2 to s3 PreVoteResponse`,
  ],
];

describe.each(CASES)("a Raft that %s", (flaw, name, moves) => {
  // One pre-vote is a majority of three servers.
  const servers = name === "MayCampaign" ? 5 : 3;
  const replay = { moves, dials: { servers } };
  const [rule = ""] = name.split("@");

  test(`fails by ${name}, only with the offer`, async () => {
    expect(await nameFailure(askingRaft(flaw, BOTH), replay)).toBe(name);
    expect(await nameFailure(askingRaft([], BOTH), replay)).toBeNull();
    expect(await nameFailure(askingRaft(flaw), replay)).toBeNull();
    expect(await nameFailure(askingRaft(flaw, BOTH), { ...replay, allow: [name] })).toBeNull();

    const needsSecond = /Rejects|UnderLeader/.test(rule);
    const first = await nameFailure(askingRaft(flaw, { preVotes: true }), replay);
    expect(first).toBe(needsSecond ? null : name);
  });

  // No line shows how long ago a follower has heard its leader.
  if (/Follower|UnderLeader/.test(rule)) return;
  test("passes `check` with a note", async () => {
    const [failure] = (await play(askingRaft(flaw, BOTH), replay)).failures;
    const checked = await checkTraces({ lines: [failure?.trace ?? ""] });
    expect(checked.divergences).toEqual([]);
    expect(JSON.stringify(checked)).toContain(`${rule} of RaftPreVote.tla is broken`);
  });
});

test("each rule has the name of a definition of the specification", () => {
  const spec = readFileSync("spec/extensions/RaftPreVote.tla", "utf8");
  for (const rule of Object.keys(PRE_VOTE_RULES)) expect(spec).toContain(`\n${rule}(s`);
});

test.for([
  ["a rejection", { type: "PreVoteResponse", voteGranted: false }, false],
  ["a grant", { type: "PreVoteResponse", voteGranted: true }, true],
  ["a request", { type: "PreVoteRequest", lastLogIndex: 0, lastLogTerm: 0 }, true],
] as const)("only a rejected pre-vote may bring a term: %s", async ([, fields, isNoted]) => {
  const message = { ...fields, from: "s1", to: "s2", term: 1 };
  const state = { currentTerm: 1, votedFor: null, role: "Follower", log: [] };
  const lines = [
    { format: "lockstep-raft-handlers", version: 1, servers: ["s1", "s2", "s3"] },
    { server: "s1", sent: [message], state: { ...state, votedFor: "s1", role: "Candidate" } },
    { server: "s2", received: message, state },
  ];
  const text = JSON.stringify(await checkTraces({ lines }));
  expect(text.includes("raised its term without an election")).toBe(isNoted);
});

test("a pre-vote that clears a vote fails", async () => {
  const raft = askingRaft("forgets its vote at a pre-vote", BOTH);
  const [failure] = (await play(raft, { moves: `${SETTLED}; ${asks("s3", "s2")}` })).failures;
  expect(failure?.moves.at(-1)?.move).toMatch(/^deliver s3 to s2 PreVoteRequest/);
});

test("the name of a harmless design still fails the bug beside it", async () => {
  const raft = askingRaft("takes the term of a pre-vote", BOTH);
  const allow = ["HandleQuestion@sendersTerm"];
  expect(await nameFailure(raft, { moves: asks("s1", "s2"), allow })).toBe("HandleQuestion");
});

test("a grant that has waited for a write counts by the moment of its request", async () => {
  // s2 grants s3 a pre-vote while it stores its vote. Its reply leaves after it has got an entry.
  const moves = `timeout s3; timeout s1; ${trip("s1", "s2", "PreVote")}; flush s1;
    deliver s1 to s2 RequestVoteRequest; deliver s1 to s3 RequestVoteRequest; flush s3; flush s3;
    deliver s3 to s1 RequestVoteResponse; timeout s3; deliver s3 to s2 PreVoteRequest; flush s1;
    tick s1; deliver s1 to s2 AppendEntriesRequest; flush s2; flush s2; flush s2;
    deliver s2 to s3 PreVoteResponse`;
  const report = await play(askingRaft([], { ...BOTH, writesLater: true }), { moves });
  expect(report).toMatchObject({ failures: [], notes: [] });
});

describe("a server that returns", () => {
  const phase = { closingPhase: "returningServer" };
  const FLAW = "campaigns without asking when cut off";

  test("must depose nobody", async () => {
    const [failure] = (await play(askingRaft(FLAW, BOTH), { phase })).failures;
    expect(failure?.property).toBe("NewTermsHaveCause");
    expect(failure?.ending?.fault).toContain("is cut off");
    expect(await nameFailure(askingRaft([], BOTH), { phase })).toBeNull();
  });

  test("is not cut off if one start of the run lacks the offer", async () => {
    const raft = askingRaft(FLAW, BOTH);
    const offers: AdapterOffers = { ticks: true, preVotes: true };
    const mixed: AskingRaft = (call) =>
      call.do === "start" && call.server === "s2" ? { ...raft(call), offers } : raft(call);
    expect(await nameFailure(mixed, { phase })).toBeNull();
  });
});
