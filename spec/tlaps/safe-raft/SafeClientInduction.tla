------------------------- MODULE SafeClientInduction ------------------------
(***************************************************************************)
(* The invariant of the clients holds at first, and each step keeps it.    *)
(* For the servers, a step of the clients is a stuttering step.            *)
(***************************************************************************)
EXTENDS SafeStepFacts, SafeClientInvariant

THEOREM InitGivesClientInv == ASSUME Inv, Init, NoteInit, NoClientsInit, NoteNoClientsInit PROVE ClientInv
<1> USE DEF IsNat, Terms, Indexes
<1> IsNat(Past)  BY DEF Inv, InvParts, ConstantFacts, StartShape
<1> Len(committed) = Past  BY DEF Init, InitWith, Past
<1> OfLeaders  BY DEF OfLeaders, LeaderKnowsOwnCommits, NextLeaderReliedOnEarlier, NextTerm, NoteInit
<1> OfClocks  BY DEF OfClocks, ClockShape, NoClockIsAhead, NoClientsInit, NoteNoClientsInit, Each
<1> QED BY DEF ClientInv, NoClientsInit, OfReads, ReadShape, ReadsRecordNextTerms, LeadersCoverEarlierAnswers,
               ElectorsHaveLeft,
               LeadersNeedElectors, LaterEntriesWereNotAnswered, OfAnswers, AnswerShape, AcknowledgedIsCommitted,
               ReadsAreFresh,
               OfRefusals, CarrierShape, RefusedAreRuledOut

ClientStep == Step /\ ClientInv /\ ClientDerived

USE StepHasParts DEF Before, InvParts, Derived, ConstantFacts, Typed, Laws, Growth, StartShape, ServerNumbers, winNotes,
  entryNotes, IsNat, Terms, Indexes, Min, Max, LastIndex, LastTerm, TermAt, Sent, Elected, Follower, Candidate, Leader,
  CommitShape, ClientStep, ClientInv, ClientDerived, OfLeaders, OfClocks, OfReads, OfAnswers, OfRefusals, IsStatus,
  knowledge, refusals, answers

-----------------------------------------------------------------------------
(* What the servers do keeps each part *)

LEMMA NextTermStays ==
  ASSUME Step, NEW t \in Terms, NextTerm(t) # 0
  PROVE  /\ NextTerm(t)' = NextTerm(t) /\ electors'[NextTerm(t)] = electors[NextTerm(t)]
         /\ winOf'[NextTerm(t)] = winOf[NextTerm(t)]
  BY DEF NextTerm, LossStays, LossIsTrue, LossShape, TermsGrow

LEMMA KeepsOfLeaders == ASSUME ClientStep PROVE OfLeaders'
<1> LeaderKnowsOwnCommits'
  <2> SUFFICES ASSUME NEW s \in Server, NEW k \in (Past + 1) .. Len(committed')
               PROVE  (/\ role[s] = Leader /\ committed[k].term = currentTerm[s] => k <= commitIndex[s]
                       /\ lastLed[s].term > 0 /\ committed[k].term = lastLed[s].term => k <= lastLed[s].commitIndex)'
    BY DEF LeaderKnowsOwnCommits
  <2>1. CASE k \in (Past + 1) .. Len(committed) /\ committed'[k].term = committed[k].term
    <3> ElectStep(s) => committed[k].term # currentTerm[s]  BY <2>1 DEF ElectStep, WinnerIsNew, CommitsAreInOrder
    <3> QED BY <2>1 DEF LeaderKnowsOwnCommits, LeaderLaw, LastLedLaw, ServerShape
  <2>2. CASE \E p \in Server : /\ role[p] = Leader /\ committed'[k].term = currentTerm[p] /\ k <= commitIndex'[p]
                               /\ UNCHANGED <<role, currentTerm, lastLed>>
    BY <2>2 DEF LeadersAreRecorded, LastLedIsTrue
  <2> QED BY <2>1, <2>2 DEF CommitLaw, CommitStep, MayCount
<1> SUFFICES ASSUME NEW t \in Terms, t >= Start.firstTerm, NextTerm(t)' # 0
             PROVE  CommittedBy(winOf'[NextTerm(t)'].basis, t)
  BY DEF NextLeaderReliedOnEarlier, CommittedBy, CommittedGrows
<1>1. CASE NextTerm(t) # 0  BY <1>1, NextTermStays DEF NextLeaderReliedOnEarlier
<1>2. CASE NextTerm(t) = 0
  <2> PICK s \in Server : Wins(s) /\ winOf'[NextTerm(t)'] = Win(s)  BY <1>2 DEF NextTerm, LossesBegin, ElectStep
  <2> QED BY <1>2 DEF WinnerDecides, IsDecision, CommittedBy, NoCommitIsLater
<1> QED BY <1>1, <1>2

LEMMA SameClocks == ASSUME ClientStep, UNCHANGED <<knowledge, reads, nextTermThen>> PROVE OfClocks'
  BY DEF ClockShape, NoClockIsAhead

LEMMA SameReads == ASSUME ClientStep, UNCHANGED <<statuses, reads, nextTermThen>> PROVE OfReads'
<1> USE DEF ReadShape, NextTermFor
<1> ReadsRecordNextTerms'  BY NextTermStays DEF ReadsRecordNextTerms, CommittedByStays
<1> ElectorsHaveLeft'  BY NextTermStays DEF ReadsRecordNextTerms, ElectorsHaveLeft
<1> LeadersNeedElectors'  BY NextTermStays DEF ReadsRecordNextTerms, LeadersNeedElectors, MeetsElectors
<1> QED BY DEF LeadersCoverEarlierAnswers, LaterEntriesWereNotAnswered, CommittedGrows

LEMMA SameAnswers == ASSUME ClientStep, UNCHANGED answers PROVE OfAnswers'
  BY DEF AnswerShape, AcknowledgedIsCommitted, ReadsAreFresh, CommittedGrows

LEMMA SameRefusals == ASSUME ClientStep, UNCHANGED refusals PROVE OfRefusals'
  BY DEF CarrierShape, RefusedAreRuledOut, CommittedGrows

-----------------------------------------------------------------------------
(* The actions of SafeClients *)

LEMMA Hearing == ASSUME ClientStep, NEW s \in Server, NEW stamp, Hear(s, stamp), UNCHANGED nextTermThen PROVE OfClocks'
<1> USE DEF Hear, SetClock, ClockShape
<1> ClockShape'  OBVIOUS
<1> QED BY DEF NoClockIsAhead, ReadShape

LEMMA Recording ==
  ASSUME ClientStep, NEW s \in Server, NEW n \in 0 .. LastIndex(s), UNCHANGED <<committed, lostIn, electors>>,
         (TakeStatus(s, n) /\ UNCHANGED nextTermThen) \/ (BeginRead(s, n) /\ NoteBeginRead(s, n))
  PROVE  OfClocks' /\ OfReads'
<1> DEFINE new == Status(s, n)
<1> AddStatus(s, n) /\ IsTrueStatus(new)  BY DEF TakeStatus, BeginRead, StatusesAreTrue
<1> \A a \in statuses' : a \in statuses \/ a = new  BY DEF AddStatus
<1> \A r \in reads' :
      r \in reads \/ (r.server = s /\ r.time = NextTime(s) /\ r.earlier = answeredUpTo /\ NoteBeginRead(s, n))
  BY DEF TakeStatus, BeginRead
<1> IsNat(NextTime(s))  BY DEF NextTime, ClockShape
<1> OfClocks'
  <2> new.clock = NextClock(s)  BY DEF Status
  <2> DOMAIN nextTermThen' = Server /\ \A p \in Server : DOMAIN nextTermThen'[p] = Indexes
    BY DEF NoteBeginRead, ClockShape
  <2> USE DEF AddStatus, SetClock, NextClock, NextTime, ClockShape
  <2> ClockShape'  OBVIOUS
  <2> QED BY DEF NoClockIsAhead, ReadShape
<1> USE DEF ReadShape
\* No old status comes after a new read.
<1> \A r \in reads', a \in statuses : ComesAfter(a, r) => r \in reads
  BY DEF ComesAfter, NoClockIsAhead, ClockShape, NextTime
<1> \A r \in reads', t \in Terms : NextTermFor(r, t)' = IF r \in reads THEN NextTermFor(r, t) ELSE NextTerm(t)
  BY DEF NextTermFor, NoteBeginRead, NoClockIsAhead, ClockShape, NextTime
<1> ReadShape'  BY DEF IsTrueStatus, AnswerShape
<1> USE DEF NextTerm
<1> ReadsRecordNextTerms'  BY DEF ReadsRecordNextTerms, CommittedBy, NoCommitIsLater
<1> USE DEF IsTrueStatus
<1> LeadersCoverEarlierAnswers'  BY DEF LeadersCoverEarlierAnswers, ReadsRecordNextTerms, CommittedBy
<1> ElectorsHaveLeft'  BY DEF ElectorsHaveLeft, ReadsRecordNextTerms
<1> LeadersNeedElectors'  BY DEF LeadersNeedElectors, ReadsRecordNextTerms, MeetsElectors
<1> QED BY DEF LaterEntriesWereNotAnswered

\* If a later term was won before the read began, one of its electors would have confirmed the leader.
LEMMA Serving ==
  ASSUME ClientStep, NEW s \in Server, NEW i \in 0 .. LastIndex(s), NEW r \in reads, NEW a \in statuses,
         UNCHANGED committed,
         AnswerRead(s, r, a, i) \/ AnswerReadByEntry(s, r, a, i)
  PROVE  OfAnswers'
<1> USE DEF AnswerRead, AnswerReadByEntry, ReadHasLeader, ReadShape
<1> \A b \in Evidence(s, r) : b \in statuses /\ ComesAfter(b, r)  BY DEF Evidence, FollowsRead, ComesAfter
<1>1. ASSUME LeaderIsConfirmed(s, r, a), NextTermFor(r, a.term) # 0 PROVE FALSE
  <2> DEFINE A == Confirmers(Evidence(s, r), a.term)
  <2> A \in SUBSET Server  BY DEF Confirmers
  <2> PICK c : MeetsElectors(c, NextTerm(a.term)) /\ IsQuorum(A, c, Dialect.commitQuorum)
    BY <1>1 DEF LeaderIsConfirmed, LeadersNeedElectors, DialectOf
  <2> Decide(A, c, Dialect.commitQuorum)  BY DEF IsQuorum, Decide, IsMajority, MostOf, NewVotersAgree
  <2> PICK v \in A : v \in electors[NextTerm(a.term)]  BY DEF MeetsElectors
  <2> QED BY <1>1 DEF Confirmers, IsInNoLaterTerm, ElectorsHaveLeft
<1> AnswerRead(s, r, a, i) => r.earlier <= i
  BY <1>1 DEF LeadersCoverEarlierAnswers, ReadSeesCommitIndex, ReadSeesEarlierTerms
<1> AnswerReadByEntry(s, r, a, i) => r.earlier <= i
  BY DEF LaterEntriesWereNotAnswered, ReadEntryIsCommitted, StateMachineSafety, HoldsCommitted
<1> QED BY DEF Serve, AnswerIsCommitted, StateMachineSafety, AnswerShape, AcknowledgedIsCommitted, ReadsAreFresh

LEMMA Answering ==
  ASSUME ClientStep, NEW s, NEW command, NEW i, s \in Server, AnswerCommand(s, command, i), UNCHANGED committed
  PROVE  OfAnswers'
  BY DEF AnswerCommand, AnswerIsCommitted, AnswerHoldsCommand, StateMachineSafety, HoldsCommitted,
         AnswerShape, AcknowledgedIsCommitted, ReadsAreFresh

LEMMA Carrying ==
  ASSUME ClientStep, NEW s, NEW request, NEW i, s \in Server, i \in 1 .. LastIndex(s), Carry(s, request, i),
         UNCHANGED committed
  PROVE  OfRefusals'
  BY DEF Carry, RefusedStaysOut, CarrierShape, RefusedAreRuledOut, LogShape

LEMMA Refusing ==
  ASSUME ClientStep, NEW s \in Server, NEW request, Refuse(s, request), UNCHANGED committed PROVE OfRefusals'
  BY DEF Refuse, RefusedCannotCommit, StartOf, CarrierShape, RefusedAreRuledOut, StateMachineSafety, HoldsCommitted

THEOREM StepKeepsClientInv ==
  ASSUME ClientStep, [ClientsNext]_<<vars, clientVars>>, UNCHANGED vars => NotesNothing,
         \/ \E s \in Server : \E n \in 0 .. LastIndex(s) : BeginRead(s, n) /\ NoteBeginRead(s, n)
         \/ UNCHANGED nextTermThen /\ (UNCHANGED clientVars \/
                                          \A s \in Server : \A n \in 0 .. LastIndex(s) : ~BeginRead(s, n))
  PROVE  ClientInv'
<1> HIDE DEF ClientStep, Before, Typed
<1> UNCHANGED vars => UNCHANGED <<committed, lostIn, electors>>  BY DEF vars, history, NotesNothing
<1> QED BY KeepsOfLeaders, SameClocks, SameReads, SameAnswers, SameRefusals,
           Hearing, Recording, Serving, Answering, Carrying, Refusing
        DEF ClientsNext, clientVars, Hear, TakeStatus, BeginRead, AnswerRead, AnswerReadByEntry, Serve, AnswerCommand,
            Carry, Refuse
=============================================================================
