/** A search passes with the `--allow` that its report has advised. */
import { mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { fuzzRaft } from "../../../src/check.ts";
import { fuzzCommand } from "../../../src/cli/fuzz/fuzz.ts";
import { formatSchedule } from "../../../src/fuzz/moves/schedule-file.ts";
import { scheduleOf } from "../../../src/fuzz/targets/adapter/faults/replay.ts";
import { adapterParameters, runSeed } from "../../../src/fuzz/targets/adapter/faults/run.ts";
import { connectAdapter } from "../../../src/fuzz/targets/adapter/search/campaign.ts";
import { DESIGN_NAMES } from "../../../trace-check/search/calls/cases.ts";
import { chooseCount, SEED_OFFSET, sampled } from "../../sample.ts";
import { runWithStreams } from "../../support/run-with-streams.ts";
import { makeTemporaryFolder } from "../../temporary.ts";
import { buildAdapter } from "./as-program.ts";
import { designsRaft, type Switch } from "./designs-raft.ts";

vi.setConfig({ testTimeout: 600_000 });
const folder = makeTemporaryFolder();

/** They need 17 servers, fixed voters, a state without commitIndex, or other replies. designs/named.test.ts follows their advice. */
const NEVER_IN_A_SEARCH = [
  "largeChange",
  "allVotersHold",
  "losesUncommitted",
  "rejectionShowsMatch",
];

/** These seeds only save time. */
const SEEDS: Partial<Record<Switch, number>> = {
  voteForKnownLeader: 38,
  candidateTakesSnapshot: 39,
  rejectsUnsent: 20,
  commitOutlivesTerm: 29,
  commitFromPreVote: 24,
  readsBeforeApply: 11,
  keepsConflictingTail: 6,
};

async function runCommand(name: Switch, args: string, ...paths: string[]) {
  let stdout = "";
  const io = {
    stdout: (text: string) => (stdout += text),
    stderr() {},
    env: process.env,
    color: false,
  };
  const exec = buildAdapter(folder, [name], "designsRaft");
  const exitCode = await runWithStreams(
    fuzzCommand,
    ["--exec", exec, "--out", folder, ...args.split(" "), ...paths],
    io,
  );
  return { exitCode, stdout };
}

/** Puts the first failing run into a corpus, so that a short search meets a rare step. */
async function saveFailure(name: Switch, sizes = [3, 3, 5]) {
  const answer = designsRaft([name]);
  const call = async (line: string) => JSON.stringify(answer(JSON.parse(line)));
  const subject = await connectAdapter({ call, takeOutput: async () => "" }, "safety");
  const parametersOf = adapterParameters(sizes, subject.offers);

  for (let seed = SEEDS[name] ?? 1; seed < 1000; seed++) {
    const { world } = await runSeed(subject, parametersOf(seed), seed);
    if (world.violation === null) continue;

    const corpus = mkdtempSync(join(folder, "corpus-"));
    const [file, replay] = [join(corpus, "known.schedule.json"), formatSchedule(scheduleOf(world))];
    writeFileSync(file, replay);
    return { corpus, file, replay };
  }
  return expect.fail("no run has failed");
}

const DESIGNS = DESIGN_NAMES.filter((name) => !NEVER_IN_A_SEARCH.includes(name));

sampled(DESIGNS, (_, position) => position % 4 === 0)(
  "the advice for %s gives exit code 0",
  async (name) => {
    const sizes = name.startsWith("soleVoter") ? [1] : [3, 3, 5];
    const { corpus, file } = await saveFailure(name, sizes);
    const failed = await runCommand(name, "--replay", file);
    const advice = /If that is your design, add (--allow \w+)/.exec(failed.stdout)?.[1];
    expect([failed.exitCode, advice], failed.stdout).toEqual([1, `--allow ${name}`]);

    const runs = chooseCount({ daily: 2, long: 20, soak: 300 });
    const search = `--servers ${sizes} --seed ${SEED_OFFSET + 1} --workers 1 --runs ${runs}`;
    const { exitCode, stdout } = await runCommand(name, `${advice} ${search} --corpus`, corpus);
    expect(exitCode, stdout).toBe(0);
    expect(stdout).toContain(`allowed: ${name} was used in`);
  },
);

test("the advice for a stall gives a pass that names the demand", async () => {
  const failed = await runCommand("idleLeader", "--replay", (await saveFailure("idleLeader")).file);
  const advice = /as known, add (--allow [\w@]+)/.exec(failed.stdout)?.[1];
  expect([failed.exitCode, advice]).toEqual([1, "--allow LastEntryCommits@commitNotLearned"]);

  // This leader misses the demand in both ways. The next report names the other.
  const both = `${advice} --allow LastEntryCommits@lastEntryNotCommitted`;
  const { exitCode, stdout } = await runCommand("idleLeader", `--workers 1 --runs 3 ${both}`);
  expect(exitCode, stdout).toBe(0);
  expect(stdout).toContain(
    "PASSED  nothing went wrong (not demanded: LastEntryCommits@commitNotLearned, ",
  );
});

test("a run that cannot be checked beyond an allowed step ends, and is counted", async () => {
  const name = "keepsConflictingTail";
  const allow = ["SnapshotMatchesLog"];
  const { corpus, replay } = await saveFailure(name);
  const { exitCode, stdout } = await runCommand(
    name,
    `--allow ${allow} --workers 1 --runs 3 --corpus`,
    corpus,
  );
  expect(exitCode, stdout).toBe(0);
  expect(stdout).toContain("1 of 4 runs ended early");
  expect(stdout).toContain("UNCERTIFIED");

  expect(await fuzzRaft(designsRaft([name]), { replay, allow })).toMatchObject({
    coveredByProof: false,
    endedEarly: [{ allowed: "SnapshotMatchesLog", runs: 1 }],
  });

  // A step that each run has does not excuse it.
  const both = designsRaft([name, "ownVoteNotRecorded"]);
  await expect(fuzzRaft(both, { replay, allow: ["ownVoteNotRecorded"] })).rejects.toThrow(
    "SnapshotMatchesLog",
  );
});

test("a cluster that commits nothing needs only that name, which hides no other stall", async () => {
  const { replay } = await saveFailure("idleLeader");
  const stuck = designsRaft(["neverCommits"]);
  await expect(fuzzRaft(stuck, { replay })).rejects.toThrow(
    /^LastEntryCommits.*allow: \["CommandsCommit"\]/s,
  );

  const allow = ["CommandsCommit"];
  expect((await fuzzRaft(stuck, { replay, allow })).endedEarly).toMatchObject([{ runs: 1 }]);
  const saved = JSON.parse(replay);
  const closing = JSON.stringify({
    ...saved,
    moves: [],
    adapter: { ...saved.adapter, closingPhase: "bareQuorum" },
  });
  expect((await fuzzRaft(stuck, { replay: closing, allow })).endedEarly).toHaveLength(1);
  await expect(fuzzRaft(designsRaft(["idleLeader"]), { replay, allow })).rejects.toThrow(
    /^LastEntryCommits/,
  );
});

test("a Raft that does nothing gets no pass by allowing that", async () => {
  const idle = () => ({ state: { currentTerm: 0, role: "Follower", log: [], commitIndex: 0 } });
  await expect(fuzzRaft(idle, { allow: ["LeaderIsElected"], runs: 2 })).rejects.toThrow(
    /no verdict.*\n2 of 2 runs ended early/,
  );
});

test("followers that never catch up get no pass by allowing that", async () => {
  const options = { allow: ["FollowersCatchUp"], runs: 1, servers: [3] };
  const raft = designsRaft(["neverTellsCommit"]);
  await expect(fuzzRaft(raft, options)).rejects.toThrow("most runs ended early");
});

test("harm cannot be allowed, and a misspelled demand is corrected", async () => {
  const allowing = (name: string) => fuzzRaft(designsRaft([]), { allow: [name] });
  await expect(allowing("OneLeaderPerTerm")).rejects.toThrow("cannot be allowed");
  await expect(allowing("LastEntryCommit")).rejects.toThrow("LastEntryCommits");
});
