------------------ MODULE MCMembershipForgetIsOneVoterApart -------------------
(***************************************************************************)
(* Figure 10 of the paper: the new voters alone decide from the start.     *)
(* {s1, s4} is all of the new set, {s2, s3} a majority of the old one.     *)
(***************************************************************************)
EXTENDS MCMembershipRestricted

OneAfterTheOther == <<{s1}, {s2}>>
NewAtOnce == <<{Only({s1, s4})}, {}>>
Partitioned == <<{s1, s4}, {s2, s3}>>

=============================================================================
