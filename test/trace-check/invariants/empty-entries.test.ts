/** Which entries a state machine may skip. One empty field does not make a command empty. */
import { expect, test } from "vitest";
import { outcomeOf } from "./invariants-alone.ts";

/** The verdict on a state machine that gets these values for an entry, and then the command "z". */
function applying(entry: object, ...values: unknown[]) {
  const log = [entry, { command: "z" }].map((each) => ({ term: 1, ...each }));
  const state = { log, commitIndex: 2, lastApplied: 2 };
  return outcomeOf([{ server: "n1", state, applied: [...values, "z"] }]);
}

test.each([
  { command: null, origin: "n1" },
  { type: "NoOp", origin: "n1" },
  { type: "EntryNormal", index: 1, data: null },
  { entry_type: 0, data: "", context: "", sync_log: false },
  { Type: 1, Data: null, Extensions: null, AppendedAt: "12:00" },
  { Type: 0, Key: 0, ClientID: 0, SeriesID: 0, RespondedTo: 0, Cmd: null },
  { op: "noop", key: "", value: null },
  { payload: null, context: null },
  { type: "blank", node: 1, data: null },
  { origin: "n1", data: null },
  { command: { type: "noop" } },
  { command: { Op: "NoOp", Key: "", ClientId: 0 } },
  { command: { Noop: null } },
])("%j may be skipped", (entry) => {
  expect(applying(entry)).toBeNull();
});

test.each([
  { op: "delete", key: "x", value: null },
  { op: "delete", key: "x", data: "" },
  { op: "put", key: "noop", value: 1 },
  { command: null, op: "delete", key: "x" },
  { key: 0, value: null },
  { type: "clear", data: null },
  { type: "confirm", id: "order7", note: null },
  { type: 2, key: 0, value: null },
  { session: 7, data: null },
  { payload: "x=1", context: null },
  { payload: 0, context: null },
  { command: { type: "noop", key: "x" } },
  { command: { key: "noop" } },
  { command: { noop: false } },
  { command: { noop: null, key: 0 } },
])("%j must be applied", (entry) => {
  expect(applying(entry)).toBe("AppliedInOrder");
  expect(applying(entry, { term: 1, ...entry })).toBeNull();
});

test("an empty field does not stand for its command", () => {
  expect(applying({ payload: "x=1", context: null }, "x=1")).toBeNull();
  expect(applying({ payload: "x=1", context: null }, null)).toBe("AppliedInOrder");
  expect(applying({ op: "delete", key: "x", value: null }, null)).toBe("AppliedInOrder");
});

test("for a change of the members, a state machine may get that change and no command", () => {
  const configuration = { voters: ["n1", "n2"] };
  for (const value of [configuration, { term: 1, configuration }, { term: 1, index: 1 }])
    expect(applying({ configuration }, value)).toBeNull();
  for (const value of [{ voters: ["n1"] }, { op: "delete", key: "x" }, { remove: "x" }])
    expect(applying({ configuration }, value)).toBe("AppliedInOrder");
});

test("a read must see an acknowledged write, even if its entry looks empty", () => {
  const command = { op: 0, key: 0, value: null };
  const state = { log: [{ term: 1, ...command }], commitIndex: 1 };
  const calls = [
    { server: "n1", asked: [{ id: "w", command }], state, answered: [{ id: "w", index: 1 }] },
    { server: "n2", asked: [{ id: "r", read: true }], answered: [{ id: "r", index: 0 }] },
  ];
  expect(outcomeOf(calls)).toBe("ReadsAreFresh");
  const read = (id: string, index: number) => ({
    server: "n1",
    state,
    asked: [{ id, read: true }],
    answered: [{ id, index }],
  });
  // The entry looks empty to the reads before its acknowledgement.
  const before = [{ server: "n1", asked: [{ id: "w", command }] }, read("p", 1), read("q", 0)];
  const acknowledged = { server: "n1", answered: [{ id: "w", index: 1 }] };
  expect(outcomeOf([...before, acknowledged])).toBeNull();
  expect(outcomeOf([...before, acknowledged, read("r", 0)])).toBe("ReadsAreFresh");
});
