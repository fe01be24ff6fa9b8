/** `lockstep model First` in a clone with an edited Raft.tla. Small budgets keep it quick. */
import { beforeEach, expect, test } from "vitest";
import { useCopiedClone } from "../../tools/copied-clone.ts";

const CALM = " --random-steps 0";

const { edit, lockstepAgain: lockstep } = useCopiedClone();
const runModel = (name: string) =>
  lockstep(
    `model ${name} --engine compiled --workers 1${name.startsWith("First") ? CALM : ""}${name === "First" ? " --allow Unproved" : ""}`,
  );

beforeEach(() => {
  edit("spec/MCFirst.tla", /^Budgets ==\n(?: .*\n)+/m, "Budgets == {Budget(1, 1, 1, 1)}\n");
  edit(
    "spec/MCFirstFour.tla",
    /^FourBudgets ==\n(?: .*\n)+/m,
    "FourBudgets == {Budget(1, 1, 1, 1)}\n",
  );
  edit(
    "spec/MCFirstFive.tla",
    /^FiveBudgets ==\n(?: .*\n)+/m,
    "FiveBudgets == {Budget(1, 0, 0, 1)}\n",
  );
});

function addAction(formula: string): void {
  edit(
    "spec/Raft.tla",
    /^Next ==\n.*\n/m,
    `Mine(s) == ${formula}\n\n$&  \\/ \\E s \\in Server : Mine(s)\n`,
  );
}

test("a safe edit of a restart passes all three models, with other counts", async () => {
  edit("spec/Raft.tla", "[commitIndex EXCEPT ![s] = 0]", "commitIndex");

  const { exitCode, stdout } = await runModel("First");

  expect(stdout.match(/\w+(?=: every property holds)/g)).toEqual([
    "First",
    "FirstFour",
    "FirstFive",
  ]);
  expect(exitCode).toBe(0);
  expect((await runModel("Plain")).stdout).toContain("no property is violated");
});

test("a state machine may survive a restart, and FirstFour warns of the edit of TypeOK", async () => {
  edit("spec/Raft.tla", "[lastApplied EXCEPT ![s] = 0]", "lastApplied");
  edit("spec/Raft.tla", "\\in 0 .. commitIndex[s]", "\\in Nat");

  const { exitCode, stdout } = await runModel("FirstFour");

  expect(stdout).toContain("Warning: ServerTypeOKButEntries");
  expect(exitCode).toBe(0);
});

test.each(["compiled", "tlc"])(
  "a new action that goes back is no restart, and %s names it",
  async (engine) => {
    addAction(`lastApplied' = [lastApplied EXCEPT ![s] = 0] /\\ Send({}) /\\
    UNCHANGED <<persistentVars, role, commitIndex, votesGranted, nextIndex, matchIndex, historyVars>>`);

    edit(
      "spec/models/manifest.json",
      '"companions": ["FirstFour", "FirstFive"]',
      '"companions": []',
    );

    const { exitCode, stdout } = await lockstep(
      `model First --engine ${engine} --workers 1${CALM}`,
    );

    expect(stdout).toContain("LastAppliedGrows is violated");
    expect(stdout).toContain("BecomeLeader(server = s1), in React\n");
    expect(stdout).toContain("  Mine(server = s1), in Surprise\n");
    expect(stdout).not.toContain("inFlight");
    expect(stdout).toContain("--allow LastAppliedGrows --random-steps 0\n");
    expect(exitCode).toBe(1);

    const harm = await lockstep(
      `model First --engine ${engine} --only-harm --allow Unproved${CALM}`,
    );
    expect(harm.stdout).toMatch(
      /Checked: ElectionSafety.*IdealRunCommits, NoTermIsWonTwice, LeaderAppendOnly, IdealRunIsOfNext\n/,
    );
    expect(harm.stderr).toContain("That does not make an edit safe");
  },
);

test("a guard in Next passes only where the calm steps obey it", async () => {
  edit("spec/Raft.tla", ": Timeout(s)", ": currentTerm[s] < 9 /\\ Timeout(s)");

  const { exitCode, stdout } = await runModel("FirstFive");

  expect(stdout).toContain("add CONSTANT CalmStepIsAllowed <- NextAllowsStep");
  expect(exitCode).toBe(1);
  expect(await runModel("First")).toMatchObject({ exitCode: 0 });
  edit("spec/MCFirstFive.cfg", "IdealRunIsOfNext", "EachStepIsOfNext");
  expect(await runModel("FirstFive")).toMatchObject({ exitCode: 0 });
});

test("a new action that is never taken does not pass", async () => {
  addAction("currentTerm[s] = 9 /\\ Lead(s)");

  const { exitCode, stdout } = await runModel("First");

  expect(stdout).not.toContain("NextAllowsStep");
  expect(stdout.match(/the action \w+ was never taken/g)).toEqual([
    "the action Mine was never taken",
  ]);
  expect(exitCode).toBe(1);
});

test.each(["ForgetVoteIsFree", "Leases"])("--only-harm rejects the model %s", async (name) => {
  expect(await runModel(`${name} --only-harm`)).toMatchObject({ exitCode: 2 });
});

test("a false axiom in the clone's own Counting.tla is NOT PROVED", async () => {
  edit("spec/proofs/Counting.tla", "> Cardinality(Server) =>", ">= Cardinality(Server) =>");

  const { exitCode, stdout } = await lockstep("prove Raft --only ^ElectionSafety: --workers 1");

  expect(stdout).toContain("UNCHECKED AXIOM LargeSetsMeet ==");
  expect(exitCode).toBe(1);
});
