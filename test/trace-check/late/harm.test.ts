/** Harm that lies wholly within a trace that begins late. */
import { expect, test } from "vitest";
import { checkTraces } from "../../../src/check.ts";
import type { Line } from "../damage/correct-runs.ts";
import { HEADER } from "../handlers/lines.ts";
import { entry, Script } from "../wire/script.ts";
import { describeVerdict } from "./cuts.ts";

const decide = async (...lines: Line[]) =>
  describeVerdict(await checkTraces({ lines }, { lateStart: true }));

/** A late trace may count from 0 or from 1. This log is long enough to show harm either way. */
const LOG = [..."abcde"].map((command) => entry(7, command));

/** A call of a server that has applied so many entries. n1 leads. */
function call(server: string, lastApplied: number, fields: Line = {}, state: Line = {}): Line {
  const role = server === "n1" ? "Leader" : "Follower";
  return {
    server,
    ...fields,
    state: { currentTerm: 7, role, commitIndex: 4, lastApplied, log: LOG, ...state },
  };
}

const read = (index: number) => ({
  asked: [{ id: "r", read: true }],
  answered: [{ id: "r", index }],
});

test("a leader must not write where an entry is committed, although no line shows that entry", async () => {
  const writeBehind = (index: number) =>
    new Script().commit(1, 7, [40, 7]).copy(3, "2", 8, [index, 7], [entry(8)]).lines;
  expect(await decide(...writeBehind(40))).toBe("PASSED");
  expect(await decide(...writeBehind(20))).toMatch(/^FAILED OneEntryPerIndex/);

  const { lines } = new Script("123", { firstIndex: 1 })
    .commit(1, 7, [40, 7])
    .copy(3, "2", 8, [20, 6], [entry(8)]);
  expect(await decide(...lines)).toMatch(/^FAILED OneEntryPerIndex/);
});

test("the messages of calls are checked also if no past is found", async () => {
  const request = { type: "AppendEntriesRequest", to: "n2", prevLogIndex: 2, prevLogTerm: 7 };
  const log = [...LOG.slice(0, 2), entry(8)];
  const verdict = await decide(
    { ...HEADER, firstIndex: 1 },
    call("n1", 3, { sent: [{ ...request, term: 7, entries: [LOG[2]], leaderCommit: 3 }] }),
    call("n2", 3),
    call(
      "n3",
      0,
      { sent: [{ ...request, term: 8, entries: [log[2]], leaderCommit: 0 }] },
      { currentTerm: 8, role: "Leader", commitIndex: 0, log },
    ),
  );
  expect(verdict).toMatch(/^FAILED OneEntryPerIndex/);
});

test("a stale read gets a question, because its first attempt may lie before the trace", async () => {
  const write = call("n1", 3, { answered: [{ id: "w", index: 3 }] });
  const stale = call("n2", 2, read(2));
  expect(await decide(HEADER, call("n2", 2), write, stale)).toMatch(
    /^NO VERDICT .*lacks entry.*first attempt/,
  );

  // Joined files have no order of time.
  expect(await decide(HEADER, write, call("n2", 2), stale)).toMatch(/^UNCERTIFIED/);
});

test("a rejected command that is committed gets the same question", async () => {
  const rejected = { asked: [{ id: "w", command: "c" }], answered: [{ id: "w", refused: true }] };
  expect(await decide(HEADER, call("n2", 2, rejected, { commitIndex: 2 }), call("n1", 3))).toMatch(
    /^NO VERDICT .*will never run.*first attempt/,
  );
});

test("no earlier attempt excuses a read that is ahead of its state machine", async () => {
  expect(await decide(HEADER, call("n1", 2), call("n1", 2, read(3)))).toMatch(
    /^FAILED ReadsAreApplied/,
  );
});

test("a skipped command fails, although only a later line shows its entry", async () => {
  const unlogged = { log: [6, []] };
  const apply = (...applied: string[]) =>
    decide(
      HEADER,
      call("n2", 1, {}, unlogged),
      call("n2", 3, { applied }, unlogged),
      call("n1", 3),
    );
  expect(await apply("b", "c")).toBe("PASSED");
  expect(await apply("c")).toMatch(/^FAILED AppliedInOrder/);
});
