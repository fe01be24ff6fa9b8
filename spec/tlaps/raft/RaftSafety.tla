----------------------------- MODULE RaftSafety -----------------------------
(***************************************************************************)
(* The three theorems of RaftProof.tla, and the full types, proved with    *)
(* TLAPS.  Read this module first.                                         *)
(*                                                                         *)
(* Each has the hypothesis History: ghost variables take notes.            *)
(* RaftHistory proves that this rules out no behavior of Spec.  Neither    *)
(* Spec nor a property reads a ghost.                                      *)
(***************************************************************************)
EXTENDS RaftHistory, RaftStart, RaftActions, RaftInduction, RaftFullTypes, TLAPS

LEMMA Always == Spec /\ History => []Inv /\ []StateProperties /\ [][StepProperties]_vars
<1>1. Init /\ ghosts = FirstGhosts => Inv  BY NotedStart, InitGivesInv
<1>2. Inv /\ [Note]_<<vars, ghosts>> => Inv' /\ [StepProperties]_vars
  BY NotedStep, NextHasEffect, EffectKeepsInv DEF Effect
<1> QED BY <1>1, <1>2, InvGivesProperties, PTL DEF Spec, History

-----------------------------------------------------------------------------
\* The five properties of the paper's Figure 3.
THEOREM Safety ==
  Spec /\ History =>
    /\ [](ElectionSafety /\ LogMatching /\ LeaderCompleteness /\ StateMachineSafety)
    /\ [][ElectionSafetyStep /\ LeaderAppendOnlyStep]_vars
  BY Always, PTL DEF StateProperties, StepProperties

THEOREM Invariants ==
  Spec /\ History =>
    [](/\ TypeOK /\ LeaderVotedForItself /\ AppliedEntriesAgree /\ CommittedOnMajority
       /\ AppliedIsCommitted /\ CommitIndexWithinLog /\ MatchIndexIsTrue /\ NextIndexAboveMatchIndex)
  BY Always, PTL DEF StateProperties

THEOREM EveryStep ==
  Spec /\ History =>
    [][/\ OneVoteATermStep /\ TermGrowsStep /\ TermsBeginWithElectionsStep
       /\ FollowersIssueNoRequestsStep /\ OnlyOwnTermIsCountedStep
       /\ MatchIndexGrowsStep /\ CommitIndexGrowsStep /\ LastAppliedGrowsStep]_vars
  BY Always, PTL DEF StepProperties

THEOREM FullTypes == Spec /\ History => []TypeInvariant
  BY Always, InitGivesForms, KeepsForms, FormsGiveTypes, PTL DEF Spec
=============================================================================
