/** The invariant check alone, on the answers to clients. */
import { expect, test } from "vitest";
import { MAX_CLOSED } from "../../../trace-check/violations/invariants/recent.ts";
import { invariantChecker, outcomeOf } from "./invariants-alone.ts";

const entries = (...commands: (string | null)[]) =>
  commands.map((command) => ({ term: 1, command }));
const commits = (server: string, ...commands: (string | null)[]) => ({
  server,
  state: { currentTerm: 1, log: entries(...commands), commitIndex: commands.length },
});
const asks = (server: string, id: string, command?: string) => ({
  server,
  asked: [command === undefined ? { id, read: true } : { id, command }],
});
const answers = (server: string, id: string, index: number | "refused") => ({
  server,
  answered: [index === "refused" ? { id, refused: true } : { id, index }],
});
const written = [asks("n1", "w", "a"), commits("n1", null, "a"), answers("n1", "w", 2)];
const batch = (command: string[]) => [
  asks("n1", "v", "a"),
  asks("n1", "w", "b"),
  { server: "n1", state: { log: [{ term: 1, command }], commitIndex: 1 } },
  answers("n1", "v", 1),
  answers("n1", "w", 1),
];

test.each([
  ["a read that sees the write", [...written, asks("n2", "r"), answers("n2", "r", 2)], null],
  ["a stale read", [...written, asks("n2", "r"), answers("n2", "r", 1)], "ReadsAreFresh"],
  [
    "a read that began before the answer",
    [asks("n2", "r"), ...written, answers("n2", "r", 1)],
    null,
  ],
  [
    "a retry of that read, after it was answered",
    [asks("n2", "r"), answers("n2", "r", 0), ...written, asks("n3", "r"), answers("n3", "r", 0)],
    null,
  ],
  [
    "a read behind an earlier read",
    [
      commits("n1", "a"),
      asks("n1", "q"),
      answers("n1", "q", 1),
      asks("n2", "r"),
      answers("n2", "r", 0),
    ],
    "ReadsAreFresh",
  ],
  [
    "a read behind by an empty entry",
    [
      commits("n1", "a", null),
      asks("n1", "q"),
      answers("n1", "q", 2),
      asks("n2", "r"),
      answers("n2", "r", 1),
    ],
    null,
  ],
  [
    "a read that lacks an entry whose command is logged later",
    [
      asks("n1", "q"),
      answers("n1", "q", 1),
      asks("n2", "r"),
      answers("n2", "r", 0),
      commits("n1", "a"),
    ],
    "ReadsAreFresh",
  ],
  [
    "an answer with another index",
    [...written.slice(0, 2), answers("n1", "w", 1)],
    "AcknowledgedIsCommitted",
  ],
  [
    "an acknowledged command that is lost",
    [asks("n1", "w", "a"), answers("n1", "w", 1), commits("n2", "b")],
    "AcknowledgedIsCommitted",
  ],
  ["two requests in a batch", batch(["a", "b"]), null],
  ["a request that a batch lacks", batch(["a", "c"]), "AcknowledgedIsCommitted"],
  [
    "two requests in one entry",
    [asks("n1", "v", "a"), ...written, answers("n1", "v", 2)],
    "AcknowledgedIsCommitted",
  ],
  [
    "a retry that gets the same answer",
    [...written, asks("n2", "w", "a"), answers("n2", "w", 2)],
    null,
  ],
  [
    "a write that is ordered before an earlier answer",
    [
      commits("n1", "b"),
      asks("n1", "r"),
      answers("n1", "r", 1),
      asks("n1", "w", "b"),
      answers("n1", "w", 1),
    ],
    "AcknowledgedIsCommitted",
  ],
  [
    "a rejected command that runs later",
    [asks("n1", "w", "a"), answers("n1", "w", "refused"), commits("n2", "a")],
    "RefusedNeverRuns",
  ],
  [
    "a command that is rejected after it ran",
    [asks("n1", "w", "a"), commits("n2", "a"), answers("n1", "w", "refused")],
    "RefusedNeverRuns",
  ],
  [
    "a rejected command that is asked for again",
    [asks("n2", "w", "a"), answers("n2", "w", "refused"), ...written],
    null,
  ],
  [
    "a rejected command that another client asks for too",
    [asks("n2", "v", "a"), ...written, answers("n2", "v", "refused")],
    null,
  ],
  [
    "a request that is acknowledged and rejected, beside one with an equal command",
    [asks("n2", "v", "a"), ...written, answers("n1", "w", "refused")],
    "RefusedNeverRuns",
  ],
  [
    "a rejected command that equals an earlier one",
    [...written, asks("n2", "v", "a"), answers("n2", "v", "refused"), commits("n2", null, "a")],
    null,
  ],
] as const)("%s", (_, calls, property) => {
  expect(outcomeOf(calls)).toBe(property);
});

test("in several files, only messages make an answer earlier than a read", () => {
  const heartbeat = (leaderCommit: number) => ({
    type: "AppendEntriesRequest",
    from: "n1",
    to: "n2",
    term: 1,
    leaderCommit,
  });
  const staleAfter = (received: object | undefined) => [
    { server: "n1", sent: [heartbeat(1)] },
    ...written,
    { server: "n1", sent: [heartbeat(1), heartbeat(2)] },
    { server: "n2", received },
    asks("n2", "r"),
    answers("n2", "r", 1),
  ];
  expect(outcomeOf(staleAfter(undefined), { isInTimeOrder: false })).toBeNull();
  // This one may be the first heartbeat, which was sent before the answer.
  expect(outcomeOf(staleAfter(heartbeat(1)), { isInTimeOrder: false })).toBeNull();
  expect(outcomeOf(staleAfter(heartbeat(2)), { isInTimeOrder: false })).toBe("ReadsAreFresh");
  const sameServer = [...written, asks("n1", "r"), answers("n1", "r", 1)];
  expect(outcomeOf(sameServer, { isInTimeOrder: false })).toBe("ReadsAreFresh");
});

test("its memory for clients grows with the open requests, and not with the trace", () => {
  const { checker, take } = invariantChecker();
  take(asks("n2", "old"));
  for (let index = 1; index <= 3 * MAX_CLOSED; index++) {
    take({
      server: "n1",
      asked: [
        { id: `w${index}`, command: `set ${index}` },
        { id: `v${index}`, command: `refused ${index}` },
        { id: `r${index}`, read: true },
      ],
      answered: [
        { id: `w${index}`, index },
        { id: `v${index}`, refused: true },
        { id: `r${index}`, index },
      ],
    });
    if (checker.clientMemory > 6 * MAX_CLOSED) expect.fail(`${checker.clientMemory} at ${index}`);
  }
  expect(take(answers("n2", "old", 0))).toBeNull();
  take(asks("n2", "new"));
  expect(take(answers("n2", "new", 1))).toBe("ReadsAreFresh");
});

test("in several files, a later line may be the retry of a rejected command that ran", () => {
  const ran = [asks("n1", "w", "a"), answers("n1", "w", "refused"), commits("n2", "a")];
  expect(outcomeOf(ran, { isInTimeOrder: false })).toBe("RefusedNeverRuns");
  expect(outcomeOf([...ran, asks("n3", "w", "a")], { isInTimeOrder: false })).toBeNull();
});

test("a read must not be ahead of its state machine, also if only a later line shows that", () => {
  const served = [commits("n1", "a"), asks("n1", "r"), answers("n1", "r", 1)];
  const then = (line: object) => outcomeOf([...served, { server: "n1", ...line }]);
  expect(then({ state: { lastApplied: 1 } })).toBeNull();
  expect(then({ restarted: true, applied: ["a"] })).toBeNull();
  expect(then({ state: { lastApplied: 0 } })).toBe("ReadsAreApplied");
  expect(then({ applied: ["a"] })).toBe("ReadsAreApplied");
});

test("a read that lacks a command far behind the earlier answer is stale", () => {
  const reads = [asks("n1", "q"), answers("n1", "q", 500), asks("n2", "r"), answers("n2", "r", 0)];
  expect(outcomeOf([...reads, commits("n1", null)])).toBeNull();
  expect(outcomeOf([...reads, commits("n1", "a")])).toBe("ReadsAreFresh");
});

test("an acknowledged write must be on some server when the trace ends", () => {
  const wiped = { server: "n1", restarted: true, state: { log: [], commitIndex: 0 } };
  const copy = { server: "n2", state: { log: entries(null, "a") } };
  expect(outcomeOf([...written, wiped])).toBe("AcknowledgedIsKept");
  expect(outcomeOf([...written, wiped, { server: "n1", state: {} }])).toBe("AcknowledgedIsKept");
  expect(outcomeOf([{ server: "n3", state: {} }, ...written, wiped])).toBe("AcknowledgedIsKept");
  const vote = { server: "n1", received: { type: "RequestVoteRequest", from: "n2", term: 2 } };
  expect(outcomeOf([...written, wiped, vote])).toBe("AcknowledgedIsKept");
  expect(outcomeOf([...written, wiped, copy])).toBeNull();
  const header = { witnesses: ["n2"] };
  expect(outcomeOf([...written, wiped, copy], { header })).toBe("AcknowledgedIsKept");
});

test("a read that cannot be compared is counted", () => {
  const { take, undecided } = invariantChecker();
  take({ ...commits("n1", "a"), applied: [] });
  for (const call of [asks("n1", "r"), answers("n1", "r", 1)]) take(call);
  expect(undecided.count).toBe(1);
});

test("a lastApplied that never leaves 0 may be a field that the program does not set", () => {
  const read = { ...answers("n1", "r", 1), state: { lastApplied: 0 } };
  const { checker, take, undecided } = invariantChecker();
  for (const call of [commits("n1", "a"), asks("n1", "r"), read]) expect(take(call)).toBeNull();
  expect(checker.end()).toBeNull();
  expect(undecided.count).toBe(1);
  expect(take({ server: "n1", state: { lastApplied: 1 } })).toBe("ReadsAreApplied");
});

test("a read fails if its entry is applied only later: after a restart, or after its commit", () => {
  const applies = (...applied: string[]) => ({ server: "n1", applied });
  const read = (index: number) => [asks("n1", "r"), answers("n1", "r", index)];
  const restarted = [commits("n1", "a", "b"), applies("a"), { server: "n1", restarted: true }];
  expect(outcomeOf([...restarted, ...read(1), applies("a", "b")])).toBe("ReadsAreApplied");
  // A state machine on disk has kept the first command.
  expect(outcomeOf([...restarted, ...read(1), applies("b")])).toBeNull();
  const appended = { server: "n1", state: { currentTerm: 1, log: entries("a") } };
  const late = { ...commits("n1", "a"), ...applies("a") };
  expect(outcomeOf([appended, ...read(1), late])).toBe("ReadsAreApplied");
  expect(outcomeOf([appended, late, ...read(1)])).toBeNull();
});
