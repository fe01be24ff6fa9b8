/** A new constant, and a new field that is an index, in the commands that follow `model First`. */
import { expect, test } from "vitest";
import { useCopiedClone } from "../tools/copied-clone.ts";

const tla = String.raw;
const { edit, lockstep } = useCopiedClone();
const SLOW = { timeout: 1_800_000 };
const editRaft = (find: string, replacement: string) => edit("spec/Raft.tla", find, replacement);

/** A voter commits the candidate's last committed entry, if it has that. */
function commitByVote(guard: string): void {
  editRaft(
    tla`m.lastLogTerm \in 0 .. m.term`,
    tla`$& /\ m.commitIndex \in Nat /\ m.commitTerm \in Nat`,
  );
  editRaft(
    "|-> LastTerm(s)]",
    "|-> LastTerm(s), commitIndex |-> commitIndex[s], commitTerm |-> TermAt(log[s], commitIndex[s])]",
  );
  editRaft(
    tla`  /\ UNCHANGED <<log, commitIndex, lastApplied, historyVars>>

\* s receives the answer to its request`,
    tla`  /\ commitIndex' = [commitIndex EXCEPT ![s] =
       IF ${guard} /\ TermAt(log[s], m.commitIndex) = m.commitTerm THEN Max(@, m.commitIndex) ELSE @]
  /\ UNCHANGED <<log, lastApplied, historyVars>>

\* s receives the answer to its request`,
  );
  edit(
    "src/core/types.ts",
    `readonly type: "RequestVoteRequest";`,
    "$& readonly commitIndex: Index; readonly commitTerm: Term;",
  );
  edit(
    "src/core/election.ts",
    "lastLogTerm: server.log.lastTerm,",
    "$& commitIndex: server.commitIndex, commitTerm: server.log.termAt(server.commitIndex),",
  );
  edit(
    "src/core/election.ts",
    "if (voteGranted) server.output.electionTimerReset = true;",
    `$&
  if (role !== "Leader" && message.commitIndex > server.commitIndex && message.commitIndex <= server.log.lastIndex &&
      server.log.termAt(message.commitIndex) === message.commitTerm) server.commitIndex = message.commitIndex;`,
  );
}

const PROVE_CODE = "prove Code --only ^handleRequestVoteRequest$ --workers 1 --attempts 1";

test("the proof of the code takes the type of a new field", SLOW, async () => {
  commitByVote(tla`RoleAfter(s, m) # Leader /\ m.commitIndex <= LastIndex(s)`);

  expect(await lockstep(PROVE_CODE)).toMatchObject({ exitCode: 0 });
});

test("both proofs name the line of an index that may be beyond the log", SLOW, async () => {
  commitByVote("RoleAfter(s, m) # Leader");
  const lines = /Raft\.tla, line 1\d\d, as line 3\d\d uses it/;

  const ofSpec = "prove Raft --only defined:HandleRequestVoteRequest --workers 1 --attempts 1";
  expect((await lockstep(ofSpec)).stdout).toMatch(lines);
  expect((await lockstep(PROVE_CODE)).stdout).toMatch(lines);
});

function limitBatches(declaration: string): void {
  editRaft("ASSUME ServersAreFinite", `${declaration}\n$&`);
  editRaft(tla`/\ prevLogIndex + count <= LastIndex(s)`, tla`$& /\ count <= MaxBatch`);
}

const PROVE_RAFT = "prove Raft --only :SendAppendEntries --workers 1";
const FUZZ = "fuzz --runs 3 --workers 1";

test("a constant is proved for all values, and fuzz says how to give it one", SLOW, async () => {
  limitBatches(tla`CONSTANT MaxBatch
ASSUME MaxBatch \in Nat`);

  expect(await lockstep(PROVE_RAFT)).toMatchObject({ exitCode: 0 });
  expect(await lockstep(FUZZ)).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining("in place of the CONSTANT: MaxBatch =="),
  });
});

test("that advice works", SLOW, async () => {
  limitBatches("MaxBatch == 1000");

  expect(await lockstep(PROVE_RAFT)).toMatchObject({ exitCode: 0 });
  // The edit is not accepted yet, so the runs cannot be green.
  expect(await lockstep(FUZZ)).toMatchObject({
    exitCode: 1,
    stdout: expect.stringMatching(/^UNCERTIFIED {2}nothing went wrong/m),
  });
});

test("a set of servers is proved as a constant", SLOW, async () => {
  editRaft(
    "ASSUME ServersAreFinite",
    tla`CONSTANT Preferred
ASSUME Preferred \subseteq Server
$&`,
  );
  editRaft(tla`/\ LogIsUpToDate(s, m)`, tla`$& /\ (m.from \in Preferred \/ s \notin Preferred)`);

  const prove = "prove Raft --only ^(defined|Vote).*:HandleRequestVoteRequest --workers 1";
  expect(await lockstep(prove)).toMatchObject({ exitCode: 0 });
});

test("the random behaviors take a constant from the .cfg of a model", SLOW, async () => {
  limitBatches("CONSTANT MaxBatch");
  edit("spec/MCFirstFour.cfg", /$/, "CONSTANT MaxBatch = 1\n");

  const model = "model FirstFour --engine compiled --workers 1 --random-steps 2000";
  expect((await lockstep(model)).stdout).toMatch(/^ALL HOLDS.*\n.* of 4 servers/m);
});
