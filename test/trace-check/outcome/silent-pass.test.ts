/** Each case has a form that passes in silence, and a twin whose pass must say what it left open. */
import { expect, test } from "vitest";
import { parseJson, roundedIn } from "../../../trace-check/reading/json.ts";
import { outcomeOf, secondJudge } from "./second-judge.ts";

const leader = (entries: readonly object[], state: object = {}, more: object = {}) => {
  const log = entries.map((entry) => ({ term: 1, ...entry }));
  const shown = { currentTerm: 1, role: "Leader", log, commitIndex: log.length, ...state };
  return { server: "n1", state: shown, ...more };
};
const asks = (request: object) => leader([], {}, { asked: [{ id: "a", ...request }] });
const commits = (command: unknown, ...entries: object[]) => [asks({ command }), leader(entries)];
const applies = (entry: object, value: unknown) => [
  leader([entry], { lastApplied: 1 }, { applied: [value] }),
];
const typed = (path: string) => ({ command: [1], $types: { [path]: "set" } });
const lset = (index: number) => ({ op: "lset", index });

const compacted = { server: "n1", state: { snapshotIndex: 1, log: [] } };
const stale = { server: "n2", state: { currentTerm: 1, log: [{ term: 1, command: "z" }] } };

function getsSnapshot(done: boolean, state: object) {
  const snapshot = { type: "InstallSnapshotRequest", term: 2, lastIncludedIndex: 1, done };
  const received = { ...snapshot, from: "n1", to: "n2" };
  return { server: "n2", received, state: { currentTerm: 2, log: [2, []], ...state } };
}

function admitted(calls: readonly object[]): string {
  const { judge, take, undecided } = secondJudge();
  for (const call of calls) expect(take(call)).toBeNull();
  expect(judge.end()).toBeNull();
  return [...judge.notCompared(true), ...undecided.reasons].join("\n");
}

// biome-ignore format: one case a line
const TWINS: readonly (readonly [string, string, (isExact: boolean) => readonly object[]])[] = [
  ["an added index", "their requests lack", (isExact) => commits({ op: "clear" }, { op: "clear", index: isExact ? 1 : "users" })],
  ["a changed index", "no earlier request", (isExact) => commits(lset(3), lset(isExact ? 3 : 7))],
  ["an index that is not applied", "the very command", (isExact) => applies({ command: "lset", index: isExact ? 1 : 7 }, "lset")],
  ["a field beside the command", "the very command", (isExact) => applies({ command: "x", ...(isExact ? {} : { type: 0 }) }, "x")],
  ["a command under another name", "the very command", (isExact) => commits("x", isExact ? { command: "x" } : { data: "x" })],
  ["a command that is like an entry", "the very command", (isExact) => { const command = { [isExact ? "determined" : "Te_rm"]: 1 }; return applies({ command }, command); }],
  ["an applied entry without its term", "the very command", (isExact) => applies({ command: "x" }, { command: "x", term: isExact ? 1 : undefined })],
  ["an index that is not the position", "not the position", (isExact) => [leader([{ command: "x", index: isExact ? 1 : 2 }])]],
  ["a snapshot that is gone", "lost or kept entries", (isExact) => [leader([{ command: "x" }]), compacted, { server: "n1", restarted: true, state: { snapshotIndex: 0, log: isExact ? [] : [2, []] } }]],
  ["a snapshot that may not be installed", "lost or kept entries", (isExact) => [stale, getsSnapshot(true, isExact ? { snapshotIndex: 1, log: [] } : {})]],
  ["an old entry that may be replaced", "lost or kept entries", (isExact) => [leader([{ term: 2, command: "x" }], { currentTerm: 2 }), stale, { server: "n2", state: { currentTerm: 2, commitIndex: 1, log: isExact ? [{ term: 2, command: "x" }] : undefined } }]],
  ["an initial state", "reach the initial states", (isExact) => [{ server: "n1", initial: true, state: { currentTerm: isExact ? 0 : 1 } }]],
  ["a second answer", "more answers than attempts", (isExact) => [asks({ read: true }), ...Array(isExact ? 1 : 2).fill(leader([], {}, { answered: [{ id: "a", refused: true }] }))]],
  ["a refusal with an index", "that is a refusal", (isExact) => [asks({ command: "x" }), leader([], {}, { answered: [{ id: "a", refused: true, index: isExact ? 0 : 1 }] })]],
  ["a term of no snapshot", "missing or 0", (isExact) => [leader([], { snapshotIndex: 0, snapshotTerm: isExact ? 0 : 5 })]],
  ["a lastApplied that is 0 again", "each command once", (isExact) => [...applies({ command: "a" }, "a"), leader([{ command: "a" }], { lastApplied: isExact ? 1 : 0 })]],
  ["a batch with an operation", "their requests lack", (isExact) => commits("x", { command: ["x"], ...(isExact ? {} : { op: "del" }) })],
  ["a no-op with a command", "no earlier request", (isExact) => commits("x", { command: "x" }, { type: "noop", command: isExact ? null : "y" })],
  ["a null that is asked once", "ran twice", (isExact) => commits(null, ...Array(isExact ? 1 : 2).fill({ command: null }))],
  ["a read with a command", 'both "read":true', (isExact) => [asks({ read: true, command: isExact ? null : "x=2" })]],
  ["types that a request lacks", "the types in", (isExact) => commits(isExact ? typed("command") : [1], typed("command"))],
  ["types that the log lacks", "the types in", (isExact) => applies(isExact ? typed("command") : { command: [1] }, typed("command"))],
  ["types of different parts", "the types in", (isExact) => [leader([typed("command")]), { ...leader([typed(isExact ? "command" : "command.0")], { role: "Follower" }), server: "n2" }]],
];

test.each(TWINS)("a pass names %s", (_, text, linesOf) => {
  expect(admitted(linesOf(true))).not.toContain(text);
  expect(admitted(linesOf(false))).toContain(text);
});

test.each([
  [1, null],
  [0, "AcknowledgedIsKept"],
])("an acknowledged entry and a last snapshotIndex of %i give %s", (snapshotIndex, property) => {
  const answered = leader([{ command: "x" }], {}, { answered: [{ id: "a", index: 1 }] });
  const last = { server: "n1", state: { snapshotIndex, log: [] } };
  expect(outcomeOf([asks({ command: "x" }), answered, compacted, last])).toBe(property);
});

test.each([
  ["n2", true],
  ["n3", false],
])("a list of %s counts as compared: %s, where n3 is a witness", (server, isCompared) => {
  const { judge, take } = secondJudge({ header: { witnesses: ["n3"] } });
  expect(take({ server, applied: [], state: {} })).toBeNull();
  expect(judge.hasLists).toBe(isCompared);
});

test("a part of a snapshot replaces no entry", () => {
  const commits = { server: "n2", state: { commitIndex: 1, log: [2, []] } };
  const calls = [leader([{ command: "x" }]), stale, getsSnapshot(false, {}), commits];
  expect(outcomeOf(calls)).toBe("OneEntryPerIndex");
});

test.each([
  [1, null],
  [7, "OneEntryPerIndex"],
])(
  "a message of an unknown type that arrives with commitTerm %i gives %s",
  (commitTerm, property) => {
    const received = { type: "ReadIndexReply", from: "n1", to: "n2", commit: 1, commitTerm };
    const calls = [leader([{ command: "x" }]), { server: "n2", received, state: {} }];
    expect(outcomeOf(calls)).toBe(property);
  },
);

test.each(["9007199254740993e0", "12345678901234567891E-9", "1e400", "-1e400", "1e-400", "3e-324"])(
  "%s is noted as rounded",
  (number) => expect(roundedIn(parseJson(`[${number}]`))).toHaveLength(1),
);

test.each(["1e21", "15e-1", "1e-300", "9007199254740993", '"1e-400"'])(
  "%s is read exactly",
  (number) => expect(roundedIn(parseJson(`[${number}]`))).toBeUndefined(),
);
