import { expect, test } from "vitest";
import { NEW_SERVER } from "../../../src/fuzz/targets/adapter/protocol/answer.ts";
import { AdapterHost } from "../../../src/fuzz/targets/adapter/world/host.ts";
import { Members } from "../../../src/fuzz/targets/adapter/world/members.ts";

const FIRST = ["s1", "s2"];
const REMOVAL = { term: 1, configuration: { voters: ["s2"], newVoters: [], learners: [] } };

/** s1 has removed itself, and has appended one more entry. s2 has the removal. */
function afterRemoval(
  takesEffect: "append" | "apply",
  known: { lastIndex: number; commitIndex: number },
) {
  const members = new Members(FIRST, takesEffect);
  const hosts = [{ lastIndex: 2, commitIndex: 1 }, known].map((state, index) => {
    const host = new AdapterHost(`s${index + 1}`, index, FIRST);
    host.state = { ...NEW_SERVER, ...state };
    const entries = [REMOVAL, { term: 1 }].slice(0, state.lastIndex);
    members.note(host, { log: { from: 1, entries } });
    return host;
  });
  return { members, hosts };
}

test.each([
  ["apply", { lastIndex: 1, commitIndex: 0 }, false],
  ["apply", { lastIndex: 1, commitIndex: 1 }, true],
  ["apply", { lastIndex: 2, commitIndex: 0 }, true],
  ["append", { lastIndex: 1, commitIndex: 0 }, true],
] as const)(
  "with changes at %s and the last voter at %j, an election is possible: %s",
  (takesEffect, known, isPossible) => {
    const { members, hosts } = afterRemoval(takesEffect, known);
    expect(members.hasElectable(hosts)).toBe(isPossible);
  },
);

test("the old voters count only for a server that began its election with them", () => {
  const voterSetsAt = (commitIndex: number, role: string) => {
    const { members, hosts } = afterRemoval("apply", { lastIndex: 1, commitIndex });
    for (const host of hosts) host.state = { ...host.state, role };
    return members.voterSetsOf(members.possibleMembers(hosts));
  };
  expect(voterSetsAt(0, "Candidate")).toContainEqual(FIRST);
  expect(voterSetsAt(0, "Follower")).not.toContainEqual(FIRST);
  expect(voterSetsAt(1, "Candidate")).toEqual([["s2"]]);
});

test("a change counts if one call commits and compacts it, and not if a snapshot replaces it", () => {
  const membersAfter = (isCommittedElsewhere: boolean) => {
    const members = new Members(FIRST, "append");
    const [host, other] = FIRST.map((id, index) => new AdapterHost(id, index, FIRST));
    const note = (each = host, state: object, from: number, entries: { term: number }[]) => {
      if (each === undefined) throw new Error("There are two hosts.");
      each.state = { ...NEW_SERVER, lastIndex: 1, ...state };
      members.note(each, { log: { from, entries } });
    };
    note(host, {}, 1, [REMOVAL]);
    if (isCommittedElsewhere) note(other, { commitIndex: 1 }, 1, [{ term: 2 }]);
    note(host, { commitIndex: 1, snapshotIndex: 1 }, 2, []);
    return members.committed.members;
  };
  expect(membersAfter(false)).toEqual(["s2"]);
  expect(membersAfter(true)).toEqual(FIRST);
});
