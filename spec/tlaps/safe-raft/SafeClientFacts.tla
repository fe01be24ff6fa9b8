--------------------------- MODULE SafeClientFacts --------------------------
(***************************************************************************)
(* What the invariant of the clients implies in one state.  DecisionsMeet  *)
(* is applied to a fourth pair: a leader that confirms a read, and the     *)
(* first later leader.                                                     *)
(***************************************************************************)
EXTENDS SafeDecisionFacts, SafeClientInvariant

USE InvHasParts DEF InvParts, ConstantFacts, Typed, StartShape, ServerNumbers, LogShape, TermShape, CommitShape, IsNat,
  Terms, Indexes, Min, Max, LastIndex, LastTerm, TermAt, Sent, Elected, Follower, Candidate, Leader

\* Each quorum of a deposed leader has an elector of the first later leader.
LEMMA DeposedMeets ==
  ASSUME Inv, OfLeaders, NEW s, NEW d, s \in Server, IsDeposed(s), HasNumbers(d), IsDecision(d, log[s], currentTerm[s]),
         winOf[Usurper(s)].basis <= d.length
  PROVE  MeetsElectors(CountsBy(d), Usurper(s))
<1> DEFINE t == currentTerm[s]  u == Usurper(s)  e == winOf[u]
<1> SUFFICES ASSUME NEW A, IsQuorumOf(A, d, log[s], Dialect.commitQuorum) PROVE Intersect(A, electors[u])
  BY DEF MeetsElectors, IsQuorumOf, Intersect
<1> USE DEF IsDeposed, Usurper, NextTerm, HasNumbers
<1> u \in Terms /\ t < u /\ Elected(u) /\ ~WonBefore(u)  BY DEF LossIsTrue, LossShape
<1> IsQuorumOf(electors[u], e, termLog[u], Dialect.electionQuorum) /\ HasNumbers(e)  BY PastElection
<1> Holds(termLog[u], d.basis) /\ d.basis <= e.length  BY WinHolds DEF IsDecision
<1> Holds(log[s], e.basis)  BY Leaders, LeaderHolds DEF LeaderIsNotBehind, OfLeaders, NextLeaderReliedOnEarlier
<1> Confront(A, d, log[s], electors[u], e, termLog[u])  BY DEF Confront, HoldEachOther
<1> QED BY DecisionsMeet

\* The status of a leader covers all that its term and earlier terms have committed.
LEMMA StatusCovers ==
  ASSUME Inv, OfLeaders, NEW s, NEW n, NEW k, s \in Server, IsNat(n), role[s] = Leader, EarlierTermsEndAt(s, n),
         CommittedBy(k, currentTerm[s])
  PROVE  k \in 0 .. LastIndex(s) /\ k <= Max(commitIndex[s], n)
<1> k \in 0 .. Len(committed)  BY DEF CommittedBy
<1> HasCommitted(log[s], k) /\ currentTerm[s] >= Start.firstTerm /\ Past <= commitIndex[s]
  BY Leaders, LeaderHasCommitted DEF LeaderIsNotBehind
<1> SUFFICES ASSUME NEW i \in 1 .. k, i = Max(n, commitIndex[s]) + 1 PROVE FALSE  BY DEF HasCommitted
<1> committed[i].entry.term = currentTerm[s]  BY DEF HasCommitted, EarlierTermsEndAt
<1> i \in (Past + 1) .. Len(committed) /\ i > commitIndex[s]  OBVIOUS
<1> committed[i].term <= currentTerm[s]  BY DEF CommittedBy, CommitsAreInOrder
<1> committed[i].term = currentTerm[s]  BY CommittedNotAhead DEF CommittedIsNotAhead, IsNew
<1> QED BY DEF OfLeaders, LeaderKnowsOwnCommits

LEMMA TrueStatuses == ASSUME Inv, OfLeaders PROVE StatusesAreTrue
<1> SUFFICES ASSUME NEW s \in Server, NEW n \in Int, n >= 0, EarlierTermsEndAt(s, n) PROVE IsTrueStatus(Status(s, n))
  BY DEF StatusesAreTrue
<1>1. \A t \in Terms : NextTerm(t) # 0 /\ s \in electors[NextTerm(t)] => currentTerm[s] > t
  BY DEF NextTerm, LossIsTrue, LossShape, ElectorsVoted
<1> role[s] = Leader => currentTerm[s] >= Start.firstTerm /\ IsNotAhead(s)  BY Leaders DEF LeaderIsNotBehind, IsNotAhead
<1>2. ASSUME role[s] = Leader, LastIndex(s) < Len(committed)
      PROVE  committed[LastIndex(s) + 1].entry.term # currentTerm[s]
  BY <1>2, FreshEntry, CommitterHasCommitted DEF NextEntryIsFresh, HasCommitted
<1>3. ASSUME IsDeposed(s)
      PROVE  /\ LatestCounts(s) => MeetsElectors(Latest(s), Usurper(s))
             /\ PreviousConfirms(s, n) => MeetsElectors(Previous(s), Usurper(s))
  <2> DEFINE k == winOf[Usurper(s)].basis
  <2> role[s] = Leader /\ CommittedBy(k, currentTerm[s])
    BY <1>3 DEF IsDeposed, Usurper, OfLeaders, NextLeaderReliedOnEarlier
  <2> k \in 0 .. LastIndex(s) /\ k <= Max(commitIndex[s], n)  BY StatusCovers
  <2> QED BY <1>3, LatestDecides, PreviousDecides, DeposedMeets DEF PreviousConfirms, GoesByApplied, ByApply, DialectOf
<1>4. LatestCounts(s) \/ PreviousConfirms(s, n)  BY DEF LatestCounts, PreviousConfirms
<1> QED BY <1>1, <1>2, <1>3, <1>4, StatusCovers DEF IsTrueStatus, IsStatus, Status, IsDeposed, Usurper

THEOREM ClientInvGivesDerived == ASSUME Inv, ClientInv PROVE ClientDerived
<1> NoCommitIsLater
  <2> SUFFICES ASSUME NEW t \in Terms, NEW k \in 1 .. Len(committed), t >= Start.firstTerm, t < committed[k].term
               PROVE  IsLost(t, 0)
    BY DEF NoCommitIsLater, NextTerm, IsLost
  <2> Elected(committed[k].term) /\ ~WonBefore(committed[k].term) /\ ~Has(termLog[committed[k].term], t, 0)
    BY DEF CommitsAreInOrder, WonBefore, Has
  <2> QED BY DEF LossIsRecorded
<1> QED BY TrueStatuses DEF ClientDerived, ClientInv

THEOREM ClientInvGivesProperties == Inv /\ ClientInv => AcknowledgedIsCommitted /\ RefusedNeverRuns /\ ReadsAreFresh
<1> HAVE Inv /\ ClientInv
<1> CommittedTermsRise
  <2> SUFFICES ASSUME NEW i \in 1 .. Len(committed), NEW j \in 1 .. i, committed[j].entry.term > Start.firstTerm
               PROVE  committed[j].entry.term <= committed[i].entry.term
    BY DEF CommittedTermsRise
  <2> PICK x \in Logs : i <= Len(x) /\ x[i] = committed[i].entry /\ x[j] = committed[j].entry
    BY CommitterHasCommitted DEF HasCommitted
  <2> IsNew(x[j].term, j)  BY DEF EntriesWereProposed
  <2> QED BY DEF TermsRise
<1> SUFFICES ASSUME NEW c \in carriers, c.request \in refused, c.index <= Len(committed),
                    committed[c.index].entry.term = c.term
             PROVE  FALSE
  BY DEF ClientInv, OfAnswers, RefusedNeverRuns
<1> PICK k \in 1 .. c.index : c.index \in Int /\ committed[k].entry.term > Max(c.term, Start.firstTerm)
  BY DEF ClientInv, OfRefusals, CarrierShape, RefusedAreRuledOut
<1> QED BY DEF CommittedTermsRise
=============================================================================
