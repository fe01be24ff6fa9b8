---------------------------- MODULE SafeInduction ---------------------------
(***************************************************************************)
(* Each step of SafeRaft keeps the invariant.  This module only joins the  *)
(* results of those that it extends.                                       *)
(***************************************************************************)
EXTENDS SafeDecisionFacts, SafeServerActions, SafeFollowerActions, SafeLeaderActions,
        SafeLogInduction, SafePromiseInduction, SafeQuorumInduction

THEOREM NextIsStep == ASSUME Inv, NotedNext PROVE Step
<1> Before  BY InvGivesDerived DEF Before, Inv
<1> QED BY StutterEffect, SpeakEffect, BookEffect, FollowEffect, LeadEffect, RecordVoteEffect, TakeBackEffect,
           AcknowledgeEffect, CommitEffect, ProposeEffect, ChangeEffect DEF NotedNext, Step

THEOREM StepKeepsInv == ASSUME Step PROVE Inv'
  BY StepHasParts, KeepsVotes, KeepsLeaders, KeepsLogs, KeepsCommitted, KeepsAcks, KeepsLosses, KeepsAcknowledged,
     KeepsUnrefused, KeepsChanges, KeepsChangesTrue, KeepsWins, KeepsCounts, KeepsCountsOnAll, KeepsLosers
  DEF Inv, InvParts, Before, Laws
=============================================================================
