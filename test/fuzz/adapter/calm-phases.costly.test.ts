/** Stalled disks, witnesses, orders of delivery, answers to changes, and the narrow names of stalls. */
import { describe, expect, test } from "vitest";
import { adviseWorkers } from "../../../src/cli/fuzz/search.ts";
import type { DELIVERY_ORDERS } from "../../../src/fuzz/moves/schedule.ts";
import { orderArrivals } from "../../../src/fuzz/targets/adapter/progress/delivery-order.ts";
import type { Packet } from "../../../src/fuzz/targets/adapter/world/move-record.ts";
import { Random } from "../../../src/support/random.ts";
import { type AskingRaft, askingRaft, type Flaw } from "./asking-raft.ts";
import { ELECTED, nameFailure, play, trip } from "./asking-replays.ts";

const phase = {};

test.each([
  ["leads with a stalled disk", "stalledLeader"],
  ["waits for all followers", "stalledFollowers"],
] as const)("a Raft that %s fails with a %s", async (flaw, closingPhase) => {
  const offers = { writesLater: true, stalledDisks: true };
  const replay = { phase: { closingPhase } };
  const name = `HealthyDisksCommit@${closingPhase}`;
  expect(await nameFailure(askingRaft(flaw, offers), replay)).toBe(name);
  expect(await nameFailure(askingRaft(flaw, offers), { ...replay, allow: [name] })).toBeNull();
  expect(await nameFailure(askingRaft(flaw, { writesLater: true }), replay)).toBeNull();
  for (const servers of [3, 5])
    expect(await nameFailure(askingRaft([], offers), { ...replay, dials: { servers } })).toBeNull();
});

describe("a witness", () => {
  const offers = { witnesses: ["s3", "s9"] };

  test("need not apply or show a state machine, and its run is certified", async () => {
    const report = await play(askingRaft([], offers), { moves: "crash s2", phase });
    expect(report).toMatchObject({ failures: [], certificates: { certified: 1 } });
  });

  test("with the longest log does not make the others responsible for an election", async () => {
    const moves = `${ELECTED}; ask c1 s1; tick s1; ${trip("s1", "s3", "AppendEntries")}; crash s1`;
    expect(await nameFailure(askingRaft([], offers), { moves, phase })).toBeNull();
  });

  test("must still acknowledge, and must not lead", async () => {
    const starved = askingRaft("s3 gets no entries", offers);
    expect(await nameFailure(starved, { moves: "crash s2", phase })).toBe("CommandsCommit");

    const raft = askingRaft();
    const leading: AskingRaft = (call) => {
      const answer = raft(call);
      return answer.offers
        ? { ...answer, offers: { ...answer.offers, witnesses: ["s1"] } }
        : answer;
    };
    expect(await nameFailure(leading, { moves: ELECTED })).toMatch(/^StoresCommands/);
  });

  test("cannot be the only kind of server", async () => {
    const run = (witnesses: string[]) => play(askingRaft([], { witnesses }), { phase });
    await expect(run(["s1", "s2", "s3"])).rejects.toThrow("so no server could lead");
    await expect(run(["n1"])).rejects.toThrow('Give a list of servers, such as ["s3"]');
  });
});

describe("the order of delivery", () => {
  const sent = [..."abcd"].map((type, at) => ({ type, from: "s1", to: at < 2 ? "s2" : "s3" }));
  const spell = (order: (typeof DELIVERY_ORDERS)[number], seed = 1) =>
    orderArrivals(sent as Packet[], order, new Random(seed))
      .map(({ type }) => type)
      .join("");

  test("keeps that of each link", () => {
    expect([spell("asSent"), spell("byTurns"), spell("backwards")]).toEqual([
      "abcd",
      "acbd",
      "cdab",
    ]);
    const shuffled = new Set(Array.from({ length: 100 }, (_, seed) => spell("shuffled", seed)));
    expect([...shuffled].sort()).toEqual(["abcd", "acbd", "acdb", "cabd", "cadb", "cdab"]);
  });

  test("is the one that a schedule names, whatever its seed", async () => {
    const findFirstReceiver = async (stored: object) => {
      const raft = askingRaft();
      let first: string | undefined;
      const watched: AskingRaft = (call) => {
        if (call.do === "receive") first ??= `${call.message.from} to ${call.server}`;
        return raft(call);
      };
      await play(watched, { phase: stored });
      return first;
    };
    for (const seed of [1, 2, 3]) {
      const usual = await findFirstReceiver({ seed });
      expect(await findFirstReceiver({ seed, order: "asSent" })).toBe(usual);
      expect(await findFirstReceiver({ seed, order: "backwards" })).not.toBe(usual);
    }
    await expect(findFirstReceiver({ order: "late" })).rejects.toThrow('"adapter.order"');
  });
});

describe("a change of members", () => {
  const offers = { members: "append", answersChanges: true } as const;
  const replay = { moves: ELECTED, phase, dials: { servers: 4, firstVoters: 3, changeEvery: 1 } };

  test.each([
    ["never answers a change", "ClientsAreAnswered@noAnswerToChange"],
    ["acknowledges a change at once", "ChangeAnswerIsTrue"],
    ["rejects a change that it makes", "ChangeAnswerIsTrue"],
    [[], null],
  ] as const)("at a Raft that %s gives %s", async (flaw, name) => {
    expect(await nameFailure(askingRaft(flaw, offers), replay)).toBe(name);
  });

  test("has no id without the offer", async () => {
    const raft = askingRaft([], { members: "append" });
    const fields = new Set<string>();
    const watched: AskingRaft = (call) => {
      if (call.do === "change") fields.add(Object.keys(call).join());
      return raft(call);
    };
    await play(watched, { ...replay, moves: `${ELECTED}; change s1 to s1,s2,s3,s4` });
    expect([...fields]).toEqual(["do,server,voters,learners"]);
  });
});

describe("the narrow name of a basic stall", () => {
  const STALLS: readonly (readonly [Flaw, string, { moves?: string; dials?: object }])[] = [
    ["forgets its own vote", "LeaderIsElected@votesNotCounted", { dials: { servers: 1 } }],
    ["s3 ignores candidates", "LeaderIsElected@voteUnanswered", { moves: "crash s1" }],
    ["s3 never applies", "FollowersCatchUp@commitNotApplied", {}],
    ["s3 gets no entries", "FollowersCatchUp@entriesNotSent", { moves: ELECTED }],
  ];

  test.each(STALLS)("for a Raft that %s is %s, and takes no other", async (flaw, name, start) => {
    const run = (allow: readonly string[]) =>
      nameFailure(askingRaft(flaw), { ...start, phase, allow });
    const others = STALLS.map(([, each]) => each).filter((each) => each !== name);
    expect(await run(others)).toBe(name);
    expect(await run([name])).toBeNull();
    expect(await run(name.split("@", 1))).toBeNull();
  });

  test("comes with the server that does not answer", async () => {
    const raft = askingRaft("s3 ignores candidates");
    const [failure] = (await play(raft, { moves: "crash s1", phase })).failures;
    expect(failure?.diagnosis).toBe("s3 does not answer the PreVoteRequest of s2.");
  });
});

test("a snapshot of an entry that no answer has shown is the adapter's slip", async () => {
  const run = play(askingRaft("compacts at once"), { moves: "timeout s1", dials: { servers: 1 } });
  await expect(run).rejects.toThrow(/no verdict: s1 takes a snapshot up to index 1.*slip/);
});

test("a long search mentions --workers only if cores are idle and many runs are left", () => {
  expect(adviseWorkers(7, 100, 2000)).toContain("--workers 8");
  expect([adviseWorkers(0, 100, 2000), adviseWorkers(7, 1900, 2000)]).toEqual([null, null]);
});
