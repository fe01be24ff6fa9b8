-------------------------- MODULE AvailabilityProof --------------------------
(***************************************************************************)
(* Raft is available under the hypotheses of RaftAvailability.tla.         *)
(* AvailabilityLemmas has the stages of the proof.                         *)
(***************************************************************************)
EXTENDS AvailabilityLemmas

THEOREM ElectionsEnd == Hypotheses => <>[]HasLeader /\ <>[][NoRoleChanges]_vars

THEOREM Availability == Hypotheses => <>[]IsAvailable

THEOREM CommittedEntriesAreExecuted == Hypotheses => <>[]CommittedIsApplied

THEOREM RoundStepsAreEnabled ==
  TrackedSpec => [](ReplicationIsEnabled /\ CommitIsEnabled) /\ [][RoundIsKept]_vars

THEOREM MajorityEnablesCommit == TrackedSpec => []CommitIsEnabled

ProofInit == TrackedInit
ProofNext == TrackedNext

SomeoneLeadsHelp == ElectionBegins

Stages ==
  <<StagesBeforeLeader, SomeoneLeads, StagesWithLeader>>
=============================================================================
