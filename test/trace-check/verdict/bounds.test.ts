/** The kernel's bounds hold however little a trace logs, and the search stays within them. */
import { describe, expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import type { Line } from "../damage/correct-runs.ts";
import { findVerdict } from "../rates/verdict.ts";

const decide = async (lines: readonly Line[]) => (await findVerdict([{ lines }])).verdict;

const begin = (format: string, more: Line = {}) => ({
  format: `lockstep-raft-${format}`,
  version: 1,
  servers: ["n1", "n2", "n3"],
  ...more,
});

const deliver = (from: string, to: string, message: Line): Line[] => [
  { server: from, sent: [{ term: 1, ...message, to }] },
  { server: to, received: { term: 1, ...message, from } },
];

/** n1 sends the entries after one index, up to another. */
const append = (to: string, after: number, end: number, leaderCommit = 0) =>
  deliver("n1", to, {
    type: "AppendEntries",
    prevLogIndex: after,
    prevLogTerm: Math.min(after, 1),
    entries: ["a", "b", "c"].slice(after, end).map((command) => ({ term: 1, command })),
    leaderCommit,
  });

const reply = (from: string, more: Line = {}) =>
  deliver(from, "n1", { type: "AppendEntriesReply", success: true, ...more });

/** n2 has got two entries, and shows after a restart that it has kept one. */
const LOSES_ENTRY = [
  ...deliver("n1", "n2", { type: "RequestVote", lastLogIndex: 0, lastLogTerm: 0 }),
  ...deliver("n2", "n1", { type: "RequestVoteReply", voteGranted: true }),
  ...append("n2", 0, 2),
  { server: "n2", restarted: true },
  ...deliver("n2", "n3", { type: "PreVote", term: 2, lastLogIndex: 1, lastLogTerm: 1 }),
];

describe.each(["wire", "handlers"])("the end of a log, in %s", (format) => {
  const goOn = (...parts: Line[][]) =>
    decide([begin(format), ...LOSES_ENTRY, ...parts.flat(), ...append("n3", 3, 3, 3)]);
  const heartbeat = [...append("n2", 1, 1), ...reply("n2")];

  test.each([{}, { matchIndex: 3 }])("bounds the reply %j after a heartbeat", async (fields) => {
    const accept = (after: number) => goOn(heartbeat, append("n2", after, 3), reply("n2", fields));
    expect(await accept(1)).toBe("PASSED");
    expect(await accept(2)).toBe("UNCERTIFIED");
  });

  test("lets a bare reply answer the heartbeat, if another follower has the entries", async () => {
    const rejected = [...append("n2", 2, 3), ...reply("n2", { success: false })];
    expect(await goOn(rejected, heartbeat, append("n3", 0, 3), reply("n3"))).toBe("PASSED");
  });
});

describe("an answer to a request from before a trace without states", () => {
  const answer = (index: number) => ({ server: "n1", answered: [{ id: "old", index }] });
  const late = begin("handlers", { lateStart: true });

  test("may name any old entry, because leaderCommit may lag", async () => {
    expect(
      await decide([late, ...append("n2", 3, 3, 2), answer(3), ...reply("n2", { matchIndex: 3 })]),
    ).toBe("PASSED");
    expect(
      await decide([late, ...append("n2", 3, 3, 2), answer(40), ...reply("n2", { matchIndex: 3 })]),
    ).toBe("UNCERTIFIED");
  });

  test("may name an entry of an earlier term", async () => {
    const ask = deliver("n1", "n2", {
      type: "RequestVote",
      term: 3,
      lastLogIndex: 3,
      lastLogTerm: 1,
    });
    expect(await decide([late, ...ask, answer(3)])).toBe("PASSED");
    const { why } = await findVerdict([{ lines: [late, answer(4), ...ask] }]);
    expect(why).toContain("takes more for committed");
  });

  test("names a new entry only after its acknowledgement", async () => {
    const before = [
      late,
      ...append("n2", 2, 2, 2),
      ...reply("n2", { matchIndex: 2 }),
      ...append("n2", 2, 3, 2),
    ];
    const ack = reply("n2", { matchIndex: 3 });
    expect(await decide([...before, ...ack, answer(3)])).toBe("PASSED");
    expect(await decide([...before, answer(3), ...ack])).toBe("UNCERTIFIED");
  });
});

test.each(["wire", "handlers"])(
  "a pass of %s names the old acknowledgement that it needs",
  async (format) => {
    const commit = async (...holders: string[]) => {
      const lines = [
        begin(format, { lateStart: true, servers: ["n1", "n2", "n3", "n4", "n5"] }),
        ...holders.flatMap((it) => [...append(it, 3, 3, 2), ...reply(it, { matchIndex: 3 })]),
        ...append("n2", 3, 3, 3),
      ];
      return (await checkTraces({ lines })).assumed?.join();
    };
    expect(await commit("n2")).toMatch(/unlogged acknowledgements \(n[345] up to entry 3\)/);
    expect(await commit("n2", "n3")).not.toContain("acknowledgements");
  },
);
