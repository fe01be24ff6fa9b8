----------------------------- MODULE Situations -----------------------------
(***************************************************************************)
(* What models exist for. A model that never comes into a situation says   *)
(* nothing about it. So the manifest lists under "reaches" the situations  *)
(* of each model that passes, and a test finds each among the model's      *)
(* steps.                                                                  *)
(*                                                                         *)
(* A situation is a formula of one step.                                   *)
(***************************************************************************)
EXTENDS RaftProperties

Wins(s) == role[s] # Leader /\ role'[s] = Leader

Erases(s) == \E index \in 1 .. LastIndex(s) : index > Len(log'[s]) \/ log'[s][index] # log[s][index]

LeaderCommits(s) == role[s] = Leader /\ role'[s] = Leader /\ commitIndex'[s] > commitIndex[s]

CandidatesCompete ==
  \E s \in Server : \E p \in Peers(s) :
    role[s] = Candidate /\ role[p] = Candidate /\ currentTerm[s] = currentTerm[p]

ElectionIsWon == \E s \in Server : Wins(s)

LaterTermIsWon == \E s \in Server : Wins(s) /\ currentTerm[s] > 1

ElectionAfterCommit == committed # <<>> /\ ElectionIsWon

TwoLeaders == \E s \in Server : \E p \in Peers(s) : role[s] = Leader /\ role[p] = Leader

LeaderIsDeposed == \E s \in Server : role[s] = Leader /\ currentTerm'[s] > currentTerm[s]

LeaderMissesServer ==
  \E s, p \in Server : role[s] = Leader /\ currentTerm[p] < currentTerm[s] /\ committed # <<>>

EntryIsCommitted == \E s \in Server : LeaderCommits(s)

FollowerCommits == \E s \in Server : role'[s] = Follower /\ commitIndex'[s] > commitIndex[s]

EntryIsReplaced == \E s \in Server : Erases(s)

\* A leader commits an entry of an earlier term, with one of its own.
OldEntryIsCommitted == \E index \in 1 .. Len(committed') : committed'[index].entry.term < committed'[index].term

\* Figure 8: an entry is on a majority, and is erased all the same.
MajorityEntryIsReplaced ==
  \E s \in Server : \E index \in 1 .. Min(LastIndex(s), Len(log'[s])) :
    /\ log'[s][index] # log[s][index]
    /\ IsTrueMajority({p \in Server : index <= LastIndex(p) /\ log[p][index] = log[s][index]})

CommandsConflict ==
  \E s, p \in Server : \E index \in 1 .. CommonLength(s, p) :
    Cardinality({log[s][index].command, log[p][index].command} \ {NoOp}) = 2

RestartAfterCommit == \E s \in Server : commitIndex'[s] < commitIndex[s]

\* It keeps its commit index, so this is not a restart.
LeaderStepsDown ==
  \E s \in Server :
    /\ role[s] = Leader /\ role'[s] = Follower /\ currentTerm'[s] = currentTerm[s]
    /\ commitIndex'[s] > 0

HandoverAfterCommit ==
  committed # <<>> /\ \E m \in messages : m.type = "TimeoutNow" /\ Wins(m.to)

-----------------------------------------------------------------------------
(***************************************************************************)
(* Where a rule is forgotten and nothing breaks                            *)
(***************************************************************************)

VoteOutlivesTerm ==
  \E s \in Server : currentTerm'[s] > currentTerm[s] /\ role'[s] = Follower /\ votedFor'[s] = s

CandidateTakesEntries == \E s \in Server : role'[s] = Candidate /\ log'[s] # log[s]

MatchIndexGoesBack == ~MatchIndexGrowsStep

NextIndexIsWrong == ~NextIndexAboveMatchIndex'

=============================================================================
