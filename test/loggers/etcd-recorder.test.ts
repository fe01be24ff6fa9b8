/** The cases that a real etcd shows only by chance. test/peers/etcd.long.test.ts has the others. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { Membership, Part } from "../../loggers/etcd-recorder.mjs";
import { checkTraces } from "../../src/check.ts";
import { withScratchFolder } from "../../src/support/scratch.ts";

const APPEND = 3;
const ACKNOWLEDGEMENT = 4;
const ADD_D = { type: 0, member: "d" };
const REMOVE_D = { type: 1, member: "d" };
const CHANGE = { index: 11, term: 2 };
const COMMAND = undefined;

const view = (applied: number, names: string) => ({
  member: "a",
  cluster: "1",
  applied,
  voters: [...names],
  servers: [...names],
});

/** A leader sends entries of its term, behind an entry of term 2. */
function append(
  term: number,
  index: number,
  changes: (typeof ADD_D | undefined)[],
  commit: number,
) {
  const entries = changes.map((change, offset) => ({
    term,
    index: index + 1 + offset,
    data: undefined,
    change,
  }));
  return { type: APPEND, term, index, logTerm: 2, entries, commit };
}

function follow(...messages: ReturnType<typeof append>[]): Membership {
  const membership = new Membership(view(10, "abc"));
  for (const message of messages) membership.take(message);
  return membership;
}

test.each([
  ["accepted", "abcd"],
  ["rejected", "abc"],
])("a change that etcd has %s gets the voters of its list", (_, voters) => {
  const membership = follow(append(2, 10, [ADD_D], 11));
  membership.confirm(view(10, "abc"));
  expect(membership.doubts).toHaveLength(1);

  expect(membership.confirm(view(11, voters))).toBe(true);
  expect(membership.doubts).toEqual([]);
  expect(membership.findVoters(CHANGE)).toEqual([...voters]);
});

test("a change that the next leader commits is confirmed", () => {
  const membership = follow(append(2, 10, [ADD_D], 10), append(3, 11, [COMMAND], 12));
  membership.confirm(view(12, "abcd"));
  expect(membership.findVoters(CHANGE)).toEqual([..."abcd"]);
});

test.each([[[ADD_D]], [[COMMAND, ADD_D]]])(
  "a change that the next leader drops holds back no line",
  (entries) => {
    const membership = follow(append(2, 10, entries, 10), append(3, 10, [COMMAND], 10));
    expect(membership.doubts).toHaveLength(1);
    membership.take(append(3, 10, [COMMAND], 11));
    expect(membership.doubts).toEqual([]);
    expect(membership.findVoters(CHANGE)).toBeUndefined();
  },
);

test("a list that may include a later change of the same member confirms nothing", () => {
  expect(follow(append(2, 10, [ADD_D, REMOVE_D], 12)).confirm(view(12, "abc"))).toBe(false);
});

test("entries that were sent before the recording must have left the voters as they were", () => {
  expect(follow(append(2, 12, [], 12)).confirm(view(12, "abc"))).toBe(true);
  expect(follow(append(2, 12, [], 12)).confirm(view(12, "abcd"))).toBe(false);
});

test.for([
  ["was added before the part", [], "d"],
  ["is added in the part", [{ type: 3, member: "d" }], undefined],
] as const)("a learner that %s needs no assumption", ([, changes, stranger]) =>
  withScratchFolder("lockstep-etcd-", async (folder) => {
    const part = new Part(join(folder, "etcd.ndjson"), view(10, "abc"));
    const send = (from: string, to: string, fields: object) =>
      part.take({ ...append(2, 10, [], 10), from, to, ...fields } as Parameters<Part["take"]>[0]);
    const commit = 10 + changes.length;
    send("a", "b", append(2, 10, [...changes], 10));
    send("b", "a", { type: ACKNOWLEDGEMENT, index: commit });
    send("a", "d", append(2, commit, [], commit));
    part.membership.confirm(view(commit, "abc"));
    part.flush();
    part.close();

    expect(part.stranger).toBe(stranger);
    expect(await checkTraces(folder)).toMatchObject({ accepted: true });
  }),
);

test("a part that has lost its header gets the advice for a wire trace", async () => {
  const line = { server: "a", seq: 90, sent: { type: "RequestVoteRequest", term: 2, to: "b" } };
  const { malformed } = await checkTraces({ lines: [line, line] });
  expect(malformed[0]?.message).toMatch(/lockstep-raft-wire.*"lateStart":true/);
});
