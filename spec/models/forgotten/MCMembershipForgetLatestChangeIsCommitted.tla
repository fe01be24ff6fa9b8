-------------- MODULE MCMembershipForgetLatestChangeIsCommitted ---------------
(***************************************************************************)
(* A leader begins a change before the last one is committed. s1 removes   *)
(* s3 and s2 one after the other, and then decides alone; s2 and s3, which *)
(* have heard of nothing, elect another leader.                            *)
(***************************************************************************)
EXTENDS MCMembershipRestricted

OneAfterTheOther == <<{s1}, {s2}>>
OneByOne == <<{Only({s1, s2}), Only({s1})}, {}>>
Partitioned == <<{s1, s2}, {s2, s3}>>

=============================================================================
