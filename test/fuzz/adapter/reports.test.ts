/** A report hides no move silently, says nothing false, and explains a wrong answer. */
import { expect, test } from "vitest";
import { type AdapterAnswer, type FuzzReport, fuzzRaft } from "../../../src/check.ts";
import type { Story } from "../../../src/fuzz/adapter/story.ts";
import { storyPage } from "../../../src/fuzz/adapter/story-page.ts";
import { nightly } from "../../nightly.ts";
import { type Flaw, type Request, smallRaft } from "./small-raft.ts";

type Raft = (request: Request) => AdapterAnswer;

function play(raft: Raft, moves: readonly string[], heals = false, dials = {}) {
  const file = {
    format: "lockstep-schedule",
    version: 1,
    forgotten: null,
    adapter: { seed: 1, heals, ...(heals && { staysDown: true }) },
    dials: { crashEvery: 1, handoverEvery: 1, ...dials },
    moves,
  };
  return fuzzRaft(raft, { replay: JSON.stringify(file) });
}

async function failureOf(...run: Parameters<typeof play>) {
  const error = await play(...run).then(
    () => expect.fail("It has passed."),
    (thrown: Error) => thrown,
  );
  return { text: error.message, story: (error.cause as FuzzReport).failures[0] as Story };
}

/** The small Raft, with other answers. */
function changed(change: (answer: AdapterAnswer, request: Request) => object, flaw?: Flaw): Raft {
  const raft = smallRaft(flaw);
  return (request) => change(raft(request), request);
}

const FAILED_WRITE = ["failStorage s1", "timeout s1", "flush s1"];

test("a long story has its first move, and its page says where it begins", async () => {
  const raft = changed((answer, call) => (call.do === "flush" ? { error: "full" } : answer));
  const { text, story } = await failureOf(raft, [...Array(210).fill("timeout s1"), "flush s1"]);
  expect(text.match(/^ *\d+ {2}tick s1/gm)).toHaveLength(210);
  expect(storyPage(story)).toContain("This page begins at move 12.");
});

// The test of a late reply also has a phase whose first moves are left out.
nightly(
  "a story shows the read that was dropped, and counts the moves that it leaves out",
  async () => {
    const raft = smallRaft("drops early reads");
    const { text, story } = await failureOf(raft, [], true, { servers: 7 });
    expect(text).toContain("neither served nor refused the read r1");
    expect(text).toMatch(/\d {2}read r1 at s\d/);
    expect(text).toContain(`only the trace has ${story.ending?.leftOut.leadIn} earlier moves`);
  },
);

test("a transfer to a learner is told without a loop", async () => {
  const round = [
    "deliver s1 to s2 AppendEntriesRequest",
    "flush s2",
    "deliver s2 to s1 AppendEntriesResponse",
  ];
  const moves = [
    ...["timeout s1", "flush s1", "deliver s1 to s2 RequestVoteRequest", "flush s2", "flush s2"],
    ...["deliver s2 to s1 RequestVoteResponse", "flush s1", ...round],
    ...["change s1 to s1,s2,s3 with s4", "flush s1", ...round],
  ];
  const raft = smallRaft("begins a transfer to a learner");
  const { text } = await failureOf(raft, moves, true, { servers: 4, firstVoters: 3 });
  expect(text).toMatch(/^TransfersGoToVoters.*handover s1 to s4/s);
  expect(text).not.toMatch(/loop|no server sends/);
});

test("a server that replies after its write is not said to ignore the request", async () => {
  const { text, story } = await failureOf(smallRaft("forwards a transfer to itself"), [], true);
  expect(story.property).toBe("TransfersComplete");
  expect(text).not.toContain("ignores");
  expect(text).toMatch(/only the trace has \d+ earlier moves\)\n *\d+ {2}(read|handover) /);
});

test.each([
  { pendingWrites: 0, pendingApplies: 0 },
  { state: null, sent: [], answered: null, disk: null },
])("an answer without a state may have %j", async (rest) => {
  const raft = changed((answer, call) => {
    if (call.do === "failStorage") return rest;
    return answer.stopped ? { stopped: true, ...rest } : answer;
  });
  const { notes } = await play(raft, [...FAILED_WRITE, "timeout s1"]);
  expect(notes).toEqual(["Only 3 of 4 moves could be made."]);
});

test.each([
  [{ stopped: true, disk: {} }, 'has "disk", but no object "state". Give the state too'],
  [{ stopped: true, settings: "preVote" }, '"settings" is "preVote". Give an object'],
  [{ stopped: true, note: ["Step"] }, '"note" is ["Step"]. Give a string.'],
])("the answer %j gets advice", async (wrong, advice) => {
  const raft = changed((answer) => (answer.stopped ? wrong : answer));
  await expect(play(raft, FAILED_WRITE)).rejects.toThrow(advice);
});

test("the call that throws keeps its note", async () => {
  const raft = changed((answer, call) =>
    call.do === "start" ? answer : { error: "full", note: "Step(MsgHup)" },
  );
  expect((await failureOf(raft, ["timeout s1"])).text).toContain(": Step(MsgHup)");
});

nightly("a replay that passes after an endless storm says so", async () => {
  const noise = (from: string, to: string) => ({ type: "Noise", from, to });
  const raft = smallRaft();
  const storming: Raft = (call) => {
    if (call.do !== "receive") return raft(call);
    const { from, to, type } = call.message;
    const isNoise = (type as string) === "Noise";
    const answer = isNoise ? { state: {} } : raft(call);
    const more = isNoise || type === "RequestVoteRequest" ? [1, 2, 3] : [];
    return { ...answer, sent: [...(answer.sent ?? []), ...more.map(() => noise(to, from))] };
  };
  const { notes } = await play(storming, [], true, { handoverEvery: 0 });
  expect(notes.join()).toContain("more than 40000 messages");
});
