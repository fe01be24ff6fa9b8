----------------------------- MODULE RaftSafety -----------------------------
(***************************************************************************)
(* The theorems of RaftProof.tla and ReplicatedLogProof.tla, and the full  *)
(* types, proved with TLAPS.  Read this module first.                      *)
(*                                                                         *)
(* Each has the hypothesis History: ghost variables take notes.            *)
(* RaftHistory proves that this rules out no behavior of Spec.  Neither    *)
(* Spec nor a property reads a ghost.                                      *)
(***************************************************************************)
EXTENDS RaftHistory, RaftStart, RaftActions, RaftInduction, RaftFullTypes, RaftRefinesLog, TLAPS

LEMMA Always ==
  Spec /\ History => /\ []Inv /\ []StateProperties /\ [][StepProperties]_vars
                     /\ [][CommittedStaysStep]_vars
<1>1. Init /\ ghosts = FirstGhosts => Inv  BY NotedStart, InitGivesInv
<1>2. Inv /\ [Note]_<<vars, ghosts>> => Inv' /\ [StepProperties]_vars
  BY NotedStep, NextHasEffect, EffectKeepsInv DEF Effect
<1>3. Inv /\ [Note]_<<vars, ghosts>> => [CommittedStaysStep]_vars
  BY NotedStep, NextHasEffect, EffectKeepsCommitted
<1> QED BY <1>1, <1>2, <1>3, InvGivesProperties, PTL DEF Spec, History

-----------------------------------------------------------------------------
\* The five properties of the paper's Figure 3.
THEOREM Safety ==
  Spec /\ History =>
    /\ [](ElectionSafety /\ LogMatching /\ LeaderCompleteness /\ StateMachineSafety)
    /\ [][ElectionSafetyStep /\ LeaderAppendOnlyStep]_vars
    /\ []AppliesOnlyCommitted /\ [][CommittedStaysStep]_vars
  BY Always, InvGivesApplied, PTL DEF StateProperties, StepProperties

\* The last line of Safety as the paper's one sentence.  p may also be s after a restart.
THEOREM NoOtherEntryIsEverApplied ==
  ASSUME NEW s \in Server, NEW p \in Server, NEW index \in Nat, NEW entry, NEW other, other # entry
  PROVE  Spec /\ History => [](HasApplied(s, index, entry) => []~HasApplied(p, index, other))
<1> DEFINE IsFinal == index \in 1 .. Len(committed) /\ committed[index].entry = entry
<1>1. AppliesOnlyCommitted /\ Inv /\ HasApplied(s, index, entry) => IsFinal
  BY DEF AppliesOnlyCommitted, HasApplied, HoldsCommitted, Inv, Typed, HasTerms, IsNat
<1>2. IsFinal /\ Inv' /\ [CommittedStaysStep]_vars => IsFinal'
  BY DEF CommittedStaysStep, vars, historyVars, Inv, Typed, HasTerms, IsNat
<1>3. AppliesOnlyCommitted /\ IsFinal => ~HasApplied(p, index, other)
  BY DEF AppliesOnlyCommitted, HasApplied, HoldsCommitted
<1> HIDE DEF IsFinal
<1> QED BY <1>1, <1>2, <1>3, Safety, Always, PTL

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

THEOREM RefinesReplicatedLog == Spec /\ History => []InitIsAbstractInit /\ [][ReplicatedLogStep]_vars
<1>1. Inv /\ HasPrefixes /\ HasPrefixes' /\ [Next]_vars /\ [CommittedStaysStep]_vars => [ReplicatedLogStep]_vars
  BY StepIsAbstract
<1> QED BY <1>1, Always, InitIsAbstract, InvGivesPrefixes, PTL DEF Spec

THEOREM FullTypes == Spec /\ History => []TypeInvariant
  BY Always, InitGivesForms, KeepsForms, FormsGiveTypes, PTL DEF Spec
=============================================================================
