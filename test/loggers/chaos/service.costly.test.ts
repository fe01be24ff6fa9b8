/** A green chaos test says that the service works. The Raft runs in simulated time, so nothing here races. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { lockstepAgain } from "../../cli/program.ts";
import { isLong, sample } from "../../sample.ts";
import { run } from "../wire/folder.ts";
import { createFolder } from "./project.ts";

/** With it, a stall takes a fifth of the waits. */
const OWN_CLOCK = { virtual: "own" };

function play(bug: string, seeds: string, options = {}, folder = createFolder()) {
  const command = `python3 simulated.py ${bug} ${JSON.stringify(options)}`;
  const { status, output } = run(command, folder, { LOCKSTEP_SEEDS: seeds, LOCKSTEP_COLUMNS: "0" });
  return { status, output, folder };
}

test("a correct Raft is green, and the report says what it has seen", () => {
  const runs = isLong ? 6 : 3;
  const { status, output, folder } = play("none", `1-${runs}`);
  expect(status, output).toBe(0);
  expect(output).toContain(
    `chaos: in ${runs} of ${runs} runs, a majority committed and served its clients, and each member caught up\n`,
  );
  expect(output).toMatch(/chaos: clients saw \d+ acknowledged commands, \d+ reads, \d+ states\n/);
  expect(output).toContain("chaos: these steps took effect: compact, transfer, unplug\n");
  expect(output.match(/not checked.*|never {2}a snapshot/g)).toEqual(
    isLong ? null : ["not checked: that each offer works, which needs 6 seeds"],
  );
  expect(readdirSync(join(folder, "traces"))).toEqual([]);
});

const BUGS = [
  ["readWithoutConfirmation", "ReadIsFresh"],
  ["readBeforeFirstCommit", "ReadIsFresh"],
  ["answerBeforeCommit", "KeepsAnswer|ReadIsFresh"],
  ["answerForReplacedEntry", "KeepsAnswer|ReadIsFresh"],
  ["rejectsAtLostLeadership", "RefusedNeverRuns"],
  ["snapshotNotLoaded", "OneHistory"],
  ["snapshotNotLoadedAtRestart", "OneHistory"],
  ["needsAllVotes", "MajorityElects"],
  ["needsAllCopies", "MajorityCommits"],
  ["givesUpOnFollower", "FollowerGetsEntries"],
  ["hangsAtSnapshot", "FollowerAnswers"],
  ["neverGoesBack", "FollowerAcceptsEntries"],
  ["repeatsSnapshot", "SnapshotIsInstalled"],
  ["onlyLeaderApplies", "FollowerApplies"],
  ["answersNoClient", "ClientsAreAnswered"],
  ["keepsLastRead", "RequestsEnd"],
  ["appendsTwice", "CommandRunsOnce"],
];

/** The first bug of each rule. */
const TRIED = sample(BUGS, ([, rule], at) => BUGS.findIndex((each) => each[1] === rule) === at);

test.for(TRIED)("the bug %s is red by %s", ([bug = "", rule]) => {
  const { status, output } = play(bug, "1-24");
  expect(output).toMatch(new RegExp(`\nFAILED {2}.*\\((${rule})\\)`));
  expect(status).toBe(1);
});

test("a log that is not flushed breaks KeepsPromise, whichever rule its red line has", () => {
  const { status, output } = play("logIsNotFlushed", "1-24");
  expect(output).toMatch(/\nFAILED {2}.*\(KeepsPromise\)|It also breaks KeepsPromise/);
  expect(status).toBe(1);
});

test.for([
  ["stateIsFull", /\(StateShowsCommands\)/],
  ["hangsInElection", /\(MajorityElects\).* requests for a vote, and sent nothing/s],
  ["ignoresArrivals", /\(LinksAreRight\).* have arrived/s],
  ["logsNoApplied", /\(LogsApplied\)/],
  ["swapsEnds", /\(LinksAreRight\).* in their direction only/s],
] as const)("%s is red without reads", ([bug, text]) => {
  const { status, output } = play(bug, "1-24", { offers: ["inspect"] });
  expect([status, output]).toEqual([1, expect.stringMatching(text)]);
});

test("the first red run ends the test, and `check` gives its verdict again", async () => {
  const { output, folder } = play("needsAllCopies", "2-24");
  expect(output).toContain("To repeat it, put LOCKSTEP_SEEDS=2 before your test's command.");
  expect(output).toMatch(/led here +n\d up to the red line.*: (sent|got) /s);
  const traces = join(folder, "traces", readdirSync(join(folder, "traces"))[0] ?? "");
  expect(readdirSync(traces).sort()).toEqual(["seed-2.ndjson", "seed-2.replay", "seed-2.steps"]);

  const { exitCode, stdout } = await lockstepAgain(["check", traces]);
  expect([exitCode, stdout]).toEqual([1, expect.stringContaining("(MajorityCommits)")]);
});

test("a proposed expectation fits any seed, and accepts only its own stall", () => {
  const { output, folder } = play("onlyLeaderApplies", "1", OWN_CLOCK);
  const [entry = ""] = /\* {2}FollowerApplies {2}# .*/.exec(output) ?? [];
  writeFileSync(join(folder, "known.txt"), entry);
  const options = { ...OWN_CLOCK, check: ["--expect", "known.txt"] };
  expect(play("onlyLeaderApplies", "2", options, folder).status).toBe(0);
  expect(play("needsAllCopies", "2", options, folder).status).toBe(1);
});

test("a quorum that the header declares decides how many servers may be absent", () => {
  expect(play("needsAllCopies", "1", { header: { commitQuorum: 3 } }).output).toContain("PASSED");
});

test("a starved run accuses nobody, is played again, and gives no pass", () => {
  const { status, output, folder } = play("busyMachine", "1");
  expect(output.match(/^FAILED .*/gm), output).toEqual([expect.stringContaining("has starved")]);
  expect(status).toBe(1);
  const [kept = ""] = readdirSync(join(folder, "traces"));
  expect(readdirSync(join(folder, "traces", kept))).toContain("seed-1-try-5.ndjson");
});

test("a server that goes on after its stop fails the test", () => {
  const { output } = play("neverStops", "1-6", { offers: [] });
  expect(output).toMatch(/\(ServerStops\).*(began an election|went on sending)/s);
});

test("the plan reads messages by the mapping, and accuses no stall without one", () => {
  const { output, folder } = play("ownNames", "1", OWN_CLOCK);
  expect(output).toContain("NO VERDICT");
  expect(output).not.toContain("FAILED");
  writeFileSync(
    join(folder, "raft.mapping"),
    "term=era\nentries=load\nleaderCommit=settled\nignore=round\nignore=data\nignore=conflictIndex\n",
  );
  const mapped = play("ownNames", "1-3", { check: ["--mapping", "raft.mapping"] }, folder);
  expect(mapped.output).toContain("in 3 of 3 runs, a majority committed");
});

test("a test without reads and states says what it has not seen", () => {
  const { status, output } = play("none", "1", { offers: [], ordered: true });
  expect(status, output).toBe(0);
  expect(output).toMatch(/clients saw \d+ acknowledged commands, 0 reads, 0 states\n/);
  expect(output).toMatch(/not tried, because not offered: (?=.*read)(?=.*inspect)/);
  expect(output).toContain("because the links are ordered");
});

test("a seed gives the same trace again, also beside other runs", () => {
  const folder = createFolder();
  for (const [traces, seeds] of [
    ["one", "2"],
    ["other", "1-2"],
  ] as const)
    run("python3 simulated.py", folder, { LOCKSTEP_SEEDS: seeds, LOCKSTEP_TRACES: traces });
  const read = (traces: string) =>
    readFileSync(
      join(folder, traces, readdirSync(join(folder, traces))[0] ?? "", "seed-2.ndjson"),
      "utf8",
    ).replaceAll(/"time":\d+/g, '"time":0');
  expect(read("one")).toBe(read("other"));
  expect(read("one")).toContain('"chaos":{"answered":"c');
});
