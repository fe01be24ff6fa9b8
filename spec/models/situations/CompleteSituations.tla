------------------------- MODULE CompleteSituations -------------------------
(***************************************************************************)
(* Situations that need two modules: see Situations.                       *)
(***************************************************************************)
EXTENDS SnapshotSituations, ReadSituations, MemberSituations

ReadInJointPhase == \E s \in Server : AnswersRead(s) /\ IsJoint(ConfigurationOf(s))

SnapshotBringsMembers ==
  \E s \in Server : snapshotIndex'[s] > commitIndex[s] /\ ConfigurationOf(s)' # ConfigurationOf(s)

ReadUnderNewerLeader ==
  \E s, p \in Server : reads[s] # {} /\ role[p] = Leader /\ currentTerm[p] > currentTerm[s]

ReadAfterCompaction == \E s \in Server : AnswersRead(s) /\ snapshotIndex[s] > 0

=============================================================================
