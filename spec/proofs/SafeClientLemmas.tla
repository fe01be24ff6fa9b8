-------------------------- MODULE SafeClientLemmas --------------------------
(***************************************************************************)
(* The third part of the proof of SafeRaft: the answers to clients.        *)
(*                                                                         *)
(* A leader knows all that its own term and earlier terms have committed.  *)
(* So a read can miss an entry only if a later term had a leader when the  *)
(* read began.  Take the first such leader in time.  It relied only on     *)
(* what the reading leader has too, so their quorums meet.  But its        *)
(* electors had left the reading leader's term, and cannot confirm it.     *)
(***************************************************************************)
EXTENDS SafeQuorumLemmas, SafeClients

VARIABLE
  nextTermThen  \* [s][n][t]: NextTerm(t) when the read of s with the time n began

\* The term after t that was the first in time to be won, or 0.  No log has an entry at index 0.
NextTerm(t) == lostIn[t][0]

NoteNoClientsInit   == nextTermThen = [s \in Server |-> [n \in Indexes |-> [t \in Terms |-> 0]]]
NoteBeginRead(s, n) == nextTermThen' = [nextTermThen EXCEPT ![s][NextTime(s)] = [t \in Terms |-> NextTerm(t)]]

Clocks == [Server -> Nat]

ClientShapes ==
  /\ clock        \in [Server -> Clocks]
  /\ stamps       \in SUBSET [clock : Clocks]
  /\ statuses     \in SUBSET [server : Server, time : Nat, clock : Clocks, term : Nat, leads : BOOLEAN,
                              lastIndex : Nat, commitIndex : Nat, earlierTermsEnd : Nat,
                              latest : Configuration, previous : Configuration]
  /\ reads        \in SUBSET [server : Server, time : Nat, earlier : Nat]
  /\ carriers     \in SUBSET [request : Nat, index : Nat, term : Nat]
  /\ refused      \in SUBSET Nat
  /\ acknowledged \in SUBSET [command : Command, index : Nat]
  /\ served       \in SUBSET [index : Nat, earlier : Nat]
  /\ answeredUpTo \in Nat
  /\ nextTermThen \in [Server -> [Indexes -> [Terms -> Nat]]]

\* The numbers in statuses and reads are in range.  Only committed entries were part of an answer.
ClientTypes ==
  /\ \A s \in Server : clock[s][s] \in Nat
  /\ \A a \in statuses : /\ a.server \in Server /\ a.term \in Nat /\ a.lastIndex \in Nat
                         /\ a.leads => a.term >= Start.firstTerm
  /\ \A r \in reads : r.server \in Server /\ r.time \in Nat /\ r.earlier \in 0 .. Len(committed)
  /\ \A c \in carriers : c.index > 0
  /\ answeredUpTo \in 0 .. Len(committed)

-----------------------------------------------------------------------------
(* What a leader knows *)

\* A leader knows what it has committed itself, also while it has stepped down.
LeaderKnowsOwnCommits ==
  \A s \in Server, k \in (Past + 1) .. Len(committed) :
    /\ role[s] = Leader /\ committed[k].term = currentTerm[s] => k <= commitIndex[s]
    /\ lastLed[s].term > 0 /\ committed[k].term = lastLed[s].term => k <= lastLed[s].commitIndex

\* So only later terms have committed anything beyond its log, or from an own entry on that it has not committed.
LeaderBoundsCommits ==
  \A s \in Server, k \in 1 .. Len(committed) :
    role[s] = Leader /\ committed[k].term <= currentTerm[s] =>
      /\ k <= LastIndex(s)
      /\ \A i \in (commitIndex[s] + 1) .. LastIndex(s) : log[s][i].term = currentTerm[s] => k < i

\* The entry that it will append next is not committed yet.
NextEntryIsNotCommitted ==
  \A s \in Server : role[s] = Leader /\ LastIndex(s) < Len(committed) =>
    committed[LastIndex(s) + 1].entry.term # currentTerm[s]

-----------------------------------------------------------------------------
(* A leader, and the first later leader.  Their quorums meet by the steps of SafeQuorumLemmas. *)

\* While no later term is won, no later term has committed anything.
NoCommitIsLater ==
  \A t \in Terms, k \in 1 .. Len(committed) : t >= Start.firstTerm /\ NextTerm(t) = 0 => committed[k].term <= t

\* So the first later leader relied on nothing that is newer than t.
NextLeaderReliedOnEarlier ==
  \A t \in Terms : t >= Start.firstTerm /\ NextTerm(t) # 0 => CommittedBy(winOf[NextTerm(t)].basis, t)

Usurper(s)   == NextTerm(currentTerm[s])
IsDeposed(s) == role[s] = Leader /\ Usurper(s) # 0

\* The two cases in which a status may name the latest configuration, or the previous one.
IsDeposedByLatest(s)   == IsDeposed(s) /\ LatestCounts(s)
IsDeposedByPrevious(s) == IsDeposed(s) /\ (ByApply \/ winOf[Usurper(s)].basis < Latest(s).index)

DeposedHolds ==
  \A s \in Server : IsDeposed(s) => \A e \in {winOf[Usurper(s)]} :
    /\ IsDeposedByLatest(s)   => \A d \in {ByLatest(s)} : HoldEachOther(d, log[s], e, termLog[Usurper(s)])
    /\ IsDeposedByPrevious(s) => \A d \in {ByPrevious(s)} : HoldEachOther(d, log[s], e, termLog[Usurper(s)])

DeposedSees ==
  \A s \in Server : IsDeposed(s) => \A e \in {winOf[Usurper(s)]} :
    /\ IsDeposedByLatest(s)   => \A d \in {ByLatest(s)} : SeeEachOther(d, e)
    /\ IsDeposedByPrevious(s) => \A d \in {ByPrevious(s)} : SeeEachOther(d, e)

DeposedIsNear ==
  \A s \in Server : IsDeposed(s) => \A e \in {winOf[Usurper(s)]} :
    /\ IsDeposedByLatest(s)   => \A d \in {ByLatest(s)} : Near(d, e)
    /\ IsDeposedByPrevious(s) => \A d \in {ByPrevious(s)} : Near(d, e)

\* Every quorum of the configuration c has an elector of term u.
MeetsElectors(c, u) ==
  \A servers \in SUBSET Server : Decide(servers, c, Dialect.commitQuorum) => \E v \in electors[u] : v \in servers

DeposedMeetsElectors ==
  \A s \in Server :
    /\ IsDeposedByLatest(s)   => MeetsElectors(Latest(s), Usurper(s))
    /\ IsDeposedByPrevious(s) => MeetsElectors(Previous(s), Usurper(s))

-----------------------------------------------------------------------------
(* Reads *)

\* Nobody has heard of a status that is not taken yet.  So no old status comes after a new read.
NoClockIsAhead ==
  /\ \A s, p \in Server : clock[s][p] <= clock[p][p]
  /\ \A stamp \in stamps, p \in Server : stamp.clock[p] <= clock[p][p]
  /\ \A a \in statuses, p \in Server : a.clock[p] <= clock[p][p]
  /\ \A r \in reads : r.time <= clock[r.server][r.server]

ComesAfter(a, r)  == a.clock[r.server] >= r.time
NextTermFor(r, t) == nextTermThen[r.server][r.time][t]

\* When a read began, a later term was won already, or no later term had committed anything.
ReadsRecordNextTerms ==
  \A r \in reads, t \in Terms : t >= Start.firstTerm =>
    IF NextTermFor(r, t) = 0 THEN CommittedBy(r.earlier, t) ELSE NextTermFor(r, t) = NextTerm(t)

\* In the second case, the status of the leader covers all that was answered before the read.
LeadersCoverEarlierAnswers ==
  \A r \in reads, a \in statuses :
    ComesAfter(a, r) /\ a.leads /\ NextTermFor(r, a.term) = 0 => r.earlier <= Max(a.commitIndex, a.earlierTermsEnd)

\* In the first case, the electors of that term have left t for good.
ElectorsHaveLeft ==
  \A r \in reads, a \in statuses, t \in Terms :
    ComesAfter(a, r) /\ t >= Start.firstTerm /\ NextTermFor(r, t) # 0 /\ a.server \in electors[NextTerm(t)] => a.term > t

\* And the leader of t needs one of them.
LeadersNeedElectors ==
  \A r \in reads, a \in statuses :
    ComesAfter(a, r) /\ a.leads /\ NextTermFor(r, a.term) # 0 =>
      MeetsElectors(a.latest, NextTerm(a.term)) /\ MeetsElectors(a.previous, NextTerm(a.term))

\* An entry that was appended after a read began was not committed before it.
LaterEntriesWereNotAnswered ==
  \A r \in reads, a \in statuses :
    ComesAfter(a, r) /\ a.leads /\ a.lastIndex < r.earlier => committed[a.lastIndex + 1].entry.term # a.term

-----------------------------------------------------------------------------
(* Rejections *)

\* Terms do not fall in the committed entries, from a new one on.
CommittedTermsRise ==
  \A i, j \in 1 .. Len(committed) :
    j <= i /\ committed[j].entry.term > Start.firstTerm => committed[j].entry.term <= committed[i].entry.term

\* Some committed entry rules out each entry of a rejected command.
RefusedAreRuledOut ==
  \A c \in carriers : c.request \in refused =>
    \E k \in 1 .. Min(c.index, Len(committed)) :
      IF k = c.index THEN committed[k].entry.term # c.term
      ELSE committed[k].entry.term > Max(c.term, Start.firstTerm)

-----------------------------------------------------------------------------
ClientLemmas ==
  <<AcknowledgedIsCommitted, RefusedAreRuledOut, LeaderKnowsOwnCommits,
    NextLeaderReliedOnEarlier, NoClockIsAhead, ReadsRecordNextTerms, LeadersCoverEarlierAnswers,
    ElectorsHaveLeft, LeadersNeedElectors, LaterEntriesWereNotAnswered, ReadsAreFresh>>

ClientConsequences ==
  <<LeaderBoundsCommits, NextEntryIsNotCommitted, NoCommitIsLater, DeposedHolds, DeposedSees, DeposedIsNear,
    DeposedMeetsElectors, CommittedTermsRise, RefusedNeverRuns>>
=============================================================================
