------------------ MODULE MCMembershipForgetConfigurationOf -------------------
(***************************************************************************)
(* A configuration survives the truncation of its entry. s1 appends one    *)
(* without s4 and nobody hears of it; s2 leads term 2, erases it and       *)
(* removes s1. s1 still goes by {s1, s2, s3}, and is elected by two of     *)
(* these, where all four were to vote.                                     *)
(*                                                                         *)
(* Who forgets this rule keeps the configuration beside the log, and takes *)
(* another only from an entry.                                             *)
(***************************************************************************)
EXTENDS MCMembershipRestricted

VARIABLE kept  \* for each server the configuration that it goes by

ForgottenConfigurationOf(s) == kept[s]

KeepsConfigurations ==
  kept' = [s \in Server |-> IF ConfigurationIndexes(log'[s]) = {} THEN kept[s]
                            ELSE LatestConfiguration(log'[s])]

KeepingSpec ==
  /\ MembershipRestrictedInit
  /\ kept = [s \in Server |-> InitialConfiguration]
  /\ [][MembershipRestrictedNext /\ KeepsConfigurations]_<<modelVars, kept>>

KeepingView == <<View, kept>>

EachOther   == <<{Only({s1, s2, s3})}, {Only({s2, s3, s4})}, {}>>
Partitioned == <<{s1}, Server, {s1, s3}>>

\* s2 begins term 2 once s1 has changed the voters, and s1 term 3 once s2 has removed it.
InTurn(s) ==
  \/ s = s2 /\ currentTerm[s] = 1 /\ LastIndex(s1) = 2
  \/ s = s1 /\ currentTerm[s] = 2 /\ commitIndex[s2] = 3

=============================================================================
