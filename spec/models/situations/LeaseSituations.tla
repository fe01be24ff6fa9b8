--------------------------- MODULE LeaseSituations --------------------------
(***************************************************************************)
(* The situations of models with leases: see Situations.tla.               *)
(***************************************************************************)
EXTENDS RaftLeases

LeaseServesRead == MarginCoversDrift /\ \E read \in answered' \ answered : read.committedBefore > 0

\* Only its clock keeps a deposed leader from a stale read.
LeaseEndsInTime ==
  \E s \in Server : \E r \in 1 .. round[s] :
    /\ MarginCoversDrift /\ IsMajority(GrantorsOf(s, r)) /\ HasNotHandedOver(s) /\ HasLatestState(s)
    /\ lastApplied[s] < Len(committed)

SuccessorWinsDuringPromise == \E e \in elections' \ elections : IsInvited(e.leader, e.term) /\ silentFor[e.leader] > 0

LeaseReadIsStale == ~LeaseReadsAreFresh'
=============================================================================
