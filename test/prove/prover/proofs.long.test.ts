import { expect, test } from "vitest";
import { outlineOf } from "../../../src/prove/prover/outline.ts";
import { proofNames, prove } from "../../../src/prove/prover/prove.ts";
import { locateZ3 } from "../../../src/prove/prover/solver.ts";
import { Syntax } from "../../../src/prove/prover/syntax.ts";
import { isSoak } from "../../sample.ts";
import { CVC5, outputOfTlc, treeOf, Z3 } from "./tools.ts";

const AN_HOUR = { timeout: 3_600_000 };

test("two majorities of Raft.tla meet, so a term has one leader", async () => {
  const only = /^(WinnerIsFirst|ElectionSafety|ElectorsAreMajority):/;
  const result = await prove(await treeOf("Raft"), { ...Z3, only });
  expect(result.notProved).toEqual([]);
  expect(result.provedByZ3).toBeGreaterThan(2);
  expect(result.axioms).toEqual(["LargeSetsMeet", "LargerSetHasMore"]);
});

/** proofs.costly.test.ts gives each proof to the native z3. Each other solver takes longer than that. */
const RECHECKED = isSoak ? proofNames() : ["Raft"];

// The fallback is another version of z3, and searches differently. z3.test.ts has a small proof.
test.each(RECHECKED)("z3 in WebAssembly proves %s", AN_HOUR, async (name) => {
  const options = { ...Z3, z3: locateZ3(), stopsEarly: true };
  expect((await prove(await treeOf(name), options)).notProved).toEqual([]);
});

/** cvc5 gets no hints that are tuned for it. Version 1.0.3 leaves so many obligations unconfirmed. */
const UNCONFIRMED: Readonly<Record<string, number>> = { RaftComplete: 1, SafeRaft: 4 };

test.each(RECHECKED)("cvc5 confirms %s and its axioms", AN_HOUR, async (name) => {
  const { recheck, axioms, provedByZ3 } = await prove(await treeOf(name), { ...Z3, cvc5: CVC5 });
  expect(recheck?.axioms).toEqual(axioms);
  expect(recheck?.obligations).toBeGreaterThanOrEqual(provedByZ3 - (UNCONFIRMED[name] ?? 0));
});

// `.ci/run` has TLC evaluate the axioms and the lemmas for three servers: against-tlc.costly.test.ts.
test("TLC finds the axioms true for up to four servers", async () => {
  const output = await outputOfTlc(
    `EXTENDS Naturals
VARIABLE n
Of(size) == INSTANCE Counting WITH Server <- 1 .. size
Init == n \\in 0 .. 4
Next == UNCHANGED n
AxiomsHold == LET all == Of(n)!Axioms IN \\A k \\in DOMAIN all : all[k]`,
    "INIT Init NEXT Next INVARIANT AxiomsHold",
  );
  expect(output).toContain("5 distinct states");
});

test("TLC finds the invariant of Raft true in every state of a small model", AN_HOUR, async () => {
  const { types, lemmas, consequences } = outlineOf(new Syntax(await treeOf("Raft")));
  const output = await outputOfTlc(
    `EXTENDS RaftProof
Small == 0 .. 2
FewMessages == Cardinality(messages) <= 6
ofLead   == <<leaderOf, electors, lostIn>>
ofCommit == <<commitOf, holders>>
NotedInit == Init /\\ NoteInit
NotedNext ==
  \\E s \\in Server :
    \\/ /\\ \\/ currentTerm[s] < 2 /\\ Timeout(s)
          \\/ \\E m \\in messages : HandleRequestVoteRequest(s, m)
       /\\ NoteTimeout(s) /\\ UNCHANGED <<termLog, acked, ofLead, ofCommit>>
    \\/ BecomeLeader(s) /\\ NoteLead(s) /\\ UNCHANGED <<voteOf, ofCommit>>
    \\/ /\\ LastIndex(s) < 2 /\\ (AppendNoOp(s) \\/ \\E c \\in Command : ClientRequest(s, c))
       /\\ NoteAppendEntry(s, NoOp) /\\ UNCHANGED <<voteOf, ofLead, ofCommit>>
    \\/ \\E m \\in messages :
         /\\ HandleAppendEntriesRequest(s, m) /\\ NoteHandleAppendEntriesRequest(s, m)
         /\\ UNCHANGED <<voteOf, termLog, ofLead, ofCommit>>
    \\/ \\E i \\in 1 .. LastIndex(s) :
         AdvanceCommitIndex(s, i) /\\ NoteCommit(s, i) /\\ UNCHANGED <<voteOf, termLog, acked, ofLead>>
    \\/ /\\ \\/ \\E m \\in messages : HandleRequestVoteResponse(s, m) \\/ HandleAppendEntriesResponse(s, m)
          \\/ SendSomeEntries(s) \\/ Restart(s) \\/ \\E i \\in 1 .. LastIndex(s) : Apply(s, i)
       /\\ UNCHANGED <<voteOf, termLog, acked, ofLead, ofCommit>>`,
    `INIT NotedInit NEXT NotedNext CONSTRAINT FewMessages
CONSTANTS Server = {s1, s2} Command = {} NoOp = NoOp Nil = Nil Terms <- Small Indexes <- Small
INVARIANTS ${[...types, ...lemmas, ...consequences].join(" ")}`,
  );
  expect(output).toContain("4111 distinct states");
});
