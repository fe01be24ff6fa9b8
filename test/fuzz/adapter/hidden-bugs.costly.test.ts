/** Bugs that an election repairs or that need a slow write, and safe designs that look like bugs. */
import { describe, expect, test } from "vitest";
import { Deadline } from "../../../src/fuzz/engine/deadline.ts";
import { formatSchedule, parseSchedule } from "../../../src/fuzz/moves/schedule-file.ts";
import { counterexampleOf } from "../../../src/fuzz/targets/adapter/counterexample/counterexample.ts";
import { counterexampleText } from "../../../src/fuzz/targets/adapter/counterexample/counterexample-text.ts";
import { identifyCause } from "../../../src/fuzz/targets/adapter/counterexample/failure-cause.ts";
import { replay, scheduleOf } from "../../../src/fuzz/targets/adapter/faults/replay.ts";
import {
  adapterParameters,
  emptySchedule,
  runPlan,
  runSeed,
} from "../../../src/fuzz/targets/adapter/faults/run.ts";
import { PROGRESS_LIMITS } from "../../../src/fuzz/targets/adapter/progress/progress.ts";
import {
  connectAdapter,
  replayReport,
  runAdapterCampaign,
} from "../../../src/fuzz/targets/adapter/search/campaign.ts";
import { explainGroups, makeExample } from "../../../src/fuzz/targets/adapter/search/cause-rows.ts";
import { reachLines } from "../../../src/fuzz/targets/adapter/search/reach.ts";
import { chooseCount, isLong, SEED_OFFSET } from "../../sample.ts";
import { type Habit, queuedRaft } from "./queued-raft.ts";
import { failureOf, type Raft } from "./replays.ts";

const RUNS = chooseCount({ long: 4, soak: 300 });

function connect(habits: readonly Habit[]) {
  const raft = queuedRaft(...habits);
  const call = async (line: string) => JSON.stringify(raft(JSON.parse(line)));
  return connectAdapter({ call, takeOutput: async () => "" }, "safety");
}

async function search(
  habits: readonly Habit[],
  { runs = RUNS, seed = SEED_OFFSET + 1, shrinks = false } = {},
) {
  const subject = await connect(habits);
  const parametersOf = adapterParameters([3], subject.offers);
  return await runAdapterCampaign(subject, { runs, seed, shrinks, parametersOf });
}

async function replayWith(habits: readonly Habit[], schedule: string) {
  const { failures } = await replayReport(await connect(habits), parseSchedule(schedule));
  return failures[0]?.property ?? "passes";
}

function writeSchedule(moves: readonly string[], adapter: object = { heals: false }): string {
  const format = { format: "lockstep-schedule", version: 1, forgotten: null };
  return JSON.stringify({
    ...format,
    adapter: { seed: 1, ...adapter },
    dials: { crashEvery: 1 },
    moves,
  });
}

/** s1 wins term 1, in which s3 has voted for itself. */
const RIVALS = [
  "timeout s1",
  "timeout s3",
  "deliver s1 to s2 RequestVote",
  "deliver s2 to s1 RequestVoteReply",
];

/** Short runs, of which half have a slow write and no other fault. */
async function* makeSlowWrites(...bugs: Habit[]) {
  const subject = await connect(["writes later", ...bugs]);
  const short = { hasDown: null, limits: PROGRESS_LIMITS, mayWriteSlowly: true };
  for (let seed = 1; seed <= (bugs.length > 0 ? 300 : 30); seed++) {
    const start = emptySchedule(adapterParameters([3], subject.offers)(seed), seed);
    yield (await runPlan(subject, { seed, choices: seed, start, newMoves: 0 }, short)).world;
  }
}

describe("needless elections", () => {
  test.each<Habit>(["ignores a leader that it did not vote for", "stays a candidate"])(
    "fail a server that %s",
    async (bug) => {
      const heals = { heals: true, staysDown: true };
      const schedule = writeSchedule(RIVALS, { ...heals, demandsFollowing: true });
      expect(await replayWith([bug], schedule)).toBe("LeaderIsFollowed");
      expect(await replayWith([], schedule)).toBe("passes");

      // No other property sees this bug, and a schedule without the field does not ask for this one.
      expect(await replayWith([bug], writeSchedule(RIVALS, heals))).toBe("passes");
    },
  );

  test("are found by a search, whose report ends with the election", async () => {
    const habits: Habit[] = ["stays a candidate"];
    const [failure] = (await search(habits, { runs: 100, seed: 1, shrinks: isLong })).failures;
    expect(failure?.ending?.moves.at(-1)?.move).toMatch(/^timeout/);
    expect(await replayWith(habits, failure?.schedule ?? "")).toBe("LeaderIsFollowed");
  });

  test("are only counted if a silent follower takes over by its priority", async () => {
    const { failures, reach } = await search(
      ["takes over by priority", "answers no empty heartbeat"],
      { runs: 3 * RUNS },
    );
    expect(failures).toEqual([]);
    expect(reach && reachLines(reach).join("\n")).toMatch(
      /\d+ needless elections? in \d+ runs?.*\n.*s1 begins an election/,
    );
  });
});

describe("slow writes", () => {
  test("a correct Raft passes a search, without a needless election", async () => {
    const { failures, reach } = await search(["writes later"]);
    expect(failures).toEqual([]);
    expect(reach).not.toHaveProperty("needlessElections");
  });

  test("a few reach each situation, and a correct Raft passes them", async () => {
    const reached: string[] = [];
    for await (const { violation, situations } of makeSlowWrites()) {
      expect(violation).toBeNull();
      reached.push(...situations);
    }
    expect(new Set(reached.filter((name) => name.includes("During"))).size).toBe(5);
  });

  test.each<[Habit, RegExp]>([
    ["skips a snapshot's write behind a term's write", /^Recovered/],
    ["acknowledges in the term in which the write ends", /^AcknowledgedIndex|^Recovered/],
  ])("a Raft that %s fails", async (bug, rule) => {
    let schedule = "";
    for await (const world of makeSlowWrites(bug)) {
      schedule = formatSchedule(scheduleOf(world));
      if (world.violation !== null) break;
    }
    expect(await replayWith(["writes later", bug], schedule)).toMatch(rule);
    expect(await replayWith(["writes later"], schedule)).toBe("passes");
  });

  test("leave the search its moves and its features", async () => {
    const subject = await connect(["writes later"]);
    let addedMoves = 0;
    for (const seed of [1, 2, 3]) {
      const parameters = adapterParameters([3], subject.offers)(seed);
      const slow = await runSeed(subject, parameters, seed);
      // The search for harm makes no slow write.
      const plain = await runSeed({ ...subject, seeksHarm: true }, parameters, seed);
      expect([slow.moves, slow.reached]).toEqual([plain.moves, plain.reached]);
      addedMoves += slow.world.records.length - plain.world.records.length;
    }
    expect(addedMoves).toBeGreaterThan(0);
  });
});

describe("a safe design", () => {
  /** s3 follows s1, and then gets its RequestVote. It lacks the entry before the one that it was sent. */
  const LATE_REQUEST = parseSchedule(
    writeSchedule([
      ...RIVALS,
      "ask c1 s1",
      "deliver s1 to s3 AppendEntries",
      "deliver s1 to s3 RequestVote",
      "restart s3",
    ]),
  );

  test("is named first, and passes with the option that its report gives", async () => {
    const subject = await connect(["stores its leader as its vote"]);
    const { failures } = await replayReport(subject, LATE_REQUEST);
    const [, second, third] = failures.map(counterexampleText).join().split("\n");
    expect(second).toMatch(/fits a safe design.*stores its leader as its vote/);
    expect(third).toContain("add --allow voteForKnownLeader.");

    const allowed = await replayReport({ ...subject, allow: ["voteForKnownLeader"] }, LATE_REQUEST);
    expect(allowed).toMatchObject({ failures: [], notes: [], coveredByProof: false });
  });

  test("is not named for a bug that breaks the same rule in the same moves", async () => {
    const { failures } = await replayReport(await connect(["votes twice"]), LATE_REQUEST);
    expect(failures).toMatchObject([{ property: "VoteIsFree" }]);
    expect(failures.map(counterexampleText).join()).not.toContain("safe design");
  });

  async function makeGroup(habit: Habit) {
    const subject = await connect([habit]);
    const world = await replay(subject, LATE_REQUEST);
    const key = (await identifyCause(subject, world)) ?? "";
    return { count: 1, example: makeExample(key, await counterexampleOf(world)), consequences: [] };
  }

  async function listRows(...groups: Awaited<ReturnType<typeof makeGroup>>[]) {
    const limits = { deadline: new Deadline(0), harmMoves: 0, clusterOf: () => LATE_REQUEST };
    return await explainGroups(await connect([]), groups, limits);
  }

  test("has a row beside a bug of the same rule, which its option does not hide", async () => {
    const design = await makeGroup("stores its leader as its vote");
    expect(await listRows(design)).toMatchObject([{ row: { kind: "design" } }]);
    expect(await listRows(design, await makeGroup("votes twice"))).toMatchObject([
      { row: { kind: "rule", property: "VoteIsFree", count: 1 } },
      { row: { kind: "design" } },
    ]);
    const buggy = { ...(await connect(["votes twice"])), allow: ["voteForKnownLeader"] };
    expect((await replayReport(buggy, LATE_REQUEST)).failures).toMatchObject([
      { property: "VoteIsFree" },
    ]);
  });

  test("is not advised if another run has shown harm after its rule", async () => {
    const design = await makeGroup("stores its leader as its vote");
    const harm = { key: "OneLeaderPerTerm", property: "OneLeaderPerTerm", after: ["VoteIsFree"] };
    const rows = await listRows(design, { ...design, example: { ...design.example, ...harm } });
    expect(rows).toMatchObject([{ row: { kind: "harm" } }]);
    expect(rows.map((each) => counterexampleText(each.counterexample)).join()).not.toContain(
      "--allow",
    );
  });

  test("is not named for an old entry that all voters hold, since the voters may change", async () => {
    // s1 is the only voter. After a restart it commits its old entry, without one of its new term.
    let term = 0;
    let log: object[] = [];
    const raft: Raft = (call) => {
      if (call.do === "start" && call.disk === null) [term, log] = [0, []];
      if (call.do === "timeout") term++;
      if (call.do === "propose") log.push({ term, command: call.command });
      const role = call.do === "start" ? "Follower" : "Leader";
      const state = {
        term,
        role,
        log,
        votedFor: term > 0 ? "s1" : null,
        commitIndex: term > 1 ? 1 : 0,
      };
      return { state, disk: term, offers: { members: "append" } };
    };
    const moves = ["timeout s1", "ask c1 s1", "restart s1", "timeout s1"];
    const { text } = await failureOf(raft, moves, false, { firstVoters: 1 });
    expect(text).toMatch(/^EntryIsOfThisTerm/);
    expect(text).not.toContain("safe design");
  });

  test("with an unread field gets a question that names it", async () => {
    await expect(search(["has its own name for the previous entry"])).rejects.toThrow(
      /no verdict.*anchor/,
    );
  });
});
