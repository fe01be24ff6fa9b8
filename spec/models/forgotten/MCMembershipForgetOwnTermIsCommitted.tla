----------------- MODULE MCMembershipForgetOwnTermIsCommitted -----------------
(***************************************************************************)
(* The error of the dissertation, corrected in 2015: a leader changes the  *)
(* voters before it has committed an entry of its term. s1 leads the terms *)
(* 1 and 3 and removes s2, s2 leads term 2 and removes s1. {s1, s4} and    *)
(* {s2, s3} are majorities of the two sets and do not meet.                *)
(***************************************************************************)
EXTENDS MCMembershipRestricted

EachOther   == <<{Only({s1, s3, s4})}, {Only({s2, s3, s4})}, {}>>
Partitioned == <<{s1}, Server, {s1, s4}>>

\* s2 begins term 2 once s1 has changed the voters, and s1 term 3 once s2 has committed.
InTurn(s) ==
  \/ s = s2 /\ currentTerm[s] = 1 /\ LastIndex(s1) = 2
  \/ s = s1 /\ currentTerm[s] = 2 /\ commitIndex[s2] > 1

=============================================================================
