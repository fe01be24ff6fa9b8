-------------------------- MODULE SafeDecisionFacts -------------------------
(***************************************************************************)
(* The heart of the proof.  DecisionsMeet is applied to three pairs of     *)
(* decisions.  So no leader commits a lost entry, a new leader has all     *)
(* committed entries, and a term has one leader.                           *)
(***************************************************************************)
EXTENDS SafeChangeFacts

USE InvHasParts DEF InvParts, ConstantFacts, Typed, StartShape, ServerNumbers, LogShape, TermShape, CommitShape, IsNat,
  Terms, Indexes, Min, Max, LastIndex, LastTerm, TermAt, Sent, Elected, Follower, Candidate, Leader

LEMMA PastElection ==
  ASSUME Inv, NEW u \in Terms, Elected(u), ~WonBefore(u)
  PROVE  /\ IsQuorumOf(electors[u], winOf[u], termLog[u], Dialect.electionQuorum)
         /\ HasNumbers(winOf[u]) /\ CommittedBy(winOf[u].basis, u - 1)
<1> IsDecision(winOf[u], termLog[u], u - 1)  BY DEF WinsWereDecisions
<1> CommittedBy(winOf[u].basis, u - 1)  BY DEF IsDecision
<1> QED BY DEF IsQuorumOf, ElectorsDecided, ElectorShape, WinShape

LEMMA NewElection ==
  ASSUME Inv, NEW s \in Server, Wins(s)
  PROVE  /\ IsQuorumOf(votesGranted[s], Win(s), log[s], Dialect.electionQuorum) /\ Win(s).length = LastIndex(s)
         /\ IsNat(Win(s).basis) /\ CommittedBy(Win(s).basis, currentTerm[s]) /\ Holds(log[s], Win(s).basis)
<1> /\ IsQuorumOf(votesGranted[s], Win(s), log[s], Dialect.electionQuorum) /\ Win(s).length = LastIndex(s)
    /\ IsNat(Win(s).basis) /\ IsDecision(Win(s), log[s], currentTerm[s])
  BY WinnersDecide DEF WinnerDecides, IsQuorumOf, IsInRange, HasNumbers, VoterShape
<1> QED BY DEF IsDecision

\* A leader had what earlier terms committed when it was elected.
LEMMA WinHolds ==
  ASSUME Inv, NEW t, NEW u, NEW k,
         t \in Terms, u \in Terms, k \in Int, CommittedBy(k, t), t < u, Elected(u), ~WonBefore(u)
  PROVE  Holds(termLog[u], k) /\ k <= winOf[u].length
<1> Holds(termLog[u], k)  BY LeaderHolds DEF CommittedBy
<1> QED BY CommittedNotAhead
        DEF CommittedIsNotAhead, CommittedBy, Holds, CommittedTerm, IsNew, WinsWereDecisions, WinShape, HasNumbers

-----------------------------------------------------------------------------
(* 1. A leader that may commit an entry, and the first later leader that lacks it *)

\* If the entry were lost, a holder would have elected the leader that lost it.
LEMMA CountedIsKept ==
  ASSUME Inv, NEW s, NEW i,
         s \in Server, i \in 1 .. LastIndex(s), Counts(s, i)
  PROVE  Endures(log[s], currentTerm[s], i)
<1> DEFINE t == currentTerm[s]  u == lostIn[t][i]  d == Count(s, i)  e == winOf[u]
<1> Elected(t) /\ log[s] = termLog[t] /\ Proposed(t, i) /\ IsNew(t, i) /\ Has(log[s], t, i)
  BY Leaders DEF LeaderIsNotBehind, Counts, Proposed, Has, IsNew
<1> SUFFICES ASSUME IsLost(t, i) PROVE FALSE  BY KeptEndures
<1> u \in Terms /\ t < u /\ Elected(u) /\ ~WonBefore(u) /\ ~Has(termLog[u], t, i)  BY DEF IsLost, LossIsTrue, LossShape
<1> IsQuorumOf(electors[u], e, termLog[u], Dialect.electionQuorum) /\ HasNumbers(e)  BY PastElection
<1> /\ IsQuorumOf(HoldersOf(s, i), d, log[s], Dialect.commitQuorum) /\ HasNumbers(d) /\ IsDecision(d, log[s], t)
    /\ i <= d.length + 1
  <2> HoldersOf(s, i) \in SUBSET Server  BY DEF HoldersOf
  <2> QED BY CountersDecide DEF CounterDecides, IsQuorumOf, IsInRange, HasNumbers
<1> USE DEF HasNumbers
<1> Holds(termLog[u], d.basis) /\ d.basis <= e.length  BY WinHolds DEF IsDecision
<1> Holds(log[s], e.basis)  BY LeaderHolds DEF LoserReliedOnKept
<1> e.basis < i
  <2> HasCommitted(log[s], e.basis) /\ HasCommitted(termLog[u], e.basis)  BY HoldsAll DEF IsQuorumOf, IsDecision
  <2> QED BY DEF HasCommitted, Has
<1> Confront(HoldersOf(s, i), d, log[s], electors[u], e, termLog[u])  BY DEF Confront, HoldEachOther
<1> PICK v \in HoldersOf(s, i) : v \in electors[u]  BY DecisionsMeet DEF Intersect
<1> Acknowledged(v, t, i)  BY DEF Acknowledged, HoldersOf, AcknowledgementsAreTrue, MatchShape
<1> QED BY DEF LostWasNotAcknowledged, IsLost

LEMMA SafeCounts == Inv => CountingIsSafe
<1> HAVE Inv
<1>1. \A s \in Server, i \in Int : MayCount(s, i) => Endures(log[s], currentTerm[s], i)
  <2> SUFFICES ASSUME NEW s \in Server, NEW i \in 1 .. LastIndex(s), role[s] = Leader, AllServersHold(s, i)
               PROVE  Endures(log[s], currentTerm[s], i)
    BY CountedIsKept DEF MayCount
  <2> ~IsRefused(currentTerm[s], i)  BY DEF IsRefused, AllServersHold, RefuserShape, AcknowledgementsAreTrue, MatchShape
  <2> Elected(currentTerm[s]) /\ HasAcknowledged(log[s], currentTerm[s], i)
    BY Leaders DEF LeaderIsNotBehind, HasAcknowledged, Has
  <2> QED BY UnrefusedEndures
<1> QED BY <1>1, EnduringFits DEF CountingIsSafe, AgreesUpTo, SameUpTo

-----------------------------------------------------------------------------
(* 2. A commit, and a later candidate that may lead *)

LEMMA WinnerStarts ==
  ASSUME Inv, NEW s \in Server, Wins(s)
  PROVE  /\ role[s] = Candidate /\ ~WonBefore(currentTerm[s]) /\ currentTerm[s] >= Start.firstTerm
         /\ HasCommitted(log[s], Past)
<1> HasCommitted(termLog[0], Past)  BY LeaderHasCommitted DEF CommittedBy, CommitsAreInOrder
<1> Holds(log[s], Past)
  BY DEF Wins, ContinuesStart, StartOf, HasEntry, Past, PastStays, Holds, CommittedTerm, HasCommitted
<1> QED BY HoldsAll DEF Wins, ContinuesStart, StartOf, WonBefore

\* A holder voted for the candidate, so the candidate has the entry.
LEMMA NoFirstLack == ASSUME Inv, NEW s \in Server, NEW k \in NewCommits, LacksFirst(s, k) PROVE FALSE
<1> DEFINE t == committed[k].term  i == commitOf[k].index  d == commitOf[k].decision  e == Win(s)
<1> USE DEF LacksFirst, Lacks, HasNumbers
<1> k \in 1 .. Len(committed)  BY DEF NewCommits
<1> IsQuorumOf(commitOf[k].holders, d, termLog[t], Dialect.commitQuorum) /\ HasNumbers(d) /\ k <= d.length + 1
  BY DEF IsQuorumOf, CountShape, CommitsWereDecisions, HoldersDecided, CommitsWereAcknowledged
<1> /\ IsQuorumOf(votesGranted[s], e, log[s], Dialect.electionQuorum)
    /\ e.length = LastIndex(s) /\ IsNat(e.basis) /\ Holds(log[s], e.basis)
  BY NewElection
<1> HasCommitted(log[s], e.basis) /\ HasCommitted(termLog[t], k)  BY HoldsAll, CommitterHasCommitted
<1> e.basis < k  BY DEF HasCommitted, Holds, CommittedTerm
<1> Confront(commitOf[k].holders, d, termLog[t], votesGranted[s], e, log[s])
  BY DEF Confront, HoldEachOther, HasCommitted, Holds, CommittedTerm
<1> PICK v \in commitOf[k].holders : v \in votesGranted[s]  BY DecisionsMeet DEF Intersect
<1> Inherits(s, v)  BY DEF CandidateHasWhatVotersHad
<1> HoldsCommitted(s, k)  BY CountedEntry DEF Inherits, Wins
<1> QED BY DEF HoldsCommitted, Holds, CommittedTerm

\* Take the first entry that the candidate lacks.  It has the basis of that commit, which is an earlier entry.
LEMMA NoLack == ASSUME Inv, NEW s \in Server PROVE \A k \in 1 .. Len(committed) : ~Lacks(s, k)
<1> DEFINE S == {k \in 1 .. Len(committed) : Lacks(s, k)}
<1> SUFFICES ASSUME S # {} PROVE FALSE  OBVIOUS
<1> S \in SUBSET Nat  OBVIOUS
<1> HIDE DEF S
<1> PICK k \in S : \A j \in S : k <= j  BY DEF LeastExists
<1> k \in 1 .. Len(committed) /\ Lacks(s, k)  BY DEF S
<1> k > Past  BY WinnerStarts DEF Lacks, HasCommitted, Holds, CommittedTerm
<1> k \notin CommitsOnAll  BY AllKeep DEF AllKeepCommitted, HoldsCommitted, Lacks, Holds, CommittedTerm
<1> k \in NewCommits  BY DEF NewCommits, CommitsOnAll
<1> DEFINE b == commitOf[k].decision.basis
<1> IsNat(b) /\ b < k /\ CommittedBy(b, committed[k].term)
  BY DEF CommitsWereDecisions, IsDecision, CountShape, HasNumbers
<1> b \notin S  OBVIOUS
<1> b = 0 \/ ~Lacks(s, b)  BY DEF S
<1> LacksFirst(s, k)  BY DEF LacksFirst, Lacks, CommittedBy, Holds, CommittedTerm
<1> QED BY NoFirstLack

-----------------------------------------------------------------------------
(* 3. A candidate that may lead, and a leader of the same term *)

LEMMA NoOwnEntry == Inv => WinnerHasNoOwnEntry
<1> SUFFICES ASSUME Inv, NEW s \in Server, Wins(s), NEW i \in (Past + 1) .. LastIndex(s)
             PROVE  log[s][i].term < currentTerm[s]
  BY DEF WinnerHasNoOwnEntry
<1> IsNew(log[s][i].term, i) => log[s][i].term <= LastTerm(s)  BY DEF TermsRise
<1> QED BY WinnerStarts DEF Wins, TermOfElection, StartOf, Past, IsNew

\* If the term had a leader, some server would have voted for both.
LEMMA NewWinners == Inv => WinnerIsNew
<1> SUFFICES ASSUME Inv, NEW s \in Server, Wins(s), Elected(currentTerm[s]) PROVE FALSE
  BY WinnerStarts DEF WinnerIsNew, HasCommitted
<1> DEFINE t == currentTerm[s]  d == Win(s)  e == winOf[t]
<1> USE DEF HasNumbers
<1> role[s] = Candidate /\ ~WonBefore(t)  BY WinnerStarts
<1> IsQuorumOf(electors[t], e, termLog[t], Dialect.electionQuorum) /\ HasNumbers(e) /\ CommittedBy(e.basis, t - 1)
  BY PastElection
<1> /\ IsQuorumOf(votesGranted[s], d, log[s], Dialect.electionQuorum) /\ d.length = LastIndex(s)
    /\ IsNat(d.basis) /\ Holds(log[s], d.basis) /\ Holds(termLog[t], d.basis)
  BY NewElection, LeaderHolds
<1> Holds(log[s], e.basis)  BY NoLack DEF Lacks, CommittedBy, Holds, CommittedTerm
<1> d.basis <= e.length  BY NoOwnEntry DEF WinnerHasNoOwnEntry, WinsWereDecisions, Holds
<1> Confront(votesGranted[s], d, log[s], electors[t], e, termLog[t])  BY DEF Confront, HoldEachOther, Holds
<1> PICK v \in votesGranted[s] : v \in electors[t]  BY DecisionsMeet DEF Intersect
<1> QED BY DEF VotesAreTrue, ElectorsVoted, LeadersAreRecorded

LEMMA CompleteWinners == Inv => WinnerHasCommitted
<1> SUFFICES ASSUME Inv, NEW s \in Server, NEW k \in 1 .. Len(committed), Wins(s), committed[k].term <= currentTerm[s]
             PROVE  committed[k].term < currentTerm[s] /\ HoldsCommitted(s, k)
  BY DEF WinnerHasCommitted
<1> committed[k].term < currentTerm[s]  BY NewWinners DEF WinnerIsNew, CommitsAreInOrder
<1> HasCommitted(log[s], k)  BY NoLack, HoldsAll DEF Lacks
<1> QED BY DEF HasCommitted, HoldsCommitted

-----------------------------------------------------------------------------
THEOREM InvGivesDerived == Inv => Derived
  BY Takers, FreshEntry, UpToDate, Snapshots, CommittedMatching, CommittedAgreed, KeptStands, UnrefusedStands, Leaders,
     LastChanges, CommittedChanges, WinnersDecide, CountersDecide, WinnerRelies, NoOwnEntry, CompleteWinners,
     NewWinners,
     SafeCounts DEF Derived

THEOREM InvGivesProperties ==
  Inv => /\ ElectionSafety /\ LogMatching /\ LeaderCompleteness /\ StateMachineSafety
         /\ WitnessesSendNoCommands /\ CommandsSurvive
<1> HAVE Inv
<1> ElectionSafety  BY DEF ElectionSafety, ElectionShape, LeadersAreRecorded
<1> LogMatching  BY DEF LogMatching, AllLogsMatch
<1> LeaderCompleteness  BY Leaders DEF LeaderCompleteness, LeaderIsNotBehind, LaterLeadersHaveCommitted, HoldsCommitted
<1>1. ASSUME NEW k \in NewCommits PROVE \E s \in Server \ WitnessesIn(Dialect) : HoldsCommitted(s, k)
  BY CountedEntry DEF SomeHolderStoresCommands, AcknowledgedIsKept
<1>2. ASSUME NEW k \in CommitsOnAll PROVE \E s \in Server \ WitnessesIn(Dialect) : HoldsCommitted(s, k)
  <2> leaderOf[committed[k].term] \in Server \ WitnessesIn(Dialect)
    BY DEF CommitsOnAll, CommitsAreInOrder, LeaderShape, LeadersStoreCommands
  <2> QED BY AllKeep DEF AllKeepCommitted
<1> QED BY <1>1, <1>2 DEF CommandsSurvive, NewCommits, CommitsOnAll, Past
=============================================================================
