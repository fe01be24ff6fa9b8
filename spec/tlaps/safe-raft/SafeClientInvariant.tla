------------------------- MODULE SafeClientInvariant ------------------------
(***************************************************************************)
(* The invariant of the clients.  Its lemmas are those of                  *)
(* SafeClientLemmas, by name.  Only the types are stated anew.             *)
(***************************************************************************)
EXTENDS SafeInvariant, SafeClientLemmas

ClockShape ==
  /\ DOMAIN clock = Server /\ DOMAIN nextTermThen = Server
  /\ \A s \in Server : DOMAIN clock[s] = Server /\ DOMAIN nextTermThen[s] = Indexes
  /\ \A s, p \in Server : IsNat(clock[s][p])
  /\ \A stamp \in stamps, p \in Server : stamp.clock[p] \in Int
  /\ \A a \in statuses, p \in Server : a.clock[p] \in Int

IsStatus(a) ==
  /\ IsNat(a.term) /\ IsNat(a.lastIndex) /\ IsNat(a.commitIndex) /\ IsNat(a.earlierTermsEnd)
  /\ (a.leads => a.term >= Start.firstTerm)

ReadShape ==
  /\ \A a \in statuses : IsStatus(a)
  /\ \A r \in reads : r.server \in Server /\ IsNat(r.time) /\ r.earlier \in 0 .. Len(committed)

AnswerShape  == answeredUpTo \in 0 .. Len(committed) /\ \A a \in served : a.index \in Int
CarrierShape == \A c \in carriers : c.index \in Int /\ c.index > 0 /\ c.term \in Int

\* Five parts, by the variables that they read.
OfLeaders  == LeaderKnowsOwnCommits /\ NextLeaderReliedOnEarlier
OfClocks   == ClockShape /\ NoClockIsAhead
OfReads    == /\ ReadShape /\ ReadsRecordNextTerms /\ LeadersCoverEarlierAnswers /\ ElectorsHaveLeft
              /\ LeadersNeedElectors /\ LaterEntriesWereNotAnswered
OfAnswers  == AnswerShape /\ AcknowledgedIsCommitted /\ ReadsAreFresh
OfRefusals == CarrierShape /\ RefusedAreRuledOut

ClientInv == OfLeaders /\ OfClocks /\ OfReads /\ OfAnswers /\ OfRefusals

-----------------------------------------------------------------------------
(* What follows in one state, and is needed for a step.  SafeClientFacts proves it. *)

IsTrueStatus(a) ==
  /\ IsStatus(a)
  /\ \A t \in Terms : NextTerm(t) # 0 /\ a.server \in electors[NextTerm(t)] => a.term > t
  /\ a.leads =>
       /\ \A k \in Int : CommittedBy(k, a.term) => k <= Max(a.commitIndex, a.earlierTermsEnd)
       /\ NextTerm(a.term) # 0 =>
            MeetsElectors(a.latest, NextTerm(a.term)) /\ MeetsElectors(a.previous, NextTerm(a.term))
       /\ a.lastIndex < Len(committed) => committed[a.lastIndex + 1].entry.term # a.term

StatusesAreTrue == \A s \in Server, n \in Int : n >= 0 /\ EarlierTermsEndAt(s, n) => IsTrueStatus(Status(s, n))

ClientDerived == NoCommitIsLater /\ StatusesAreTrue
=============================================================================
