/** A leader's answer shows that its log is committed, also where no line has a commitIndex. */
import { expect, test } from "vitest";
import { outcomeOf } from "./invariants-alone.ts";

const shows = (server: string, role: string, currentTerm: number, ...log: object[]) => ({
  server,
  state: { currentTerm, role, log },
});
const asks = (id: string, command: unknown) => ({ server: "n1", asked: [{ id, command }] });
const answers = (server: string, id: string, index: number) => ({
  server,
  answered: [{ id, index }],
});
const rejects = (id: string) => ({ server: "n1", answered: [{ id, refused: true }] });
const entry = (command: unknown, term = 1) => ({ term, command });

test.each([
  ["a batch", entry(["x"]), "x"],
  ["the fields of a command", { term: 1, key: "k" }, { key: "k" }],
])("an answered entry with %s is kept", (_, stored, command) => {
  const leader = shows("n1", "Leader", 1, stored);
  const others = [shows("n2", "Follower", 1, stored), shows("n3", "Follower", 1)];
  const answer = { ...leader, ...answers("n1", "w", 1) };
  expect(outcomeOf([asks("w", command), leader, ...others, answer])).toBeNull();
});

test.each([
  ["refused", "RefusedNeverRuns"],
  ["other", null],
])("an answer commits the %s command before it", (first, property) => {
  const log = shows("n1", "Leader", 1, entry(first), entry("x"));
  const lines = [asks("v", "refused"), rejects("v"), asks("w", "x"), log, answers("n1", "w", 2)];
  expect(outcomeOf(lines)).toBe(property);
});

test("a follower with old entries may pass an answer on", () => {
  const leader = shows("n1", "Leader", 2, entry("x", 2));
  const lines = [
    shows("n2", "Follower", 2, entry("old")),
    asks("w", "x"),
    { ...leader, state: { ...leader.state, commitIndex: 1 } },
    answers("n2", "w", 1),
  ];
  expect(outcomeOf(lines)).toBeNull();
});

test.each([
  ["another request has the entry's fields", [asks("w", { key: "k", amount: 5 })], null],
  ["no other request explains the entry", [], "RefusedNeverRuns"],
])("a field equals a rejected command, and %s", (_, other, property) => {
  const state = { log: [{ term: 1, key: "k", amount: 5 }], commitIndex: 1 };
  expect(outcomeOf([asks("v", 5), rejects("v"), ...other, { server: "n1", state }])).toBe(property);
});
