----------------------------- MODULE LeasesProof ----------------------------
(***************************************************************************)
(* Why reads under a lease are fresh, for any number of servers.  Suppose  *)
(* that a later term has been won while a leader has its lease, and take   *)
(* the first such win.  One of its voters has also granted the lease, and  *)
(* is still silent.  So the winner was invited.  Only the leader with the  *)
(* lease can have invited it, but that would have ended the lease.         *)
(***************************************************************************)
EXTENDS RaftLeases, RaftLemmas

THEOREM Leases == LeasesSpec => [](ExclusiveWithMargin /\ FreshWithMargin)

\* This needs no margin, so Drift may be as large as it likes.
THEOREM LogsNeedNoClock ==
  LeasesSpec => /\ [](ElectionSafety /\ LogMatching /\ LeaderCompleteness /\ StateMachineSafety)
                /\ [][ElectionSafetyStep /\ LeaderAppendOnlyStep]_vars

VARIABLE successor  \* a ghost.  [t]: the term after t that was the first in time to be won, or 0

NoteReadsInit == successor = [t \in Terms |-> 0]

NoteWin(s) ==
  successor' = [t \in Terms |-> IF t < currentTerm[s] /\ successor[t] = 0 THEN currentTerm[s] ELSE successor[t]]

Confirmations == {m \in messages : m.type \in {ConfirmLeadershipRequest, ConfirmLeadershipResponse}}

LeaseTypes ==
  /\ \A m \in messages : LeadershipMessageTypeOK(m)
  /\ \A m \in Confirmations : "round" \in DOMAIN m /\ ReadMessageTypeOK(m)
  /\ \A t \in Terms : successor[t] \in Terms
  /\ \A s \in Server : /\ round[s] \in 0 .. Len(leaseLeft[s]) /\ (role[s] # Leader => round[s] = 0)
                       /\ \A r \in 1 .. Len(leaseLeft[s]) : leaseLeft[s][r] <= LongestLease

\* So a new round has no grants yet.
NoRoundIsAhead ==
  /\ \A s, p \in Server : confirmedRound[s][p] <= round[s]
  /\ \A m \in Confirmations : m.round > 0 =>
       /\ Elected(m.term)
       /\ \A s \in Server : role[s] = Leader /\ currentTerm[s] = m.term => m.round <= round[s]

InvitationsAreTrue ==
  /\ \A m \in Sent(TimeoutNow) : m.term \in handedOver /\ Elected(m.term)
  /\ \A s \in Server, u \in Terms : IsInvited(s, u) =>
       u \in 1 .. currentTerm[s] /\ u - 1 \in handedOver /\ Elected(u - 1)

SuccessorsAreRecorded ==
  /\ \A t, u \in Terms : t < u /\ Elected(u) => successor[t] # 0
  /\ \A t \in Terms : successor[t] # 0 =>
       /\ t < successor[t] /\ Elected(successor[t])
       /\ IsInvited(leaderOf[successor[t]], successor[t]) => t \in handedOver

\* The promise of v outlasts round r of s, and v has kept it.
IsBound(v, s, r) ==
  /\ silentFor[v] >= leaseLeft[s][r]
  /\ \A u \in Terms : u > currentTerm[s] /\ voteOf[v][u] # Nil => IsInvited(voteOf[v][u], u)

GrantsBind ==
  MarginCoversDrift => \A s \in Server, r \in Nat : IsRunning(s, r) =>
    \A m \in Sent(ConfirmLeadershipResponse) : m.term = currentTerm[s] /\ m.round >= r => IsBound(m.from, s, r)

CountedGrantsBind ==
  MarginCoversDrift =>
    \A s, v \in Server, r \in Nat : IsRunning(s, r) /\ confirmedRound[s][v] >= r => IsBound(v, s, r)

LeaseHasNoSuccessor ==
  MarginCoversDrift => \A s \in Server : \A r \in 1 .. round[s] : HasLeaseBy(s, r) => successor[currentTerm[s]] = 0

UnknownCommitsAreLater ==
  \A s \in Server : role[s] = Leader /\ HasCommittedInTerm(s) /\ commitIndex[s] < Len(committed) =>
    committed[Len(committed)].term > currentTerm[s] /\ successor[currentTerm[s]] # 0

-----------------------------------------------------------------------------
(* The outline, and the proof hints for z3 *)

ProofInit == LeasesInit
ProofNext == LeasesNext

Shapes ==
  /\ RaftShapes
  /\ messages \in SUBSET (RaftFields \cup Envelope \cup [type : STRING, from : Server, to : Server, term : Nat, round : Nat])
  /\ round \in [Server -> Nat] /\ confirmedRound \in [Server -> [Server -> Nat]]
  /\ reads \in [Server -> SUBSET [round : Nat, index : Nat, committedBefore : Nat]]
  /\ answered \in SUBSET [committedBefore : Nat, lastApplied : Nat]
  /\ leaseLeft \in [Server -> Seq(Nat)] /\ silentFor \in [Server -> Nat]
  /\ handedOver \in SUBSET Nat /\ invited \in SUBSET [term : Nat, server : Server]
  /\ successor \in [Terms -> Nat]

Types == <<RaftTypes, LeaseTypes>>

Lemmas == <<RaftInvariant, MajorityLemmas, NoRoundIsAhead, InvitationsAreTrue, SuccessorsAreRecorded,
            GrantsBind, CountedGrantsBind, FreshWithMargin>>

Consequences == <<WinnerIsFirst, CommitsAreNotLost, CountedIsNotLost, LaterLeadersHaveCommits,
                  LaterLeadersHaveCommitted, LeaseHasNoSuccessor, UnknownCommitsAreLater,
                  ExclusiveWithMargin, ElectionSafety, LogMatching, LeaderCompleteness>>

Steps == <<ElectionSafetyStep, LeaderAppendOnlyStep>>

NoRoundIsAheadBy == <<Leaders>>
InvitationsAreTrueBy == <<Leaders>>
SuccessorsAreRecordedBy == <<WinnerIsFirst, InvitationsAreTrue, ElectorsVoted>>
GrantsBindBy == <<NoRoundIsAhead, VotesAreRecorded>>
CountedGrantsBindBy == <<GrantsBind, NoRoundIsAhead, VotesAreRecorded>>
LeaseHasNoSuccessorBy == <<LargeSetsMeet, CountedGrantsBind, SuccessorsAreRecorded, ElectorsVoted, ElectorsAreMajority>>
UnknownCommitsAreLaterBy == <<LeadersAreRecorded, LeaderHasTermLog, CommittedWasCounted, StateMachineSafety,
                              TermLogsFollowLeaders, LaterLeadersHaveCommitted, NoEntryIsAhead, SuccessorsAreRecorded>>
ExclusiveWithMarginBy == <<LeaseHasNoSuccessor, SuccessorsAreRecorded, LeadersAreRecorded>>
FreshWithMarginBy == <<LeaseHasNoSuccessor, UnknownCommitsAreLater>>
=============================================================================
