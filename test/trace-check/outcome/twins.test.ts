/** Each case has a plain form, and a twin that may hide harm and that the second judge lets pass. */
import { expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import { HEADER, reportOn, standingOf } from "../handlers/lines.ts";
import { outcomeOf } from "./second-judge.ts";

const leader = (entries: readonly object[], state: object = {}, more: object = {}) => {
  const log = entries.map((entry) => ({ term: 1, ...entry }));
  const shown = { currentTerm: 1, role: "Leader", log, commitIndex: log.length, ...state };
  return { server: "n1", state: shown, ...more };
};
const asks = (request: object) => leader([], {}, { asked: [{ id: "a", ...request }] });
const commits = (command: unknown, ...entries: object[]) => [
  asks({ command }),
  leader(entries, {}, { answered: [{ id: "a", index: 1 }] }),
];
const applies = (entry: object, value: unknown) => [
  leader([entry], { lastApplied: 1 }, { applied: [value] }),
];
const typed = (path: string) => ({ command: [1], $types: { [path]: "set" } });
const lset = (index: number) => ({ op: "lset", index });

const skips = (entry: object) => [leader([entry], { lastApplied: 1 }, { applied: [] })];
const shownLate = (entry: object, value: unknown) => [
  leader([], { log: undefined, commitIndex: 1, lastApplied: 1 }, { applied: [value] }),
  leader([entry]),
];
const sends = (entry: object) => {
  const request = { type: "AppendEntriesRequest", to: "n2", term: 1, prevLogIndex: 0 };
  return { sent: [{ ...request, prevLogTerm: 0, entries: [{ term: 1, ...entry }] }] };
};
const TIMED = { command: "x", ttl: 5 };
const CHANGE = { command: "x", configuration: { voters: ["n1", "n2"] } };

const compacted = { server: "n1", state: { snapshotIndex: 1, log: [] } };
const stale = { server: "n2", state: { currentTerm: 1, log: [{ term: 1, command: "z" }] } };

function getsSnapshot(done: boolean, state: object) {
  const snapshot = { type: "InstallSnapshotRequest", term: 2, lastIncludedIndex: 1, done };
  const received = { ...snapshot, from: "n1", to: "n2" };
  return { server: "n2", received, state: { currentTerm: 2, log: [2, []], ...state } };
}

/** n1 is the only voter, so it needs no messages. */
const standing = async (calls: readonly object[]) =>
  standingOf(await reportOn(calls, { voters: ["n1"] }));

type Twins = readonly [name: string, outcome: string, (isExact: boolean) => readonly object[]];

// biome-ignore format: one case a line
const TWINS: readonly Twins[] = [
  ["an added index", "uncertified", (isExact) => commits({ op: "clear" }, { op: "clear", index: isExact ? 1 : "users" })],
  ["a changed index", "uncertified", (isExact) => commits(lset(3), lset(isExact ? 3 : 7))],
  ["an index that is not applied", "uncertified", (isExact) => applies({ command: "lset", index: isExact ? 1 : 7 }, "lset")],
  ["a field beside the command", "uncertified", (isExact) => applies({ command: "x", ...(isExact ? {} : { type: 0 }) }, "x")],
  ["a command under another name", "uncertified", (isExact) => commits("x", isExact ? { command: "x" } : { data: "x" })],
  ["a command that is like an entry", "uncertified", (isExact) => { const command = { [isExact ? "determined" : "Te_rm"]: 1 }; return applies({ command }, command); }],
  ["an applied entry without its term", "uncertified", (isExact) => applies({ command: "x" }, { command: "x", term: isExact ? 1 : undefined })],
  ["an index that is not the position", "uncertified", (isExact) => [leader([{ command: "x", index: isExact ? 1 : 2 }])]],
  ["a snapshot that is gone", "uncertified", (isExact) => [leader([{ command: "x" }]), compacted, { server: "n1", restarted: true, state: { snapshotIndex: 0, log: isExact ? [] : [2, []] } }]],
  ["a snapshot that may not be installed", "uncertified", (isExact) => [stale, getsSnapshot(true, isExact ? { snapshotIndex: 1, log: [] } : {})]],
  ["an old entry that may be replaced", "uncertified", (isExact) => [leader([{ term: 2, command: "x" }], { currentTerm: 2 }), stale, { server: "n2", state: { currentTerm: 2, commitIndex: 1, log: isExact ? [{ term: 2, command: "x" }] : undefined } }]],
  ["an initial state", "uncertified", (isExact) => [{ server: "n1", initial: true, state: { currentTerm: isExact ? 0 : 1 } }]],
  ["a second answer", "uncertified", (isExact) => [asks({ read: true }), ...Array(isExact ? 1 : 2).fill(leader([], {}, { answered: [{ id: "a", refused: true }] }))]],
  ["a refusal with an index", "uncertified", (isExact) => [asks({ command: "x" }), leader([], {}, { answered: [{ id: "a", refused: true, index: isExact ? 0 : 1 }] })]],
  ["a term of no snapshot", "uncertified", (isExact) => [leader([], { snapshotIndex: 0, snapshotTerm: isExact ? 0 : 5 })]],
  ["a lastApplied that is 0 again", "uncertified", (isExact) => [...applies({ command: "a" }, "a"), leader([{ command: "a" }], { lastApplied: isExact ? 1 : 0 })]],
  ["a batch with an operation", "uncertified", (isExact) => commits("x", { command: ["x"], ...(isExact ? {} : { op: "del" }) })],
  ["a no-op with a command", "uncertified", (isExact) => commits("x", { command: "x" }, { type: "noop", command: isExact ? null : "y" })],
  ["a null that is asked once", "uncertified", (isExact) => commits(null, ...Array(isExact ? 1 : 2).fill({ command: null }))],
  ["a read with a command", "uncertified", (isExact) => [asks({ read: true, command: isExact ? null : "x=2" })]],
  ["types that a request lacks", "uncertified", (isExact) => commits(isExact ? typed("command") : [1], typed("command"))],
  ["types that the log lacks", "uncertified", (isExact) => applies(isExact ? typed("command") : { command: [1] }, typed("command"))],
  ["a null that is applied for another", "uncertified", (isExact) => [leader([{ command: null }], {}, { asked: [] }), leader([{ command: null }, { command: "x" }, { command: null }], { lastApplied: 3 }, { asked: [{ id: "a", command: "x" }, { id: "b", command: null }], applied: isExact ? [null, "x", null] : [null, "x"] })]],
  ["a command that only the applied value has", "uncertified", (isExact) => applies({ key: "x" }, { key: "x", command: isExact ? null : "del" })],
  ["a no-op that only the applied value has", "uncertified", (isExact) => applies({ key: "x" }, { key: "x", command: isExact ? null : "noop" })],
  ["an applied field that a later log lacks", "uncertified", (isExact) => shownLate({ command: "x" }, { term: 1, command: "x", ttl: isExact ? undefined : 5 })],
  ["a field of a later log that was not applied", "uncertified", (isExact) => shownLate(TIMED, isExact ? { term: 1, ...TIMED } : "x")],
  ["a request with a term that its entry lacks", "uncertified", (isExact) => commits({ op: "loan", term: isExact ? undefined : 36 }, { op: "loan" })],
  ["a request that is like an entry", "uncertified", (isExact) => commits(isExact ? "x" : { command: "x" }, { command: "x" })],
  ["the same in another case", "uncertified", (isExact) => commits(isExact ? "x" : { Command: "x" }, { command: "x" })],
  ["a field that a message lacks", "uncertified", (isExact) => [leader([TIMED], {}, sends(isExact ? TIMED : { command: "x" }))]],
  ["a command that only a message has", "uncertified", (isExact) => [leader([{}], {}, sends(isExact ? {} : { command: "a" }))]],
  ["a skipped null with a type", "uncertified", (isExact) => skips({ command: null, ...(isExact ? {} : { $types: { command: "Tick" } }) })],
  ["a skipped null with an index", "uncertified", (isExact) => skips({ command: null, index: isExact ? 1 : 7 })],
  ["a configuration that becomes null", "uncertified", (isExact) => [{ voters: [] }, isExact ? { voters: [] } : null].map((configuration) => leader([{ op: "set", configuration }]))],
  ["another sign before a name", "uncertified", (isExact) => [leader([{ "+key": 1 }], { commitIndex: 0 }), leader([{ [isExact ? "+key" : "-key"]: 1 }], { commitIndex: 0 })]],
  ["a type that is gone", "uncertified", (isExact) => [leader([typed("command")], { commitIndex: 0 }), leader([isExact ? typed("command") : { command: [1] }], { commitIndex: 0 })]],
  ["an applied command in another case", "uncertified", (isExact) => applies({ command: "y" }, isExact ? "y" : { Command: "y" })],
  ["one value for two fields", "uncertified", (isExact) => applies({ x: 1, y: 1 }, isExact ? { x: 1, y: 1 } : 1)],
  ["one field as the applied value", "uncertified", (isExact) => applies({ undo: { incr: "k" } }, isExact ? { undo: { incr: "k" } } : { incr: "k" })],
  ["an applied change without its members", "uncertified", (isExact) => applies(CHANGE, { term: 1, ...(isExact ? CHANGE : { command: "x" }) })],
  ["an applied entry without its null", "uncertified", (isExact) => applies({ op: "set", configuration: null }, { op: "set", configuration: isExact ? null : undefined })],
  ["an applied value for an entry that a line hides", "uncertified", (isExact) => [leader([{ command: "a" }], { commitIndex: 0 }), { server: "n1", applied: [isExact ? "a" : "del"], state: { currentTerm: 2, role: "Leader", commitIndex: 1, lastApplied: 1 } }]],
  ["types of different parts", "uncertified", (isExact) => [leader([typed("command")]), { ...leader([typed(isExact ? "command" : "command.0")], { role: "Follower" }), server: "n2" }]],
];

test.each(TWINS)("%s: %s", async (_, outcome, linesOf) => {
  expect(await standing(linesOf(true))).toBe("certified");
  expect(await standing(linesOf(false))).toBe(outcome);
});

test.each([
  [1, null],
  [0, "AcknowledgedIsKept"],
])("an acknowledged entry and a last snapshotIndex of %i give %s", (snapshotIndex, property) => {
  const answered = leader([{ command: "x" }], {}, { answered: [{ id: "a", index: 1 }] });
  const last = { server: "n1", state: { snapshotIndex, log: [] } };
  expect(outcomeOf([asks({ command: "x" }), answered, compacted, last])).toBe(property);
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

test.each([
  "9007199254740993e0",
  "12345678901234567891E-9",
  "1e400",
  "-1e400",
  "1e-400",
  "3e-324",
])("%s is not taken for the double that is next to it", async (number) => {
  const rounded = Number.isFinite(Number(number)) ? Number(number) : null;
  const lines = [{ ...HEADER, voters: ["n1"] }, ...applies({ command: rounded }, "N")];
  const text = lines.map((line) => JSON.stringify(line)).join("\n");
  expect((await checkTraces({ lines: [text.replace('"N"', number)] })).certified).toBe(false);
});
