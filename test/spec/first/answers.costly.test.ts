/** The answers of `lockstep model First`, and its models of the extensions. Small budgets keep it quick. */
import { beforeEach, expect, test } from "vitest";
import { COMPILED, useEditedClone } from "./edited-clone.ts";
import { REMOVED_RULES } from "./removed-rules.ts";
import { SAFE_VARIANTS } from "./safe-variants.ts";
import { addVariable, before, define, extend, type SpecEdit, swap, within } from "./text-edits.ts";

const tla = String.raw;
const { edit, editSpec, lockstep } = useEditedClone();
const runFirst = (options = "") => lockstep(`model First ${COMPILED}${options}`);
const variant = (name: string) => SAFE_VARIANTS[name] as SpecEdit;

beforeEach(() => {
  const budget = "{[Nothing EXCEPT !.replications = 1, !.compactions = 1, !.surprises = 1]}";
  editSpec({
    MCFirst: [define("Budgets", "Budgets == {Budget(1, 1, 1, 1)}")],
    MCFirstFour: [define("FourBudgets", "FourBudgets == {Budget(1, 1, 1, 0)}")],
    MCFirstFive: [define("FiveBudgets", "FiveBudgets == {Budget(2, 0, 0, 1)}")],
    MCFirstComplete: [define("Budgets", `Budgets == ${budget}`)],
    MCFirstCompleteFour: [define("FourBudgets", "FourBudgets == {Nothing}")],
  });
  edit("spec/models/manifest.json", /"behaviours": 60,/g, '"behaviours": 2,');
});

test("a safe design that breaks an early sign passes by the printed option", async () => {
  editSpec(variant("half of an even cluster commits"));

  const { exitCode, stdout } = await runFirst();

  expect(stdout).toContain("The steps that violate CommittedOnMajority in FirstFour:");
  expect(stdout).toMatch(/FirstFive: every property holds[\s\S]*^NO HARM FOUND/m);
  expect(exitCode).toBe(1);
  const [, option] = /--engine compiled( --allow .*)/.exec(stdout) ?? [];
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

  const { exitCode, stdout } = await runFirst();

  expect(stdout).toContain("Note: with your edit, these actions are never taken: AppendNoOp\n");
  expect(exitCode).toBe(0);
});

test("after an early sign, the command finds the harm, and folds the opening", async () => {
  editSpec(REMOVED_RULES.MayCompact as SpecEdit);

  const { exitCode, stdout, stderr } = await runFirst();

  expect(stderr).toContain("Models: FirstComplete, FirstCompleteFour, Complete\n");
  expect(stdout).toMatch(/SnapshotIsApplied is violated[\s\S]*^UNSAFE .*StateMachineSafety/m);
  expect(stdout).toMatch(/^ {3}2 {2}to \d+: the opening/m);
  expect(stdout).toMatch(/HandleInstallSnapshotRequest\(server = s\d, message = .*, in Deliver/);
  expect(stdout).not.toMatch(/waiting|latest/);
  expect(exitCode).toBe(1);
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
