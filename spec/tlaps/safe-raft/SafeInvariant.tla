---------------------------- MODULE SafeInvariant ---------------------------
(***************************************************************************)
(* The inductive invariant Inv.  Its lemmas are those of SafeLogLemmas and *)
(* SafeQuorumLemmas, by name.  Only the types are stated anew, point by    *)
(* point, since z3 loops on facts such as f \in [Nat -> Nat].              *)
(*                                                                         *)
(* Each fact has a name.  A proof assumes all of them, and opens the few   *)
(* that it needs with DEF.  So read DEF X as "by the lemma X".             *)
(***************************************************************************)
EXTENDS SafeQuorumLemmas, Integers

\* Unlike n \in Nat, this does not make z3 instantiate every \A t \in Nat with n.
IsNat(n) == n \in Int /\ n >= 0

SameUpTo(x, y, n)     == \A j \in 1 .. n : x[j] = y[j]
IsPrefixOf(x, y)      == IsNat(Len(x)) /\ Len(x) <= Len(y) /\ SameUpTo(x, y, Len(x))
HasCommitted(x, n)    == n <= Len(x) /\ \A j \in 1 .. n : x[j] = committed[j].entry
Intersect(A, B)       == \E v \in A : v \in B

-----------------------------------------------------------------------------
(* Facts about the constants.  SafeCounting proves them. *)

MajoritiesIntersect == \A A, B, v \in SUBSET Server : MostOf(A, v) /\ MostOf(B, v) => Intersect(A, B)

SizedQuorumsIntersect ==
  IF Dialect.electionQuorum = 0 THEN Dialect.commitQuorum = 0
  ELSE \A A, B \in SUBSET Server, size \in {Dialect.electionQuorum, Dialect.commitQuorum} :
         Decide(A, First, size) /\ Decide(B, First, Dialect.electionQuorum) => Intersect(A, B)

TestsSuffice ==
  \A c : c.before \in Configuration /\ c.now \in Configuration /\ (SetsOverlap(c) \/ NoSplit(c)) =>
    Meet(c.before, c.now)

SoleVoterIsMajority ==
  \A A, v \in SUBSET Server : Cardinality(v) = 1 => MostOf(v, v) /\ (Intersect(v, A) => MostOf(A, v))

LeastExists == \A S \in SUBSET Nat : S # {} => \E k \in S : \A j \in S : k <= j

StartShape == IsNat(Past) /\ Start.firstTerm \in Int /\ Start.firstTerm > 0 /\ First.index = 0 /\ Nil \notin Server

ConstantFacts ==
  MajoritiesIntersect /\ SizedQuorumsIntersect /\ TestsSuffice /\ SoleVoterIsMajority /\ LeastExists /\ StartShape

-----------------------------------------------------------------------------
(* Types *)

ServerDomains ==
  /\ DOMAIN currentTerm = Server /\ DOMAIN votedFor = Server /\ DOMAIN role = Server /\ DOMAIN log = Server
  /\ DOMAIN campaigned = Server /\ DOMAIN promised = Server /\ DOMAIN shown = Server /\ DOMAIN lastLed = Server
  /\ DOMAIN agreed = Server /\ DOMAIN commitIndex = Server /\ DOMAIN lastApplied = Server
  /\ DOMAIN votesGranted = Server /\ DOMAIN matchIndex = Server /\ DOMAIN voteOf = Server /\ DOMAIN acked = Server
  /\ \A s \in Server : DOMAIN matchIndex[s] = Server /\ DOMAIN voteOf[s] = Terms /\ DOMAIN acked[s] = Terms

TermDomains ==
  /\ DOMAIN leaderOf = Terms /\ DOMAIN electors = Terms /\ DOMAIN termLog = Terms /\ DOMAIN winOf = Terms
  /\ DOMAIN changeAt = Terms /\ \A t \in Terms : DOMAIN changeAt[t] = Indexes
  /\ "back" \in DOMAIN exits /\ "early" \in DOMAIN exits

CommitDomains == \A k \in 1 .. Len(committed) : "term" \in DOMAIN committed[k] /\ "entry" \in DOMAIN committed[k]

ServerShape ==
  \A s \in Server :
    /\ IsNat(currentTerm[s]) /\ IsNat(Len(log[s])) /\ promised[s] \in Int /\ lastApplied[s] \in 0 .. commitIndex[s]
    /\ commitIndex[s] \in 0 .. Len(log[s]) /\ agreed[s] \in 0 .. Len(log[s])
    /\ campaigned[s] \in 0 .. currentTerm[s] /\ (role[s] # Follower => campaigned[s] = currentTerm[s])
    /\ shown[s].term \in 0 .. currentTerm[s] /\ (role[s] = Leader => shown[s].term = currentTerm[s])
    /\ lastLed[s].term \in 0 .. shown[s].term /\ lastLed[s].commitIndex \in 0 .. Len(lastLed[s].log)

\* The part of ServerShape that most proofs need.
ServerNumbers == \A s \in Server : IsNat(currentTerm[s]) /\ log[s] \in Logs /\ commitIndex[s] \in 0 .. Len(log[s])

MessageShape ==
  \A m \in messages :
    /\ m.from \in Server /\ m.to \in Server /\ IsNat(m.term)
    /\ m.type = "Ask"     => m.lastLogIndex \in Int /\ m.lastLogTerm \in Int
    /\ m.type = "Entries" => IsNat(m.prevLogIndex) /\ IsNat(Len(m.entries)) /\ IsNat(m.leaderCommit)
    /\ m.type = "Ack"     => m.matchIndex \in Int
    /\ m.type = "Commit"  => m.commit \in 1 .. Len(committed) /\ Len(m.entries) \in 0 .. m.commit

LogShape == \A x \in Logs : IsNat(Len(x)) /\ \A i \in 1 .. Len(x) : IsNat(x[i].term)

TermShape ==
  \A t \in Terms :
    /\ termLog[t] \in Logs /\ Len(termLog[t]) \in Int
    /\ IF Elected(t) THEN t >= Start.firstTerm /\ Len(termLog[t]) >= Past ELSE Len(termLog[t]) = Past

CommitShape ==
  /\ Len(committed) \in Int /\ Past <= Len(committed)
  /\ \A k \in 1 .. Len(committed) : IsNat(committed[k].term) /\ IsNat(committed[k].entry.term)

AckShape      == \A s \in Server, t \in Terms : IsNat(acked[s][t])
MatchShape    == \A s, p \in Server : matchIndex[s][p] \in Int
LossShape     == \A t \in Terms, i \in Indexes : IsNat(lostIn[t][i])
VoterShape    == \A s \in Server : \A v \in votesGranted[s] : v \in Server
LeaderShape   == \A t \in Terms : Elected(t) => leaderOf[t] \in Server
ElectorShape  == \A t \in Terms : \A v \in electors[t] : v \in Server
RefuserShape  == \A t \in Terms : refuser[t] # Nil => refuser[t] \in Server
ElectionShape == \A e \in elections : IsNat(e.term) /\ e.leader \in Server /\ e = [term |-> e.term, leader |-> e.leader]

ChangeShape ==
  \A t \in Terms, n \in Indexes :
    LET c == changeAt[t][n]
    IN  /\ c.now \in Configuration /\ c.before \in Configuration /\ c.term \in 0 .. t
        /\ c.base \in 0 .. Len(committed) /\ c.before.index \in 0 .. c.base /\ c.now.index \in c.base .. n

HasNumbers(d) == IsNat(d.term) /\ IsNat(d.length) /\ IsNat(d.basis)
WinShape      == \A t \in Terms : HasNumbers(winOf[t])

CountShape ==
  \A k \in NewCommits :
    HasNumbers(commitOf[k].decision) /\ IsNat(commitOf[k].index) /\ \A v \in commitOf[k].holders : v \in Server

Typed ==
  /\ ServerDomains /\ TermDomains /\ CommitDomains /\ ServerShape /\ ServerNumbers /\ MessageShape /\ LogShape
  /\ TermShape /\ CommitShape /\ AckShape /\ MatchShape /\ LossShape /\ VoterShape /\ LeaderShape /\ ElectorShape
  /\ RefuserShape /\ ElectionShape /\ ChangeShape /\ WinShape /\ CountShape

-----------------------------------------------------------------------------
InvParts ==
  /\ ConstantFacts /\ Typed
  \* Votes and leaders
  /\ VotesAreRecorded /\ VoteRequestsAreTrue /\ VotesAreTrue /\ ElectorsVoted /\ LeadersAreRecorded
  /\ LeaderHasTermLog /\ LastLedIsTrue /\ LeadersStoreCommands /\ WitnessesSendNoCommands
  \* Logs
  /\ NoEntryIsAhead /\ RequestsAreSlices /\ EntriesWereProposed /\ TermsRise /\ AllLogsMatch /\ AgreedIsTrue
  \* Promises
  /\ AcknowledgementsAreTrue /\ AcknowledgedExists /\ LossIsRecorded /\ LossIsTrue /\ AcknowledgedIsKept
  /\ CandidateHasWhatVotersHad /\ LostWasNotAcknowledged /\ RefusersHaveLeft /\ UnrefusedIsKept /\ LeadersHaveUnrefused
  \* Committed entries
  /\ CommitsAreInOrder /\ PastStays /\ LaterLeadersHaveCommitted /\ CommitIndexesAreTrue /\ SnapshotsAreTrue
  /\ StateMachineSafety
  \* Changes of the voters
  /\ EmptyLogHasNoChange /\ ChangesAreTrue /\ ChangesStartFromCommitted /\ ChangesWereTested /\ ChangesFollowRules
  /\ ChangesWereProposed /\ ExitsDiffer
  \* Decisions
  /\ WinsWereDecisions /\ ElectorsDecided /\ CommitsWereDecisions /\ CommitsWereAcknowledged /\ HoldersDecided
  /\ LoserReliedOnKept /\ AllAcknowledged /\ SomeHolderStoresCommands

\* Inv stays closed while its parts are open, so z3 need not prove them again to apply a lemma.
Inv == InvParts

LEMMA InvHasParts == Inv => InvParts  BY DEF Inv

-----------------------------------------------------------------------------
(* What follows from Inv in one state, and is needed for a step.  SafeDecisionFacts proves it. *)

\* The leader of the term of s, or the committed log, differs from the first i entries of s.
IsOverruled(s, i) ==
  \E j \in 1 .. i :
    \/ Elected(currentTerm[s]) /\ j <= Len(termLog[currentTerm[s]]) /\ termLog[currentTerm[s]][j].term # log[s][j].term
    \/ j <= Len(committed) /\ committed[j].entry.term # log[s][j].term

KeptIsNotOverruled ==
  \A s \in Server, t \in Terms, i \in Indexes :
    Acknowledged(s, t, i) /\ Has(log[s], t, i) /\ ~IsLost(t, i) => ~IsOverruled(s, i)

UnrefusedIsNotOverruled ==
  \A s \in Server, t \in Terms : \A i \in 1 .. acked[s][t] : ~IsRefused(t, i) => ~IsOverruled(s, i)

\* The entries of a leader are of its own term or an earlier one.
LeaderIsNotBehind ==
  \A s \in Server : role[s] = Leader =>
    /\ Elected(currentTerm[s]) /\ log[s] = termLog[currentTerm[s]]
    /\ currentTerm[s] >= Start.firstTerm /\ Past <= commitIndex[s]
    /\ \A i \in 1 .. LastIndex(s) : log[s][i].term <= currentTerm[s]

\* What follows from the guard of Lead.
WinnerIsNew ==
  \A s \in Server : Wins(s) =>
    /\ role[s] = Candidate /\ ~Elected(currentTerm[s]) /\ ~WonBefore(currentTerm[s])
    /\ currentTerm[s] >= Start.firstTerm /\ Past <= LastIndex(s)

MayCount(s, i) ==
  role[s] = Leader /\ i \in (commitIndex[s] + 1) .. LastIndex(s) /\ (Counts(s, i) \/ AllServersHold(s, i))

\* What follows from the guards of Commit and CommitOnAll.
CountingIsSafe ==
  \A s \in Server, i \in Int : MayCount(s, i) =>
    /\ \A u \in Terms : currentTerm[s] <= u /\ Elected(u) => AgreesUpTo(s, u, i)
    /\ \A k \in 1 .. i : k <= Len(committed) => log[s][k] = committed[k].entry

Derived ==
  /\ TakerHasPrefix /\ NextEntryIsFresh /\ UpToDateHasAll /\ SnapshotIsPrefix /\ CommittedMatches /\ CommittedIsAgreed
  /\ KeptIsNotOverruled /\ UnrefusedIsNotOverruled /\ LeaderIsNotBehind /\ LastChangeIsTrue /\ CommittedChangeIsKnown
  /\ WinnerDecides /\ CounterDecides /\ WinnerReliesOnKept /\ WinnerHasNoOwnEntry /\ WinnerHasCommitted
  /\ WinnerIsNew /\ CountingIsSafe
=============================================================================
