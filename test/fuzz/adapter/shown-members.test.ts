import { expect, test } from "vitest";
import { NEW_SERVER, type Summary } from "../../../src/fuzz/targets/adapter/protocol/answer.ts";
import { ShownMembers } from "../../../src/fuzz/targets/adapter/world/checks/shown-members.ts";
import { AdapterHost } from "../../../src/fuzz/targets/adapter/world/host.ts";
import { Members } from "../../../src/fuzz/targets/adapter/world/members.ts";
import { play, type Raft } from "./replays.ts";
import { smallRaft } from "./small-raft.ts";

const FIRST = { voters: ["s1", "s2"], newVoters: [], learners: [] };
const SECOND = { ...FIRST, learners: ["s3"] };
const JOINT = { ...FIRST, newVoters: ["s1", "s3"] };
const entries = [
  { term: 1 },
  { term: 1, configuration: SECOND },
  { term: 1, configuration: JOINT },
];

/** The log has committed SECOND at index 2, and has JOINT after it. */
function compare(
  fields: object,
  { id = "s1", pendingWrites = 0, isCut = false, shift = 0, ...state },
) {
  const members = new Members(FIRST.voters, "append");
  const host = new AdapterHost(id, 0, FIRST.voters);
  host.state = { ...NEW_SERVER, commitIndex: 2 - shift, ...(state as Partial<Summary>) };
  host.pendingWrites = pendingWrites;
  members.note(host, { log: { from: 1, entries } } as never);
  if (isCut) members.note(host, { log: { from: 3, entries: [] } } as never);

  const shown = new ShownMembers(members, ["s1", "s2", "s3"], (_, text) => expect.fail(text));
  return shown.compare(host, { ...fields }, shift)?.property;
}

test.each([
  ["members of an entry in the log", { configuration: JOINT }, {}, { isCut: true }],
  ["old members before the apply", { configuration: FIRST }, { lastApplied: 1 }, {}],
  ["old members during a write", { configuration: FIRST }, { pendingWrites: 1 }, {}],
  [
    "any members at a new server",
    { configuration: { voters: ["s3"] } },
    { id: "s3", lastApplied: 0 },
    { id: "s3" },
  ],
  ["no members before a change", { configuration: { voters: null } }, { lastApplied: 0 }, {}],
  [
    "an old snapshot",
    { snapshot_configuration: FIRST },
    { snapshotIndex: 1 },
    { snapshotIndex: 2 },
  ],
  [
    "a snapshot whose entries are kept",
    { snapshotConfiguration: SECOND },
    { snapshotIndex: 1 },
    { snapshotIndex: 1, lastApplied: 1 },
  ],
  [
    "a snapshot that counts from 0",
    { snapshotConfiguration: JOINT },
    { snapshotIndex: 2, commitIndex: 2, shift: 1 },
    { snapshotIndex: 2 },
  ],
])("%s: accepted, and rejected without that reason", (_, fields, right, wrong) => {
  expect(compare(fields, right)).toBeUndefined();
  expect(compare(fields, wrong)).toBe("MembersMatchLog");
});

function runShowing(show: (server: string) => unknown) {
  const raft = smallRaft([], false);
  const showing: Raft = (call) => {
    const answer = raft(call);
    const configuration = show(call.server);
    return answer.state ? { ...answer, state: { ...answer.state, configuration } } : answer;
  };
  return play(showing, ["timeout s1", "timeout s2"], false, { firstVoters: 2 });
}

test("voters that are only the peers get a note, unless another state has listed its server", async () => {
  const listPeers = (server: string) => ({ voters: FIRST.voters.filter((id) => id !== server) });
  expect((await runShowing(listPeers)).notes.join()).toContain("The voters of s1 leave out s1");
  await expect(runShowing((id) => (id === "s1" ? FIRST : listPeers(id)))).rejects.toThrow(
    "s2 uses the voters {s1}",
  );
});

test("a run compares an adapter's members, and rejects those that it cannot read", async () => {
  const run = (configuration: unknown) => runShowing(() => configuration);

  expect((await run({ voters: ["s2", "s1"] })).notes).toEqual([]);
  for (const malformed of [{ voters: [1, 2] }, { voters: ["s1"], votersOutgoing: ["s2"] }])
    await expect(run(malformed)).rejects.toThrow("Give only lists with the names of servers");
  await expect(run({ voters: ["s1"] })).rejects.toThrow(
    "s1 uses the voters {s1}, but its log gives the voters {s1, s2}",
  );
});
