import { expect, test } from "vitest";
import { NEW_SERVER } from "../../../src/fuzz/targets/adapter/protocol/answer.ts";
import { AdapterHost } from "../../../src/fuzz/targets/adapter/world/host.ts";
import { newRecord, type Packet } from "../../../src/fuzz/targets/adapter/world/move-record.ts";
import { checkLuck } from "../../../src/teach/lab/checks/luck.ts";
import { NOTES } from "../../../trace-check/search/safe-raft/notes.ts";

const packetOf = (content: Packet["content"]): Packet => ({
  type: "",
  from: "s1",
  to: "s2",
  content,
  logged: content,
  leaderTerm: null,
  sentIn: 0,
});

test("only the notes that can lose data fail", () => {
  const record = newRecord(null, new AdapterHost("s1", 0, []), null);
  const failing = Object.keys(NOTES).filter((kind) =>
    checkLuck(record, NEW_SERVER, [{ kind }], []),
  );
  expect(failing.sort()).toEqual([
    "EntriesAgree",
    "EntryIsOfThisTerm",
    "MayCompact",
    "SnapshotIsNews",
  ]);
});

const request = (entries: number, leaderCommit: number) => ({
  prevLogIndex: 1,
  entries: entries === 0 ? null : new Array(entries).fill({}),
  leaderCommit,
});

// The follower has committed 3 entries before.
test.each([
  [request(4, 9), 5, 5, undefined],
  [request(4, 9), 6, 5, "CommitIndexWithin"],
  [request(4, 4), 5, 5, "CommitIndexWithin"],
  [request(4, 9), 5, 6, "AcknowledgedIndex"],
  [request(0, 9), 3, 3, undefined],
  [request(0, 9), 3, 4, "AcknowledgedIndex"],
  [{ lastIncludedIndex: 2 }, 3, 3, undefined],
  [{ lastIncludedIndex: 5 }, 6, 5, "CommitIndexWithin"],
  [{ lastIncludedIndex: 5 }, 5, 6, "AcknowledgedIndex"],
])("%j, commit %i and acknowledgement %i give %s", (content, commitIndex, matchIndex, rule) => {
  const host = new AdapterHost("s2", 1, []);
  host.state = { ...NEW_SERVER, commitIndex };
  const record = newRecord(null, host, null, { received: packetOf(content) });
  record.sent = [packetOf({ success: true, matchIndex })];
  expect(checkLuck(record, { ...NEW_SERVER, commitIndex: 3 }, [], [])?.property).toBe(rule);
});

// The request ends at entry 5, and the leader's term is 2. The follower has 6 entries.
test.each([
  [2, 9, 5, 6, undefined],
  [1, 9, 5, 6, "AcknowledgedIndex"],
  [2, 9, 5, 7, "AcknowledgedIndex"],
  [2, 9, 6, 5, undefined],
  [1, 9, 6, 5, "CommitIndexWithin"],
  [2, 5, 6, 5, "CommitIndexWithin"],
])(
  "a last entry of term %i, leaderCommit %i, commit %i and acknowledgement %i give %s",
  (lastTerm, leaderCommit, commitIndex, matchIndex, rule) => {
    const host = new AdapterHost("s2", 1, []);
    host.state = { ...NEW_SERVER, term: 2, lastIndex: 6, commitIndex };
    const record = newRecord(null, host, null, { received: packetOf(request(4, leaderCommit)) });
    record.sent = [packetOf({ success: true, matchIndex })];
    const terms = [0, 1, 1, 1, 1, 1, lastTerm, 2];
    expect(checkLuck(record, NEW_SERVER, [], terms)?.property).toBe(rule);
  },
);
