------------------------ MODULE RefinementSituations ------------------------
(***************************************************************************)
(* The situations of RaftRefinesSafeRaft: see Situations.tla.              *)
(***************************************************************************)
EXTENDS RaftRefinesSafeRaft

SafeRaftCommits == sCommitted' # sCommitted

\* A behavior that stays in this state meets RaftWaits.
SafeRaftHasCaughtUp == (\A s \in Server : sApplied[s] > 0) /\ ~ENABLED SafeRaftFollows
=============================================================================
