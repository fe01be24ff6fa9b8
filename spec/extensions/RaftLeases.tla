----------------------------- MODULE RaftLeases -----------------------------
(***************************************************************************)
(* Reads under a lease (section 6.4.1 of Ongaro's dissertation), on the    *)
(* unchanged actions of Raft, RaftReads and RaftLeadership.                *)
(*                                                                         *)
(* A server that confirms a round of its leader promises to be silent: for *)
(* some time it neither votes nor campaigns.  While a majority is silent,  *)
(* nobody else is elected.  So the leader can answer reads alone.          *)
(*                                                                         *)
(* Timers count real ticks.  A timer that is set to d ends after d - Drift *)
(* to d + Drift ticks.  The worst case stands for all: a server may always *)
(* wait longer before it votes, and a leader need not use its lease.       *)
(* Messages may take any time, and so may the pause between two steps.     *)
(*                                                                         *)
(* The members are fixed, and there are no snapshots.                      *)
(***************************************************************************)
EXTENDS RaftReads, RaftLeadership

CONSTANTS
  Lease,    \* how long a round gives a lease, by the leader's clock
  Silence,  \* how long a promise lasts, by the clock of its giver
  Drift     \* the largest error of a timer

ASSUME TimesAreNatural == Lease \in Nat /\ Silence \in Nat /\ Drift \in Nat

\* Hypothesis: each lease ends after at most so many real ticks.
LongestLease == Lease + Drift

\* Hypothesis: each promise lasts for at least so many real ticks.
ShortestSilence == Max(Silence, Drift) - Drift

VARIABLES
  leaseLeft,   \* [s][r]: for how long round r of the leader s can still give a lease
  silentFor,   \* [s]: for how long s must still be silent
  handedOver,  \* the terms whose leader has sent TimeoutNow: a flag of that leader
  invited      \* each [term, server] that TimeoutNow began: a flag in its vote requests

leaseVars == <<leaseLeft, silentFor, handedOver, invited>>

IsInvited(s, t) == [term |-> t, server |-> s] \in invited

-----------------------------------------------------------------------------
(* Rules.  Without any one of them, a read can be stale. *)

\* The slowest leader's lease ends no later than the fastest follower's promise.
MarginCoversDrift == LongestLease <= ShortestSilence

\* A leader looks at its clock for each read.
LeaseHasTimeLeft(s, r) == leaseLeft[s][r] > 0

\* A lease counts from when its round was sent.  An answer does not extend it.
LeaseAfterAnswer(s, m) == leaseLeft[s]

\* A promise counts for the round that it answers, and for earlier ones.
GrantorsOf(s, r) == {s} \cup {p \in Peers(s) : confirmedRound[s][p] >= r}

\* A silent server ignores candidates, except one that a leader has invited.
MayHearCandidate(s, m) == silentFor[s] = 0 \/ IsInvited(m.from, m.term)

\* A silent server does not vote for itself either.
MayCampaign(s) == silentFor[s] = 0

\* A promise outlives a change of term.  A late reply can bring a later term to a silent server.
SilenceInLaterTerm(s) == silentFor[s]

\* A server that starts may have made a promise just before.
SilenceAfterRestart(s) == ShortestSilence

\* TimeoutNow may arrive at any later time.  So its sender has no lease for the rest of its term.
HasNotHandedOver(s) == currentTerm[s] \notin handedOver

\* TimeoutNow counts only in its own term.
InvitationIsOfThisTerm(s, m) == m.term = currentTerm[s]

\* As for any read, the leader has committed an entry of its term, and has applied its commits.
HasLatestState(s) == HasCommittedInTerm(s) /\ lastApplied[s] = commitIndex[s]

-----------------------------------------------------------------------------
(* Leases *)

IsRunning(s, r)  == role[s] = Leader /\ r \in 1 .. round[s] /\ LeaseHasTimeLeft(s, r)
HasLeaseBy(s, r) == IsRunning(s, r) /\ HasNotHandedOver(s) /\ IsMajority(GrantorsOf(s, r))
HasLease(s)      == \E r \in 1 .. round[s] : HasLeaseBy(s, r)

\* The promise of s, after a step that may have raised its term.
CarriesPromise(s) ==
  silentFor' = [silentFor EXCEPT ![s] = IF currentTerm'[s] > currentTerm[s] THEN SilenceInLaterTerm(s) ELSE @]

\* The leader s begins a round, and starts its timer.  It drops the timers of earlier terms.
AskForLease(s) ==
  /\ ConfirmLeadership(s)
  /\ leaseLeft' = [leaseLeft EXCEPT ![s] = Append(SubSeq(@, 1, round[s]), LongestLease)]
  /\ UNCHANGED <<silentFor, handedOver, invited>>

\* s confirms a round, and its promise begins.
GrantLease(s, m) ==
  /\ HandleConfirmLeadershipRequest(s, m)
  /\ silentFor' = [silentFor EXCEPT ![s] = IF TermIsStale(s, m) THEN @ ELSE ShortestSilence]
  /\ UNCHANGED <<leaseLeft, handedOver, invited>>

CountGrant(s, m) ==
  /\ HandleConfirmLeadershipResponse(s, m)
  /\ leaseLeft' = [leaseLeft EXCEPT ![s] = LeaseAfterAnswer(s, m)]
  /\ CarriesPromise(s)
  /\ UNCHANGED <<handedOver, invited>>

\* The leader s answers a read from its state machine, without a message.
ReadUnderLease(s) ==
  /\ HasLease(s)
  /\ HasLatestState(s)
  /\ answered' = AnsweredAfter(s, [committedBefore |-> Len(committed)])
  /\ UNCHANGED <<vars, round, confirmedRound, reads, leaseVars>>

\* It has no guard, so time cannot stop.
Tick ==
  /\ leaseLeft' = [s \in Server |-> [r \in 1 .. Len(leaseLeft[s]) |-> Max(leaseLeft[s][r], 1) - 1]]
  /\ silentFor' = [s \in Server |-> Max(silentFor[s], 1) - 1]
  /\ UNCHANGED <<vars, readVars, handedOver, invited>>

-----------------------------------------------------------------------------
(* Steps of Raft *)

KeepsTimers(s) == ReadsEndWithRole(s) /\ CarriesPromise(s) /\ UNCHANGED <<leaseLeft, handedOver, invited>>

Campaign(s)         == MayCampaign(s) /\ Timeout(s) /\ KeepsTimers(s)
HearCandidate(s, m) == MayHearCandidate(s, m) /\ HandleRequestVoteRequest(s, m) /\ KeepsTimers(s)
Win(s)              == BecomeLeader(s) /\ KeepsTimers(s)

Reboot(s) ==
  /\ Restart(s) /\ ReadsEndWithRole(s)
  /\ silentFor' = [silentFor EXCEPT ![s] = SilenceAfterRestart(s)]
  /\ UNCHANGED <<leaseLeft, handedOver, invited>>

HandOver(s, p) ==
  /\ SendTimeoutNow(s, p)
  /\ handedOver' = handedOver \cup {currentTerm[s]}
  /\ UNCHANGED <<readVars, leaseLeft, silentFor, invited>>

TakeOver(s, m) ==
  /\ InvitationIsOfThisTerm(s, m) /\ HandleTimeoutNow(s, m)
  /\ invited' = invited \cup {[term |-> currentTerm'[s], server |-> s]}
  /\ UNCHANGED <<readVars, leaseLeft, silentFor, handedOver>>

OtherStep(s) ==
  /\ \/ \E m \in messages : \/ HandleRequestVoteResponse(s, m)
                            \/ HandleAppendEntriesRequest(s, m)
                            \/ HandleAppendEntriesResponse(s, m)
     \/ \E command \in Command : ClientRequest(s, command)
     \/ AppendNoOp(s) \/ SendSomeEntries(s) \/ StepDown(s)
     \/ \E index \in 1 .. LastIndex(s) : AdvanceCommitIndex(s, index) \/ Apply(s, index)
  /\ KeepsTimers(s)

-----------------------------------------------------------------------------
(* The protocol *)

LeasesInit ==
  /\ Init /\ ReadsInit /\ handedOver = {} /\ invited = {}
  /\ leaseLeft = [s \in Server |-> <<>>] /\ silentFor = [s \in Server |-> 0]

LeasesNext ==
  \/ Tick
  \/ \E s \in Server :
       \/ Campaign(s) \/ Win(s) \/ AskForLease(s) \/ ReadUnderLease(s) \/ Reboot(s) \/ OtherStep(s)
       \/ \E p \in Peers(s) : HandOver(s, p)
       \/ \E m \in messages : HearCandidate(s, m) \/ GrantLease(s, m) \/ CountGrant(s, m) \/ TakeOver(s, m)

LeasesSpec == LeasesInit /\ [][LeasesNext]_<<vars, readVars, leaseVars>>

-----------------------------------------------------------------------------
(* What leases promise *)

\* While a leader has a lease, nobody has won a later term.
LeaseIsExclusive == \A s \in Server : HasLease(s) => \A e \in elections : e.term <= currentTerm[s]

\* So a read sees all that any leader has committed.
LeaseReadsAreFresh == \A read \in answered : SeesWhatWasCommitted(read)

\* The margin is no ASSUME, so that the logs are proved safe without it.
ExclusiveWithMargin == MarginCoversDrift => LeaseIsExclusive
FreshWithMargin     == MarginCoversDrift => LeaseReadsAreFresh
=============================================================================
