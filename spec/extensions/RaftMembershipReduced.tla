------------------------ MODULE RaftMembershipReduced ------------------------
(***************************************************************************)
(* RaftMembership with the network in the normal form of RaftReduced, so   *)
(* that TLC can exhaust larger bounds.  REDUCTION.md says why that loses   *)
(* nothing here either.                                                    *)
(***************************************************************************)
EXTENDS RaftReduced, RaftMembership

ReducedBecomeLeaderByVoters(s) ==
  /\ role[s] = Candidate
  /\ AreEnoughFor(s, votesGranted[s])
  /\ ReducedLead(s)

ReducedAdvanceCommitIndexByVoters(s, index) ==
  /\ role[s] = Leader
  /\ index \in (commitIndex[s] + 1) .. LastIndex(s)
  /\ AreEnoughFor(s, HoldersOf(s, index))
  /\ EntryIsOfThisTerm(s, index)
  /\ ReducedCommit(s, index)

ReducedChangeConfiguration(s, next) ==
  /\ role[s] = Leader
  /\ LatestChangeIsCommitted(s)
  /\ MayFollow(s, next)
  /\ ReducedAppendEntry(s, next)

ReducedStepDown(s) ==
  /\ role[s] = Leader
  /\ IsRemoved(s)
  /\ role'         = [role EXCEPT ![s] = Follower]
  /\ votesGranted' = VotesEndWithRole(s, votesGranted)
  /\ matchIndex'   = MatchIndexEndsWithRole(s, matchIndex)
  /\ UNCHANGED <<currentTerm, votedFor>>
  /\ Normalise({}, {})
  /\ NextIndexFollows
  /\ UNCHANGED <<log, commitIndex, lastApplied, committed>>

ReceiveClientCommand(s) == \E command \in ClientCommands : ReducedClientRequest(s, command)

CommitByVoters(s) ==
  \E index \in 1 .. LastIndex(s) : ReducedAdvanceCommitIndexByVoters(s, index)

BeginOrEndChange(s) == \E next \in Configurations : ReducedChangeConfiguration(s, next)

ReducedMembershipNext ==
  \E s \in Server :
    \/ ReducedTimeout(s)
    \/ ReceiveVoteRequest(s)
    \/ ReducedBecomeLeaderByVoters(s)
    \/ ReceiveClientCommand(s)
    \/ ReducedAppendNoOp(s)
    \/ ReceiveEntries(s)
    \/ ReceiveRefusal(s)
    \/ CommitByVoters(s)
    \/ ReducedRestart(s)
    \/ BeginOrEndChange(s)
    \/ ReducedStepDown(s)

ReducedMembershipSpec == Init /\ [][ReducedMembershipNext]_vars

=============================================================================
