/** The answers of `lockstep model First`, and its models of the extensions. Small budgets keep it quick. */
import { beforeEach, expect, test } from "vitest";
import { RANDOM_STEPS } from "../../../src/tla/model-check/first/random/random-search.ts";
import { sampled } from "../../sample.ts";
import { COMPILED, UNPROVED, useEditedClone } from "./edited-clone.ts";
import { REMOVED_RULES } from "./removed-rules.ts";
import { SAFE_VARIANTS } from "./safe-variants.ts";
import { addVariable, before, define, extend, type SpecEdit, swap, within } from "./text-edits.ts";

const tla = String.raw;
const { edit, editSpec, shrinkBudgets, lockstep } = useEditedClone();
const runFirst = (options = "", randomSteps = 0) =>
  lockstep(`model First ${COMPILED} --random-steps ${randomSteps}${options} ${UNPROVED}`);
const variant = (name: string) => SAFE_VARIANTS[name] as SpecEdit;

beforeEach(shrinkBudgets);

test("a safe design that breaks an early sign passes by the printed option", async () => {
  editSpec(variant("half of an even cluster commits"));

  const { exitCode, stdout } = await runFirst();

  expect(stdout).toContain("The steps that violate CommittedOnMajority in FirstFour:");
  expect(stdout).toMatch(/FirstFive: the other properties hold[\s\S]*^NO HARM FOUND/m);
  expect(exitCode).toBe(1);
  const [, option] =
    /--engine compiled --allow Unproved( --allow .*) --random-steps 0$/m.exec(stdout) ?? [];
  expect(option).toBe(" --allow CommittedOnMajority");
  expect(await runFirst(option)).toMatchObject({ exitCode: 0 });
});

test("that option hides no harm", async () => {
  editSpec({ Raft: [swap("> Cardinality(Server)", "> 1")] });

  const { exitCode, stdout } = await runFirst(" --allow CommittedOnMajority");

  expect(stdout).toMatch(/^UNSAFE/m);
  expect(exitCode).toBe(1);
});

test.each(["ElectionSafety", "IdealRunCommits", "TermGrow"])("--allow rejects %s", async (name) => {
  expect(await runFirst(` --allow ${name}`)).toMatchObject({ exitCode: 2 });
});

test("a new constant gets advice before any search", async () => {
  editSpec({ Raft: [swap("ASSUME ServersAreFinite", "CONSTANT Batch\nASSUME ServersAreFinite")] });
  edit("spec/MCFirst.cfg", /$/, "CONSTANT Batch = 2\n");

  const { exitCode, stderr } = await runFirst();

  expect(stderr).toMatch(/CONSTANT Batch = … to MCFirstFour.cfg, MCFirstFive.cfg\..*Batch == /s);
  expect(exitCode).toBe(2);
});

test("SnapshotGrows accuses no restart that keeps the commit index", async () => {
  editSpec({
    RaftSnapshots: [
      swap("[commitIndex EXCEPT ![s] = RecoveredSnapshotIndex(s)]", "commitIndex"),
      swap("commitIndex'[s] = snapshotIndex[s]", "commitIndex'[s] = commitIndex[s]"),
    ],
  });

  expect((await runFirst(" --allow Edited:ReturnsToSnapshot")).stdout).toMatch(/^ALL HOLDS/m);
});

test("a new variable is a part of each state, with each number of servers", async () => {
  const counts = tla`IF role[s] = Candidate /\ m.term = currentTerm[s] /\ m.voteGranted THEN @ + 1 ELSE @`;
  editSpec({
    Raft: [
      ...addVariable("votes", "0", { Timeout: "1", HandleRequestVoteResponse: counts }),
      swap("IsMajority(votesGranted[s])", "2 * votes[s] > Cardinality(Server)"),
    ],
  });

  const { stdout } = await runFirst();

  expect(stdout).toMatch(/✓ First:[\s\S]*ElectionSafety is violated[\s\S]*^UNSAFE/m);
});

test("an action that the edit has made needless is a note", async () => {
  editSpec(variant("a new leader appends its empty entry at once"));

  const { exitCode, stdout } = await runFirst(" --allow Edited:Lead");

  expect(stdout).toContain("Note: with your edit, these actions are never taken: AppendNoOp\n");
  expect(exitCode).toBe(0);
});

test("after an early sign, the command finds the harm, and folds the opening", async () => {
  editSpec(REMOVED_RULES.MayCompact as SpecEdit);

  const { exitCode, stdout, stderr } = await runFirst("", RANDOM_STEPS);

  expect(stderr).toContain("Models: FirstComplete, FirstCompleteFour, Complete\n");
  expect(stdout).toMatch(/SnapshotIsApplied is violated[\s\S]*^UNSAFE /m);
  expect(stdout).toContain("a server is wrong about what is committed (StateMachineSafety).");
  expect(stdout).toMatch(/^ {3}2 {2}to \d+: the opening/m);
  expect(stdout).toMatch(/HandleInstallSnapshotRequest\(server = s\d, message = /);
  expect(stdout).not.toMatch(/waiting|latest/);
  expect(exitCode).toBe(1);
});

test("without its early signs, the command goes a timeout further", async () => {
  const budget =
    "[Nothing EXCEPT !.timeouts = 1, !.commands = 1, !.replications = 2, !.isEager = TRUE]";
  editSpec({
    RaftSnapshots: [swap("matchIndex |-> m.lastIncludedIndex]", "matchIndex |-> Len(log'[s])]")],
    MCFirstComplete: [define("Budgets", `Budgets == {${budget}}`)],
  });

  const { stdout } = await runFirst(" --only-harm");

  expect(stdout).toMatch(/^✗ FirstComplete with a timeout more: [\s\S]*^UNSAFE/m);
});

const KEEPS_CONFLICT = swap(
  "= LogOfSnapshot(m)]",
  tla`= LogOfSnapshot(m) \o SubSeq(@, m.lastIncludedIndex + 1, Len(@))]`,
);
const LONGER_LOG = define(
  "Budgets",
  "Budgets == {[Nothing EXCEPT !.timeouts = 1, !.commands = 2, !.replications = 2, !.isEager = TRUE]}",
);

test("a snapshot that leaves out the last applied entry hides no mistake", async () => {
  editSpec({
    RaftSnapshots: [within("MayCompact", swap("<=", "<")), KEEPS_CONFLICT],
    MCFirstComplete: [LONGER_LOG],
  });

  // By its file, the model stops at the first violation.
  const { stdout } = await lockstep(`model spec/MCFirstComplete.cfg ${COMPILED}`);

  expect(stdout).toContain("LogTermsGrow is violated");
});

test("a property that nearly always means a mistake gets a warning before its option", {
  timeout: 900_000,
}, async () => {
  editSpec({
    RaftSnapshots: [KEEPS_CONFLICT],
    MCFirstComplete: [LONGER_LOG, define("FurtherBudgets", "FurtherBudgets == {Nothing}")],
  });

  const { stdout } = await runFirst();

  expect(stdout).toMatch(
    /^NO HARM FOUND .*\n {2}No random behavior .*\n.*LogTermsGrow nearly always means a mistake/m,
  );
  expect(stdout).toMatch(/To search longer, add --random-steps 2000000[\s\S]*--allow/);
});

sampled(["compiled", "tlc"], (engine) => engine === "compiled")(
  "an edit that costs a situation has no verdict: %s",
  async (engine) => {
    const watched = tla`WatchedNext == FirstNext \/ SnapshotMeetsShorterLog \/ SnapshotMeetsMatchingLog`;
    editSpec({
      RaftSnapshots: [extend("SendInstallSnapshot", tla`  /\ LastIndex(p) < snapshotIndex[s]`)],
      MCFirstComplete: [
        define("Budgets", "Budgets == {[Nothing EXCEPT !.replications = 1, !.isEager = TRUE]}"),
        define("WatchedNext", watched),
      ],
    });

    const { exitCode, stdout } = await lockstep(
      `model FirstComplete --engine ${engine} --workers 1 --random-steps 0`,
    );

    expect(stdout).toMatch(/^NO VERDICT/m);
    expect(stdout.match(/\w+(?=: raise the commands)/g)).toEqual(["SnapshotMeetsMatchingLog"]);
    expect(exitCode).toBe(1);
  },
);

test("an election that begins no term is unsafe, and not stuck", async () => {
  editSpec({ Raft: [swap("== currentTerm[s] + 1", "== currentTerm[s]")] });

  expect((await runFirst("", 10_000)).stdout).toMatch(/^UNSAFE .*one term is won twice/m);
});

test("a run that is stuck gets no advice on a new action, unless there is one", async () => {
  editSpec({ Raft: [swap("IsMajority(votesGranted[s])", "FALSE")] });

  const { stdout } = await runFirst();

  expect(stdout).toMatch(/elects no leader.*Read the guards.*^NO VERDICT/ms);
  expect(stdout).not.toContain("Reaction");
});

test("a forgotten UNCHANGED gets advice", async () => {
  editSpec({
    RaftSnapshots: [swap("<<log, lastApplied, snapshotIndex>>", "<<log, lastApplied>>")],
  });

  expect((await runFirst()).stdout).toMatch(
    /^NO VERDICT.*\n.*to snapshotIndex. Look at UNCHANGED/m,
  );
});

test("a user's property in the .cfg of a model is checked without an edit of the spec", async () => {
  editSpec({ MCFirstComplete: [before("LogTermsGrow", "Mine == snapshotIndex[s1] = 0")] });
  edit("spec/MCFirstComplete.cfg", /$/, "INVARIANT Mine\n");

  expect((await runFirst()).stdout).toMatch(/^NO HARM FOUND .*: Mine\./m);
});

test("a mistake in a branch for fixed members is unsafe", async () => {
  editSpec({
    RaftComplete: [swap("ELSE BecomeLeader(s)", tla`ELSE role[s] = Candidate /\ Lead(s)`)],
    MCFirstComplete: [define("Budgets", "Budgets == {[Nothing EXCEPT !.timeouts = 1]}")],
  });

  const { stdout } = await runFirst();

  expect(stdout).toMatch(/^✗ FirstComplete with fixed members: [\s\S]*^UNSAFE/m);
});

test("a safe edit of a branch for fixed members passes", async () => {
  editSpec({ RaftComplete: [swap("ELSE BecomeLeader(s)", tla`ELSE BecomeLeader(s) /\ TRUE`)] });

  const { exitCode, stdout } = await runFirst();

  expect(stdout).toContain("✓ FirstComplete with fixed members: every property holds");
  expect(exitCode).toBe(0);
});

test("a new type of message in an extension passes", async () => {
  editSpec(variant("the answer to a snapshot has its own type"));

  expect(await runFirst()).toMatchObject({ exitCode: 0 });
});

test("the modules' own lists of actions accuse no safe edit", async () => {
  const touch = (name: string) => [within(name, (text) => text.replace(/(?<=\\\/.*)\(s/, "((s)"))];
  editSpec({
    RaftSnapshots: touch("SnapshotStep"),
    RaftReads: touch("ReadStep"),
    RaftMembership: [
      before("MembershipStep", tla`Resign(s) == LastIndex(s) > 1 /\ StepDown(s)`),
      extend("MembershipStep", tla`  \/ Resign(s)`),
    ],
    RaftLeadership: touch("LeadershipStep"),
  });

  const { stdout } = await runFirst();

  expect(stdout).toMatch(/^ALL HOLDS/m);
  expect(stdout).not.toContain("Note:");
});

test("a new action of an extension that is never taken does not pass", async () => {
  const mine = tla`Mine(s) == currentTerm[s] = 9 /\ ReadRequest(s)`;
  editSpec({ RaftReads: [before("ReadStep", mine), extend("ReadStep", tla`  \/ Mine(s)`)] });

  const { exitCode, stdout } = await runFirst();

  expect(stdout.match(/the action \w+ was never taken/g)).toEqual([
    "the action Mine was never taken",
  ]);
  expect(stdout).toMatch(/^NO VERDICT/m);
  expect(exitCode).toBe(1);
});

test("the counterexample of a random model names the actions of Raft", async () => {
  editSpec({ Raft: [define("MayApply", "MayApply(s, index) == TRUE")] });

  const { stdout } = await lockstep(`model Complete ${COMPILED}`);

  expect(stdout).toMatch(/ {2}BecomeLeader\(server = s\d\)\n/);
  expect(stdout).not.toMatch(/RandomNext|die:|no server acts/);
});

test.each(["compiled", "tlc"])("the search goes on from an early sign: %s", async (engine) => {
  // This budget ends with the sign. The next election would lose the entry.
  editSpec({
    Raft: [swap("IsMajority(HoldersOf(s, index))", "TRUE")],
    MCFirst: [define("Budgets", "Budgets == {Budget(1, 1, 0, 0)}")],
  });

  const { stdout } = await lockstep(`model First --engine ${engine} --workers 1`);

  expect(stdout).toMatch(/^✗ First from that sign: LeaderCompleteness[\s\S]*^UNSAFE/m);
  // The steps are one behavior, from the first state on.
  const numbers = [...stdout.matchAll(/^ +(\d+) {2}[A-Z]/gm)].map(([, number]) => Number(number));
  expect(numbers).toEqual(numbers.map((_, at) => at + 1));
  expect(stdout).toMatch(/AdvanceCommitIndex[\s\S]*Timeout/);
});

/** The budgets of this file have one election, so only a random behavior can see this. */
const ANY_TERM = define("EntryIsOfThisTerm", "EntryIsOfThisTerm(s, index) == TRUE");

test("harm without an early sign is found, shrunk, and the same each time", async () => {
  editSpec({ Raft: [ANY_TERM] });
  const search = async () => JSON.parse((await runFirst(" --json", RANDOM_STEPS)).stdout);

  const [first, second] = [await search(), await search()];

  const { name, violated, counterexample } = first.models.at(-1);
  expect([first.answer, name, violated]).toEqual([
    "unsafe",
    "Random behaviors of 3 servers",
    "LeaderCompleteness",
  ]);
  expect(counterexample.length).toBeLessThan(40);
  expect(second.models.at(-1).counterexample).toEqual(counterexample);
  expect(second.random).toEqual(first.random);
});

test("harm that needs a leader without its empty entry is found", async () => {
  // The first leader restarts, and votes for its rival. With a longer log, it would reject the rival.
  const forgetsOwnVote = "![s] = IF votedFor[s] = s THEN Nil ELSE RecoveredVotedFor(s)]";
  editSpec({ RaftSnapshots: [swap("![s] = RecoveredVotedFor(s)]", forgetsOwnVote)] });

  const { stdout } = await runFirst("", RANDOM_STEPS);

  expect(stdout).toMatch(/^UNSAFE .*one term is won twice/m);
});

/** With this budget, a sole voter is elected. It can answer a read before it applies anything. */
const waitFor = (index: string): SpecEdit => ({
  RaftReads: [define("IndexOfRead", `IndexOfRead(s) == ${index}`)],
  MCFirstComplete: [
    define(
      "Budgets",
      "Budgets == {[Nothing EXCEPT !.timeouts = 1, !.replications = 2, !.changes = 2]}",
    ),
    define("FurtherBudgets", "FurtherBudgets == {Nothing}"),
  ],
});

test("a read may miss a committed entry that no client has seen", async () => {
  // It waits only for the first entry of the leader's term.
  const older = tla`{i \in 1 .. commitIndex[s] : log[s][i].term < currentTerm[s]}`;
  editSpec(waitFor(`Cardinality(${older}) + 1`));

  const { stdout } = await runFirst("", 10_000);

  expect(stdout).toMatch(/^NO HARM FOUND .*: ReadsSeeWhatWasCommitted\./m);
});

test("a stale read is unsafe, also without the early signs", async () => {
  editSpec(waitFor("0"));

  const { stdout } = await runFirst(" --only-harm");

  expect(stdout).toMatch(/^UNSAFE .*\(ReadsSeeEarlierAnswers\)/m);
});

test("--only-harm keeps the only property of a model that notices a stale read", async () => {
  editSpec(waitFor("0"));
  edit("spec/MCFirstComplete.cfg", "ReadsSeeEarlierAnswers", "");

  const { stdout } = await lockstep(`model spec/MCFirstComplete.cfg ${COMPILED} --only-harm`);

  expect(stdout).toContain("ReadsSeeWhatWasCommitted is violated");
});
