------------------------------ MODULE RaftProof ------------------------------
(* What is proved of Raft.tla: TypeOK and every property of RaftProperties. *)
EXTENDS RaftTheorem, RaftLemmas

\* RaftTheorem has the theorem Safety.
THEOREM Invariants ==
  Spec => [](/\ TypeOK /\ LeaderVotedForItself /\ AppliedEntriesAgree /\ CommittedOnMajority
             /\ AppliedIsCommitted /\ CommitIndexWithinLog /\ MatchIndexIsTrue /\ NextIndexAboveMatchIndex)

THEOREM EveryStep ==
  Spec => [][/\ OneVoteATermStep /\ TermGrowsStep /\ TermsBeginWithElectionsStep
             /\ FollowersIssueNoRequestsStep /\ OnlyOwnTermIsCountedStep
             /\ MatchIndexGrowsStep /\ CommitIndexGrowsStep /\ LastAppliedGrowsStep]_vars

ProofInit    == Init
ProofNext    == Next
Shapes       == PlainShapes
Types        == <<RaftTypes, OnlyRaftMessages>>
Lemmas       == <<RaftInvariant, MajorityLemmas>>
Consequences == <<RaftConsequences, TypeOK, AppliesOnlyCommitted>>
Steps        == <<RaftSteps, CommitIndexGrowsStep, LastAppliedGrowsStep, CommittedStaysStep>>

AppliesOnlyCommittedBy == <<StateMachineSafety>>
=============================================================================
