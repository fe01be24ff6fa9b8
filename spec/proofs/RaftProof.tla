------------------------------ MODULE RaftProof ------------------------------
(* What is proved of Raft.tla: TypeOK and every property of RaftProperties. *)
EXTENDS RaftLemmas

\* The network has only the four messages of Figure 2.
OnlyRaftMessages == \A m \in messages : m.type \in RaftMessageTypes

ProofInit    == Init
ProofNext    == Next
Shapes       == RaftShapes /\ messages \in SUBSET (Envelope \cup RaftFields)
Types        == <<RaftTypes, OnlyRaftMessages>>
Lemmas       == <<RaftInvariant, MajorityLemmas>>
Consequences == <<RaftConsequences, TypeOK>>
Steps        == <<RaftSteps, CommitIndexGrowsStep, LastAppliedGrowsStep>>
=============================================================================
