------------------------- MODULE ReplicatedLogProof --------------------------
(* Raft.tla implements ReplicatedLog.  The invariant is that of RaftLemmas. *)
EXTENDS RaftIsReplicatedLog, RaftLemmas

THEOREM RefinesReplicatedLog == Spec => []InitIsAbstractInit /\ [][ReplicatedLogStep]_vars

ProofInit    == Init
ProofNext    == Next
Shapes       == PlainShapes
Types        == <<RaftTypes, OnlyRaftMessages>>
Lemmas       == <<RaftInvariant, MajorityLemmas>>
Consequences == <<WinnerIsFirst, CommitsAreNotLost, CountedIsNotLost, LaterLeadersHaveCommits,
                  LaterLeadersHaveCommitted, InitIsAbstractInit>>
Steps        == <<ReplicatedLogStep>>

ReplicatedLogStepBy == <<Logs, Commits>>
=============================================================================
