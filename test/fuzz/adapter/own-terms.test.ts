/** A Raft gets `from`, its report has its own indexes, and harm is blamed on the right rule. */
import { expect, test } from "vitest";
import { renumber } from "../../../src/fuzz/targets/adapter/counterexample/counterexample-indexes.ts";
import { withSender } from "../../../src/fuzz/targets/adapter/protocol/answer.ts";
import { failureOf, play, type Raft } from "./replays.ts";
import { ELECTION } from "./searches.ts";
import { smallRaft } from "./small-raft.ts";

const ELECTED = [...ELECTION, "flush s2", "deliver s2 to s1 RequestVoteResponse"];

test("a message that names no sender arrives with from", async () => {
  const raft = smallRaft();
  const nameless: Raft = (call) => {
    const answer = raft(call);
    return { ...answer, sent: (answer.sent ?? []).map((each) => ({ ...each, from: undefined })) };
  };
  expect((await play(nameless, ELECTED)).events).toBe(ELECTED.length);
  expect(withSender({ Sender: 1 }, "s1")).toEqual({ Sender: 1 });
});

test.each([
  ["rejects", true],
  ["drops", false],
])("a Raft that %s a changed message gets each as it was sent", async (_, throws) => {
  const makeStrict =
    (raft: Raft): Raft =>
    (call) => {
      const isChanged = call.do === "receive" && "from" in call.message;
      if (isChanged)
        return throws ? { error: "unknown field" } : raft({ do: "tick", server: call.server });

      const { wire } = (call.do === "receive" ? call.message : {}) as { wire?: string };
      const answer = raft(wire ? { ...call, do: "receive", message: JSON.parse(wire) } : call);
      const pack = (each: object) => ({ ...each, from: undefined, wire: JSON.stringify(each) });
      return { ...answer, sent: (answer.sent ?? []).map(pack) };
    };
  expect((await play(makeStrict(smallRaft()), ELECTED)).events).toBe(ELECTED.length);
  // This one fails its trial with the field, and without it.
  expect((await play(makeStrict(smallRaft("never answers")), ELECTED)).events).toBe(ELECTED.length);
});

test("a Raft that counts from 0 gets a report that does", async () => {
  const raft = smallRaft("acknowledges before it writes");
  const shift = (value: object, by: number) =>
    JSON.parse(JSON.stringify(value), (name, it) =>
      /Index$|^lastApplied|^leaderCommit/.test(name) ? it + by : it,
    );
  const moves = [...ELECTED, "deliver s1 to s2 AppendEntriesRequest", "restart s2"];
  const { text, counterexample } = await failureOf(
    (call) => shift(raft(shift(call, 1)), -1),
    moves,
  );
  expect(text).toContain("s2 lost entry 0,");
  expect(text).toContain("Candidate, term 1, vote s1, last index -1, commit none");
  expect(text).toContain("Leader, term 1, vote s1, last index 0, commit none");
  expect(counterexample.pictures.at(-1)?.[0]?.log).toMatchObject([{ index: 0 }]);
});

test.each([
  ["s1 wrote entries 2 to 4 in term 3.", "s1 wrote entries 1 to 3 in term 3."],
  ['Entry 1 is "index 7", on 2 of 3.', 'Entry 0 is "index 7", on 2 of 3.'],
  ["s1 acknowledged index 2 to s3.", "s1 acknowledged index 1 to s3."],
  ["lastLogIndex is 2. This line has 3.", "lastLogIndex is 1. This line has 2."],
  ["Its commitIndex is 2, of 2 entries.", "Its commitIndex is 2, of 2 entries."],
])("with positions from 0, and commits as counts: %s", (text, own) => {
  expect(renumber(text, { positions: 1, progress: 0 })).toBe(own);
});

const RIVAL = [
  "timeout s3",
  "flush s3",
  "deliver s3 to s2 RequestVoteRequest",
  "flush s2",
  "flush s2",
  "deliver s2 to s3 RequestVoteResponse",
];
const TWO_BUGS = smallRaft(["answers before it commits", "does not store its vote"]);

test("harm after one broken rule is its harm", async () => {
  const { text } = await failureOf(TWO_BUGS, [...ELECTED, "restart s2", ...RIVAL]);
  expect(text).toMatch(/^RecoveredVotedFor.*\nIt leads to harm. OneLeaderPerTerm/);
});

test("harm after two broken rules names both", async () => {
  const { text } = await failureOf(TWO_BUGS, [...ELECTED, "ask c1 s1", "restart s2", ...RIVAL]);
  expect(text).toContain("Harm follows after AnswerIsCommitted and RecoveredVotedFor are broken.");
  expect(text).not.toContain("It leads to harm");
});
