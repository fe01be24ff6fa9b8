----------------------------- MODULE SafeClients -----------------------------
(***************************************************************************)
(* What a safe Raft may tell its clients (section 8 of the paper, and      *)
(* section 6.4 of Ongaro's dissertation).                                  *)
(*                                                                         *)
(*   - An acknowledged command is committed at its index.                  *)
(*   - A rejected command never runs.                                      *)
(*   - A read sees everything that was answered before it began.           *)
(*                                                                         *)
(* Each Raft has its own messages for reads, so this module defines none.  *)
(* It tracks causality: every message carries its sender's vector clock.   *)
(* At any time a server may record its *status*: term, role and indexes.   *)
(* A status is evidence for a read if chains of messages order it after    *)
(* the read's beginning and before its answer.                             *)
(*                                                                         *)
(* A lease is not such evidence, so reads under a lease are not covered.   *)
(***************************************************************************)
EXTENDS SafeRaft

Requests == Nat

VARIABLES
  clock,         \* [s][p]: how many statuses of p the server s has heard of
  stamps,        \* every [clock] that a server has had: a message may still carry it
  statuses,      \* every status; see Status
  reads,         \* every read: the `server` and `time` of its beginning, and `answeredUpTo` then
  carriers,      \* every [request, index, term]: this entry holds the command of that request
  refused,       \* the rejected requests: their clients were promised that they will never run
  \* History.
  acknowledged,  \* every [command, index] that was acknowledged to a client
  served,        \* every [index, earlier]: a read's answer, and `answeredUpTo` when the read began
  answeredUpTo   \* the highest index of any answer so far

knowledge  == <<clock, stamps, statuses>>
refusals   == <<carriers, refused>>
answers    == <<acknowledged, served, answeredUpTo>>
clientVars == <<knowledge, reads, refusals, answers>>

-----------------------------------------------------------------------------
(* The rules.  A report names the one that is false. *)

\* Commands
AnswerIsCommitted(s, i)           == i <= commitIndex[s]
AnswerHoldsCommand(s, command, i) == i \in 1 .. LastIndex(s) /\ log[s][i].command = command
RefusedStaysOut(request)          == request \notin refused

\* An entry that was overwritten may still be committed by a leader that has a copy (Figure 8).
\* It is lost once another entry is committed at its index, or an entry of a later term at a lower index.
RefusedCannotCommit(s, request) ==
  \A c \in carriers : c.request = request =>
    IF c.index <= commitIndex[s] THEN TermAt(log[s], c.index) # c.term
    ELSE TermAt(log[s], commitIndex[s]) > Max(c.term, StartOf(s).firstTerm)

\* A leader may not know yet that an entry of an earlier term is committed.  So its status
\* names an index n: no uncommitted entry of an earlier term comes after n in its log.
EarlierTermsEndAt(s, n) ==
  LET next == Max(n, commitIndex[s]) + 1
  IN  role[s] = Leader /\ next <= LastIndex(s) => log[s][next].term = currentTerm[s]

\* By append, the previous voters confirm a read only while the leader knows that the change is not committed.
PreviousConfirms(s, n) == GoesByApplied(s) \/ Max(n, commitIndex[s]) < Latest(s).index

\* Reads.  r is a read, and a, b and leader are statuses.
FollowsRead(a, r)     == a.clock[r.server] >= r.time
IsInNoLaterTerm(a, t) == a.term <= t

Evidence(s, r) == {a \in statuses : FollowsRead(a, r) /\ a.time <= clock[s][a.server]}

Confirmers(evidence, t) == {p \in Server : \E a \in evidence : a.server = p /\ IsInNoLaterTerm(a, t)}

ReadHasLeader(s, r, leader) == leader \in Evidence(s, r) /\ leader.leads

\* The voters may change while a read waits.  A quorum of those at any moment since it began is enough.
LeaderIsConfirmed(s, r, leader) ==
  LET evidence == Evidence(s, r)
      servers  == Confirmers(evidence, leader.term)
      size     == DialectOf(s).commitQuorum
  IN  leader.leads =>
        \E b \in evidence : /\ b.leads /\ b.term = leader.term
                            /\ IsQuorum(servers, b.latest, size) \/ IsQuorum(servers, b.previous, size)

ReadSeesCommitIndex(leader, i)  == leader.commitIndex <= i
ReadSeesEarlierTerms(leader, i) == leader.earlierTermsEnd <= i

\* An entry that was appended after the read began must be committed.  The read sees all entries before it.
ReadEntryIsCommitted(s, leader, i) ==
  /\ leader.lastIndex <= i /\ leader.lastIndex < commitIndex[s]
  /\ log[s][leader.lastIndex + 1].term = leader.term

-----------------------------------------------------------------------------
(* What servers learn of each other *)

NextTime(s)  == clock[s][s] + 1
NextClock(s) == [clock[s] EXCEPT ![s] = NextTime(s)]

\* `latest` and `previous` are the configurations whose quorums may confirm a leader.  Often they are equal.
Status(s, n) ==
  [server |-> s, time |-> NextTime(s), clock |-> NextClock(s),
   term |-> currentTerm[s], leads |-> role[s] = Leader,
   lastIndex |-> LastIndex(s), commitIndex |-> commitIndex[s], earlierTermsEnd |-> n,
   latest   |-> IF LatestCounts(s) THEN Latest(s) ELSE Previous(s),
   previous |-> IF PreviousConfirms(s, n) THEN Previous(s) ELSE Latest(s)]

SetClock(s, c) == clock' = [clock EXCEPT ![s] = c] /\ stamps' = stamps \cup {[clock |-> c]}

AddStatus(s, n) == SetClock(s, NextClock(s)) /\ statuses' = statuses \cup {Status(s, n)}

TakeStatus(s, n) ==
  /\ EarlierTermsEndAt(s, n)
  /\ AddStatus(s, n)
  /\ UNCHANGED <<vars, reads, refusals, answers>>

\* s receives a message of any type, which carries a vector clock: its stamp.
Hear(s, stamp) ==
  /\ stamp \in stamps
  /\ SetClock(s, [p \in Server |-> Max(clock[s][p], stamp.clock[p])])
  /\ UNCHANGED <<vars, statuses, reads, refusals, answers>>

-----------------------------------------------------------------------------
(* Reads.  A batch of reads is one read, and so is a read with its retries. *)

BeginRead(s, n) ==
  /\ EarlierTermsEndAt(s, n)
  /\ AddStatus(s, n)
  /\ reads' = reads \cup {[server |-> s, time |-> NextTime(s), earlier |-> answeredUpTo]}
  /\ UNCHANGED <<vars, refusals, answers>>

\* The state machine that serves the read holds the first i entries.
Serve(r, i) ==
  /\ served'       = served \cup {[index |-> i, earlier |-> r.earlier]}
  /\ answeredUpTo' = Max(answeredUpTo, i)
  /\ UNCHANGED <<vars, knowledge, reads, refusals, acknowledged>>

\* ReadIndex, on a leader or on any other server.  A single voter confirms itself.
AnswerRead(s, r, leader, i) ==
  /\ AnswerIsCommitted(s, i) /\ ReadHasLeader(s, r, leader) /\ LeaderIsConfirmed(s, r, leader)
  /\ ReadSeesCommitIndex(leader, i) /\ ReadSeesEarlierTerms(leader, i)
  /\ Serve(r, i)

\* A read through the log.  A later leader may be the one that commits its entry.
AnswerReadByEntry(s, r, leader, i) ==
  /\ AnswerIsCommitted(s, i) /\ ReadHasLeader(s, r, leader) /\ ReadEntryIsCommitted(s, leader, i)
  /\ Serve(r, i)

-----------------------------------------------------------------------------
(* Commands *)

AnswerCommand(s, command, i) ==
  /\ AnswerIsCommitted(s, i) /\ AnswerHoldsCommand(s, command, i)
  /\ acknowledged' = acknowledged \cup {[command |-> command, index |-> i]}
  /\ answeredUpTo' = Max(answeredUpTo, i)
  /\ UNCHANGED <<vars, knowledge, reads, refusals, served>>

\* s has appended entry i for a request.  Two requests may have equal commands, and one may have two entries.
Carry(s, request, i) ==
  /\ RefusedStaysOut(request)
  /\ carriers' = carriers \cup {[request |-> request, index |-> i, term |-> log[s][i].term]}
  /\ UNCHANGED <<vars, knowledge, reads, refused, answers>>

Refuse(s, request) ==
  /\ RefusedCannotCommit(s, request)
  /\ refused' = refused \cup {request}
  /\ UNCHANGED <<vars, knowledge, reads, carriers, answers>>

-----------------------------------------------------------------------------
NoClientsInit ==
  /\ clock = Each(Each(0)) /\ stamps = {} /\ statuses = {} /\ reads = {}
  /\ carriers = {} /\ refused = {}
  /\ acknowledged = {} /\ served = {} /\ answeredUpTo = 0

ClientsInit == Init /\ NoClientsInit

ClientsNext ==
  \/ Next /\ UNCHANGED clientVars
  \/ \E s \in Server :
       \/ \E stamp \in stamps : Hear(s, stamp)
       \/ \E i \in 0 .. LastIndex(s) :
            \/ TakeStatus(s, i) \/ BeginRead(s, i)
            \/ \E r \in reads, leader \in statuses : AnswerRead(s, r, leader, i) \/ AnswerReadByEntry(s, r, leader, i)
            \/ \E command \in Command : AnswerCommand(s, command, i)
       \/ \E request \in Requests : Refuse(s, request) \/ \E i \in 1 .. LastIndex(s) : Carry(s, request, i)

ClientsSpec == ClientsInit /\ [][ClientsNext]_<<vars, clientVars>>

-----------------------------------------------------------------------------
(* What clients can rely on.  By CommittedStaysStep, the entries of `committed` never change. *)

AcknowledgedIsCommitted ==
  \A a \in acknowledged : a.index \in 1 .. Len(committed) /\ committed[a.index].entry.command = a.command

RefusedNeverRuns ==
  \A c \in carriers : c.request \in refused /\ c.index <= Len(committed) => committed[c.index].entry.term # c.term

\* A read sees only committed entries.  It sees every write that was acknowledged before it began,
\* and all that an earlier read saw.
ReadsAreFresh == \A a \in served : a.earlier <= a.index /\ a.index <= Len(committed)
=============================================================================
