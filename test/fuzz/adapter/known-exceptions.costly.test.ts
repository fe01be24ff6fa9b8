/** A library with known faults goes on searching, and its report comes in time. */
import { expect, test } from "vitest";
import { type FuzzReport, fuzzRaft } from "../../../src/check.ts";
import { parseSchedule } from "../../../src/fuzz/moves/schedule-file.ts";
import { explain } from "../../../src/fuzz/moves/shrink/explain.ts";
import { findOf } from "../../../src/fuzz/targets/adapter/explain/find.ts";
import { limitTime } from "../../../src/fuzz/targets/adapter/explain/limited.ts";
import { connectAdapter } from "../../../src/fuzz/targets/adapter/search/campaign.ts";
import type { Raft } from "./replays.ts";
import { type Flaw, smallRaft } from "./small-raft.ts";

const SEARCH = { runs: 8, servers: [3], harmMoves: 0, onFailure() {} };

/** With one seed, a server throws at a command. With another, it throws at a vote. */
function throwing(flaws: readonly Flaw[]): Raft {
  const raft = smallRaft(flaws, false);
  let seed: number | undefined;
  return (call) => {
    if (call.do === "start") seed = call.seed;
    if (seed === 1 && call.do === "propose")
      return { error: "Error: full\n    at append (file:///a/log.js:12:3)" };
    if (seed === 2 && call.do === "receive" && call.message.type === "RequestVoteResponse")
      return { error: "panic: busy\n\t/a/votes.go:7 +0x1\n\t/a/raft.go:80 +0x2" };
    return raft(call);
  };
}

async function failureOf(search: Promise<FuzzReport>) {
  const error: Error = await search.then(
    () => expect.fail("It has passed."),
    (thrown) => thrown,
  );
  const [failure = expect.fail(error.message)] = (error.cause as FuzzReport)?.failures ?? [];
  return { ...failure, text: error.message };
}

test("the advice leads past two known exceptions to a new bug, and then to a pass", async () => {
  let allow: string[] = [];
  for (const _exception of [1, 2]) {
    const { text } = await failureOf(fuzzRaft(throwing([]), { ...SEARCH, allow }));
    allow = JSON.parse(/add the option allow: (\[.*?\])/.exec(text)?.[1] ?? expect.fail(text));
  }
  expect(allow.toSorted()).toEqual(["NeverThrows@log.js:12", "NeverThrows@votes.go:7@raft.go:80"]);

  const buggy = () => throwing(["does not store its vote"]);
  const bug = await failureOf(fuzzRaft(buggy(), { ...SEARCH, runs: 100, allow }));
  expect(bug.property).toBe("RecoveredVotedFor");
  expect(parseSchedule(bug.schedule).adapter?.allow).toEqual(allow);

  const mended = await fuzzRaft(throwing([]), { ...SEARCH, allow });
  expect(mended.endedEarly?.map(({ allowed }) => allowed).sort()).toEqual(allow.toSorted());
  expect(mended.notes.join()).toContain(
    "UNCERTIFIED: nothing went wrong, but an allowed exception",
  );
});

const replayOf = (moves: readonly string[], allow?: readonly string[]) =>
  JSON.stringify({
    format: "lockstep-schedule",
    version: 1,
    forgotten: null,
    dials: { servers: 3, crashEvery: 1 },
    adapter: { seed: 1, heals: false, allow },
    moves,
  });
const COMMANDS = ["ask c1 s1", "ask c1 s3"];
const LOST_VOTE = ["timeout s1", "deliver s1 to s2 RequestVoteRequest", "restart s2"];

test("a schedule has its allowed names, and they hide no other place or earlier step", async () => {
  const allow = ["NeverThrows@log.js:12"];
  const { endedEarly } = await fuzzRaft(throwing([]), { replay: replayOf(COMMANDS, allow) });
  expect(endedEarly).toMatchObject([{ allowed: allow[0], runs: 1 }]);

  const elsewhere = replayOf(COMMANDS, ["NeverThrows@log.js:1", "NeverThrows@log.js:12@a.js:3"]);
  await expect(fuzzRaft(throwing([]), { replay: elsewhere })).rejects.toThrow(/^NeverThrows/);
  const replay = replayOf([...LOST_VOTE, ...COMMANDS], allow);
  await expect(fuzzRaft(throwing(["does not store its vote"]), { replay })).rejects.toThrow(
    /^RecoveredVotedFor/,
  );
  await expect(fuzzRaft(throwing([]), { allow: ["NeverThrows"] })).rejects.toThrow(
    "does not name the place",
  );
});

test("the search for harm drops a broken run, and the advice says how far it went", async () => {
  const raft = smallRaft("does not store its vote", false);
  let broken = 0;
  // Each run that could do harm needs a second candidate.
  const losesReceivers: Raft = (call) => {
    const answer = raft(call);
    if (call.server === "s1" || answer.sent?.[0] === undefined || call.do !== "tick") return answer;
    broken++;
    return { ...answer, sent: [{ type: "TimeoutNow", term: 1 }] };
  };
  const replay = replayOf(LOST_VOTE);
  const { text, warning } = await failureOf(fuzzRaft(losesReceivers, { replay, harmMoves: 1500 }));
  expect([warning, text]).toEqual([null, expect.stringMatching(/was sought in [\d,]+ moves\./)]);
  expect(broken).toBeGreaterThan(1);
});

test("a time limit cuts shrinking short, and the counterexample says so", async () => {
  const raft = smallRaft("does not store its vote", false);
  const call = async (line: string) => JSON.stringify(raft(JSON.parse(line)));
  const subject = await connectAdapter({ call, takeOutput: async () => "" }, "safety");
  const long = await failureOf(fuzzRaft(raft, { replay: replayOf([...COMMANDS, ...LOST_VOTE]) }));
  const explainIn = (milliseconds: number) =>
    explain(findOf(limitTime(subject, { milliseconds, onProgress() {} }), long));

  expect(await explainIn(0)).toMatchObject({
    cutShort: ["shrinking"],
    warning: null,
    moves: long.moves,
  });
  const whole = await explainIn(Infinity);
  expect([whole.cutShort, whole.moves.length]).toEqual([undefined, 3]);
});
