------------------------ MODULE SafePromiseInduction ------------------------
(***************************************************************************)
(* A step keeps the lemmas on acknowledged entries.                        *)
(***************************************************************************)
EXTENDS SafeStepFacts

USE StepHasParts DEF Before, InvParts, Derived, ConstantFacts, Typed, Laws, Growth, StartShape, ServerNumbers, winNotes,
  entryNotes, IsNat, Terms, Indexes, Min, Max, LastIndex, LastTerm, TermAt, Sent, Elected, Follower, Candidate, Leader,
  AckShape

\* A server acknowledges only entries of its leader, or committed ones.
LEMMA NewAck ==
  ASSUME Step, NEW s, NEW t, NEW i, s \in Server, t \in Terms, i \in 1 .. acked'[s][t], acked'[s][t] # acked[s][t]
  PROVE  HasAcknowledged(log[s], t, i)
<1> t = currentTerm[s] /\ i <= LastIndex(s) /\ agreed[s] \in Int /\ (i <= agreed[s] \/ i <= commitIndex[s])
  BY DEF AckLaw, ServerShape
<1> USE DEF HasAcknowledged, Has, AgreedIsTrue
<1>1. CASE Elected(t)  BY <1>1 DEF CommittedIsAgreed, AgreesUpTo, TermShape
<1>2. CASE ~Elected(t)
  BY <1>2 DEF CommitIndexesAreTrue, CommittedBy, CommitsAreInOrder, CommitShape, StateMachineSafety, HoldsCommitted
<1> QED BY <1>1, <1>2

THEOREM KeepsAcks == ASSUME Step PROVE (AcknowledgementsAreTrue /\ AcknowledgedExists)'
<1> AcknowledgementsAreTrue'
  <2> USE DEF AcknowledgementsAreTrue
  <2>1. (\A s \in Server, t \in Terms : acked[s][t] > 0 => t <= shown[s].term)'  BY DEF AckLaw, ShownLaw, ServerShape
  <2>2. (\A m \in Sent("Ack") : m.matchIndex <= acked[m.from][m.term])'  BY DEF MessageLaw, MessageShape, AcksGrow
  <2>3. (\A s, p \in Server : matchIndex[s][p] <= acked[p][currentTerm[s]])'  BY DEF MatchLaw, MatchShape, AcksGrow
  <2> QED BY <2>1, <2>2, <2>3
<1> SUFFICES ASSUME NEW s \in Server, NEW t \in Terms
             PROVE  (IF Elected(t) THEN acked[s][t] <= Len(termLog[t]) ELSE CommittedBy(acked[s][t], t))'
  BY DEF AcknowledgedExists
<1> DEFINE i == acked'[s][t]
<1> i = acked[s][t] \/ HasAcknowledged(log[s], t, i)  BY NewAck DEF AcksGrow
<1> IF Elected(t) THEN i <= Len(termLog[t]) ELSE CommittedBy(i, t)  BY DEF HasAcknowledged, AcknowledgedExists
<1>1. CASE ~Elected(t) /\ Elected(t)'
  BY <1>1 DEF TermsBegin, ElectStep, WinnerHasCommitted, HoldsCommitted, CommittedBy, LogShape
<1> QED BY <1>1 DEF TermsGrow, TermShape, CommittedByStays

THEOREM KeepsLosses == ASSUME Step PROVE (LossIsRecorded /\ LossIsTrue)'
<1> LossIsRecorded'
  <2> SUFFICES ASSUME NEW t \in Terms, NEW u \in Terms, NEW i \in Indexes, t < u, Elected(u)', ~WonBefore(u),
                      ~IsLost(t, i)'
               PROVE  Has(termLog'[u], t, i)
    BY DEF LossIsRecorded
  <2>1. CASE Elected(u)
    <3> Has(termLog[u], t, i)  BY <2>1 DEF LossIsRecorded, IsLost, LossStays
    <3> QED BY <2>1 DEF Has, TermsGrow, TermShape
  <2> QED BY <2>1 DEF TermsBegin, ElectStep, LossesNoted, IsLost
<1> SUFFICES ASSUME NEW t \in Terms, NEW i \in Indexes, NEW u \in Terms, u = lostIn'[t][i], u # 0
             PROVE  t < u /\ Elected(u)' /\ ~WonBefore(u) /\ ~Has(termLog'[u], t, i)
  BY DEF LossIsTrue, LossShape
<1>1. CASE u = lostIn[t][i]  BY <1>1 DEF LossIsTrue, Has, TermsGrow
<1> QED BY <1>1 DEF LossesBegin, ElectStep, WinnerIsNew

\* No entry is proposed after it was acknowledged.
LEMMA AcknowledgedBefore ==
  ASSUME Step, NEW s, NEW t, NEW i, s \in Server, t \in Terms, i \in Int, Acknowledged(s, t, i)', ~Acknowledged(s, t, i)
  PROVE  t = currentTerm[s] /\ Has(log'[s], t, i) /\ i <= promised'[s]
<1> USE DEF Acknowledged, Proposed, Has
<1> Elected(t)  BY DEF TermShape, TermsBegin, ElectStep, WinnerHasNoOwnEntry
<1> acked'[s][t] # acked[s][t]  BY DEF AcknowledgedExists, TermsGrow, TermShape
<1> HasAcknowledged(log[s], t, i)  BY NewAck
<1> QED BY DEF HasAcknowledged, AckLaw, ServerShape

THEOREM KeepsAcknowledged ==
  ASSUME Step PROVE (AcknowledgedIsKept /\ CandidateHasWhatVotersHad /\ LostWasNotAcknowledged)'
<1> \A t \in Terms, i \in Indexes : IsLost(t, i) => IsLost(t, i)'  BY DEF IsLost, LossStays
<1> AcknowledgedIsKept'  BY AcknowledgedBefore DEF AcknowledgedIsKept, KeptIsNotOverruled, PromiseLaw, Has
<1> CandidateHasWhatVotersHad'
  <2> DEFINE IsVote(m, s, v) == m.type = "Vote" /\ m.to = s /\ m.from = v /\ m.term = currentTerm'[s]
  <2> SUFFICES ASSUME NEW s \in Server, NEW v \in Server, NEW t \in Terms, NEW i \in Indexes,
                      v \in votesGranted'[s] \/ \E m \in messages' : IsVote(m, s, v),
                      role'[s] = Candidate, t < currentTerm'[s], Acknowledged(v, t, i)', ~IsLost(t, i)
               PROVE  Has(log'[s], t, i)
    BY DEF CandidateHasWhatVotersHad, Inherits, MessageShape, VoterShape
  <2> currentTerm'[s] = currentTerm[s] /\ log'[s] = log[s]  BY DEF CandidateLaw
  <2>1. CASE v = s  BY <2>1, AcknowledgedBefore DEF AcknowledgedIsKept
  <2>2. CASE v # s /\ (v \in votesGranted[s] \/ \E m \in messages : IsVote(m, s, v))
    <3> role[s] = Candidate /\ t < currentTerm[v]  BY <2>2 DEF CandidateLaw, VotesAreTrue, VoteIsFinal, ServerShape
    <3> Inherits(s, v)  BY <2>2 DEF CandidateHasWhatVotersHad
    <3> QED BY AcknowledgedBefore DEF Inherits
  <2>3. CASE \E m \in messages' : m \notin messages /\ IsVote(m, s, v)
    <3> PICK r \in Sent("Ask") : r.from = s /\ r.term = currentTerm[s] /\ LogIsUpToDate(v, r)
      BY <2>3 DEF MessageLaw, IsTrueVote
    <3> role[s] = Candidate /\ Acknowledged(v, t, i)  BY <2>3, AcknowledgedBefore DEF MessageLaw
    <3> LastTerm(s) > LastTerm(v) \/ (LastTerm(s) = LastTerm(v) /\ LastIndex(s) >= LastIndex(v))
      BY DEF VoteRequestsAreTrue, LogIsUpToDate, MessageShape, LogShape
    <3> Proposed(t, i) /\ Has(log[v], t, i)  BY DEF AcknowledgedIsKept, Acknowledged
    <3> QED BY DEF UpToDateHasAll
  <2> QED BY <2>1, <2>2, <2>3 DEF CountedVoteLaw
<1> SUFFICES ASSUME NEW t \in Terms, NEW i \in Indexes, NEW u \in Terms, u = lostIn'[t][i], u # 0,
                    NEW v \in Server, v \in electors'[u], Acknowledged(v, t, i)'
             PROVE  FALSE
  BY DEF LostWasNotAcknowledged, LossShape, ElectorShape
<1>1. CASE u = lostIn[t][i]
  <2> v \in electors[u] /\ t < currentTerm[v]  BY <1>1 DEF LossIsTrue, TermsGrow, ElectorsVoted
  <2> QED BY <1>1, AcknowledgedBefore DEF LostWasNotAcknowledged
<1>2. CASE u # lostIn[t][i]
  <2> PICK s \in Server : ElectStep(s) /\ u = currentTerm[s] /\ t < u /\ ~Has(log[s], t, i) /\ ~IsLost(t, i)
    BY <1>2 DEF LossesBegin, IsLost
  <2> role[s] = Candidate /\ Inherits(s, v) /\ Acknowledged(v, t, i)
    BY DEF ElectStep, Wins, CandidateHasWhatVotersHad, Acknowledged, Proposed
  <2> QED BY DEF Inherits
<1> QED BY <1>1, <1>2

-----------------------------------------------------------------------------
(* Entries of any term *)

\* An acknowledgement is about the same entry after the step.
LEMMA SameEntry ==
  ASSUME Step, NEW x, NEW y, NEW t, NEW i, t \in Terms, HasAcknowledged(x, t, i), Has(y, x[i].term, i)
  PROVE  HasAcknowledged(y, t, i)'
<1> USE DEF HasAcknowledged, Has, CommittedBy
<1>1. CASE Elected(t)  BY <1>1 DEF TermsGrow, TermShape
<1>2. CASE ~Elected(t) /\ Elected(t)'  BY <1>2 DEF TermsBegin, ElectStep, WinnerHasCommitted, HoldsCommitted
<1>3. CASE ~Elected(t) /\ ~Elected(t)'  BY <1>3 DEF CommittedGrows, CommitShape
<1> QED BY <1>1, <1>2, <1>3

THEOREM KeepsUnrefused == ASSUME Step PROVE (RefusersHaveLeft /\ UnrefusedIsKept /\ LeadersHaveUnrefused)'
<1>1. UNCHANGED refuser \/ \E s \in Server : RefusersNoted(s) /\ shown'[s].term = currentTerm[s] /\ UNCHANGED acked
  BY DEF TermLaw, ElectStep, AppendStep
<1> RefusersHaveLeft'  BY <1>1 DEF RefusersHaveLeft, RefusersNoted, RefuserShape, ShownLaw, ServerShape
<1>2. ASSUME NEW t \in Terms, refuser[t] # Nil
      PROVE  refuser'[t] # Nil /\ acked[refuser[t]][t] \in Int /\ acked'[refuser'[t]][t] \in 0 .. acked[refuser[t]][t]
  <2> refuser[t] \in Server  BY <1>2 DEF RefuserShape
  <2> acked'[refuser[t]][t] = acked[refuser[t]][t]  BY DEF RefusersHaveLeft, AckLaw, ServerShape
  <2> QED BY <1>1 DEF RefusersNoted, IsRefused
<1> UnrefusedIsKept'
  <2> SUFFICES ASSUME NEW s \in Server, NEW t \in Terms, NEW i \in 1 .. acked'[s][t], ~IsRefused(t, i)'
               PROVE  HasAcknowledged(log[s], t, i)' /\ i <= promised'[s]
    BY DEF UnrefusedIsKept
  <2> ~IsRefused(t, i)  BY <1>2 DEF IsRefused
  <2> HasAcknowledged(log[s], t, i)  BY NewAck DEF UnrefusedIsKept
  <2> i \in 1 .. LastIndex(s)  BY DEF HasAcknowledged, Has
  <2> Has(log'[s], log[s][i].term, i) /\ i <= promised'[s]
    BY DEF Has, AckLaw, PromiseLaw, UnrefusedIsKept, UnrefusedIsNotOverruled, ServerShape
  <2> QED BY SameEntry
<1> SUFFICES ASSUME NEW t \in Terms, NEW u \in Terms, t < u, Elected(u)'
             PROVE  (/\ refuser[t] # Nil /\ acked[refuser[t]][t] <= Len(termLog[u])
                     /\ \A i \in 1 .. acked[refuser[t]][t] : HasAcknowledged(termLog[u], t, i))'
  BY DEF LeadersHaveUnrefused
<1> DEFINE n == acked'[refuser'[t]][t]
<1>3. CASE Elected(u)
  <2> refuser'[t] # Nil /\ n \in 0 .. Len(termLog[u]) /\ \A i \in 1 .. n : HasAcknowledged(termLog[u], t, i)
    BY <1>2, <1>3 DEF LeadersHaveUnrefused, TermShape
  <2> n <= Len(termLog'[u]) /\ \A i \in 1 .. n : Has(termLog'[u], termLog[u][i].term, i)
    BY <1>3 DEF TermsGrow, TermShape, Has
  <2> QED BY SameEntry
<1>4. CASE ~Elected(u)
  <2> PICK s \in Server : RefusersNoted(s) /\ currentTerm[s] = u /\ termLog'[u] = log[s] /\ UNCHANGED acked
    BY <1>4 DEF TermsBegin, ElectStep
  <2> refuser'[t] # Nil /\ n \in 0 .. acked[s][t] /\ \A i \in 1 .. n : ~IsRefused(t, i)
    BY DEF RefusersNoted, IsRefused, RefuserShape
  <2> \A i \in 1 .. n : HasAcknowledged(log[s], t, i)  BY DEF UnrefusedIsKept
  <2> \A i \in 1 .. n : Has(log[s], log[s][i].term, i)  BY DEF HasAcknowledged, Has
  <2> n \in 1 .. n => n <= Len(log[s])  BY DEF Has
  <2> n <= Len(log[s])  BY DEF LogShape
  <2> QED BY SameEntry
<1> QED BY <1>3, <1>4
=============================================================================
