import { expect, test } from "vitest";
import { HandlerChecker } from "../../../src/check.ts";
import { checkLive, checkWhole, NO_FAILURE, NO_VERDICT } from "./both-ways.ts";

const HEADER = { format: "lockstep-raft-handlers", version: 1, servers: ["a", "b", "c"] };
const COMMANDS = ["p", "q", "r"];
const LOG = COMMANDS.map((command) => ({ term: 1, command }));
const TERMS = COMMANDS.map(() => ({ term: 1 }));
const ASKED = COMMANDS.map((command, id) => ({ id, command }));

const message = (type: string, from: string, to: string, fields: object) => ({
  type,
  from,
  to,
  term: 1,
  ...fields,
});
const request = message("RequestVoteRequest", "a", "b", { lastLogIndex: 0, lastLogTerm: 0 });
const vote = message("RequestVoteResponse", "b", "a", { voteGranted: true });
const ack = message("AppendEntriesResponse", "b", "a", { success: true, matchIndex: 3 });
const append = (to: string, entries: object[], leaderCommit: number) =>
  message("AppendEntriesRequest", "a", to, {
    prevLogIndex: 0,
    prevLogTerm: 0,
    entries,
    leaderCommit,
  });

/** Server a is elected, and commits three entries with b. */
const commit = (entries: object[], asked: object[]) => [
  {
    server: "a",
    sent: [request],
    state: { currentTerm: 1, votedFor: "a", role: "Candidate", log: [] },
  },
  {
    server: "b",
    received: request,
    sent: [vote],
    state: { currentTerm: 1, votedFor: "a", role: "Follower", log: [] },
  },
  { server: "a", received: vote, state: { role: "Leader" } },
  { server: "a", asked, sent: [append("b", entries, 0)], state: { log: entries } },
  { server: "b", received: append("b", entries, 0), sent: [ack] },
  { server: "a", received: ack, state: { commitIndex: 3 } },
];
const answerFrom = (first: number) => [
  ...commit(LOG, ASKED),
  { server: "a", answered: [0, 1, 2].map((id) => ({ id, index: id + first })) },
];

const applyEarly = (second: string) => [
  ...commit(TERMS, []),
  { server: "a", applied: ["p", second] },
  { server: "a", sent: [append("c", LOG, 3)] },
];
const LOW = { server: "c", state: { currentTerm: 0, log: [], commitIndex: 0, lastApplied: -1 } };
const FORGETS = { server: "b", state: { currentTerm: 0 } };
const inGroup = (group: string, calls: object[]) => calls.map((call) => ({ ...call, group }));

test.each([
  ["a correct run", answerFrom(1), NO_FAILURE],
  ["answers that count from 0", answerFrom(0), NO_VERDICT],
  ["a lastApplied that counts from 0", [LOW, ...commit(LOG, ASKED)], NO_VERDICT],
  ["the right command, applied before a line has its entry", applyEarly("q"), NO_FAILURE],
  ["a wrong command, applied before a line has its entry", applyEarly("z"), "FAILED at 8"],
  [
    "two correct groups",
    [...inGroup("x", answerFrom(1)), ...inGroup("y", answerFrom(1))],
    NO_FAILURE,
  ],
  [
    "a fault in the second group",
    [...inGroup("x", answerFrom(1)), ...inGroup("y", [...answerFrom(1), FORGETS])],
    "FAILED at 16",
  ],
])("all entry points agree on %s", async (_, calls, verdict) => {
  const lines = [HEADER, ...calls];
  expect(await checkWhole(lines)).toBe(verdict);
  expect(checkLive(lines)).toBe(verdict);
  expect(checkLive(lines, true)).toBe(verdict);
});

test("a state machine that begins again is a question, unless a simulator has logged each restart", () => {
  const reach = (index: number) => ({
    server: "b",
    state: { commitIndex: index, lastApplied: index },
  });
  const heartbeat = append("b", LOG, 3);
  const lines = [
    HEADER,
    ...commit(LOG, []),
    { server: "a", sent: [heartbeat] },
    { ...reach(3), received: heartbeat, sent: [ack] },
    reach(0),
  ];
  expect(checkLive(lines)).toBe(NO_VERDICT);
  expect(checkLive(lines, true)).toBe("FAILED at 10");
});

test("the caller may change a line after it is taken", () => {
  const checker = new HandlerChecker(HEADER);
  const log = structuredClone(LOG);
  for (const call of commit(log, [])) checker.take(call);
  log.length = 0;
  expect(checker.finish()).toBeNull();
});

test("take returns a failure at its line, and an invalid line after it changes nothing", () => {
  const checker = new HandlerChecker(HEADER);
  for (const call of commit(LOG, [])) expect(checker.take(call)).toBeNull();
  const failure = checker.take(FORGETS);
  expect(failure).toMatchObject({ line: 8 });
  expect(checker.take({ server: [] })).toEqual(failure);
  expect(checker.finish()).toEqual(failure);
});

test("a trace without calls has no verdict", () => {
  expect(() => new HandlerChecker(HEADER).finish()).toThrow("it has no calls");
});

test.each([
  [true, commit(LOG, [])],
  [false, commit(LOG, []).filter(({ received }) => received !== vote)],
])("without a failure, certified may be %s", (certified, calls) => {
  const checker = new HandlerChecker(HEADER, { allow: ["IsMajority"] });
  for (const call of calls) checker.take(call);
  expect(checker.certified).toBe(false);
  expect(checker.finish()).toBeNull();
  expect(checker.certified).toBe(certified);
});
