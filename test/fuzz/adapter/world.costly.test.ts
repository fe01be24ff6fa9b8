import { describe, expect, test } from "vitest";
import { type AdapterAnswer, fuzzRaft } from "../../../src/check.ts";
import { formatSchedule, parseSchedule } from "../../../src/fuzz/moves/schedule-file.ts";
import { counterexampleOf } from "../../../src/fuzz/targets/adapter/counterexample/counterexample.ts";
import { repeatsIn } from "../../../src/fuzz/targets/adapter/counterexample/counterexample-loops.ts";
import { counterexampleText } from "../../../src/fuzz/targets/adapter/counterexample/counterexample-text.ts";
import { replay, scheduleOf } from "../../../src/fuzz/targets/adapter/faults/replay.ts";
import { adapterParameters, runSeed } from "../../../src/fuzz/targets/adapter/faults/run.ts";
import {
  checkProgress,
  checkProgressAsLeft,
} from "../../../src/fuzz/targets/adapter/progress/progress.ts";
import { defaultRunsFor } from "../../../src/fuzz/targets/adapter/protocol/offers.ts";
import { connectAdapter } from "../../../src/fuzz/targets/adapter/search/campaign.ts";
import { ReachCounter, reachLines } from "../../../src/fuzz/targets/adapter/search/reach.ts";
import type { AdapterWorld, Subject } from "../../../src/fuzz/targets/adapter/world/world.ts";
import { sampled } from "../../sample.ts";
import { withNoise } from "./noise.ts";
import { type Flaw, type Request, smallRaft } from "./small-raft.ts";

type Raft = (request: Request) => AdapterAnswer;

function subjectOf(raft: Raft): Promise<Subject> {
  const call = async (line: string) => JSON.stringify(raft(JSON.parse(line)));
  return connectAdapter({ call, takeOutput: async () => "" }, "safety");
}

async function play(raft: Raft, moves: readonly string[], settings = {}, heals = false, seed = 1) {
  const parameters = { crashEvery: 1, ...settings };
  const adapter = { seed, heals };
  const file = {
    format: "lockstep-schedule",
    version: 1,
    forgotten: null,
    adapter,
    dials: parameters,
    moves,
  };
  return replay(await subjectOf(raft), parseSchedule(JSON.stringify(file)));
}

const linesOf = ({ trace }: AdapterWorld) => trace.lines as Record<string, unknown>[];

/** s1 leads, and s1 and s2 have written its first entry. */
const ELECTION = [
  "timeout s1",
  "flush s1",
  "deliver s1 to s2 RequestVoteRequest",
  "flush s2",
  "flush s2",
  "deliver s2 to s1 RequestVoteResponse",
  "flush s1",
];
const ROUND = [
  "deliver s1 to s2 AppendEntriesRequest",
  "flush s2",
  "deliver s2 to s1 AppendEntriesResponse",
];
const COMMITTED = [...ELECTION, ...ROUND, "apply s1"];
const CHANGED = [
  ...COMMITTED,
  "change s1 to s1,s2,s3,s4",
  "flush s1",
  ...ROUND,
  "deliver s1 to s3 AppendEntriesRequest",
  "flush s3",
  "flush s3",
];
const WITH_LEARNER = [...COMMITTED, "change s1 to s1,s2,s3 with s4", "flush s1", ...ROUND];
const WITH_MEMBERS = { servers: 5, firstVoters: 3 };

describe("the moves that offers add", () => {
  test("clients are in the trace, and a repeated read keeps its id", async () => {
    const world = await play(smallRaft(), [
      ...COMMITTED,
      "ask c1 s1",
      "flush s1",
      "read c1 s1",
      ...ROUND,
      "apply s1",
      "read c1 s3 again",
    ]);
    expect(world.violation).toBeNull();
    expect(linesOf(world).flatMap(({ asked }) => asked ?? [])).toEqual([
      { id: "c1", command: "x1" },
      { id: "r1", read: true },
      { id: "r1", read: true },
    ]);
    expect(linesOf(world).flatMap(({ answered }) => answered ?? [])).toEqual([
      { id: "r1", index: 1 },
      { id: "c1", index: 2 },
      { id: "r1", refused: true },
    ]);
    expect(world.records.at(-1)?.coverage).toEqual(["read Follower"]);
  });

  test("a crash loses the pending write, which is wrong only if it was acknowledged", async () => {
    const moves = [...ELECTION, "deliver s1 to s2 AppendEntriesRequest", "crash s2", "restart s2"];
    const correct = await play(smallRaft(), moves);
    expect(correct.violation).toBeNull();
    expect(correct.hosts[1]?.state.lastIndex).toBe(0);
    expect([...correct.situations]).toContain("writeLost");
    const flawed = await play(smallRaft("acknowledges before it writes"), moves);
    expect(flawed.violation?.property).toBe("RecoveredLog");
  });

  test.each<[Flaw, string, string]>([
    ["serves reads without a quorum", "read c1 s1", "LeaderIsConfirmed"],
    ["answers before it commits", "ask c1 s1", "AnswerIsCommitted"],
  ])("a Raft that %s fails at once", async (flaw, move, property) => {
    const world = await play(smallRaft(flaw), [...COMMITTED, move]);
    expect(world.violation?.property).toBe(property);
  });

  test("a server may stop at a failed write, but must not go on as if it had stored", async () => {
    const vote = ["deliver s1 to s2 RequestVoteRequest", "flush s2", "failStorage s2", "flush s2"];
    const moves = ["timeout s1", "flush s1", ...vote];
    const stopped = await play(smallRaft(), [...moves, "tick s2"]);
    expect(stopped.hosts[1]?.isUp).toBe(false);
    expect(counterexampleText(await counterexampleOf(stopped))).toMatch(
      /write or load of s2 will fail[^$]*; stops\n*$/m,
    );
    expect(JSON.parse(formatSchedule(scheduleOf(stopped))).moves).toEqual(moves);
    expect((await play(smallRaft(), [...moves, "restart s2"])).violation).toBeNull();
    const flawed = await play(smallRaft("ignores a failed write"), [...moves, "restart s2"]);
    expect(flawed.violation?.property).toMatch(/^Recovered/);
  });

  test("the search finds a failed write that is ignored", async () => {
    const subject = await subjectOf(smallRaft("ignores a failed write", false));
    const parametersOf = adapterParameters([3], subject.offers);
    let property: string | undefined;
    for (let seed = 1; seed <= 50 && property === undefined; seed++)
      property = (await runSeed(subject, parametersOf(seed), seed)).world.violation?.property;
    expect(property).toMatch(/^Recovered/);
  });

  test("an adapter without the later offers gets none of their calls or checks", async () => {
    const raft = smallRaft("drops early reads");
    const older = { storageFails: false, handoverAnywhere: false, everyRead: false };
    const world = await play(
      (request) => {
        const answer = raft(request);
        return answer.offers ? { ...answer, offers: { ...answer.offers, ...older } } : answer;
      },
      ["failStorage s1", "handover s1 to s2"],
      { handoverEvery: 1 },
    );
    expect(scheduleOf(world).moves).toEqual([]);
    await checkProgress(world);
    expect(world.violation).toBeNull();
    expect([...world.situations]).not.toContain("transferAtFollower");
  });

  test("a schedule with these moves is written as it was read", async () => {
    const moves = [...COMMITTED, "tick s3", "read c2 s1", "read c2 s2 again"];
    const schedule = formatSchedule(scheduleOf(await play(smallRaft(), moves)));
    expect(JSON.parse(schedule).moves).toEqual(moves);
  });

  test("under a lease, no clock gets ahead of another by more than one tick", async () => {
    const raft = smallRaft();
    const ticks = { s1: 0, s2: 0, s3: 0 } as Record<string, number>;
    const world = await play(
      (request) => {
        if (request.do === "tick") ticks[request.server] = (ticks[request.server] ?? 0) + 1;
        const answer = raft(request);
        return answer.offers ? { ...answer, offers: { ...answer.offers, reads: "lease" } } : answer;
      },
      ["tick s2", "timeout s2", "tick s2"],
    );
    expect(ticks).toEqual({ s1: 5, s2: 6, s3: 5 });
    expect(linesOf(world)[0]).toMatchObject({ reads: "lease" });
  });

  test.each([
    [{ offers: { read: "quorum" } }, /no offer "read".*reads/],
    [{ offers: { reads: true } }, /"quorum" or "lease"/],
    [{ offers: { reads: "lease" } }, /needs "ticks"/],
    [{ offers: { electionTicks: 0 } }, /electionTicks/],
    [{ offers: {}, pendingWrites: 1 }, /needs the offer "writesLater"/],
    [{ pendingApplies: -1 }, /pendingApplies/],
    [{ answered: [{ id: "c9", index: 1 }] }, /"c9"/],
    [{ answered: [{ id: "c1" }] }, /"answered"/],
    [{ offers: { everyRead: true } }, /needs the offer "reads"/],
    [{ stopped: true }, /got no "failStorage"/],
    [{ coverage: "all" }, /"coverage"/],
  ])("an answer with %j is invalid", async (fields, message) => {
    const raft = smallRaft();
    const wrong = (request: Request) => ({ ...raft(request), ...fields }) as AdapterAnswer;
    await expect(play(wrong, [])).rejects.toThrow(message);
  });
});

describe("progress", () => {
  test("each minority of five servers is down once", async () => {
    const world = await play(smallRaft(), [], { servers: 5 });
    await checkProgress(world);
    expect(world.violation).toBeNull();
    const down = new Set<string>();
    const minorities = new Set<string>();
    for (const { move, host } of world.records) {
      if (move?.type === "crash") down.add(host.id);
      if (move?.type === "restart") down.delete(host.id);
      if (move?.type === "read") minorities.add([...down].sort().join());
    }
    expect([...minorities].map((each) => each.length).sort()).toEqual([0, ...Array(10).fill(5)]);
  });

  test("no server crashes when crashes are switched off", async () => {
    const world = await play(smallRaft(), [], { crashEvery: 0 });
    await checkProgress(world);
    expect(world.hosts.some(({ leads }) => leads)).toBe(true);
    expect(world.records.map(({ move }) => move?.type)).not.toContain("crash");
  });

  test("a correct Raft makes progress after it has removed its leader", async () => {
    const toS3 = ROUND.map((move) => move.replace("s2", "s3"));
    const removal = [
      "change s1 to s2,s3",
      ...ROUND,
      "flush s1",
      ...toS3.toSpliced(1, 0, "flush s3"),
    ];
    const world = await play(smallRaft(), [...COMMITTED, ...removal], WITH_MEMBERS);
    expect([...world.situations]).toContain("leaderRemoved");
    await checkProgress(world);
    expect(world).toMatchObject({ violation: null, progressExcuse: null });
    expect(world.members.committed.index).toBeGreaterThan(2);
  });

  sampled<[Flaw, string, readonly string[], object]>(
    [
      ["needs s2 to commit", "CommandsCommit", [], {}],
      ["never answers", "ClientsAreAnswered", [], {}],
      ["takes no command after a change", "CommandsCommit", CHANGED, WITH_MEMBERS],
      ["rejects reads after a change", "ReadsAreServed", CHANGED, WITH_MEMBERS],
      ["makes only one change", "ChangesComplete", CHANGED, WITH_MEMBERS],
      ["ignores TimeoutNow", "TransfersComplete", [], { handoverEvery: 1 }],
      ["rejects the votes of a transfer", "TransfersComplete", [], { handoverEvery: 1 }],
      ["forwards a transfer to itself", "TransfersComplete", [], { handoverEvery: 1 }],
      [
        "begins a transfer to a learner",
        "TransfersGoToVoters",
        WITH_LEARNER,
        { ...WITH_MEMBERS, handoverEvery: 1 },
      ],
      ["drops early reads", "ReadsAreAnswered", [], {}],
    ],
    ([flaw]) => !/^(rejects the votes|forwards a transfer)/.test(flaw),
  )("a Raft that %s violates %s, also in the replay", async (flaw, property, moves, parameters) => {
    const world = await play(smallRaft(flaw), moves, parameters);
    await checkProgress(world, undefined, { timeouts: 5, calls: 5000 });
    expect(world.violation?.property).toBe(property);
    const saved = parseSchedule(formatSchedule(scheduleOf(world)));
    const again = await replay(await subjectOf(smallRaft(flaw)), saved, undefined, {
      timeouts: 5,
      calls: 5000,
    });
    expect(again.violation).toEqual(world.violation);
    expect((await replay(await subjectOf(smallRaft()), saved)).violation).toBeNull();
  });

  test.each<[Flaw | undefined, boolean]>([
    [undefined, true],
    ["rejects transfers", false],
  ])("a leader may make a transfer or reject it (%s)", async (flaw, isMade) => {
    const world = await play(smallRaft(flaw), [], { handoverEvery: 1 });
    await checkProgress(world);
    expect(world.violation).toBeNull();
    expect(world.situations.has("transfer")).toBe(isMade);
  });

  test("a server that stops in a phase without faults is restarted", async () => {
    const world = await play(smallRaft(), ["failStorage s2", "crash s3"]);
    await checkProgressAsLeft(world);
    expect(world.records.filter(({ hasStopped }) => hasStopped)).toHaveLength(1);
    expect(world).toMatchObject({ violation: null, progressExcuse: null });
    expect(world.hosts.map(({ applied }) => applied > 0)).toEqual([true, true, false]);
  });

  test("a slow clock stalls only a Raft whose rejected candidates reset the timer", async () => {
    // Only s2 has the entry, and s3 cannot win without it.
    const moves = [...COMMITTED, "crash s1"];
    const verdictOf = async (flaw?: Flaw) => {
      const world = await play(smallRaft(flaw), moves, {}, false, 2);
      await checkProgressAsLeft(world);
      return world.violation?.explanation;
    };
    expect(await verdictOf()).toBeUndefined();
    expect(await verdictOf("resets its timer for every candidate")).toMatch(
      /clock of s2 runs at half speed, no server leads/,
    );
  });

  test("a storm of messages is a failure only if it does not end, or no progress follows", async () => {
    const ends = await play(smallRaft("resends in a storm"), []);
    await checkProgress(ends, { choose: () => [] }, { timeouts: 10, calls: 100 });
    expect(ends).toMatchObject({
      violation: null,
      progressExcuse: expect.stringMatching(/100 messages.*end of the storm/),
    });
    const endless = await play(withNoise(smallRaft(), Infinity), []);
    await checkProgressAsLeft(endless, { timeouts: 5, calls: 100 });
    expect(endless.violation?.property).toBe("StormsEnd");
    const stuck = await play(smallRaft("needs s2 to commit"), ["crash s2"]);
    await checkProgressAsLeft(stuck, { timeouts: 10, calls: 20 });
    expect(stuck.violation?.explanation).toMatch(/storm of 20 messages and 10 election timeouts/);
  });

  test("a few runs of a search have each minority down", async () => {
    const subject = await subjectOf(smallRaft(undefined, false));
    const parametersOf = adapterParameters([3], {});
    const served = new Set<string>();
    for (const seed of [1, 2, 3, 4, 5, 6]) {
      const { world } = await runSeed(subject, parametersOf(seed), seed);
      const down = new Set<string>();
      for (const { move, host, answered = [] } of world.records) {
        if (move?.type === "crash") down.add(host.id);
        if (move?.type === "restart") down.delete(host.id);
        if (answered.some(({ index }) => index !== undefined)) served.add([...down].join());
      }
    }
    expect([...served]).toEqual(expect.arrayContaining(["", "s1", "s2", "s3"]));
  });

  test("a schedule that says only how many servers stay down finds the one that matters", async () => {
    const world = await play(smallRaft("needs s2 to commit"), [], { downForGood: 1 }, true);
    expect(world.violation?.property).toBe("CommandsCommit");
    expect(world.hosts.map(({ isUp }) => isUp)).toEqual([true, false, true]);
  });

  test("random runs with every offer pass a correct Raft", async () => {
    const { reach } = await fuzzRaft(smallRaft(undefined, false), { runs: 2, servers: [3] });
    expect(reach).toMatchObject({
      notJudged: null,
      situations: { readServed: expect.any(Number) },
    });
    expect(reach?.situations.readServed).toBeGreaterThan(0);
  });
});

describe("a counterexample", () => {
  test("shows the loop of a failure of progress once, and reports what is rejected", async () => {
    const moves = [...COMMITTED, "restart s1", "timeout s2", "flush s2"];
    const votes = ["deliver s2 to s1 RequestVoteRequest", "flush s1", "flush s1"];
    const elected = [...moves, ...votes, "deliver s1 to s2 RequestVoteResponse"];
    const counterexample = await counterexampleOf(
      await play(smallRaft("never backs off"), elected, {}, true),
    );
    expect(counterexample.property).toBe("FollowersCatchUp");
    expect(counterexample.diagnosis).toMatch(/^s3 rejects the same AppendEntriesRequest of s2/);
    const round = counterexample.ending?.moves.slice(counterexample.ending.loopStart) ?? [];
    expect(round.filter(({ move }) => move.startsWith("deliver s2 to s3"))).toHaveLength(1);
    expect(counterexample.pictures).toHaveLength(
      counterexample.moves.length + (counterexample.ending?.moves.length ?? 0),
    );
  });

  test("names the move that sent each message, and folds what repeats", async () => {
    const beat = ["tick s1", "deliver s1 to s3 AppendEntriesRequest"];
    const late = "deliver s1 to s2 AppendEntriesRequest ~9";
    const counterexample = await counterexampleOf(
      await play(smallRaft(), [...ELECTION, ...Array(9).fill(beat).flat(), late]),
    );
    expect(counterexample.moves.at(-1)).toMatchObject({ number: 26, sentIn: 6 });
    expect(counterexampleText(counterexample).match(/^ *\d+ {2}tick s1$/gm)).toHaveLength(1);
  });

  test.each([
    ["abab", []],
    ["xabcabcabcay", [{ start: 1, length: 3, times: 3 }]],
    ["aaabaaabaaab", [{ start: 0, length: 4, times: 3 }]],
  ])("finds the repeats in %s", (text, repeats) => {
    expect(repeatsIn([...text])).toEqual(repeats);
  });
});

test("a pass names the offers that are lacking, and the situations that never occurred", async () => {
  const world = await play(smallRaft(), [...COMMITTED, "crash s1"]);
  const counter = new ReachCounter(world.offers);
  counter.add(world);
  const { lacks, situations } = counter.result();
  expect(lacks).toEqual([
    "snapshots",
    "stop",
    "preVotes",
    "stalledDisks",
    "answersChanges",
    "longSeries",
    "witnesses",
  ]);
  expect(situations).toMatchObject({ leaderCrash: 1, secondLeader: 0, readAtOldLeader: 0 });
  expect(situations).not.toHaveProperty("snapshotDuringChange");
});

test("a pass reports whether the last runs still reached new features", async () => {
  const { situations, hasDisk, progressExcuse, seed } = await play(smallRaft(), []);
  const textAfter = (runs: readonly number[][]) => {
    const counter = new ReachCounter({});
    for (const slots of runs)
      counter.add({ situations, hasDisk, progressExcuse, seed, reached: { slots, after: slots } });
    return reachLines(counter.result()).join("\n");
  };
  expect(textAfter([[1], [2], [1], [1, 3]])).toMatch(/still reaching.* added 1 of 3 features/);
  expect(textAfter([[1], [2], [3], [1, 3]])).toMatch(/little that is new.* added 0 of 3 features/);
});

test("a default search is longer for an adapter that offers more", () => {
  expect(defaultRunsFor({ ticks: false })).toBe(400);
  expect(defaultRunsFor({ snapshots: true, members: "apply" })).toBe(800);
});

describe("late verdicts", () => {
  sampled<Flaw | undefined>(
    [
      undefined,
      "acknowledges before it writes",
      "serves reads without a quorum",
      "answers before it commits",
    ],
    (flaw) => flaw !== "acknowledges before it writes",
  )("give the same failure, moves and trace: %s", async (flaw) => {
    const subject = await subjectOf(smallRaft(flaw));
    const parametersOf = adapterParameters([3], subject.offers);
    const resultOf = async (seed: number, checksLate: boolean) => {
      const { world } = await runSeed({ ...subject, checksLate }, parametersOf(seed), seed);
      return { violation: world.violation, schedule: scheduleOf(world), trace: world.trace.text() };
    };
    let failures = 0;
    const maxSeed = flaw === undefined ? 4 : 200;
    for (let seed = 1; seed <= maxSeed && failures === 0; seed++) {
      const atOnce = await resultOf(seed, false);
      expect(await resultOf(seed, true)).toEqual(atOnce);
      if (atOnce.violation !== null) failures++;
    }
    expect(failures > 0).toBe(flaw !== undefined);
  });
});
