/** A report hides no move silently, says nothing false, and explains a wrong answer. */
import { expect, test } from "vitest";
import { type AdapterAnswer, fuzzRaft } from "../../../src/check.ts";
import { renderPlayer } from "../../../src/fuzz/targets/adapter/counterexample/counterexample-page.ts";
import { failureOf, play, type Raft } from "./replays.ts";
import { type Flaw, type Request, smallRaft } from "./small-raft.ts";

/** The small Raft, with other answers. */
function changed(change: (answer: AdapterAnswer, request: Request) => object, flaw?: Flaw): Raft {
  const raft = smallRaft(flaw);
  return (request) => change(raft(request), request);
}

const FAILED_WRITE = ["failStorage s1", "timeout s1", "flush s1"];

test("a long counterexample has its first move, and its page says where it begins", async () => {
  const raft = changed((answer, call) => (call.do === "flush" ? { error: "full" } : answer));
  const { text, counterexample } = await failureOf(raft, [
    ...Array(210).fill("timeout s1"),
    "flush s1",
  ]);
  expect(text.match(/^ *\d+ {2}tick s1/gm)).toHaveLength(210);
  expect(renderPlayer(counterexample)).toContain("This page begins at move 12.");
});

const ROUND = [
  "deliver s1 to s2 AppendEntriesRequest",
  "flush s2",
  "deliver s2 to s1 AppendEntriesResponse",
];
const WITH_LEARNER = [
  "timeout s1",
  "flush s1",
  "deliver s1 to s2 RequestVoteRequest",
  "flush s2",
  "flush s2",
  "deliver s2 to s1 RequestVoteResponse",
  "flush s1",
  ...ROUND,
  "change s1 to s1,s2,s3 with s4",
  "flush s1",
  ...ROUND,
];
const FOUR_SERVERS = { servers: 4, firstVoters: 3 };

test("a transfer to a learner is reported without a loop", async () => {
  const raft = smallRaft("begins a transfer to a learner");
  const { text } = await failureOf(raft, WITH_LEARNER, true, FOUR_SERVERS);
  expect(text).toMatch(/^TransfersGoToVoters.*handover s1 to s4/s);
  expect(text).not.toMatch(/loop|no server sends/);
});

test("a server that replies after its write is not accused of ignoring the request", async () => {
  const { text, counterexample } = await failureOf(
    smallRaft("forwards a transfer to itself"),
    [],
    true,
  );
  expect(counterexample.property).toBe("TransfersComplete");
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

test.each([
  ["flush", "pendingWrites", { state: {} }],
  ["flush", "pendingWrites", { error: "no write is pending" }],
  ["apply", "pendingApplies", { state: {} }],
] as const)(
  "an adapter whose %s ends all of %s, and then gives %j, gets an error that explains it",
  async (kind, field, idle) => {
    const raft = smallRaft();
    const left = new Map<string, number>();
    const hasty: Raft = (call) => {
      if (call.do === kind && left.get(call.server) === 0) return idle;
      let answer = raft(call);
      while (call.do === kind && !answer.stopped && (answer[field] ?? 0) > 0) {
        const { sent = [], applied = [], answered = [] } = answer;
        const next = raft(call);
        answer = {
          ...next,
          sent: [...sent, ...(next.sent ?? [])],
          applied: [...applied, ...(next.applied ?? [])],
          answered: [...answered, ...(next.answered ?? [])],
        };
      }
      if (answer.state !== undefined) left.set(call.server, answer[field] ?? 0);
      return answer;
    };
    const error = await fuzzRaft(hasty, { runs: 1, servers: [3] }).catch((thrown) => thrown);
    expect(error.message).toMatch(
      new RegExp(`\\(${kind} s\\d\\) lowered "${field}" from \\d+ to 0`),
    );
    expect(error.message).not.toContain("deterministic");
  },
);

/** The small Raft, but its storage never fails, and it ignores its first reads. */
function losingReads(count: number): Raft {
  const raft = smallRaft();
  let lost = 0;
  return (call) => {
    const isIgnored = call.do === "failStorage" || (call.do === "read" && lost++ < count);
    return isIgnored ? { state: {}, pendingWrites: 0 } : raft(call);
  };
}

test("a fault of the storage excuses one lost read, and the pass says so", async () => {
  const fault = ["failStorage s1"];
  expect((await play(losingReads(0), fault, true)).notes).toEqual([]);
  expect((await play(losingReads(1), fault, true)).notes.join()).toMatch(
    /neither served nor rejected a read.*a failed write or load may be the cause/,
  );
  expect((await failureOf(losingReads(3), fault, true)).counterexample.property).toBe(
    "ReadsAreAnswered",
  );
});

test.each([
  ["forwards a transfer to itself", "TransfersComplete", /7 transfers in a row/],
  ["begins a transfer to a learner", "TransfersGoToVoters", /learner s4/],
] as const)("a Raft that %s fails also after failStorage", async (flaw, property, text) => {
  const raft = smallRaft(flaw);
  const surviving: Raft = (call) => (call.do === "failStorage" ? {} : raft(call));
  const hasLearner = property === "TransfersGoToVoters";
  const moves = [...(hasLearner ? WITH_LEARNER : []), "failStorage s1"];
  const { counterexample } = await failureOf(
    surviving,
    moves,
    true,
    hasLearner ? FOUR_SERVERS : {},
  );
  expect(counterexample.property).toBe(property);
  expect(counterexample.explanation).toMatch(text);
});
