--------------------- MODULE MCMembershipForgetCountsPeer ---------------------
(***************************************************************************)
(* A learner is counted like a voter: s1 commits what only it and the      *)
(* learner s4 hold.                                                        *)
(***************************************************************************)
EXTENDS MCMembershipRestricted

OneAfterTheOther == <<{s1}, {s2}>>
OneLearns == <<{[Only({s1, s2, s3}) EXCEPT !.learners = {s4}]}, {}>>
Partitioned == <<{s1, s4}, {s2, s3}>>

=============================================================================
