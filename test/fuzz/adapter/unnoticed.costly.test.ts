/** Rafts that break no rule: they wait for the next command, reject a request, or never answer. */
import { describe, expect, test } from "vitest";
import { fuzzRaft } from "../../../src/check.ts";
import { listNeverDone } from "../../../src/fuzz/targets/adapter/world/checks/request-counts.ts";
import { alone } from "./alone.mjs";
import type { Raft } from "./replays.ts";
import { ELECTION, failureOf } from "./searches.ts";
import { smallRaft } from "./small-raft.ts";

function writeSchedule(moves: readonly string[], demandsLastEntry: boolean): string {
  const adapter = { seed: 1, heals: true, staysDown: true, demandsLastEntry };
  return JSON.stringify({
    format: "lockstep-schedule",
    version: 1,
    forgotten: null,
    dials: {},
    adapter,
    moves,
  });
}

describe.each([
  ["resends only with a command", "has not committed its own last entry"],
  ["commits only with entries", "has not learned"],
] as const)("a Raft that %s", (flaw, problem) => {
  /** s1 leads, and the messages with its empty entry are lost. */
  const moves = [...ELECTION, "flush s2", "deliver s2 to s1 RequestVoteResponse"];
  const write = (demandsLastEntry: boolean) => writeSchedule(moves, demandsLastEntry);

  test("fails before the next command, and the correct Raft does not", async () => {
    const { counterexample } = await failureOf(smallRaft(flaw), { replay: write(true) });
    expect(counterexample).toMatchObject({
      property: "LastEntryCommits",
      explanation: expect.stringContaining(problem),
    });
    const replay = counterexample.schedule;
    await expect(fuzzRaft(smallRaft(flaw), { replay })).rejects.toThrow(problem);
    await expect(fuzzRaft(smallRaft(), { replay })).resolves.toMatchObject({ verdict: "holds" });
  });

  test("passes a schedule that was saved without that demand", async () => {
    await expect(fuzzRaft(smallRaft(flaw), { replay: write(false) })).resolves.toMatchObject({
      verdict: "holds",
    });
  });
});

test("a leader that steps down at each check of its quorum fails, but not an older schedule", async () => {
  const raft = () => smallRaft("always finds its quorum lost");
  const write = (demandsLastEntry: boolean) => writeSchedule([], demandsLastEntry);

  await expect(fuzzRaft(raft(), { replay: write(true) })).rejects.toThrow("LeadersStay");
  expect((await fuzzRaft(raft(), { replay: write(false) })).notes.join()).toContain("stepped down");
  expect((await fuzzRaft(smallRaft(), { replay: write(true) })).notes.join()).not.toContain(
    "stepped down",
  );
});

test("an offer that never works gets a question, also after few runs", async () => {
  const raft = alone();
  const ignoring: Raft = (call) => ({ ...raft(call as never), offers: { snapshots: true } });
  await expect(fuzzRaft(ignoring, { servers: [1], runs: 9 })).rejects.toThrow(
    /^The search has no verdict. The adapter offers "snapshots", but no snapshot was taken/,
  );
});

test("only what a Raft has done counts as done", async () => {
  const raft = smallRaft("rejects transfers");
  const rejecting: Raft = (call) =>
    raft(call.do === "change" ? { do: "tick", server: call.server } : call);
  const options = { servers: [3], runs: 6 };
  const { requests: all } = await fuzzRaft(smallRaft(), options);
  const { requests: some } = await fuzzRaft(rejecting, options);
  for (const kind of ["transfer", "remove"] as const) {
    expect(all?.[kind]?.done, kind).toBeGreaterThan(0);
    expect(some?.[kind]?.askedWhileStable, kind).toBeGreaterThan(0);
    expect(some?.[kind]?.done, kind).toBe(0);
  }
});

test("one kind that is never done is a note, and few requests show nothing", () => {
  const never = { asked: 50, askedWhileStable: 40, done: 0 };
  expect(listNeverDone({ addLearner: never, remove: { ...never, done: 1 } })).toEqual({
    questions: [],
    notes: [expect.stringContaining("did not add a learner in 50 requests")],
  });
  expect(listNeverDone({ addLearner: never, remove: never })).toEqual({
    questions: [expect.stringContaining('offers "members"')],
    notes: [],
  });
  expect(listNeverDone({ remove: { ...never, askedWhileStable: 3 } })).toEqual({
    questions: [],
    notes: [],
  });
});

test("a failing search says what it has not tried, and certifies nothing", async () => {
  const raft = alone();
  const failsLater: Raft = (call) =>
    call.do === "start" && call.seed === 2
      ? { error: "late" }
      : { ...raft(call as never), offers: { seed: true } };
  const { text, report } = await failureOf(failsLater, { servers: [1] });
  expect(text).toMatch(/^never .*^lacks .*"snapshots"/ms);
  expect(report).toMatchObject({ runs: 2, certificates: { tried: 0 } });
});

test("a call that never returns fails, without a time limit for the search", async () => {
  const raft = alone();
  const stuck = (call: Parameters<typeof raft>[0]) =>
    call.do === "propose" ? new Promise<never>(() => {}) : raft(call);
  await expect(
    fuzzRaft(stuck, { servers: [1], callTimeLimit: 20, onFailure() {} }),
  ).rejects.toThrow(/^NeverHangs/);
});
