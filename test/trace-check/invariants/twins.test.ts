/** Each case has a plain form, and a twin that may hide harm in the way that it is logged. */

import { expect, test } from "vitest";
import { checkTraces } from "../assuming.ts";
import { HEADER, reportOn, standingOf } from "../handlers/lines.ts";
import { outcomeOf } from "./invariants-alone.ts";

const leader = (entries: readonly object[], state: object = {}, more: object = {}) => {
  const log = entries.map((entry) => ({ term: 1, ...entry }));
  const logged = { currentTerm: 1, role: "Leader", log, commitIndex: log.length, ...state };
  return { server: "n1", state: logged, ...more };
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
const reportAlone = (calls: readonly object[]) => reportOn(calls, { voters: ["n1"] });

type Twins = readonly [name: string, outcome: string, (isExact: boolean) => readonly object[]];

// A safe program writes exactly the lines of each certified twin. It has another name for the
// command, logs only the command of an applied entry, leaves out an unchanged entry, or repeats a
// rejection.
// biome-ignore format: one case a line
const TWINS: readonly Twins[] = [
  ["an added index", "uncertified", (isExact) => commits({ op: "clear" }, { op: "clear", index: isExact ? 1 : "users" })],
  ["a changed index", "AnswerHoldsCommand", (isExact) => commits(lset(3), isExact ? { command: lset(3) } : lset(7))],
  ["an index that is not applied", "uncertified", (isExact) => applies({ command: "lset", index: isExact ? 1 : 7 }, "lset")],
  ["a field beside the command", "certified", (isExact) => applies({ command: "x", ...(isExact ? {} : { type: 0 }) }, "x")],
  ["a command under another name", "certified", (isExact) => commits("x", isExact ? { command: "x" } : { data: "x" })],
  ["a command that is like an entry", "certified", (isExact) => { const command = { [isExact ? "determined" : "Te_rm"]: 1 }; return applies({ command }, command); }],
  ["an applied entry without its term", "certified", (isExact) => applies({ command: "x" }, { command: "x", term: isExact ? 1 : undefined })],
  ["an index that is not the position", "uncertified", (isExact) => [leader([{ command: "x", index: isExact ? 1 : 2 }])]],
  ["a snapshot that is gone", "certified", (isExact) => [leader([{ command: "x" }]), compacted, { server: "n1", restarted: true, state: { snapshotIndex: 0, log: isExact ? [{ term: 1, command: "x" }] : [2, []] } }]],
  ["a second answer", "certified", (isExact) => [asks({ read: true }), ...Array(isExact ? 1 : 2).fill(leader([], {}, { answered: [{ id: "a", refused: true }] }))]],
  ["a rejection with an index", "unread: the index of a rejection", (isExact) => [asks({ command: "x" }), leader([], {}, { answered: [{ id: "a", refused: true, index: isExact ? undefined : 1 }] })]],
  ["a term of no snapshot", "unread: the term of an empty snapshot", (isExact) => [leader([], { snapshotIndex: 0, snapshotTerm: isExact ? undefined : 5 })]],
  ["a lastApplied that is 0 again", "LastAppliedGrows", (isExact) => [...applies({ command: "a" }, "a"), leader([{ command: "a" }], { lastApplied: isExact ? 1 : 0 })]],
  ["a batch with an operation", "certified 1+0", (isExact) => commits("x", { command: ["x"], ...(isExact ? {} : { op: "del" }) })],
  ["a no-op with a command", "unread: commands that are logged once", (isExact) => commits("x", { command: "x" }, isExact ? {} : { type: "noop", command: "y" })],
  ["a null that is asked once", "uncertified 1+0", (isExact) => commits(null, ...Array(isExact ? 1 : 2).fill({ command: null }))],
  ["a read with a command", "unread: the command of a read", (isExact) => [asks({ read: true, command: isExact ? undefined : "x=2" })]],
  ["types that a request lacks", "unread: $types", (isExact) => commits([1], isExact ? { command: [1] } : typed("command"))],
  ["types that the log lacks", "unread: $types", (isExact) => applies({ command: [1] }, isExact ? [1] : typed("command"))],
  ["a null that is applied for another", "certified 0+1", (isExact) => [leader([{ command: null }], {}, { asked: [] }), leader([{ command: null }, { command: "x" }, { command: null }], { lastApplied: 3 }, { asked: [{ id: "a", command: "x" }, { id: "b", command: null }], applied: isExact ? [null, "x", null] : [null, "x"] })]],
  ["a command that only the applied value has", "uncertified", (isExact) => applies({ key: "x" }, { key: "x", command: isExact ? undefined : "del" })],
  ["an applied field that a later log lacks", "uncertified", (isExact) => shownLate({ command: "x" }, { term: 1, command: "x", ttl: isExact ? undefined : 5 })],
  ["a field of a later log that was not applied", "certified", (isExact) => shownLate(TIMED, isExact ? { term: 1, ...TIMED } : "x")],
  ["a request with a term that its entry lacks", "AnswerHoldsCommand", (isExact) => commits({ op: "loan", term: isExact ? undefined : 36 }, { op: "loan" })],
  ["a request that is like an entry", "uncertified", (isExact) => commits(isExact ? "x" : { command: "x" }, { command: "x" })],
  ["the same in another case", "uncertified", (isExact) => commits(isExact ? "x" : { Command: "x" }, { command: "x" })],
  ["a field that a message lacks", "uncertified", (isExact) => [leader([TIMED], {}, sends(isExact ? TIMED : { command: "x" }))]],
  ["a command that only a message has", "uncertified", (isExact) => [leader([{}], {}, sends(isExact ? {} : { command: "a" }))]],
  ["a skipped null with a type", "unread: $types", (isExact) => skips({ command: null, ...(isExact ? {} : { $types: { command: "Tick" } }) })],
  ["a skipped null with an index", "uncertified", (isExact) => skips({ command: null, index: isExact ? 1 : 7 })],
  ["a configuration that becomes null", "uncertified", (isExact) => [{ voters: [] }, isExact ? { voters: [] } : null].map((configuration) => leader([{ op: "set", configuration }]))],
  ["another sign before a name", "uncertified", (isExact) => [leader([{ "+key": 1 }], { commitIndex: 0 }), leader([{ [isExact ? "+key" : "-key"]: 1 }], { commitIndex: 0 })]],
  ["a type that is gone", "unread: $types", (isExact) => [leader([isExact ? { command: [1] } : typed("command")], { commitIndex: 0 }), leader([{ command: [1] }], { commitIndex: 0 })]],
  ["an applied command in another case", "certified", (isExact) => applies({ command: "y" }, isExact ? "y" : { Command: "y" })],
  ["one value for two fields", "uncertified", (isExact) => applies({ x: 1, y: 1 }, isExact ? { x: 1, y: 1 } : 1)],
  ["one field as the applied value", "certified", (isExact) => applies({ undo: { incr: "k" } }, isExact ? { undo: { incr: "k" } } : { incr: "k" })],
  ["an applied change without its members", "certified", (isExact) => applies(CHANGE, { term: 1, ...(isExact ? CHANGE : { command: "x" }) })],
  ["an applied entry without its null", "certified", (isExact) => applies({ op: "set", configuration: null }, { op: "set", configuration: isExact ? null : undefined })],
  ["an applied value for an entry that a line hides", "uncertified", (isExact) => [leader([{ command: "a" }], { commitIndex: 0 }), { server: "n1", applied: [isExact ? "a" : "del"], state: { currentTerm: 2, role: "Leader", commitIndex: 1, lastApplied: 1 } }]],
  ["types of different parts", "unread: $types", (isExact) => ["command", "command.0"].map((path) => leader([isExact ? { command: [1] } : typed(path)]))],
];

test.each(TWINS)("%s: %s", async (_, outcome, linesOf) => {
  const [plain, twin] = [await reportAlone(linesOf(true)), await reportAlone(linesOf(false))];
  expect(standingOf(plain)).toBe("certified");
  const [, kind] = outcome.split("unread: ");
  if (kind === undefined) return expect(standingOf(twin)).toBe(outcome);
  expect(plain.basis.notCompared).not.toContain(kind);
  expect(twin.basis.notCompared).toContain(kind);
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

test.each(["9007199254740993e0", "12345678901234567891E-9", "1e400", "-1e400", "1e-400", "3e-324"])(
  "%s is not taken for the double that is next to it",
  async (number) => {
    const rounded = Number.isFinite(Number(number)) ? Number(number) : null;
    const lines = [{ ...HEADER, voters: ["n1"] }, ...applies({ command: rounded }, "N")];
    const text = lines.map((line) => JSON.stringify(line)).join("\n");
    expect((await checkTraces({ lines: [text.replace('"N"', number)] })).certified).toBe(false);
  },
);
