------------------------------ MODULE RaftProof ------------------------------
(* What is proved of Raft.tla: TypeOK and every property of RaftProperties. *)
EXTENDS RaftLemmas

\* The network has only the four messages of Figure 2.
OnlyRaftMessages == \A m \in messages : m.type \in RaftMessageTypes

\* The sender of a message has reached its term.
NoMessageIsAhead == \A m \in messages : m.term <= currentTerm[m.from]

TermsBeginWithElectionsStepBy == <<NoMessageIsAhead>>

ProofInit    == Init
ProofNext    == Next
Shapes       == RaftShapes /\ messages \in SUBSET (Envelope \cup RaftFields)
Types        == <<RaftTypes, OnlyRaftMessages>>
Lemmas       == <<RaftInvariant, MajorityLemmas, NoMessageIsAhead>>
Consequences == <<RaftConsequences, TypeOK>>
Steps        == <<RaftSteps, TermsBeginWithElectionsStep, CommitIndexGrowsStep, LastAppliedGrowsStep>>
=============================================================================
